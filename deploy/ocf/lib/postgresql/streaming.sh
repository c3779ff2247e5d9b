# Decides when a standby may stream. One whose WAL has diverged would report the end of that WAL as
# flushed, and so acknowledge commits that it never gets. From its start or an election until it
# has been compared with the primary, it therefore asks for a slot that does not exist.
HOLD_SLOT=quorate_awaits_comparison
HOLD="primary_slot_name = '$HOLD_SLOT'"
overrides=$data/postgresql.auto.conf
OLDEST_WAL=$sync_id-oldest-wal

is_held() {
  [[ $'\n'$(read_owned "$overrides")$'\n' == *$'\n'"$HOLD"$'\n'* ]]
}

reload_settings() {
  if find_postmaster; then kill -HUP "$postmaster"; fi
}

# rewrite_overrides [LINE] replaces the hold with LINE. The site's own settings stay.
rewrite_overrides() {
  as_owner sh -ec 'umask 027
    { [ ! -e "$0" ] || grep -vxF "$1" "$0" || [ $? = 1 ]; [ -z "$2" ] || echo "$2"; } >"$0.new"
    sync "$0.new"; mv "$0.new" "$0"' "$overrides" "$HOLD" "${1:-}" && reload_settings
}

# The lock keeps a comparison with the previous primary from ending a later hold.
hold() {
  flock -w "$timeout_s" 8 && { is_held || rewrite_overrides "$HOLD"; }
} 8>"$lock.hold"

release() {
  ! is_held || rewrite_overrides
}

# Ends the hold if all of the running standby's WAL is in the primary's history.
admit() {
  local end
  flock -w 1 8 || return
  is_held || return 0
  read_server && [[ -n $position ]] || return
  end=$position
  # The rest is a part of a record
  if [[ $replay_wait == RecoveryRetrieveRetryInterval ]]; then end=$replayed; fi
  [[ $(compare_with_primary "$timeline" "$end") == follows ]] && rewrite_overrides &&
    create_own_slot
} 8>"$lock.hold"

is_ready_to_compare() {
  find_postmaster || exit 0
  ask_primary IDENTIFY_SYSTEM "$1"
}

# A new primary acknowledges nothing until a standby connects, so this does not wait for a monitor.
reconnect() {
  is_held && read_primary || return
  # A packet that is sent before the address has moved is repeated only after a second
  await 5 is_ready_to_compare 0.25 || await 15 is_ready_to_compare 4 || return
  await 2 admit || return
  # An attempt that failed just now would be followed by wal_retrieve_retry_interval
  for pause in 0.1 0.3 1; do sleep $pause && reload_settings; done
}

publish_oldest_wal() {
  local oldest
  oldest=$(ask_local -c "select min((substr(name, 9, 8) || '/0')::pg_lsn - '0/0'
      + ('x' || substr(name, 17))::bit(32)::bigint * bytes_per_wal_segment)
    from pg_ls_waldir(), pg_control_init() where name ~ '^[0-9A-F]{24}$'") && is_number "$oldest" &&
    private_attribute "$OLDEST_WAL" --update "$oldest"
}

# Marks the data for a fresh copy if the primary no longer has the WAL that comes next.
check_for_gap() {
  local name oldest
  [[ -z $(configured restore_command) ]] && read_instances || return
  while read -r name oldest; do
    contains "$promoted" "$name" && [[ $oldest =~ ^[0-9]+$ ]] && read_server || continue
    if [[ -n $position ]] && ((position < oldest)); then as_owner touch "$data/quorate.gap"; fi
  done < <(values_of "$OLDEST_WAL")
}
