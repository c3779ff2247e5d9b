# A primary that the record does not name. It is adopted only after a clean switchover by hand.
# The recorded primary's node then states where its WAL ends: "ended TIME BRANCH POSITION".
# Somebody may start that server again, so a statement expires.
STATEMENT_S=30
AWAIT_STATEMENT_S=5

# Runs where the cluster expects a primary, or does not know the role, and finds none.
state_end_of_wal() {
  read_record && [[ ${record[primary]} == "$node" && $(data_condition) == intact ]] || return
  if has_processes; then
    [[ -e $data/standby.signal ]] && read_server
  else
    [[ $(control 'Database cluster state') == 'shut down'* ]] && read_wal_end
  fi || return
  private_attribute "$REPORT" --update "ended $EPOCHSECONDS $branch $position"
}

# True if the recorded primary's WAL ends at `fork`, or if it follows this server. It may have
# been rewound for that, so only the former clears `unproven`.
has_recorded_primary_ended() {
  local name word time place
  while read -r name word time place; do
    [[ $name == "${record[primary]}" && $word == ended ]] && is_number "$time" &&
      ((time - STATEMENT_S <= EPOCHSECONDS && EPOCHSECONDS <= time + STATEMENT_S)) || continue
    if [[ $place == "${fork#* }" ]]; then
      unproven=${record[unproven]}
      return
    fi
    [[ ${place% *} != "$branch" ]] || return 0
  done < <(values_of "$REPORT")
  return 1
}

has_rival() (
  read_primary && read_primary_lineage && [[ $theirs != *" $branch " ]]
)

is_clean_switchover() {
  [[ -n $fork ]] && ! has_rival &&
    await $AWAIT_STATEMENT_S has_recorded_primary_ended || return
  # The cluster is about to promote a server of its own choice
  read_reports
  [[ -z ${!reports[*]} ]]
}

# PAF writes no record, and a replaced CIB can have an earlier one.
was_promoted_by_cluster() {
  ((${branch##*@} > record[generation])) ||
    [[ $(score_of "$node") == "$SCORE_PRIMARY" && $rank == "$UNTRACKED" &&
      -z $(without "$promoted" "$node") ]]
}

# Returns OCF_FAILED_PROMOTED if this server must not be the primary, and 1 if that is unknown.
adopt_primary() {
  local rank fork unproven=1
  read_record --latest && read_instances && read_server || return 1
  if may_update_record; then return; fi
  rank_copy
  if [[ ${record[system]} == "$system" ]] && was_promoted_by_cluster; then
    echo "The record does not have the promotion of this server, and is corrected" >&2
  elif [[ ${record[system]} == "$system" ]] && is_clean_switchover; then
    echo "This server was promoted by hand, and has all WAL of ${record[primary]}" >&2
  else
    if ((rank == UNTRACKED)); then mark_data forked; else mark_data stray; fi
    set_score "$node" "$SCORE_WAITING"
    return "$OCF_FAILED_PROMOTED"
  fi
  describe_primary && record[unproven]=$unproven && write_record || return 1
}

# mark_data stray|forked. The name of its branch may not show that the WAL of this server differs:
# it has written on the primary's timeline, or another server may have forked at the same position.
mark_data() {
  as_owner sh -ec 'touch "$0"; sync "$0" "${0%/*}"' "$data/quorate.$1"
}

# For a stopped server, which no monitor may have seen as a primary. A copy of the stopped primary's
# files is not intact.
mark_if_it_was_stray() {
  local rank fork position=0
  was_primary && ! may_update_record && is_intact && read_branch || return 0
  rank_copy
  if ((rank == UNTRACKED)); then
    mark_data forked
  elif ((rank == CURRENT)) || [[ $branch == "${record[branch]}" ]]; then
    mark_data stray
  fi
}
