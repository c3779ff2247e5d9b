# The node attribute that an address for readers follows: 2 on a current standby, 1 on the primary.
readable=${OCF_RESKEY_readable_attribute:-}
# "TIME LSN": where the primary's WAL ended at that time. It exists while the standby is current.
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
  [[ -n $readable ]] || return 0
  [[ ! -e $readable_goal ]] || rm -f "$readable_goal"
  set_readable $READABLE_DELAY_S --update 1
}

# Fails unless the standby is readable. A server without a free session keeps its value.
publish_readable_standby() {
  local status
  [[ -n $readable ]] || return 0
  status=$(ask_local -c "select status from pg_stat_wal_receiver") || ! is_accepting || return
  if [[ $status == streaming ]] && ! is_held && is_current; then
    set_readable $READABLE_DELAY_S --update 2
    find_postmaster && return # a stop may have come between
  fi
  withdraw_readable $READABLE_DELAY_S
  return 1
}

# A standby becomes current when it has caught up. It stays so while it reaches each goal within
# FAR_BEHIND_S: unlike a lag in bytes, that does not depend on the rate of the writes.
is_current() {
  local now_s since_s goal end
  IFS=. read -r now_s _ </proc/uptime
  read_primary || return
  if [[ ! -e $readable_goal ]]; then
    is_source_recorded && has_caught_up || return
    since_s=$now_s goal=0/0
  else
    read -r since_s goal <"$readable_goal" && is_number "$since_s" || return
  fi
  if has_replayed "$goal" && IFS='|' read -r _ _ end _ < <(ask_primary IDENTIFY_SYSTEM) &&
    [[ $end =~ ^[0-9A-F]+/[0-9A-F]+$ ]]; then
    echo "$now_s $end" >"$readable_goal.$$" && mv "$readable_goal.$$" "$readable_goal"
  else
    [[ -e $readable_goal ]] && ((now_s - since_s <= FAR_BEHIND_S))
  fi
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
