# kubernetes.sh copies the results through this pod, because `kubectl cp` refuses a pod that has ended.
apiVersion: v1
kind: Pod
metadata:
  name: ordeal-results
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  terminationGracePeriodSeconds: 0
  containers:
    - name: results
      image: ordeal/runner:TAG
      command: [sleep, "3600"]
      resources:
        limits: { cpu: 500m, memory: 256Mi }
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        allowPrivilegeEscalation: false
        capabilities: { drop: [ALL] }
        seccompProfile: { type: RuntimeDefault }
      volumeMounts:
        - { name: shards, mountPath: /shards }
  volumes:
    - { name: shards, persistentVolumeClaim: { claimName: ordeal-shards } }
