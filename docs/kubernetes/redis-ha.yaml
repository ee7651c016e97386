# Values for the Helm chart redis-ha 4.39.0, in a release named redis-ha.
# They need the Secret redis-sentinels and the ConfigMap redis-prestop. See ../kubernetes.md.

auth: true
existingSecret: redis-sentinels
authKey: JAMBONES_REDIS_SENTINEL_PASSWORD
podDisruptionBudget: { maxUnavailable: 1 }
extraVolumes: [{ name: prestop, configMap: { name: redis-prestop } }]
sentinel:
  auth: true
  existingSecret: redis-sentinels
  authKey: JAMBONES_REDIS_SENTINEL_PASSWORD
  config: { down-after-milliseconds: 3000, failover-timeout: 20000, parallel-syncs: 1 }
redis:
  config:
    maxmemory: 2gb # at most half of the memory that a pod may use
    maxmemory-policy: noeviction
    min-replicas-to-write: 0 # with the chart's 1, writes fail after all pods restart, until a replica is back
    repl-diskless-sync-delay: 1
    save: 300 1
    stop-writes-on-bgsave-error: 'no'
  # Without this wait, a crashed master returns with old data, and the replicas copy it.
  # Keep it well above down-after-milliseconds.
  customCommand: [sh, -c]
  customArgs: ['trap exit TERM; test ! -e /data/redis.pid || sleep 10; exec redis-server /data/conf/redis.conf --pidfile /data/redis.pid']
  # A master hands its role over before its pod stops.
  terminationGracePeriodSeconds: 60
  extraVolumeMounts: [{ name: prestop, mountPath: /hooks }]
  lifecycle:
    preStop:
      exec:
        command:
          - sh
          - -c
          - >-
            SENTINELS=redis-ha-server-0.redis-ha:26379,redis-ha-server-1.redis-ha:26379,redis-ha-server-2.redis-ha:26379
            MASTER_NAME=mymaster REDISCLI_AUTH=$AUTH sh /hooks/prestop.sh >/proc/1/fd/1 2>&1
