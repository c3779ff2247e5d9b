# The action `start`. Every server starts as a standby, unless its data must be replaced first.
# While a start waits, the cluster cannot move the database's primary
REJOIN_WAIT_S=20

# begin_rejoin UNIT. A copy can outlast any timeout, so it is a job of its own.
begin_rejoin() {
  local name settings=() job=("$ocf/helpers/postgresql-rejoin-job" $$)
  rm -f "$lock".{log,ended}
  if [[ ! -d /run/systemd/system ]]; then
    OCF_RESKEY_CRM_meta_on_node=$node setsid -f "${job[@]}" &>/dev/null </dev/null 9>&-
    return
  fi
  for name in OCF_RESOURCE_INSTANCE \
    OCF_RESKEY_{bindir,pgdata,datadir,start_opts,system_user,rewind,archive_space}; do
    settings+=("--setenv=$name=${!name:-}")
  done
  settings+=("--setenv=OCF_RESKEY_CRM_meta_on_node=$node" "--setenv=HA_SBIN_DIR=$sync_tools")
  systemd-run --quiet --collect --no-block --unit "$1" "${settings[@]}" \
    --description "Rewind or copy of the PostgreSQL primary" \
    -p Restart=on-failure -p RestartSec=15 -p StartLimitBurst=5 -p StartLimitIntervalSec=infinity \
    -p "ExecStopPost=-$sync_tools/attrd_updater --private --name $COPYING --delete" \
    "${job[@]}" 9>&-
}

# True if the job ends soon. A failover would wait for this start, so a silent primary ends it.
await_rejoin() {
  local tries=0 end=$((SECONDS + REJOIN_WAIT_S))
  until [[ -e $lock.ended ]]; do
    ((SECONDS < end && SECONDS < timeout_s / 2)) || return
    ((tries++ % 10 > 0)) || ask_primary IDENTIFY_SYSTEM 1 &>/dev/null || return
    sleep 0.05
  done
  cat "$lock.log" >&2
}

# Sets `relation`. Refuses the start if the data is the only place where some commits may be.
compare_for_start() {
  finish_replacement
  if is_half_rewound; then restore_local_files; fi
  validate
  forget_unreached_timelines
  read_record || fail $OCF_ERR_GENERIC "the property ${sync_id}_SYNC_STATE cannot be read"
  mark_if_it_was_stray
  relation=$(compare_with_primary)
  # The address follows a promotion a moment later
  if [[ $relation == unknown ]] && was_primary && ! may_update_record && read_instances &&
    [[ -n $promoted ]] && await 2 ask_primary IDENTIFY_SYSTEM 0.5 &>/dev/null; then
    relation=$(compare_with_primary)
  fi
  if [[ $relation == diverged ]] || { [[ $relation == follows ]] && has_crashed_as_primary; }; then
    (is_source_proven)
    (($? != 1)) || refuse $OCF_ERR_GENERIC "it may have commits that the primary lacks, so its \
data is not replaced automatically: see docs/reference/postgresql.md"
  fi
}

must_rejoin() {
  [[ $relation == diverged || $relation == gap ]]
}

start() {
  local relation unit=rejoin-$OCF_RESOURCE_INSTANCE notify=${OCF_RESKEY_CRM_meta_notify:-}
  local copying="its data needs a fresh copy or a rewind; for progress: journalctl -u $unit"
  [[ -d /run/systemd/system ]] || copying="${copying%journalctl*}cat $lock.log"
  [[ ${notify,,} =~ ^(true|on|yes|y|1)$ && ${OCF_RESKEY_CRM_meta_master_max:-} == 1 ]] ||
    fail $OCF_ERR_CONFIGURED "its clone needs promotable=true, promoted-max=1 and notify=true"
  if has_processes; then
    read_role
    [[ $role != primary ]] || fail $OCF_ERR_GENERIC "PostgreSQL already runs as a primary"
    return
  fi
  create_locks
  exec 9>"$lock"
  flock -n 9 || refuse $OCF_ERR_GENERIC "$copying"
  end_progress
  compare_for_start
  if must_rejoin; then
    flock -u 9
    # The failed start keeps the server off this node until the job's cleanup
    begin_rejoin "$unit" && await_rejoin && flock -n 9 || refuse $OCF_ERR_GENERIC "$copying"
    compare_for_start
    ! must_rejoin || refuse $OCF_ERR_GENERIC "its data cannot follow. $(tail -n 1 "$lock.log")"
  fi
  if [[ -z $sync_record ]]; then
    mark_intact
    if was_primary && [[ $(score_of "$node") != [0-9]* ]]; then set_score "$node" $SCORE_NOMINEE; fi
  elif [[ -e $data/backup_label && ! -e $data/quorate.identity ]]; then
    store_identity "$data" restored
  fi
  # A base backup or a rewound copy may need the primary's WAL before it answers any query
  if [[ -e $data/backup_label && $relation == follows ]]; then
    release && create_own_slot
  else
    hold
  fi && start_standby || fail $OCF_ERR_GENERIC "PostgreSQL did not start: see its log"
  # A planned promotion is followed by a notification
  [[ $chosen == *[^\ ]* ]] || reconnect_soon
}

reconnect_soon() {
  setsid -f "$ocf/quorate/postgresql" reconnect &>/dev/null </dev/null 9>&-
}
