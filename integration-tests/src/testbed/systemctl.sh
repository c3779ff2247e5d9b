#!/bin/sh
# A fake systemctl for machines without systemd. `systemctl boot` starts the enabled units.
units=/etc/systemd/system

start() {
  for unit; do
    case $unit in *.target) [ -e "$units/$unit" ] && continue ;; esac
    unit=${unit%.service}
    file=$units/$unit.service
    [ -e "$file" ] || { echo "Unit $unit.service not found." >&2; exit 5; }
    [ ! -e "/run/started/$unit" ] || continue
    credentials=/run/credentials/$unit.service
    mkdir -p /run/started /run/quorate /var/lib/quorate /var/cache/quorate /var/lib/quorate-nats "$credentials"
    sed -n 's/^LoadCredential=\(.*\):\(.*\)/\1 \2/p' "$file" | while read -r name from; do
      cp "$from" "$credentials/$name"
    done
    (
      export CREDENTIALS_DIRECTORY="$credentials"
      for pair in $(sed -n 's/^Environment=//p' "$file") $(cat /etc/quorate/environment 2>/dev/null); do
        export "${pair?}"
      done
      prepare "$file"
      eval "set -- $(sed -n 's/^ExecStart=-\{0,1\}//p' "$file")"
      nice=$(sed -n 's/^Nice=//p' "$file")
      exec setsid nice -n "${nice:-0}" "$@" </dev/null >>"/var/log/$unit.log" 2>&1
    ) &
    echo $! >"/run/started/$unit"
    if grep -q '^Type=notify' "$file"; then wait_for_service; fi
  done
}

prepare() {
  before=$(sed -n 's/^ExecStartPre=+//p' "$1")
  [ -n "$before" ] || return 0
  STATE_DIRECTORY=/var/lib/quorate-nats "$before" >>"/var/log/$unit.log" 2>&1
  cd "$(sed -n 's/^WorkingDirectory=-//p' "$1")" || exit
}

# Emulates the wait for a unit of Type=notify
wait_for_service() {
  tries=600
  until [ -S /run/quorate/policy-engine.sock ] || [ $((tries -= 1)) -le 0 ]; do sleep 0.1; done
}

while [ "${1#--}" != "$1" ]; do shift; done
action=$1
shift
case $action in
enable)
  [ "$1" = --now ] && shift
  for unit; do echo "$unit" >>/etc/enabled; done
  start "$@"
  ;;
start) start "$@" ;;
try-restart | try-reload-or-restart) ;; # not needed: nats-server starts after its files exist
boot) [ ! -e /etc/enabled ] || start $(cat /etc/enabled) ;;
*) echo "systemctl $action is not supported by this fake" >&2; exit 1 ;;
esac
