# One of the three servers. Its folder also needs:
#   redis/redis.conf, redis/tls/{ca.crt,redis.crt,redis.key}
#   sentinel/sentinel.conf, sentinel/tls/ (the same three files)
# Both folders must be writable for user 999, which the image uses: `chown -R 999 redis sentinel`.
name: redis

x-common: &common
  image: redis:8.8
  # The entrypoint script of Redis 8 adds --loadmodule at each start, and a failover writes the modules into redis.conf.
  # A server that loads a module twice does not start, so the script is bypassed.
  entrypoint: redis-server
  user: '999:999'
  # Sentinels announce the addresses that they see. Other machines cannot reach addresses of a bridge network.
  network_mode: host
  ulimits:
    nofile: 65536
  logging:
    driver: json-file
    options: { max-size: 10m, max-file: '5' }

services:
  redis:
    <<: *common
    # Only a crash leaves the pid file behind. The start then waits for longer than down-after-milliseconds. If a master
    # restarted before the Sentinels detect its failure, the replicas would also lose the writes since its last snapshot.
    # In the image, /data belongs to user 999. A volume at another path would belong to root, and Redis could not write to it.
    entrypoint: [sh, -c]
    command: ['trap exit TERM; test ! -e /data/redis.pid || sleep 10; exec redis-server /etc/redis/redis.conf --dir /data --pidfile /data/redis.pid']
    volumes:
      - ./redis:/etc/redis
      - redis-data:/data
    # The `dir` of redis.conf must exist, although --dir overrides it.
    tmpfs: /var/lib/redis
    restart: unless-stopped
    # A snapshot is written at shutdown.
    stop_grace_period: 60s

  sentinel:
    <<: *common
    command: /etc/redis/sentinel.conf --sentinel
    volumes:
      - ./sentinel:/etc/redis
    tmpfs: /var/lib/redis-sentinel
    restart: unless-stopped

volumes:
  redis-data:
