# Inspects the local PostgreSQL server and its primary. Sourced by postgresql-agent.sh and
# postgresql-rejoin.sh. Needs PostgreSQL 14 or later.
export LC_ALL=C
bindir=${OCF_RESKEY_bindir:-/usr/bin}
owner=${OCF_RESKEY_system_user:-postgres}
pgdata=${OCF_RESKEY_pgdata:-/var/lib/pgsql/data}
start_opts=${OCF_RESKEY_start_opts:-}
data=$(realpath -m "${OCF_RESKEY_datadir:-$pgdata}")
# Held on descriptor 9 during a start and during a copy, so that they exclude each other
lock=/run/postgresql-rejoin${data//\//-}.lock
cd /

as_owner() {
  setpriv --reuid "$owner" --regid "$(id -g "$owner")" --init-groups \
    env HOME="$(getent passwd "$owner" | cut -d: -f6)" "$@" 9>&-
}

# control FIELD [DIRECTORY] prints a field of the control file
control() {
  as_owner "$bindir/pg_controldata" -D "${2:-$data}" | sed -n "s/^$1: *//p"
}

ask_local() {
  as_owner timeout 5 "$bindir/psql" -XqAtw -d postgres \
    -h "${OCF_RESKEY_pghost:-/var/run/postgresql}" -p "${OCF_RESKEY_pgport:-5432}" "$@"
}

# Prints the ids of the server's processes. A backend can outlive its postmaster.
list_processes() {
  local name
  for name in $(grep -lsxE 'postgres|postmaster' /proc/[0-9]*/comm); do
    case $(readlink "${name%comm}cwd") in "$data" | "$data (deleted)") echo "${name//[^0-9]/}" ;; esac
  done
}

has_processes() {
  [[ -n $(list_processes) ]] || as_owner "$bindir/pg_ctl" -D "$data" status >/dev/null 2>&1
}

has_crashed_as_primary() {
  [[ ! -e $data/backup_label && ! -e $data/standby.signal ]] &&
    [[ $(control 'Database cluster state') =~ ^(in production|in crash recovery|shutting down)$ ]]
}

# The power may have failed between the two renames that replace the data.
finish_replacement() {
  if [[ ! -e $data && -e $data.new/standby.signal ]]; then mv -T "$data.new" "$data"; fi
}

# Sets `primary` to a connection string with which libpq rejects a server that is in recovery.
read_primary() {
  primary=$(as_owner sh -c "\"\$0\" -C primary_conninfo -D \"\$1\" $start_opts" \
    "$bindir/postgres" "$pgdata") && [[ -n $primary ]] || return 1
  # Every user can read a command line
  if [[ " $primary " =~ \ password=([^\ \'\\]+)\  ]]; then
    export PGPASSWORD=${BASH_REMATCH[1]}
    primary=${primary/"password=$PGPASSWORD"/}
  fi
  primary+=" target_session_attrs=primary connect_timeout=2"
  primary+=" keepalives_idle=10 keepalives_interval=5 keepalives_count=3"
}

ask_primary() {
  as_owner timeout 4 "$bindir/psql" -XqAtw -d "$primary replication=true" -c "$1"
}

# Turns the history file of timeline $1 into one line: each ancestor and its end, then $1 itself.
lineage() {
  awk -v last="$1" '$1 ~ /^[0-9]+$/ { printf " %s %s", $1, $2 } END { print " " last " " }'
}

lsn_number() {
  echo $(((0x${1%/*} << 32) + 0x${1#*/}))
}

# Prints how the data relates to the primary: follows, diverged, foreign (it has another system
# identifier), or unknown (no primary answers, or the data cannot be read).
compare_with_primary() (
  # The local facts come first: they might otherwise be newer than the primary's answer
  fields=$(as_owner "$bindir/pg_controldata" -D "$data") && read_primary || exec echo unknown
  field() { sed -n "s/^$1: *//p" <<<"$fields"; }
  ours=" 1 "
  for file in "$data"/pg_wal/????????.history; do newest=$file; done
  if [[ -e $newest ]]; then ours=$(lineage $((0x$(basename "$newest" .history))) <"$newest"); fi

  answer=$(ask_primary IDENTIFY_SYSTEM) || exec echo unknown
  IFS='|' read -r system timeline _ <<<"$answer"
  [[ $system == "$(field 'Database system identifier')" ]] || exec echo foreign
  history=
  ((timeline == 1)) || history=$(ask_primary "TIMELINE_HISTORY $timeline") || exec echo unknown
  theirs=$(lineage "$timeline" <<<"${history#*|}")

  # True if the primary left timeline $1 before position $2
  is_past_fork() {
    [[ $theirs =~ \ $1\ ([0-9A-F/]+) ]] && (($2 > $(lsn_number "${BASH_REMATCH[1]}")))
  }
  checkpoint=$(lsn_number "$(field 'Latest checkpoint location')")
  replayed=$(lsn_number "$(field 'Minimum recovery ending location')")
  # The control file of a crashed primary does not say where its WAL ends
  if has_crashed_as_primary || [[ $theirs != "$ours"* ]] ||
    is_past_fork "$(field "Latest checkpoint's TimeLineID")" $((checkpoint + 1)) ||
    is_past_fork "$(field "Min recovery ending loc's timeline")" "$replayed"; then
    echo diverged
  else
    echo follows
  fi
)
