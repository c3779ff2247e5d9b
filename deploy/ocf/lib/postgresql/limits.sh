# A standby refuses to start with limits below those of the primary that wrote its WAL, and every
# server starts as a standby. After a limit was lowered, it therefore runs with the previous value
# until a primary has logged the new one.
RAISED=quorate.has_raised_limits=on

# Prints the options that raise the limits to those in the control file. Fails if none is lower.
raised_limits() {
  local pair needed value options=''
  for pair in max_connections max_worker_processes max_wal_senders \
    max_prepared_transactions:max_prepared_xacts max_locks_per_transaction:max_locks_per_xact; do
    needed=$(control "${pair#*:} setting") && value=$(configured "${pair%:*}") &&
      is_number "$needed" && is_number "$value" || return
    if ((needed > value)); then options+=" -c ${pair%:*}=$needed"; fi
  done
  [[ -n $options ]] && echo "$options -c $RAISED"
}

# Restarts a new primary that runs with raised limits. It has no clients yet.
apply_lowered_limits() {
  local options
  [[ $(read_owned "$data/postmaster.opts") == *"$RAISED"* ]] || return 0
  timeout_s=$((timeout_s / 2)) stop_server || return
  if ! launch; then
    echo "PostgreSQL does not start with its lowered limits, and keeps the previous ones" >&2
    options=$(raised_limits) && launch "$options" || return
  fi
  await "$timeout_s" is_primary
}
