# Gives clients without Sentinel support the address redis-proxy:6379, which leads to the master of the release redis-ha.
# It needs the Secret redis-sentinels and the ConfigMap redis-proxy. See ../kubernetes.md.

apiVersion: v1
kind: Service
metadata: { name: redis-proxy }
spec:
  selector: { app: redis-proxy }
  ports: [{ port: 6379 }]
  # A client uses the proxy on its own machine. If a proxy died with another machine, nothing would close its connections.
  internalTrafficPolicy: Local
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: redis-proxy }
spec:
  selector: { matchLabels: { app: redis-proxy } }
  updateStrategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } }
  template:
    metadata: { labels: { app: redis-proxy } }
    spec:
      # The machines of jambonz's SBCs have taints.
      tolerations: [{ operator: Exists }]
      automountServiceAccountToken: false
      securityContext: { runAsUser: 99, runAsGroup: 99, runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: haproxy
          image: public.ecr.aws/docker/library/haproxy:3.0
          command: [haproxy, -db, -f, /etc/redis-proxy/proxy.cfg]
          env:
            - name: REDIS_PASSWORD
              valueFrom: { secretKeyRef: { name: redis-sentinels, key: JAMBONES_REDIS_SENTINEL_PASSWORD } }
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          resources: { requests: { cpu: 50m, memory: 64Mi } }
          readinessProbe: { tcpSocket: { port: 6379 }, periodSeconds: 2 }
          # In a rollout, the Service must lead to the new pod before the clients reconnect.
          lifecycle: { preStop: { exec: { command: [sleep, '5'] } } }
          volumeMounts: [{ name: config, mountPath: /etc/redis-proxy }]
      volumes: [{ name: config, configMap: { name: redis-proxy } }]
