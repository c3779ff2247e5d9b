# Reaches the primary through primary_conninfo, and compares the local data with it.

# Sets `standby_name`, and `primary` to a connection string with which libpq rejects a server that
# is in recovery. Every user can read a command line, so it has no secrets: see `with_secrets`.
read_primary() {
  local pair value
  primary='' standby_name='' password='' key_password=''
  while IFS= read -rd '' pair; do
    value=${pair#*=}
    case $pair in
    password=*) password=$value ;;
    sslpassword=*) key_password=$value ;;
    application_name=*) standby_name=$value ;;
    *)
      value=${value//\\/\\\\}
      primary+="${pair%%=*}='${value//\'/\\\'}' "
      ;;
    esac
  done < <(configured primary_conninfo | perl "$lib/conninfo.pl")
  [[ -n $primary ]] || return 1
  primary+="application_name=rejoin target_session_attrs=primary connect_timeout=2"
  primary+=" keepalives_idle=10 keepalives_interval=5 keepalives_count=3"
}

# Runs a client of the primary. libpq has no variable for sslpassword, but reads a service file.
with_secrets() (
  if [[ -n $password ]]; then export PGPASSWORD=$password; fi
  if [[ -n $key_password ]]; then
    file=$(mktemp -p /run) && exec 7<>"$file" && chown "$owner" "$file" && rm "$file" || exit
    printf '[primary]\nsslpassword=%s\n' "$key_password" >&7
    export PGSERVICE=primary PGSERVICEFILE=/proc/self/fd/7
  fi
  as_owner "$@"
)

# ask_primary COMMAND [SECONDS]
ask_primary() {
  with_secrets timeout "${2:-4}" "$bindir/psql" -XqAtw -d "$primary replication=true" -c "$1"
}

# Sets the primary's `system`, `timeline` and `history`, and `theirs` to its branches.
read_primary_lineage() {
  local answer
  history=
  answer=$(ask_primary IDENTIFY_SYSTEM) || return
  IFS='|' read -r system timeline _ <<<"$answer"
  is_number "$timeline" || return
  ((timeline == 1)) || history=$(ask_primary "TIMELINE_HISTORY $timeline") || return
  history=${history#*|}
  theirs=$(lineage "$timeline" <<<"$history")
}

# Prints how the data relates to the primary: follows, diverged, gap (the next WAL is gone), foreign
# (it has another system identifier), or unknown (no primary answers, or the data cannot be read).
# The optional arguments are the timeline and the end of the WAL: the control file understates it.
compare_with_primary() (
  ! is_half_rewound || exec echo diverged
  # The local facts come first: they might otherwise be newer than the primary's answer
  fields=$(as_owner "$bindir/pg_controldata" -D "$data") || exec echo unknown
  [[ -n ${primary:-} ]] || read_primary || exec echo unknown
  # The WAL must fit, and so must any later history that the standby has fetched
  read_branch || exec echo unknown
  ours=" "
  for file in "$data"/pg_wal/$HISTORY; do newest=$file; done
  [[ ! -e $newest || $newest == "$known_history" ]] || ours=$(lineage_of "$newest") ||
    exec echo unknown

  read_primary_lineage || exec echo unknown
  [[ $system == "$(field 'Database system identifier')" ]] || exec echo foreign

  # Sets `fork` to the position at which the primary left timeline $1
  find_fork() {
    [[ $theirs =~ \ "$1"@[^\ ]+\ [0-9]+@([0-9A-F/]+) ]] || return
    fork=$(lsn_number "${BASH_REMATCH[1]}") || exec echo unknown
  }
  is_past_fork() {
    find_fork "$1" && (($2 > fork))
  }
  # A primary sends only WAL that is on its disk. If its WAL ends before the fork, it has lost some,
  # and its pages may be newer than its WAL.
  has_crashed_at_fork() {
    find_fork "${branch%%@*}" && does_wal_end_at "$fork"
  }
  checkpoint=$(lsn_number "$(field 'Latest checkpoint location')") &&
    replayed=$(lsn_number "$(field 'Minimum recovery ending location')") || exec echo unknown
  # The control file of a crashed primary does not say where its WAL ends
  if [[ $theirs != "$ours"* || $theirs != "$branches"* ]] || has_stray_wal ||
    { has_crashed_as_primary && ! has_crashed_at_fork; } || is_past_fork "${1:-0}" "${2:-0}" ||
    is_past_fork "$(field "Latest checkpoint's TimeLineID")" $((checkpoint + 1)) ||
    is_past_fork "$(field "Min recovery ending loc's timeline")" "$replayed"; then
    echo diverged
  elif [[ -e $data/quorate.gap ]]; then
    echo gap
  else
    echo follows
  fi
)

# has_replayed LSN
has_replayed() {
  [[ $(ask_local -v lsn="$1" <<<"select pg_last_wal_replay_lsn() >= :'lsn'") == t ]]
}

has_caught_up() {
  local end
  IFS='|' read -r _ _ end _ < <(ask_primary IDENTIFY_SYSTEM) && await 2 has_replayed "$end"
}
