# The local data directory: its control file, the branch of its WAL, and its identity.
# A branch is TIMELINE@FORK@GENERATION. Two promotions can choose the same timeline and fork, so
# each also leaves its generation in the history file. It is 0 if this agent did not promote.
TAG='# quorate generation'
LOSSLESS='# quorate lossless'
# Exists from before a rewind changes the data until the data is whole again. It holds the saved WAL
# and the local files, and then becomes DATA.rewound-TIME.
rewinding=$data.rewinding
# A pattern for the names of history files
printf -v HISTORY '[0-9A-F]%.0s' {1..8}
HISTORY+=.history
known_history='' known_branches=' 1@0/0@0 '

# control FIELD [DIRECTORY] prints a field of the control file
control() {
  as_owner "$bindir/pg_controldata" -D "${2:-$data}" | sed -n "s/^$1: *//p"
}

# field NAME is the same for the output of pg_controldata in `fields`
field() {
  sed -n "s/^$1: *//p" <<<"$fields"
}

was_primary() {
  [[ ! -e $data/backup_label && ! -e $data/standby.signal ]]
}

has_crashed_as_primary() {
  was_primary &&
    [[ $(control 'Database cluster state') =~ ^(in production|in crash recovery|shutting down)$ ]]
}

# True until a base backup or a rewound copy has the WAL that makes it consistent.
needs_backup_end() {
  [[ $(control 'Backup start location') == @(0/[!0]*|[!0]*/*) ]]
}

is_half_rewound() {
  [[ -e $rewinding ]]
}

# pg_rewind replaces the settings, and any other local file, with those of its source.
restore_local_files() {
  as_owner find "$rewinding/files" -mindepth 1 -maxdepth 1 \
    -exec cp -a --remove-destination -t "$data" {} +
}

# The power may have failed between the two renames that replace the data.
finish_replacement() {
  if [[ ! -e $data && -e $data.new/standby.signal ]]; then
    beside_data mv -T "$data_name.new" "$data_name" && beside_data sync .
  fi
}

# Turns the history file of timeline $1 into its branches, oldest first, with spaces around each.
# Fails if a line is neither a comment nor a fork.
lineage() {
  awk -v last="$1" -v tag="$TAG" 'BEGIN { origin = "@0/0@0"; generation = 0 }
    function is_number(text) { return text ~ /^(0|[1-9][0-9]*)$/ && length(text) <= 10 }
    index($0, tag) == 1 { generation = $NF }
    NF == 0 || $1 ~ /^#/ { next }
    !is_number($1) || !is_number(generation) || $2 !~ /^[0-9A-F]+\/[0-9A-F]+$/ || length($2) > 17 {
      is_damaged = 1
      exit
    }
    {
      branches = branches " " $1 origin
      origin = "@" $2 "@" generation
      generation = 0
    }
    END { if (is_damaged) exit 1; print branches " " last origin " " }'
}

# lineage_of FILE reads a history file.
lineage_of() {
  local name=${1##*/} text
  text=$(read_owned "$1") && lineage $((0x${name%.history})) <<<"$text"
}

# Fails if the text is not a position in the WAL.
lsn_number() {
  [[ $1 =~ ^([0-7]?[0-9A-F]{1,7})/([0-9A-F]{1,8})$ ]] &&
    echo $(((0x${BASH_REMATCH[1]} << 32) + 0x${BASH_REMATCH[2]}))
}

# Sets `timeline`, `branch` and `branches` from the newest WAL. The control file lags behind a
# promotion, and a standby also fetches the history of timelines that it never reaches.
read_branch() {
  local file name newest=''
  timeline=1
  for file in "$data"/pg_wal/$HISTORY; do
    if [[ -e $file ]] && compgen -G "${file%.history}????????????????" >/dev/null; then
      name=${file##*/}
      timeline=$((0x${name%.history})) newest=$file
    fi
  done
  # The history of a timeline never changes
  if [[ $newest != "$known_history" ]]; then
    known_branches=' 1@0/0@0 '
    [[ -z $newest ]] || known_branches=$(lineage_of "$newest") ||
      { known_history=damaged && return 1; }
    known_history=$newest
  fi
  branches=$known_branches
  branch=${branches% }
  branch=${branch##* }
}

# PostgreSQL refuses to start if its WAL has passed the fork of a timeline that it has heard of.
forget_unreached_timelines() {
  local file name
  [[ ! -e $data/backup_label ]] && read_branch || return 0
  for file in "$data"/pg_wal/$HISTORY; do
    name=${file##*/}
    if [[ -e $file ]] && ((0x${name%.history} > timeline)); then as_owner rm -f "$file"; fi
  done
}

# tag_next_branch GENERATION [RULE]: a promotion copies its parent's history with all comments, so
# the new timeline never exists without the tag. With RULE, the promotion is also declared lossless.
tag_next_branch() {
  local file lines="$TAG $1"
  [[ -z ${2:-} ]] || lines+=$'\n'"$LOSSLESS $1 $2"
  printf -v file '%s/pg_wal/%08X.history' "$data" "$timeline"
  as_owner sh -ec 'umask 027; { [ ! -e "$0" ] || cat "$0"; echo "$1"; } >"$0.new"
    sync "$0.new"; mv "$0.new" "$0"' "$file" "$lines"
}

# A restored copy has forgotten commits that its node acknowledged. PostgreSQL updates the control
# file in place, so its inode and birth time show whether the files were replaced.
identity_of() {
  as_owner stat -c '%i %W' "$1/global/pg_control"
}

# store_identity DIRECTORY TEXT
store_identity() {
  as_owner sh -ec 'umask 027; echo "$1" >"$0"; sync "$0"' "$1/quorate.identity" "$2"
}

# mark_intact [DIRECTORY]: the copy has every commit that this node has ever acknowledged.
mark_intact() {
  store_identity "${1:-$data}" "$(identity_of "${1:-$data}")"
}

# Data from before the upgrade has no mark until its first monitor.
is_intact() {
  local mark
  [[ -e $data/quorate.identity ]] || return 0
  mark=$(read_owned "$data/quorate.identity") && [[ -n $mark && $mark == "$(identity_of "$data")" ]]
}

# Prints intact, replaced, or stray: it has written WAL on the timeline of another primary, or
# its rewind is unfinished.
data_condition() {
  if [[ -e $data/quorate.stray ]] || is_half_rewound; then
    echo stray
  elif is_intact; then
    echo intact
  else
    echo replaced
  fi
}

# True if this server has written WAL as a primary that the cluster has not accepted. During
# a rewind, its WAL is partly the source's, and must not be archived from here either.
has_stray_wal() {
  [[ -e $data/quorate.stray || -e $data/quorate.forked ]] || is_half_rewound
}
