# A copy on a full disk. Once promoted, it could not write, and the record would make the others
# wait for it. So it gives way to a copy with room, if the usual proof holds for that one.
ROOM_SEGMENTS=4
# Space for the few small files that a start and an election write
reserve=$data/quorate.reserve

# Sets `free_bytes`. A disk that cannot be examined is not known to be full.
lacks_room() {
  local segments=("$data"/pg_wal/????????????????????????) blocks size inodes spare bytes
  free_bytes=''
  while read -r blocks size inodes spare; do
    is_number "$blocks" && is_number "$size" || continue
    bytes=$((blocks * size))
    if [[ $inodes != 0 && $spare == 0 ]]; then bytes=0; fi
    if [[ -z $free_bytes ]] || ((bytes < free_bytes)); then free_bytes=$bytes; fi
  done < <(stat -f -c '%a %S %c %d' "$data/" "$data/pg_wal/" 2>/dev/null)
  # No segment is larger than 1 GiB
  [[ -n $free_bytes ]] && ((free_bytes < ROOM_SEGMENTS << 30)) &&
    size=$(stat -c %s "${segments[0]}" 2>/dev/null) && is_number "$size" &&
    ((free_bytes < ROOM_SEGMENTS * size))
}

# Each change of the value makes the cluster plan again, so it is rounded.
publish_no_room() {
  sync_attribute no-room --update $((free_bytes >> 20 << 20))
}

publish_room() {
  if lacks_room; then
    publish_no_room
  else
    sync_attribute no-room --delete
    [[ -s $reserve ]] || ! find_postmaster ||
      limit_s=$READ_S as_owner fallocate -l 1M "$reserve" 2>/dev/null
  fi
}

# Sets `is_disk_full`. The WAL on a full disk may be needed as a witness, so its server must start.
make_room() {
  is_disk_full=false
  lacks_room || return 0
  is_disk_full=true
  limit_s=$READ_S as_owner rm -f "$reserve"
  publish_no_room
}

full_nodes() {
  values_of "$sync_id-no-room" --lifetime=reboot | cut -d ' ' -f 1 | tr '\n' ' '
}

# Sets `successors` to the copies with room that have a proof. The proof holds without any one
# report, as it does when that server is stopped. So a full copy that is ahead sets `is_withheld`,
# if the others' reports show that its further WAL was never acknowledged.
find_successors() {
  local name other passed full witnesses=''
  local -A places=() forks=() reports=()
  if [[ $action == notify ]]; then await 1 read_reports "$node"; else read_reports; fi
  reports[$node]=$own_report
  parse_reports
  full="$node $(full_nodes)"
  for name in $(without "${!places[*]}" "$full"); do
    passed=''
    for other in $full; do
      [[ -n ${places[$other]:-} ]] && ((record[acks] > 0 && ${places[$other]%% *} != UNTRACKED)) &&
        is_ahead "${places[$other]}" "${places[$name]}" && passed+=" $other"
    done
    has_proof_without "$name" "$passed" || continue
    successors+=" $name"
    if contains "$passed" "$node"; then is_withheld=true; fi
  done
}

# has_proof_without NODE OTHERS
has_proof_without() (
  for name in $2; do reports[$name]=''; done
  node=$1 own_report=${reports[$1]} rank=${reports[$1]%% *}
  judge_reports
  [[ -z $obstacle ]]
)

# Leaves the promotion to `successors`. If they are ready, and there is still no primary at a
# monitor, a constraint may rule them out. This copy then becomes the last choice.
give_way() {
  local name new_score=$SCORE_WAITING
  obstacle="its disk is full" ahead=$successors
  sync_end_wait
  if [[ $action == elect ]]; then
    new_score=$SCORE_LAST
    for name in $successors; do
      [[ $(score_of "$name") == [0-9]* ]] || new_score=$SCORE_WAITING
    done
  else
    hand_over
  fi
  [[ $score == "$new_score" ]] || set_score "$node" "$new_score"
}
