#!/bin/bash
# A resource agent that wraps PAF's pgsqlms, so that a server rejoins unaided after a crash. It
# passes every other case on, such as reload and meta-data. docs/recipes/databases.md
# installs it as ocf:rejoin:pgsqlms.
set -u
paf=${OCF_ROOT:-/usr/lib/ocf}/resource.d/heartbeat/pgsqlms
here=$(dirname "$(realpath "$0")")
. "$here/postgresql-data.sh"

OCF_ERR_GENERIC=1
OCF_ERR_INSTALLED=5
OCF_NOT_RUNNING=7
# A promotion score that PAF never sets: the server waits for another one to compare its data with
AWAITS_PEER=-2
tools=${HA_SBIN_DIR:-/usr/sbin}

fail() {
  echo "ocf-exit-reason:$2" >&2
  exit "$1"
}

# A copy can outlast any timeout, so it runs in a unit of its own. The failed start keeps the server
# off this node until the unit's cleanup, which must not come before that failure is recorded.
begin_copy() {
  local name settings=()
  for name in OCF_RESOURCE_INSTANCE OCF_RESKEY_{bindir,pgdata,datadir,start_opts,system_user}; do
    settings+=("--setenv=$name=${!name:-}")
  done
  systemd-run --quiet --collect --no-block --unit "$1" "${settings[@]}" \
    --description "Copy of the PostgreSQL primary" \
    -p Restart=on-failure -p RestartSec=15 -p StartLimitBurst=5 -p StartLimitIntervalSec=infinity \
    sh -c "'$here/postgresql-rejoin.sh' || exit
      timeout 120 quorate crm crm_resource --wait
      quorate resource cleanup '$OCF_RESOURCE_INSTANCE' --node '$OCF_RESKEY_CRM_meta_on_node'" 9>&-
}

start() {
  local unit=rejoin-$OCF_RESOURCE_INSTANCE
  local copying="its data needs a fresh copy from the primary; for progress: journalctl -u $unit"
  exec 9>"$lock"
  flock -n 9 || fail $OCF_ERR_GENERIC "$copying"
  finish_replacement
  if [[ $(compare_with_primary) == diverged ]]; then
    begin_copy "$unit"
    fail $OCF_ERR_GENERIC "$copying"
  fi
  # PAF refuses to start a crashed server. As a standby it writes no WAL, so it cannot diverge
  if [[ ! -e $data/backup_label && $(control 'Database cluster state') != "shut down"* ]]; then
    as_owner touch "$data/standby.signal" &&
      as_owner "$bindir/pg_ctl" -D "$pgdata" -o "$start_opts" -w -t 86400 start ||
      fail $OCF_ERR_GENERIC "PostgreSQL did not start after its crash"
  fi
  "$paf" start 9>&-
}

# PAF cannot stop a server that does not answer, such as one in a long recovery, and a failed stop
# gets the node fenced. The next start replays the WAL, as after a power cut.
stop() {
  local signal=QUIT
  "$paf" stop
  while has_processes; do
    list_processes | xargs -r kill -s $signal
    sleep 2
    signal=KILL
  done
}

score() {
  "$tools/crm_master" --lifetime forever --quiet "$@"
}

paf_attribute() {
  "$tools/attrd_updater" --private --lifetime reboot --name "$1-$OCF_RESOURCE_INSTANCE" --query \
    2>/dev/null | sed -n 's/.* value="\(.*\)"$/\1/p'
}

# PAF compares only the servers that run. With `ANY K` of N names, a commit is on K + 1 servers, so
# only a comparison of N - K servers is sure to include one of them.
promote() {
  local setting names needed=0
  # If the setting is unknown, the server must at least not be alone
  setting=$(ask_local -c "show synchronous_standby_names") || needed=2
  if [[ $setting =~ ([0-9]+)\ *\((.*)\) ]]; then
    IFS=, read -ra names <<<"${BASH_REMATCH[2]}"
    needed=$((${#names[@]} - BASH_REMATCH[1]))
  fi
  # PAF holds no election for a restarted primary, and a failed promotion looks like one
  if [[ $(paf_attribute recover_master) == 1 ]]; then
    [[ $(score --get-value) == "$AWAITS_PEER" ]] || exec "$paf" promote
  elif (($(paf_attribute nodes | wc -w) >= needed)); then
    exec "$paf" promote
  fi
  score --update $AWAITS_PEER
  fail $OCF_ERR_GENERIC "it may lack acknowledged commits: a promotion needs $needed running servers"
}

# Makes a waiting server a candidate again when another one has started.
resume_election() {
  local node
  for node in ${OCF_RESKEY_CRM_meta_notify_start_uname:-}; do
    if [[ $node != "$OCF_RESKEY_CRM_meta_on_node" && $(score --get-value) == "$AWAITS_PEER" ]]; then
      score --update 1
    fi
  done
}

# A server that started before the promotion learns only now that it is on another timeline.
monitor() {
  "$paf" monitor || exit
  [[ $(ask_local -c "select status from pg_stat_wal_receiver") != streaming ]] || exit 0
  # On a standby, this writes the replay position to the control file
  ask_local -c checkpoint -c checkpoint
  [[ $(compare_with_primary) != diverged ]] ||
    fail $OCF_ERR_GENERIC "its data has diverged from the primary's timeline"
}

# PAF promotes the server with the highest checkpoint timeline and received position. After a
# restart that position is rounded down to 16 MiB, and the timeline lags behind a promotion, so a
# server that lacks commits could win. This publishes the real end of the WAL instead.
publish_position() {
  local position segment
  position=$(ask_local -c "select greatest(received, pg_last_wal_replay_lsn()) - '0/0'
    from pg_last_wal_receive_lsn() received where received is not null")
  segment=$(ls "$data/pg_wal" | grep -xE '[0-9A-F]{24}' | tail -n 1)
  local update=("$tools/attrd_updater" --private --lifetime reboot
    --name "lsn_location-$OCF_RESOURCE_INSTANCE")
  if [[ -n $position && -n $segment ]]; then
    "${update[@]}" --update "$((0x${segment:0:8}))#$position"
  else
    "${update[@]}" --delete # PAF's value would understate this server: no value stops the election
  fi
}

[[ -x $paf ]] || fail $OCF_ERR_INSTALLED "$paf is missing: install resource-agents-paf"
case ${1:-} in start | stop | monitor | promote | demote | notify) ;; *) exec "$paf" "$@" ;; esac

# PAF reports a crashed server as failed and cannot stop it, which gets a booted node fenced
if ! has_processes; then
  case $1 in
  monitor) exit $OCF_NOT_RUNNING ;;
  start | demote) start ;;
  promote) start && promote ;;
  esac
  exit
fi

case $1-${OCF_RESKEY_CRM_meta_notify_type:-}-${OCF_RESKEY_CRM_meta_notify_operation:-} in
monitor-*) monitor ;;
stop-*) stop ;;
promote-*) promote ;;
notify-post-start) "$paf" notify && resume_election ;;
notify-pre-promote) "$paf" notify && publish_position ;;
*) exec "$paf" "$@" ;;
esac
