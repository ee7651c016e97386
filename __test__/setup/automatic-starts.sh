#!/bin/sh
# Wraps systemctl and docker of stand-in.sh, and records which services the real ones would start by themselves:
# /run/retried/NAME after a failure, and /run/at-boot/NAME at the next boot.
for name; do :; done
mkdir -p /run/retried /run/at-boot

case $* in
enable*--now* | 'compose up'*) touch "/run/retried/$name" "/run/at-boot/$name" ;;
enable*) touch "/run/at-boot/$name" ;;
disable*--now* | 'compose stop'*) rm -f "/run/retried/$name" "/run/at-boot/$name" ;;
stop*) rm -f "/run/retried/$name" ;;
esac
exec "/usr/bin/$(basename "$0")" "$@"
