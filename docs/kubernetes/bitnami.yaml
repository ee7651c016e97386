# Values for Bitnami's Helm chart redis 23.1.1, in a release named redis.
# They need the ConfigMap redis-prestop. See ../kubernetes.md.

replica:
  # A master hands its role over before its pod stops.
  lifecycleHooks: { preStop: { exec: { command: [sh, /hooks/prestop.sh] } } }
  extraVolumeMounts: [{ name: prestop, mountPath: /hooks }]
  extraVolumes: [{ name: prestop, configMap: { name: redis-prestop } }]
  extraEnvVars:
    - { name: SENTINELS, value: 'redis-node-0.redis-headless:26379,redis-node-1.redis-headless:26379,redis-node-2.redis-headless:26379' }
    - { name: MASTER_NAME, value: mymaster } # the chart's sentinel.masterSet
    - { name: REDISCLI_AUTH, valueFrom: { secretKeyRef: { name: redis, key: redis-password } } }
sentinel:
  enabled: true
  downAfterMilliseconds: 3000 # by default, a dead machine stops all writes for a minute
  failoverTimeout: 20000
  terminationGracePeriodSeconds: 60
  # This replaces the chart's hook for the Sentinel, which can let it stop in the middle of a failover.
  lifecycleHooks: { preStop: { exec: { command: [sleep, '5'] } } }
