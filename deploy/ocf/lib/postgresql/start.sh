# The action `start`. Every server starts as a standby, unless its data must be replaced first.

# A copy can outlast any timeout, so it runs in a unit of its own. The failed start keeps the server
# off this node until the unit's cleanup, which must not come before that failure is recorded.
begin_copy() {
  local name settings=()
  for name in OCF_RESOURCE_INSTANCE OCF_RESKEY_{bindir,pgdata,datadir,start_opts,system_user}; do
    settings+=("--setenv=$name=${!name:-}")
  done
  settings+=("--setenv=OCF_RESKEY_CRM_meta_on_node=$node" "--setenv=HA_SBIN_DIR=$sync_tools")
  systemd-run --quiet --collect --no-block --unit "$1" "${settings[@]}" \
    --description "Copy of the PostgreSQL primary" \
    -p Restart=on-failure -p RestartSec=15 -p StartLimitBurst=5 -p StartLimitIntervalSec=infinity \
    -p "ExecStopPost=-$sync_tools/attrd_updater --private --name $COPYING --delete" \
    sh -c "'$ocf/helpers/postgresql-rejoin' || exit
      timeout 120 quorate crm crm_resource --wait
      quorate resource cleanup '$OCF_RESOURCE_INSTANCE' --node '$node'" 9>&-
}

start() {
  local relation unit=rejoin-$OCF_RESOURCE_INSTANCE notify=${OCF_RESKEY_CRM_meta_notify:-}
  local copying="its data needs a fresh copy from the primary; for progress: journalctl -u $unit"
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
  finish_replacement
  validate
  forget_unreached_timelines
  read_record || fail $OCF_ERR_GENERIC "the property ${sync_id}_SYNC_STATE cannot be read"
  mark_if_it_was_stray
  relation=$(compare_with_primary)
  if [[ $relation == diverged ]] && { is_source_proven; (($? == 1)); }; then
    refuse $OCF_ERR_GENERIC "it may have commits that the primary lacks, so its data is not replaced \
automatically: see docs/recipes/database-jobs.md"
  elif [[ $relation == diverged || $relation == gap ]]; then
    begin_copy "$unit"
    refuse $OCF_ERR_GENERIC "$copying"
  fi
  if [[ -z $sync_record ]]; then
    mark_intact
    if was_primary && [[ $(score_of "$node") != [0-9]* ]]; then set_score "$node" $SCORE_NOMINEE; fi
  elif [[ -e $data/backup_label && ! -e $data/quorate.identity ]]; then
    store_identity "$data" restored
  fi
  # A base backup may need the primary's WAL before it answers any query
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
