# This patch gives each shard a Docker engine, which real clusters need. It ends with its pod, and the nodes need no Docker.
# The engine is privileged, so it has the rights of root on its node.
spec:
  template:
    spec:
      initContainers:
        - name: engine
          image: docker:29-dind
          restartPolicy: Always
          # Unless `dockerd` comes first, the image also opens a TCP port.
          args: [dockerd, "--host=unix:///socket/docker.sock", --group=1000, --bip=198.18.255.1/24, --mtu=1280]
          env: &engine [{ name: DOCKER_HOST, value: "unix:///socket/docker.sock" }]
          startupProbe:
            { exec: { command: [docker, version] }, periodSeconds: 1, timeoutSeconds: 10, failureThreshold: 120 }
          securityContext: { privileged: true }
          resources:
            requests: { cpu: 500m, memory: 2Gi }
            limits: { cpu: 4, memory: 8Gi }
          volumeMounts:
            - { name: socket, mountPath: /socket }
            - { name: engine, mountPath: /var/lib/docker }
      containers:
        - name: shard
          env: *engine
          volumeMounts:
            - { name: socket, mountPath: /socket }
      volumes:
        - { name: socket, emptyDir: {} }
        - { name: engine, emptyDir: { sizeLimit: 20Gi } }
