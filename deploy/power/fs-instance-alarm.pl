#!/bin/sh
# Alarm command compatible with the 2007 PVFS2 setup; see README.md in this directory. Exits once
# the event is committed to the cluster's log, from which the notifier delivers it.

usage() {
  echo "fs-instance-alarm.pl: $1" >&2
  echo "usage: fs-instance-alarm.pl --fs-name NAME --ce NODE --type TYPE --msg TEXT [--wait SECONDS]" >&2
  exit 64
}

# Refuse to run as an event recipient, which would loop forever.
[ -z "$QUORATE_EVENT" ] || usage "this command raises events, so it cannot be an event recipient: use another program"

fs_name= ce= type= msg= wait=600
while [ $# -gt 0 ]; do
  case $1 in
  --*=*) name=${1%%=*} value=${1#*=} ;;
  --*)
    [ $# -ge 2 ] || usage "$1 needs a value"
    name=$1 value=$2
    shift
    ;;
  *) usage "not an option: $1" ;;
  esac
  shift
  case $name in
  --fs-name) fs_name=$value ;;
  --ce) ce=$value ;;
  --type) type=$value ;;
  --msg) msg=$value ;;
  --wait) wait=$value ;;
  *) usage "there is no option $name" ;;
  esac
done
[ -n "$msg" ] || usage "--msg is missing: give the text of the alarm"
case $wait in '' | *[!0-9]* | 0?* | ???????*) usage "--wait needs a number of seconds: $wait" ;; esac

# Sets $now to the whole seconds since boot, which clock changes do not affect.
clock() {
  read -r now _ </proc/uptime
  now=${now%.*}
}

self=$(readlink -f "$0")
quorate=${self%/deploy/*}/bin/quorate
[ -x "$quorate" ] || quorate=quorate
clock
until=$((now + wait)) pause=1 complained=
while :; do
  said=$(timeout -s KILL 30 "$quorate" alarm --message="$msg" ${ce:+--node="$ce"} \
    ${fs_name:+--data="fs-name=$fs_name"} ${ce:+--data="ce=$ce"} ${type:+--data="type=$type"} 2>&1)
  rc=$?
  [ $rc -eq 0 ] && exit 0
  clock
  # Do not retry permanent errors: bad arguments, bad configuration, or a program that cannot be
  # run.
  case $rc in 64 | 65 | 78 | 126 | 127) break ;; esac
  [ $((now + pause)) -le $until ] || break
  [ -n "$complained" ] || echo "no alarm yet, trying for $((until - now)) s: $said" >&2
  complained=yes
  sleep $pause
  pause=$((pause * 2))
  [ $pause -le 30 ] || pause=30
done
echo "no alarm was raised: $said" >&2
exit $rc
