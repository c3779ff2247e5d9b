# Before a promotion, when the previous primary has been demoted or fenced, every copy reports its
# position. If one is ahead of the chosen copy, all get scores in that order, and the cluster plans
# again. Constraints still apply, so a better copy that may not be promoted blocks nothing.
REPORT=$id-position
WAIT_SECONDS=3
# An elected score is ELECTED + RANK * STEP + the agent's score, which breaks ties
ELECTED=500000
STEP=10000
# The agent's scores
PRIMARY=1000
REPLICA=1

declare -A reports scores

# Prints "NODE VALUE" for every node that has the attribute.
values_of() {
  "$tools/attrd_updater" --name "$1" --query --all 2>/dev/null |
    sed -n 's/.* host="\(.*\)" value="\(.*\)"$/\1 \2/p'
}

# Prints "NODE" or "NODE ROLE" for every running copy. Only a primary has a role.
instances() {
  "$tools/crm_resource" --locate --resource "$id" | cut -d' ' -f6-
}

publish_report() {
  await 2 read_position
  "$tools/attrd_updater" --private --name "$REPORT" --update "$position"
}

withdraw_report() {
  "$tools/attrd_updater" --private --name "$REPORT" --delete
}

# Fills `reports`. True if every running copy has reported.
read_reports() {
  local name value
  reports=()
  while read -r name value; do
    if contains "$running" "$name"; then reports[$name]=$value; fi
  done < <(values_of "$REPORT")
  for name in $running; do [[ -n ${reports[$name]} ]] || return; done
}

# Prints the distinct positions, the best one last.
ranking() {
  printf '%s\n' "${reports[@]}" | sort -u -k1,1n -k2,2n
}

is_best() {
  reports[$node]=$position
  [[ $(ranking | tail -n 1) == "$position" ]]
}

has_caught_up() {
  read_position && is_best
}

# Runs on the copy that the cluster has chosen.
elect() {
  local running
  running=$(instances | awk '{ printf "%s ", $1 }')
  await $WAIT_SECONDS read_reports ||
    echo "of the copies on ${running% }, only these have reported an offset: ${!reports[*]}" >&2
  is_best && return
  # In a planned move, the demoted primary still sends its last writes
  if [[ ${info[master_link_status]} == up ]] && contains "$running" "${info[master_host]}"; then
    await $WAIT_SECONDS has_caught_up && return
    publish_report
  fi
  rank_copies
}

read_scores() {
  local name value
  while read -r name value; do scores[$name]=$value; done < <(values_of "master-$id")
}

# Begins with the best copy, because the cluster plans again after the first change.
rank_copies() {
  local rank value name score
  read_scores
  while read -r rank value; do
    for name in "${!reports[@]}"; do
      score=${scores[$name]:-0}
      # A negative or infinite score is the administrator's
      [[ ${reports[$name]} == "$value" ]] && is_number "$score" || continue
      if ((score >= ELECTED)); then score=$((score % STEP)); fi
      echo "the copy on $name has the position $value" >&2
      set_score "$name" $((ELECTED + rank * STEP + (score < STEP ? score : STEP - 1)))
    done
  done < <(ranking | nl | tac)
}

# Waits for the commit. Otherwise the promotion could begin before the DC has seen the score.
set_score() {
  local pair="//node_state[@uname='$1']//nvpair[@name='master-$id'][@value='$2']"
  "$tools/crm_attribute" --lifetime reboot --node "$1" --name "master-$id" --update "$2" &&
    await $WAIT_SECONDS "$tools/cibadmin" --query --xpath "$pair" &>/dev/null
}

# Runs in every monitor.
end_election() {
  if "$tools/attrd_updater" --name "$REPORT" --query &>/dev/null &&
    [[ $(instances) == *" "* ]]; then
    withdraw_report
  fi
  if [[ ${info[role]} == master ]]; then restore_scores; fi
}

is_elected() {
  is_number "${scores[$1]}" && ((${scores[$1]} >= ELECTED))
}

# The primary lowers its own score last, so that no replica ever outranks it.
restore_scores() {
  local name score
  read_scores
  for name in "${!scores[@]}"; do
    [[ $name != "$node" ]] && is_elected "$name" || continue
    score=$((${scores[$name]} % STEP))
    set_score "$name" $((score > 0 && score < PRIMARY ? score : REPLICA)) || return
  done
  if is_elected "$node"; then set_score "$node" $PRIMARY; fi
}
