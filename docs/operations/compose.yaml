# One of the three servers. Beside this file:
#   redis/redis.conf, redis/tls/{ca.crt,redis.crt,redis.key}
#   sentinel/sentinel.conf, sentinel/tls/ (the same three files)
# Both folders must be writable for user 999, which the image uses: `chown -R 999 redis sentinel`.
name: redis

x-common: &common
  image: redis:8.8
  # Not the script of the image. That of Redis 8 adds --loadmodule at each start, a failover writes the modules into
  # redis.conf, and a server that loads one twice does not start.
  entrypoint: redis-server
  user: '999:999'
  # Sentinels announce the addresses that they see. Those of a bridge network cannot be reached from other machines.
  network_mode: host
  ulimits:
    nofile: 65536
  logging:
    driver: json-file
    options: { max-size: 10m, max-file: '5' }

services:
  redis:
    <<: *common
    # In the image, /data belongs to its user. A volume in another place would belong to root, and no replica could store a copy.
    command: /etc/redis/redis.conf --dir /data
    volumes:
      - ./redis:/etc/redis
      - redis-data:/data
    # The folder that the file names, for systemd, has to exist.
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
