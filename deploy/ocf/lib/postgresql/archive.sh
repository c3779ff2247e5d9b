# WAL that a stopped server has not archived. With archive_mode=on, no standby archives it, and this
# server would recycle it as a standby. The agent therefore takes it over, and archives it later.
# The directory has the layout of pg_wal, which asynchronous archivers expect. Each status file
# says where its WAL is from: "SYSTEM SEGMENT_BYTES BRANCH".
unarchived=$data.unarchived
# Archive commands expect a path inside the data directory. Backups and pg_rewind skip pg_stat_tmp.
UNARCHIVED_LINK=pg_stat_tmp/quorate.unarchived
WAL_FILE='^[0-9A-F]{8}(\.history|[0-9A-F]{16}(\.partial|\.[0-9A-F]{8}\.backup)?)$'
ARCHIVE_COMMAND_S=600
ARCHIVE_TRIES=60
KEEP_S=600
COPIES_AT_START_MAX=4

# Secures the WAL of a stopped server, before a rewind or a copy replaces the data. Fails if the
# kept files would not survive that. WAL beyond the limit of space becomes a gap.
keep_unarchived_wal() {
  take_over_or_give_up $KEEP_S
  find_shared_wal
  ((${#shared[@]} == 0)) || unshare_wal $KEEP_S
}

# The same before a start. A long copy would delay a switchover, so `launch` protects many links.
keep_wal_before_start() {
  take_over_or_give_up $((timeout_s / 4 + 1))
  find_shared_wal
  ((${#shared[@]} == 0 || ${#shared[@]} > COPIES_AT_START_MAX)) || unshare_wal $READ_S
}

# take_over_or_give_up SECONDS
take_over_or_give_up() {
  local ready
  restore_lost_status
  take_over_wal "$1" && return
  find_ready "$data/pg_wal"
  ((${#ready[@]} == 0)) || note_gap "${ready[0]}" "it cannot be kept in $unarchived"
}

# find_ready DIRECTORY sets `ready` to its files that wait for the archive, in PostgreSQL's order.
find_ready() {
  local file histories=() others=()
  for file in "$1"/archive_status/*.ready; do
    file=${file##*/} file=${file%.ready}
    [[ $file =~ $WAL_FILE && -f $1/$file ]] || continue
    if [[ $file == *.history ]]; then histories+=("$file"); else others+=("$file"); fi
  done
  ready=("${histories[@]}" "${others[@]}")
}

is_archiving() {
  [[ $(limit_s=$READ_S configured archive_mode) != off ]]
}

# PostgreSQL does not sync status files, so a power cut can leave a complete segment without one.
restore_lost_status() {
  local file position segment_bytes
  was_primary && [[ -e $data/postmaster.pid ]] && is_archiving && read_wal_end || return 0
  for file in "$data"/pg_wal/????????????????????????; do
    file=${file##*/}
    [[ $file =~ ^[0-9A-F]{24}$ && ! -e $data/pg_wal/archive_status/$file.done &&
      ! -e $data/pg_wal/archive_status/$file.ready ]] || continue
    ((0x${file:0:8} == timeline && $(segment_start "$file") + segment_bytes <= position)) ||
      continue
    as_owner touch "$data/pg_wal/archive_status/$file.ready"
  done
}

create_unarchived() {
  [[ -d $unarchived ]] ||
    beside_data install -d -m 700 -o "$owner" -g "$group" "$data_name.unarchived" || return
  limit_s=$READ_S as_owner mkdir -p "$unarchived/archive_status"
}

# Prints how many more bytes may be kept. A link needs no space, but keeps it from being freed.
archive_room() {
  local blocks free size used limit_mb=${OCF_RESKEY_archive_space:-0} limit limit_s=$READ_S
  read -r blocks free size < <(as_owner stat -f -c '%b %a %S' "$unarchived") &&
    read -r used _ < <(as_owner du -sb "$unarchived") && is_number "$blocks" &&
    is_number "$free" && is_number "$size" && is_number "$used" || return
  limit=$((blocks * size / 4 - used))
  if is_number "$limit_mb" && ((limit_mb > 0)); then limit=$(((limit_mb << 20) - used)); fi
  if [[ $(as_owner stat -c %d "$unarchived") != "$(as_owner stat -c %d "$data/pg_wal/")" ]]; then
    limit=$((limit < free * size / 2 ? limit : free * size / 2))
  fi
  echo "$limit"
}

# take_over_wal SECONDS keeps the oldest files, and fails if any remain. It marks each as done in
# pg_wal: many archive commands refuse a file that the archive already has.
take_over_wal() {
  local ready fields system bytes room name lines='' is_complete=true limit_s=$READ_S
  find_ready "$data/pg_wal"
  # The WAL of a stray has the names of the real primary's
  ((${#ready[@]} > 0)) && ! has_stray_wal && is_archiving || return 0
  fields=$(as_owner "$bindir/pg_controldata" -D "$data") &&
    system=$(field 'Database system identifier') bytes=$(field 'Bytes per WAL segment') &&
    [[ $system =~ ^[0-9]+$ ]] && is_number "$bytes" && read_branch && create_unarchived &&
    room=$(archive_room) || return
  for name in "${ready[@]}"; do
    [[ $branches =~ \ ($((0x${name:0:8}))@[^ ]+) ]] || continue
    if [[ $name != *.history && $name != *.backup ]] && (((room -= bytes) < 0)); then
      is_complete=false
      break
    fi
    lines+="$name $system $bytes ${BASH_REMATCH[1]}"$'\n'
  done
  # shellcheck disable=SC2016
  limit_s=$1 as_owner xargs -r -d '\n' -n 64 bash -ec 'wal=$1 names=(); cd "$0"; shift; umask 077
    for line; do names+=("${line%% *}"); done
    rm -f "${names[@]}"
    ln -t . "${names[@]/#/$wal/}" 2>/dev/null ||
      for name in "${names[@]}"; do cp "$wal/$name" new; mv new "$name"; done
    sync "${names[@]}" .
    cd archive_status
    for line; do echo "${line#* }" >"${line%% *}.ready"; done
    sync "${names[@]/%/.ready}" . ../..
    cd "$wal/archive_status"
    touch "${names[@]/%/.done}"; rm "${names[@]/%/.ready}"; sync .' \
    "$unarchived" "$data/pg_wal" < <(printf %s "$lines") && $is_complete
}

# Sets `shared` to the kept segments that are still links to pg_wal. PostgreSQL recycles a segment
# by renaming and overwriting it, and pg_rewind overwrites it too.
find_shared_wal() {
  local ready name
  shared=()
  find_ready "$unarchived"
  for name in "${ready[@]}"; do
    if [[ $unarchived/$name -ef $data/pg_wal/$name ]]; then shared+=("$name"); fi
  done
}

# unshare_wal SECONDS gives pg_wal copies of the `shared` files. An archive command may be reading
# the originals.
unshare_wal() {
  limit_s=$1 as_owner sh -ec 'cd "$0"; trap "rm -f quorate.new" EXIT
    for name; do cp -p "$name" quorate.new; sync quorate.new; mv quorate.new "$name"; done
    sync .' "$data/pg_wal" "${shared[@]}"
}

# note_gap NAME REASON. The first gap stays, until the administrator removes the file. It is a
# symbolic link, which needs no block of a full disk.
note_gap() {
  echo "The archive will lack $1, because $2. Take a new base backup" >&2
  [[ -L $unarchived/gap ]] || {
    create_unarchived
    limit_s=$READ_S as_owner sh -ec 'ln -s "$1" "$0/gap"; sync "$0"' "$unarchived" "$1"
  }
  [[ -z $sync_id ]] || publish_archive
}

publish_archive() {
  local ready name
  find_ready "$unarchived"
  if [[ -L $unarchived/gap ]]; then
    name=$(limit_s=$READ_S as_owner readlink "$unarchived/gap") && [[ $name =~ $WAL_FILE ]] ||
      name=unknown
    sync_attribute archive --update "gap:$name"
  elif ((${#ready[@]} > 0)); then
    sync_attribute archive --update "pending:${#ready[@]}"
  else
    sync_attribute archive --delete
  fi
}

archive_soon() {
  local ready
  find_ready "$unarchived"
  ((${#ready[@]} == 0)) ||
    setsid -f "$ocf/quorate/postgresql" archive_kept_wal &>/dev/null </dev/null 8>&- 9>&-
}

# A job of its own, because an archive command can outlast any action. A stopped server has no
# monitor that would begin it again, so it retries for about an hour.
archive_kept_wal() {
  local try
  umask 077
  exec 8>"$lock.archive"
  flock -n 8 || return 0
  for ((try = 0; try < ARCHIVE_TRIES; try++)); do
    archive_in_order && break
    publish_archive
    sleep $((try < 6 ? 1 << try : 60)) 8>&-
  done
  publish_archive
}

archive_in_order() {
  local ready name command system theirs is_own_primary=false
  find_ready "$unarchived"
  ((${#ready[@]} > 0)) || return 0
  if is_primary; then
    is_own_primary=true system=$(control 'Database system identifier')
    read_record && may_update_record && read_branch && theirs=$branches
  else
    read_primary && read_primary_lineage
  fi || return
  # An asynchronous archiver takes every file that is ready, so this comes before the first command
  for name in "${ready[@]}"; do sift_kept_file "$name" || return; done
  find_ready "$unarchived"
  command=$(configured archive_command) || return
  for name in "${ready[@]}"; do
    if [[ -n $command && -z $(configured archive_library 2>/dev/null) ]]; then
      run_archive_command "$name"
    else
      $is_own_primary && hand_back "$name"
    fi && forget_kept_file "$name" || return
  done
  find_ready "$unarchived"
  ((${#ready[@]} == 0))
}

# sift_kept_file NAME drops a file that must not reach the archive. WAL that is not in the history
# of the primary, `theirs`, would mislead a recovery, or take the name of the primary's own.
sift_kept_file() {
  local origin segment_bytes own fork start address
  read -r origin segment_bytes own < <(read_owned "$unarchived/archive_status/$1.ready") &&
    is_number "$segment_bytes" && [[ $origin == "$system" ]] || return
  [[ $theirs == *" $own "* ]] || { forget_kept_file "$1"; return; }
  [[ $1 != *.* ]] || return 0
  start=$(segment_start "$1")
  if [[ $theirs =~ " $own "[0-9]+@([0-9A-F/]+) ]]; then
    fork=$(lsn_number "${BASH_REMATCH[1]}") || return
    ((start + segment_bytes <= fork)) || { forget_kept_file "$1"; return; }
  fi
  # A server that was started by hand may have recycled a link. The header has the position.
  address=$(limit_s=$READ_S as_owner od -An -t u8 -j 8 -N 8 "$unarchived/$1") || return
  [[ ${address// /} != "$start" ]] || return 0
  note_gap "$1" "it was overwritten"
  forget_kept_file "$1"
}

forget_kept_file() {
  as_owner sh -ec 'cd "$0"; rm -f "archive_status/$1.ready" "$1"; sync archive_status' \
    "$unarchived" "$1"
}

# run_archive_command NAME runs `command` as the archiver does. The file `log` has its last output.
run_archive_command() {
  local rest=$command line=''
  while [[ $rest =~ ^([^%]*)%(.?)(.*)$ ]]; do
    line+=${BASH_REMATCH[1]} rest=${BASH_REMATCH[3]}
    case ${BASH_REMATCH[2]} in
    p) line+=$UNARCHIVED_LINK/$1 ;;
    f) line+=$1 ;;
    %) line+=% ;;
    *) line+=%${BASH_REMATCH[2]} ;;
    esac
  done
  limit_s=$ARCHIVE_COMMAND_S as_owner sh -ec 'exec >"$1/log" 2>&1; cd "$0"
    [ "$2" -ef "$1" ] || ln -sfT "$1" "$2"
    exec sh -c "$3"' "$data" "$unarchived" "$UNARCHIVED_LINK" "$line$rest"
}

# Only a server can use an archive_library, so the files wait until this one is the primary again.
hand_back() {
  as_owner sh -ec 'cd "$0"; rm -f "archive_status/$2.done"
    [ -e "$2" ] || { cp "$1/$2" quorate.new; sync quorate.new; mv quorate.new "$2"; }
    touch "archive_status/$2.ready"; sync . archive_status' "$data/pg_wal" "$unarchived" "$1"
}
