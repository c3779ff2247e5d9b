# When the agent may replace a server's data by itself. A fresh copy makes a wrong promotion final.
COPYING=$sync_id-copying
TURN_S=$((48 * 3600))

# True if the server that answers as the primary is the recorded one. Returns 2 if that is unknown.
# It sets the variables of read_primary_lineage.
is_source_recorded() {
  { [[ -n ${primary:-} ]] || read_primary; } && read_primary_lineage && read_record --latest ||
    return 2
  if [[ -n ${record[branch]} ]]; then
    [[ $theirs == *" ${record[branch]} " ]]
  else
    [[ -n $sync_record && $theirs == *"@${record[generation]} " ]]
  fi
}

is_source_proven() {
  is_source_recorded && [[ -z ${record[unproven]} ]]
}

# A restored copy has all that its node has acknowledged, once it has all that the primary has.
confirm_data() {
  is_source_recorded || [[ $? == 1 && -z $sync_record ]] && has_caught_up && mark_intact
}

# Of two nodes that claim the turn together, at least one sees the other's claim, and withdraws.
try_turn() {
  [[ -z $(without "$(values_of "$COPYING" | cut -d ' ' -f 1)" "$node") ]] || return
  private_attribute "$COPYING" --update 1 && sync_read --latest &&
    [[ $(values_of "$COPYING") == "$node 1" ]] && return
  end_turn
  return 1
}

take_turn() {
  try_turn && return
  echo "Waiting while another server is copied" >&2
  until sleep $((2 + RANDOM % 4)) && try_turn; do ((SECONDS < TURN_S)) || return; done
}

end_turn() {
  private_attribute "$COPYING" --delete
}

# show_progress "copy|rewind PERCENT". The file lets the next start clear up after a killed job.
show_progress() {
  : >"$lock.progress"
  sync_attribute rejoin --update "$1"
}

end_progress() {
  [[ ! -e $lock.progress ]] || { sync_attribute rejoin --delete && rm -f "$lock.progress"; }
}
