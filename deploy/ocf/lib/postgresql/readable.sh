# The node attribute that an address for readers follows: 2 on a current standby, 1 on the primary.
readable=${OCF_RESKEY_readable_attribute:-}
# "TIME TIMELINE LSN": where the primary's WAL ended then. It exists while the standby is readable.
readable_goal=$lock.readable
FAR_BEHIND_S=30
# A change aborts the transition, so it takes effect only when a failover has had time to finish
READABLE_DELAY_S=3

# set_readable DELAY FLAG...
set_readable() {
  "$sync_tools/attrd_updater" --name "$readable" --delay "$1" "${@:2}"
}

# withdraw_readable [DELAY]. Readers leave a standby at once, unless it may be part of a failover.
withdraw_readable() {
  local delay=$READABLE_DELAY_S
  [[ -n $readable ]] || return 0
  if [[ -e $readable_goal ]]; then delay=${1:-0} && rm -f "$readable_goal"; fi
  set_readable "$delay" --delete
}

publish_readable_primary() {
  local delay=1
  [[ -n $readable ]] || return 0
  if [[ -e $readable_goal ]]; then delay=$READABLE_DELAY_S && rm -f "$readable_goal"; fi
  set_readable $delay --update 1
  find_postmaster || withdraw_readable # a stop may have come between
}

# Fails unless the standby is readable. A server without a free session keeps its value.
publish_readable_standby() {
  local status
  [[ -n $readable ]] || return 0
  status=$(ask_local -c "select status from pg_stat_wal_receiver") || ! is_accepting || return
  if is_readable "$status"; then
    set_readable $READABLE_DELAY_S --update 2
    find_postmaster && return
  fi
  withdraw_readable $READABLE_DELAY_S
  return 1
}

# is_readable RECEIVER_STATUS. A standby becomes readable when it has caught up. It stays so while
# it reaches each goal within FAR_BEHIND_S: unlike a lag in bytes, that does not depend on the rate
# of the writes. The time does not run without a primary, so that reads continue in a failover.
is_readable() {
  local now_s since_s='' goal_timeline=0 goal=0/0 timeline end
  IFS=. read -r now_s _ </proc/uptime
  [[ ! -e $readable_goal ]] || read -r since_s goal_timeline goal <"$readable_goal"
  if [[ $1 == streaming ]] && ! is_held && read_primary &&
    { [[ -n $since_s ]] || { is_source_recorded && has_caught_up; }; } &&
    IFS='|' read -r _ timeline end _ < <(ask_primary IDENTIFY_SYSTEM) &&
    is_number "$timeline" && [[ $end =~ ^[0-9A-F]+/[0-9A-F]+$ ]] &&
    { [[ $timeline != "$goal_timeline" ]] || has_replayed "$goal"; }; then
    set_goal "$now_s $timeline $end"
  elif ! is_number "$since_s"; then
    false
  elif is_primary_gone; then
    set_goal "$now_s $goal_timeline $goal"
  else
    ((now_s - since_s <= FAR_BEHIND_S))
  fi
}

set_goal() {
  echo "$1" >"$readable_goal.$$" && mv "$readable_goal.$$" "$readable_goal"
}

# A lost primary counts as promoted until it is fenced.
is_primary_gone() {
  local online
  read_instances || return
  [[ -n $promoted ]] || return 0
  online=$("$sync_tools/crm_node" --partition) && [[ -n $(without "$promoted" "$online") ]]
}

# Runs after a start or a promotion, so that readers need not wait for the next monitor.
await_readable() {
  local pause
  [[ -n $readable ]] || return 0
  for pause in 0 0.5 1 2 4; do
    sleep $pause
    find_postmaster && [[ -e $data/standby.signal ]] || return 0
    publish_readable_standby && return
  done
}

publish_readable_primary_soon() {
  [[ -z $readable ]] ||
    setsid -f "$ocf/quorate/postgresql" publish_readable_primary &>/dev/null </dev/null
}
