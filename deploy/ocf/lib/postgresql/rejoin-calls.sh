# Usage: bash rejoin-calls.sh FUNCTION [ARGUMENT...]
# Gives `quorate-database rejoin` the agent's facts, secrets and functions. It decides nothing.
set -u -o pipefail
lib=${0%/*}
ocf=${lib%/*/*}
node=${OCF_RESKEY_CRM_meta_on_node:-$HOSTNAME}
. "$ocf/lib/sync-state.sh"
for part in server data wal primary proof record streaming recopy; do . "$lib/$part.sh"; done
WAL_SCAN_S=600

# print NAME... prints "NAME=VALUE" and a null byte for each variable.
print() {
  local name
  for name; do printf '%s=%s\0' "$name" "${!name:-}"; done
}

# print_test NAME COMMAND...
print_test() {
  if "${@:2}"; then printf '%s=true\0' "$1"; fi
}

has_linked_parts() {
  mountpoint -q "$data" || [[ -L $data/pg_wal || -n $(as_owner ls "$data/pg_tblspc") ]]
}

print_copy() {
  local condition commit='' setting
  print_test is_running has_processes
  print_test is_half_rewound is_half_rewound
  print_test has_crashed_as_primary has_crashed_as_primary
  print_test has_stray_wal has_stray_wal
  print_test has_linked_parts has_linked_parts
  print_test has_recovery_signal test -e "$data/recovery.signal"
  print_test has_conninfo read_primary
  fields=$(as_owner "$bindir/pg_controldata" -D "$data") condition=$(data_condition)
  read_branch || branches=
  setting=$(configured synchronous_standby_names) && parse_standby_names "$setting" &&
    commit=$(configured synchronous_commit)
  print fields condition branches acks names commit
}

print_recorded_system() {
  if [[ -n $sync_id ]] && read_record --latest; then system=${record[system]}; fi
  print system
}

# The history and the proof come from the same answer of the primary.
print_source() {
  local key
  if [[ -z $sync_id ]]; then
    read_primary && read_primary_lineage || theirs=
  else
    print_test is_proven is_source_proven
    for key in generation primary standbys; do
      printf 'recorded_%s=%s\0' "$key" "${record[$key]:-}"
    done
  fi
  print system timeline history theirs
}

# print_wal FORK prints the end of the WAL, the redo position of the last checkpoint before the
# fork, and the number of commits after it.
print_wal() {
  local position redo commits='' oldest
  read_wal_end && read_wal_layout && has_no_later_wal "$position" || return 0
  redo=$(field "Latest checkpoint's REDO location")
  if (($(lsn_number "$(field 'Latest checkpoint location')") >= $1)); then
    oldest=$(compgen -G "$data/pg_wal/${last_segment:0:8}????????????????" | sort | sed -n 1p)
    [[ ${oldest##*/} =~ ^[0-9A-F]{24}$ ]] || return 0
    redo=$(last_segment=$(segment_name $(($1 - 1))) \
      dump_wal "$(segment_start "${oldest##*/}")" --rmgr XLOG \
      --end "$(printf %X/%X $(($1 >> 32)) $(($1 & 0xFFFFFFFF)))" |
      sed -nE 's/^rmgr: XLOG .* desc: CHECKPOINT_[A-Z]+ redo ([0-9A-F/]+);.*/\1/p' | tail -n 1)
  fi
  commits=$(dump_wal "$1" --rmgr Transaction | grep -cE '^rmgr: Transaction .* desc: COMMIT[ _]')
  print position redo commits
}

# on_primary SETTINGS PROGRAM ARGUMENT... adds the connection string as the last argument.
on_primary() {
  read_primary && with_secrets "$bindir/$2" "${@:3}" "$primary $1"
}

# create_beside NAME
create_beside() {
  beside_data install -d -m 700 -o "$owner" -g "$group" "./$1"
}

# No server has run on an unfinished download. Without the data, it may be the only copy.
discard_download() {
  [[ -e $data.new || -L $data.new ]] || return 0
  [[ -e $data ]] && as_owner find "$data.new" -mindepth 1 -delete &&
    beside_data rmdir "$data_name.new"
}

# Completes the recovery of a crashed primary, without clients, and recycles no WAL. Under its own
# name, a stop of the resource would take the process for the server, and kill it.
recover_alone() {
  local dir code=0
  dir=$(as_owner mktemp -d) && [[ $dir == /* ]] &&
    as_owner ln -s "$bindir/postgres" "$dir/pg-recovery" || return
  as_owner rm -f "$data/postmaster.pid"
  as_owner sh -c "exec \"\$0\" --single -D \"\$1\" $start_opts -c archive_mode=off \
    -c wal_keep_size=1000TB -c recovery_init_sync_method=syncfs -c log_destination=stderr \
    template1" "$dir/pg-recovery" "$pgdata" </dev/null || code=$?
  as_owner rm -r "$dir"
  return $code
}

run_agent() {
  "$ocf/quorate/postgresql" "$1"
}

# The caller's death arrives as SIGTERM, and must end all processes of this session.
trap 'kill -KILL 0' TERM
"$@" <&0 &
wait $!
