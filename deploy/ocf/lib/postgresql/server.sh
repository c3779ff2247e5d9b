# The local PostgreSQL server: its parameters, settings and processes. Needs PostgreSQL 14 or later.
export LC_ALL=C
. "$lib/account.sh"
. "$lib/limits.sh"
bindir=${OCF_RESKEY_bindir:-/usr/bin}
pgdata=${OCF_RESKEY_pgdata:-/var/lib/pgsql/data}
start_opts=${OCF_RESKEY_start_opts:-}
data=$(realpath -m "${OCF_RESKEY_datadir:-$pgdata}")
data_name=./${data##*/}
endpoint=(-d postgres -h "${OCF_RESKEY_pghost:-/var/run/postgresql}"
  -p "${OCF_RESKEY_pgport:-5432}")
timeout_s=$((${OCF_RESKEY_CRM_meta_timeout:-60000} / 1000))
# Held on descriptor 9 during a start and during a copy, so that they exclude each other
lock=/run/postgresql-rejoin${data//\//-}.lock
LAUNCH_S=3
# A restore leaves its recovery target in the settings, and every base backup inherits it. The
# command line outranks all files. PostgreSQL accepts no target, not even an empty one, while
# another is set, so one in start_opts is emptied first.
printf -v no_target ' -c recovery_target%s=' '' _lsn _name _time _xid
if [[ $start_opts =~ .*(recovery[_-]target[_-](lsn|name|time|xid)=) ]]; then
  no_target=" -c ${BASH_REMATCH[1]}$no_target"
fi
no_target+=" -c recovery_target_timeline=latest"
ARCHIVE_S=${OCF_RESKEY_archive_wait:-10}
is_number "$ARCHIVE_S" || ARCHIVE_S=10 # a stop must work with any parameters
cd /

# Anyone who can read a lock's file can hold the lock.
create_locks() {
  [[ -e $lock && -e $lock.hold ]] || (umask 077 && : >>"$lock" 2>>"$lock.hold")
}

# With another search_path, the superuser might call a function that an application has defined.
ask_local() {
  PGOPTIONS="${PGOPTIONS:-} -c search_path=pg_catalog" \
    as_owner timeout "$timeout_s" "$bindir/psql" -XqAtw -v ON_ERROR_STOP=1 "${endpoint[@]}" "$@"
}

# configured NAME prints a setting from the files, whether or not the server runs
configured() {
  as_owner sh -c "exec \"\$0\" -C $1 -D \"\$1\" $start_opts$no_target" \
    "$bindir/postgres" "$pgdata"
}

# Prints the ids of the server's processes. A backend can outlive its postmaster.
list_processes() {
  local name path
  for name in $(grep -lsxE 'postgres|postmaster' /proc/[0-9]*/comm); do
    path=${name%comm}cwd
    if [[ $path -ef $data ]] ||
      [[ ! -e $path/PG_VERSION && $(readlink "$path") == "$data (deleted)" ]]; then
      echo "${name//[^0-9]/}"
    fi
  done
}

# Sets `postmaster` to its id. After a reboot, the id in the file may be another program's.
find_postmaster() {
  is_postmaster "${postmaster:-}" && return
  postmaster=$(read_owned "$data/postmaster.pid" 2>/dev/null)
  postmaster=${postmaster%%$'\n'*}
  is_postmaster "$postmaster"
}

is_postmaster() {
  local name
  is_number "$1" && IFS= read -r name 2>/dev/null <"/proc/$1/comm" &&
    [[ $name == postgres || $name == postmaster ]] || return
  # Without CAP_SYS_PTRACE, only the owner can read the link
  [[ /proc/$1/cwd -ef $data ]] || as_owner test "/proc/$1/cwd" -ef "$data"
}

has_processes() {
  find_postmaster || [[ -n $(list_processes) ]]
}

# True if the server rejects connections, as it does until its data is consistent.
is_recovering() {
  [[ $(as_owner "$bindir/pg_isready" -t "$timeout_s" "${endpoint[@]}") == *' rejecting '* ]]
}

is_accepting() {
  as_owner "$bindir/pg_isready" -q -t "$timeout_s" "${endpoint[@]}"
}

# Call after a failed query. True if all sessions are in use, or one has just become free. The
# server's message may be translated, so the number of its processes counts too.
is_full() {
  local said limit
  said=$(ask_local -c select 2>&1) && return
  (($? == 2)) && is_accepting || return
  [[ $said != *'too many clients'* && $said != *'connection slots are reserved'* ]] || return 0
  limit=$(configured max_connections) && is_number "$limit" && (($(list_processes | wc -l) > limit))
}

# await SECONDS COMMAND... repeats the command until it succeeds, at first very often.
await() {
  local end=$((SECONDS + $1)) tries=0
  until "${@:2}"; do
    ((SECONDS <= end)) || return 1
    if ((++tries < 25)); then sleep 0.02; else sleep 0.2; fi
  done
}

# As a standby, even a crashed primary writes no WAL, so it cannot diverge. A long recovery is no
# failure: it continues after the start.
start_standby() {
  local options
  keep_wal_before_start
  as_owner touch "$data/standby.signal" || return
  launch || { has_no_processes && options=$(raised_limits) && launch "$options"; }
}

# launch [OPTIONS]
launch() {
  local options=$start_opts$no_target${1:-} shared
  find_shared_wal
  ((${#shared[@]} == 0)) || options+=" -c wal_recycle=off"
  has_processes || as_owner rm -f "$data/postmaster.pid"
  as_owner "$bindir/pg_ctl" -s -D "$pgdata" -o "$options" -w -t $LAUNCH_S start && return
  await $((timeout_s / 4 - LAUNCH_S)) has_launch_ended
  is_recovering || is_accepting
}

# A standby may accept no connections although it has replayed its WAL.
has_launch_ended() {
  ! has_processes || is_accepting || { read_replay_from_disk && ((replayed >= position)); }
}

# A zombie has no working directory.
has_postmaster_ended() {
  [[ ! -e $data/postmaster.pid ]] || { [[ ! -e /proc/$postmaster/cwd ]] && ! find_postmaster; }
}

# True if one archive_command has run for ARCHIVE_S seconds, which may have begun before the stop.
has_archive_command_hung() {
  local id file stat now_s
  IFS=. read -r now_s _ </proc/uptime
  for id in $(list_processes); do
    grep -qs '^postgres: .*archiver' "/proc/$id/cmdline" || continue
    for file in $(grep -ls "^PPid:.$id\$" /proc/[0-9]*/status); do
      stat=$(cat "${file%status}stat" 2>/dev/null) && read -ra stat <<<"${stat##*) }" &&
        is_number "${stat[19]:-}" && ((now_s - stat[19] / 100 > ARCHIVE_S)) && return
    done
  done
  return 1
}

# True if a shutdown has written and sent all WAL, and has archived none for ARCHIVE_S seconds.
is_archiver_stuck() {
  local changed name
  ((SECONDS >= archive_check_s)) || return
  archive_check_s=$((SECONDS + 1))
  changed=$(stat -c %y "$data/pg_wal/archive_status")
  if [[ $changed != "$archive_changed" ]]; then
    archive_changed=$changed archive_changed_s=$SECONDS
  fi
  ((SECONDS >= archive_changed_s + ARCHIVE_S)) || has_archive_command_hung || return
  [[ $(limit_s=$READ_S control 'Database cluster state') == 'shut down' ]] || return
  for name in $(list_processes); do ! grep -qs walsender "/proc/$name/cmdline" || return; done
  echo "No WAL was archived for $ARCHIVE_S s. The rest is kept, and archived later" >&2
}

has_shut_down() {
  has_postmaster_ended || is_archiver_stuck
}

has_no_processes() {
  [[ -z $(list_processes) ]]
}

# A failed stop gets the node fenced, so a server that does not shut down in time is killed. The
# next start replays the WAL, as after a power cut.
stop_server() {
  local signal archive_changed='' archive_changed_s=$SECONDS archive_check_s=$((SECONDS + 2))
  if find_postmaster; then
    kill -INT "$postmaster"
    await $((timeout_s * 2 / 3)) has_shut_down
  fi
  for signal in QUIT KILL; do
    has_processes || return 0
    list_processes | xargs -r kill -s $signal 2>/dev/null
    await 2 has_no_processes
  done
  await "$timeout_s" has_no_processes && ! has_processes
}
