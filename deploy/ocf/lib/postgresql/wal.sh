# Reads the WAL on disk, for a server that answers no query. The control file only says where to
# begin: it does not know the end of the WAL.
WAL_SCAN_S=10

# segment_name POSITION, on `timeline`
segment_name() {
  printf '%08X%08X%08X' "$timeline" $(($1 >> 32)) $((($1 & 0xFFFFFFFF) / segment_bytes))
}

# segment_start NAME
segment_start() {
  echo $(((0x${1:8:8} << 32) + 0x${1:16:8} * segment_bytes))
}

# dump_wal POSITION OPTION... The segments are named, because pg_waldump otherwise takes their size
# from any file, also from an empty one.
dump_wal() {
  local from
  printf -v from '%X/%X' $(($1 >> 32)) $(($1 & 0xFFFFFFFF))
  limit_s=$WAL_SCAN_S as_owner "$bindir/pg_waldump" -p "${wal_dir:-$data/pg_wal}" -s "$from" \
    "${@:2}" "$(segment_name "$1")" "$last_segment" 2>&1
}

# pg_waldump names the last valid record only if something invalid follows, so this adds an empty
# segment to links to the others.
dump_padded_wal() {
  local wal_dir segments=$data/pg_wal/${last_segment:0:8} last_segment=$last_segment
  last_segment=$(segment_name $(($(segment_start "$last_segment") + segment_bytes)))
  wal_dir=$(limit_s=$READ_S as_owner mktemp -d) && [[ $wal_dir == /* ]] || return
  limit_s=$READ_S as_owner sh -ec 'ln -s "$1"* "$0"; truncate -s "$3" "$0/$2"' \
    "$wal_dir" "$segments" "$last_segment" "$segment_bytes" && dump_wal "$1" --quiet
  limit_s=$READ_S as_owner rm -r "$wal_dir"
}

# record_end POSITION BYTES prints the position after a record. Each page begins with a header.
record_end() {
  local at=$1 left=$((($2 + 7) & ~7)) room
  while room=$((page_bytes - at % page_bytes)) && ((left > room)); do
    left=$((left - room)) at=$((at + room))
    at=$((at + (at % segment_bytes == 0 ? 40 : 24)))
  done
  echo $((at + left))
}

# scan_wal POSITION prints the end of the valid WAL that follows. The description of a record can
# contain an application's text, so only the beginning of each output is read.
scan_wal() {
  local said last end
  local invalid='^pg_waldump: [a-z]+: error in WAL record at ([0-9A-F]+/[0-9A-F]+): '
  local described='^rmgr: ([A-Za-z0-9_]+) +len \(rec/tot\): *[0-9]+/ *([1-9][0-9]{0,9}), '
  if said=$(dump_wal "$1" --quiet); then said=$(dump_padded_wal "$1"); fi
  said=${said#first record is after *$'\n'}
  [[ $said =~ $invalid ]] && last=$(lsn_number "${BASH_REMATCH[1]}") && ((last >= $1)) &&
    said=$(dump_wal "$last" --limit 1) && [[ $said =~ $described ]] || return
  end=$(record_end "$last" "${BASH_REMATCH[2]}")
  if [[ ${BASH_REMATCH[1]} == XLOG && ${said#*, desc: } == SWITCH* ]]; then
    end=$(((end + segment_bytes - 1) / segment_bytes * segment_bytes))
  fi
  echo "$end"
}

# Sets `fields`, `segment_bytes`, `page_bytes`, the branch, and its `last_segment`.
read_wal_layout() {
  local file
  fields=$(as_owner "$bindir/pg_controldata" -D "$data") && read_branch || return
  segment_bytes=$(field 'Bytes per WAL segment') page_bytes=$(field 'WAL block size')
  last_segment=
  printf -v file '%08X' "$timeline"
  for file in "$data/pg_wal/$file"????????????????; do
    if [[ ${file##*/} =~ ^[0-9A-F]{24}$ ]]; then last_segment=${file##*/}; fi
  done
  [[ -n $last_segment ]] && is_number "$segment_bytes" && is_number "$page_bytes" &&
    ((page_bytes >= 1024 && segment_bytes >= page_bytes))
}

# Sets `position` to the end of the valid WAL. Fails if the data needs more WAL to be consistent.
read_wal_end() {
  local fields first needed start last_segment page_bytes
  read_wal_layout &&
    [[ ! -e $data/backup_label && $(field 'Backup start location') == 0/0 ]] &&
    first=$(lsn_number "$(field 'Latest checkpoint location')") &&
    needed=$(lsn_number "$(field 'Minimum recovery ending location')") || return
  if [[ $(field "Latest checkpoint's TimeLineID") != "$timeline" ]]; then
    [[ $branch =~ @(.*)@ ]] && first=$(lsn_number "${BASH_REMATCH[1]}") || return
    first=$((first - first % segment_bytes))
  fi
  # The replay has read all WAL before `needed`
  for start in $((needed - needed % segment_bytes - segment_bytes)) "$first"; do
    ((start >= first)) && position=$(scan_wal "$start") || continue
    ((position >= needed))
    return
  done
  return 1
}

# A damaged record also ends the valid WAL, but the data may then have the changes of later ones.
# True if no later page shows that, in the segment with position $1 or in the next.
has_no_later_wal() {
  local first=$(($1 - $1 % segment_bytes)) start file
  for start in $first $((first + segment_bytes)); do
    file=$data/pg_wal/$(segment_name "$start")
    [[ ! -e $file ]] || limit_s=$WAL_SCAN_S as_owner perl - "$file" "$start" "$timeline" \
      "$page_bytes" "$1" <"$lib/wal-tail.pl" || return
  done
}

# True if the valid WAL ends at position $1, and nothing was written after it.
does_wal_end_at() {
  local fields last_segment page_bytes segment_bytes position room
  read_wal_layout || return
  room=$(((page_bytes - $1 % page_bytes) % page_bytes))
  ((room == 0)) || limit_s=$READ_S as_owner cmp -s -n "$room" -i "$(($1 % segment_bytes)):0" \
    "$data/pg_wal/$(segment_name "$1")" /dev/zero || return
  has_no_later_wal "$1" && read_wal_end && ((position == $1))
}

# Sets `position`, and `replayed` as exactly as the title of the startup process tells it.
read_replay_from_disk() {
  local id title segment_bytes
  [[ $(control 'Database cluster state') == 'in archive recovery' ]] && read_wal_end || return
  replayed=$position
  [[ $(configured update_process_title) == on ]] || return 0
  replayed=0
  for id in $(list_processes); do
    title=$(tr -d '\0' 2>/dev/null <"/proc/$id/cmdline")
    [[ $title =~ :\ startup\ +(recovering|waiting\ for)\ ([0-9A-F]{24}) ]] || continue
    replayed=$(segment_start "${BASH_REMATCH[2]}")
  done
  if ((replayed > 0 && replayed + 2 * segment_bytes >= position)); then replayed=$position; fi
}
