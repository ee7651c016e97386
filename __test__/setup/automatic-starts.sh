#!/bin/sh
# Wraps systemctl and docker of stand-in.sh, and records which services the real ones would start by themselves:
# /run/retried/NAME after a failure, and /run/at-boot/NAME at the next boot.
for name; do :; done
mkdir -p /run/retried /run/at-boot

case $* in
# A container of stand-in.sh is never restarted while it runs.
'inspect --format {{.RestartCount}} redis' | 'inspect --format {{.RestartCount}} one-off') echo 0 && exit ;;
enable*--now* | 'compose up'*) touch "/run/retried/$name" "/run/at-boot/$name" ;;
enable*) touch "/run/at-boot/$name" ;;
disable*--now* | 'compose stop'*) rm -f "/run/retried/$name" "/run/at-boot/$name" ;;
stop*) rm -f "/run/retried/$name" ;;
esac

# Like Docker, this does not wait for a container's restart delay.
if [ "$*" = 'compose up --detach redis' ] && [ -e /run/redis-data/redis.pid ]; then
  rm -f /run/redis.pid
  /usr/bin/docker "$@" </dev/null >/dev/null 2>&1 &
  until [ -s /run/redis.pid ]; do sleep 0.05; done
  exit
fi
exec "/usr/bin/$(basename "$0")" "$@"
