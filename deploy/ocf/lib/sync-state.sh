# The cluster state of a replicated database: its record, its wait and the accepted loss.
# POSIX shell, sourced by the database agents. Source: docs/adr/0048.
sync_id=${OCF_RESOURCE_INSTANCE:-}
sync_id=${sync_id%%:*}
sync_tools=${HA_SBIN_DIR:-/usr/sbin}
# Space-separated KEY=VALUE, or empty if the cluster has no record
sync_record=

# sync_read [--latest] sets sync_record, and fails if it is unknown. A plain read may be stale.
# --latest needs quorum, and first waits until this node has every committed change, attributes too.
sync_read() {
  sync_record=$("$sync_tools/crm_attribute" --type crm_config --name "${sync_id}_SYNC_STATE" \
    --query --quiet --default "" "$@")
}

# sync_field KEY prints a value of sync_record, or nothing.
sync_field() {
  set -- "$1" " $sync_record"
  case $2 in *" $1="*) set -- "${2#*" $1="}" && printf '%s\n' "${1%% *}" ;; esac
}

sync_generation() {
  set -- "$(sync_field generation)"
  echo "${1:-0}"
}

# sync_write KEY=VALUE... replaces the record, and returns after the commit.
sync_write() {
  "$sync_tools/crm_attribute" --type crm_config --name "${sync_id}_SYNC_STATE" --update "$*" &&
    sync_record=$*
}

# sync_attribute NAME FLAG... accesses the transient attribute ID-NAME. A change returns before
# its commit.
sync_attribute() {
  sync_name=$sync_id-$1
  shift
  "$sync_tools/crm_attribute" --lifetime reboot --quiet --name "$sync_name" "$@"
}

# sync_wait missing:NODE[,NODE] | applying | unknown:TEXT
sync_wait() {
  sync_attribute promotion-wait --update "$1"
}

sync_end_wait() {
  sync_attribute promotion-wait --delete
}

# sync_is_loss_accepted [NODE] is true if the copy needs no proof in sync_record's generation.
sync_is_loss_accepted() {
  [ "$(sync_attribute accept-loss --query --default "" ${1:+--node "$1"})" = "$(sync_generation)" ]
}

sync_end_accepted_loss() {
  sync_attribute accept-loss --delete
}
