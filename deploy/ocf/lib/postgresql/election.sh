# The election among the standbys: docs/internals/postgresql-proof.md.
# A report is the generation and, once the position is known, the result of `describe_copy`. It is
# made only after the primary of that generation has stopped.
declare -A reports
REPORT=$sync_id-position

has_position() {
  read_server && [[ -n $position ]] && return
  resume_replay
  return 1
}

resume_replay() {
  [[ ${replay_wait:-} != RecoveryPause ]] || ask_local -c "select pg_wal_replay_resume()" >/dev/null
}

# Sets `position`, `rank` and `own_report`, and publishes them. See room.sh for `successors`.
report() {
  local is_withheld=false
  successors=''
  if ! await 1 has_position; then
    position=
    private_attribute "$REPORT" --update "${record[generation]}"
    return
  fi
  describe_copy "$(data_condition)"
  [[ -n ${is_disk_full:-} ]] || make_room
  if $is_disk_full; then find_successors; fi
  if $is_withheld; then
    private_attribute "$REPORT" --update "${record[generation]}"
  else
    private_attribute "$REPORT" --update "${record[generation]} $own_report"
  fi
}

# Lets health name the most advanced copy: "GENERATION RANK TIMELINE POSITION". A promotion that is
# not recorded cannot be compared.
publish_progress() {
  if [[ -n $position ]] && ((rank != UNTRACKED)); then
    sync_attribute progress --update "${record[generation]} $rank ${branch%%@*} $position"
  else
    sync_attribute progress --delete
  fi
}

withdraw() {
  # 0.8.0 also writes this attribute, and reads it for a server that has no report
  private_attribute "lsn_location-$sync_id" --delete
  private_attribute "$REPORT" --delete
  sync_end_wait
  [[ $action == notify ]] || sync_attribute progress --delete # the address waits for a notification
}

# read_reports [NODE] fills `reports` for this generation. True if every running server, except
# NODE, has reported.
read_reports() {
  local name generation value
  reports=()
  while read -r name generation value; do
    if [[ $generation == "${record[generation]}" ]]; then reports[$name]=$value; fi
  done < <(values_of "$REPORT")
  [[ -z $(without "$running" "${!reports[*]} ${1:-}") ]]
}

is_overridden() {
  [[ $score == "$SCORE_MANUAL" && -z $setting && ${record[acks]} != 0 ]] || sync_is_loss_accepted
}

# Reads what the proof needs to know about promotions that are not recorded, and applies it.
judge_reports() {
  local name claimants='' members=${members:-} suspects=${record[standbys]//,/ }
  reports[$node]=$own_report
  [[ " ${reports[*]/#/:}" == *" :$UNTRACKED "* ]] || suspects=$(without "$suspects" "$running")
  for name in $suspects; do
    [[ $(score_of "$name" 2>/dev/null) != "$SCORE_PRIMARY" ]] || claimants+=" $name"
  done
  if ((rank == UNTRACKED)) || [[ -n $claimants ]] && ! read_members; then
    obstacle="unknown:the nodes of the cluster cannot be read"
    return
  fi
  find_obstacle
}

# True if the replay waits for more WAL, or for recovery_min_apply_delay, which a promotion ends.
has_applied() {
  local idle='^Recovery(RetrieveRetryInterval|WalStream|ApplyDelay)$'
  if [[ -n $position ]] && { ((replayed >= position)) || [[ $replay_wait =~ $idle ]]; }; then
    return 0
  fi
  resume_replay
  read_server
  return 1
}

# True if this copy may be promoted now. Otherwise it waits, and `obstacle` says for what.
# A change of the score makes the cluster plan again, so that no promotion has to fail.
stand() {
  local is_forced=false
  obstacle='' ahead=''
  score=$(score_of "$node")
  report
  if [[ -z $position ]]; then
    obstacle=applying
  elif is_overridden; then
    is_forced=true
  elif [[ -n $successors && $score != "$SCORE_LAST" ]]; then
    give_way
    return 1
  else
    if [[ $action == notify ]]; then await 3 read_reports; else read_reports; fi
    judge_reports
  fi
  if [[ -z $obstacle ]] && ! await 2 has_applied; then obstacle=applying; fi
  if $is_forced; then sync_attribute accept-loss --update "${record[generation]}"; fi
  if [[ -n $obstacle ]]; then
    sync_wait "$obstacle"
    [[ $action == elect ]] || hand_over
    [[ $score == "$SCORE_WAITING" ]] || set_score "$node" $SCORE_WAITING
    publish_progress
    return 1
  fi
  sync_end_wait
  if $is_forced; then
    set_score "$node" $SCORE_ACCEPTED
  elif [[ $score != [0-9]* ]]; then
    set_score "$node" $SCORE_BEST
  fi
}

# Spares the better copies the wait for their monitors.
hand_over() {
  local name
  for name in $ahead; do set_score "$name" $SCORE_BEST; done
}

# Only a planned promotion opens an election, so a cluster without a primary needs a candidate.
nominate() {
  score=$(score_of "$node")
  [[ $score != [0-9]* ]] && read_record && read_instances && [[ -z $promoted ]] || return 0
  if [[ ${record[acks]} != 0 || $score == "$SCORE_WAITING" ]] || sync_is_loss_accepted; then
    set_score "$node" $SCORE_NOMINEE
  elif [[ $action != elect ]]; then
    return 0
  elif [[ -n $sync_record ]]; then
    sync_wait "missing:${record[primary]}" # asynchronous, and was disconnected or beyond maxlag
  else
    sync_wait "unknown:the server that last ran as the primary has not started"
  fi
}

# The record comes first: every promotion that follows it has another generation.
has_no_primary() {
  read_record --latest && read_instances && [[ -z $promoted ]]
}

# The monitor of a standby that reaches no primary.
continue_election() {
  if has_no_primary; then
    read_reports
    if [[ -n ${!reports[*]} ]]; then hold && stand; else nominate; fi
  elif [[ -n ${promoted:-} ]]; then
    sync_end_wait
  fi
}
