# kubernetes.sh starts this Job, and collects its results.
# They go to the claim ordeal-shards, which you provide with the access mode ReadWriteMany.
apiVersion: batch/v1
kind: Job
metadata:
  name: ordeal
spec:
  completionMode: Indexed
  completions: &shards 4 # ORDEAL_SHARDS below must be the same.
  parallelism: *shards
  activeDeadlineSeconds: 21600
  # No podFailurePolicy: with one, the pods of a lost node are not replaced until somebody deletes the node.
  backoffLimitPerIndex: 1
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      securityContext: { fsGroup: 1000 }
      # By default, the pod of a dead node is replaced only after five more minutes.
      tolerations:
        - { key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
        - { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { job-name: ordeal } }
      containers:
        - name: shard
          image: ordeal/runner:TAG # from `ordeal images build runner`
          # A Job repeats a pod that fails, so a verdict must not fail it.
          args: [suite, suite.yaml, --out, "/shards/$(ORDEAL_JOB_ID)", --exit-zero]
          env:
            - name: ORDEAL_JOB_ID
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['batch.kubernetes.io/controller-uid']" } }
            - { name: ORDEAL_SHARDS, value: "4" }
            - { name: ORDEAL_MACHINE, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
          resources:
            requests: { cpu: 500m, memory: 1Gi }
            limits: { cpu: 2, memory: 4Gi }
          securityContext:
            runAsNonRoot: true
            runAsUser: 1000
            runAsGroup: 1000
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            seccompProfile: { type: RuntimeDefault }
          volumeMounts:
            - { name: suite, mountPath: /suite }
            - { name: shards, mountPath: /shards }
      volumes:
        - { name: suite, configMap: { name: ordeal-suite } }
        - { name: shards, persistentVolumeClaim: { claimName: ordeal-shards } }
