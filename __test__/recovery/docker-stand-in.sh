# shellcheck shell=bash
# Adds the docker commands of docs/recovery.md to __test__/setup/stand-in.sh. A test sources it into the operator's shell.
# Each command must have exactly the expected form, because any other is passed on to that script, which rejects it.

docker() {
  local mount='type=bind,src=(.+),dst=/file,ro'
  local run="^run --rm --init --network host --env REDISCLI_AUTH --mount $mount --entrypoint ([a-z-]+) the-image "

  if [[ $* =~ $run ]]; then
    # Like a container, the program sees the mounted file only as /file.
    local file=${BASH_REMATCH[1]} program=${BASH_REMATCH[2]}
    [ -e "$file" ] || { echo "docker: bind source path does not exist: $file" >&2 && return 125; }
    touch /file
    # shellcheck disable=SC2016 # the inner shell expands them
    unshare --mount sh -c 'mount --bind -o ro "$0" /file && cd / && exec "$@"' "$file" "$program" "${@:13}"
    return
  fi

  case $* in
  'compose create --no-recreate') mkdir -p /run/redis-data ;;
  'compose ps --all --quiet redis') echo the-container ;;
  'inspect --format {{.Image}} the-container') echo the-image ;;
  'inspect --format '*'"/data"'*'{{.Source}}'*' the-container') echo /run/redis-data ;;
  'compose start '*) command docker compose up --detach "$3" ;;
  *) command docker "$@" ;;
  esac
}
