# What the cluster knows: the record, the running servers and their promotion scores.
declare -A record

SCORE_PRIMARY=1001
SCORE_BEST=1000
SCORE_ACCEPTED=2000
SCORE_LAST=3 # its disk is full, but the cluster has promoted no other copy
SCORE_NOMINEE=2
SCORE_MANUAL=1
SCORE_DISCONNECTED=-1000
SCORE_WAITING=-1000000 # -INFINITY, which no constraint outweighs

private_attribute() {
  "$sync_tools/attrd_updater" --private --name "$@"
}

# values_of NAME [FLAG] prints "NODE VALUE" for every node that has the attribute.
values_of() {
  "$sync_tools/attrd_updater" "${2:---private}" --name "$1" --query --all 2>/dev/null |
    sed -n 's/.* host="\(.*\)" value="\(.*\)"$/\1 \2/p'
}

# read_record [--latest]
read_record() {
  local pair key
  sync_read "$@" || return
  record=([generation]=0 [primary]='' [mode]='' [standbys]='' [acks]=0
    [system]='' [base]='' [floor]=0 [branch]='' [unproven]='')
  for pair in $sync_record; do record[${pair%%=*}]=${pair#*=}; done
  for key in generation acks floor; do [[ ${record[$key]} =~ ^[0-9]+$ ]] || return; done
  [[ -z $sync_record || ${record[base]} =~ ^[0-9]+@ ]]
}

write_record() {
  local key pairs=()
  for key in generation primary mode standbys acks system base floor branch; do
    pairs+=("$key=${record[$key]}")
  done
  [[ -z ${record[unproven]} ]] || pairs+=(unproven=1)
  [[ ${pairs[*]} == "$sync_record" ]] || sync_write "${pairs[@]}"
}

# Sets `running` and `promoted` to lists of nodes.
read_instances() {
  local lines name role
  lines=$("$sync_tools/crm_resource" --locate --resource "$sync_id") || return
  running='' promoted=''
  while read -r _ _ _ _ _ name role; do
    running+=" $name"
    if [[ -n $role ]]; then promoted+=" $name"; fi
  done <<<"$lines"
}

# Sets `members` to all nodes of the cluster.
read_members() {
  [[ -n ${members:-} ]] || members=$("$sync_tools/crm_node" --list | awk '{ printf "%s ", $2 }')
  [[ -n $members ]]
}

score_of() {
  "$sync_tools/crm_master" --lifetime forever --quiet --node "$1" --query --default ""
}

# set_score NODE SCORE
set_score() {
  "$sync_tools/crm_master" --lifetime forever --quiet --node "$1" --update "$2"
}

# Sets the facts of the running server. `position` is the end of its WAL. After a start, it is empty
# until the local WAL is replayed, and the received position is then rounded down to a segment.
read_server() {
  local answer fields
  answer=$(ask_local -c "select system_identifier,
      case when not pg_is_in_recovery() then pg_current_wal_flush_lsn()
        when received is not null then greatest(received, replayed) end - '0/0',
      replayed - '0/0',
      (select wait_event from pg_stat_activity where backend_type = 'startup'),
      current_setting('synchronous_commit') in ('on', 'remote_apply') and not exists (
        select from pg_db_role_setting, unnest(setconfig) pair
        where pair ~* '^synchronous_commit=(?!(on|true|yes|1|remote_apply)$)'),
      (select string_agg(regexp_replace(application_name, '[^A-Za-z0-9._-]|^$', '_', 'g'), ' ')
        from pg_stat_replication where sync_priority > 0),
      translate(current_setting('synchronous_standby_names'), E'\n', ' ')
    from pg_control_system(), pg_last_wal_receive_lsn() received,
      pg_last_wal_replay_lsn() replayed") || {
    is_recovering && read_closed_standby
    return
  }
  fields='^[0-9-]+(\|(0|[1-9][0-9]{0,17})?){2}\|[A-Za-z]*\|[tf]\|[A-Za-z0-9._ -]*\|'
  [[ $answer =~ $fields ]] || return
  IFS='|' read -r system position replayed replay_wait is_durable connected setting <<<"$answer"
  parse_standby_names "$setting" && read_branch
}

# Like read_server, for a standby that accepts no connections. It may never do so: after a start, it
# waits for the end of each transaction with more than 64 subtransactions.
read_closed_standby() {
  local commit
  [[ -e $data/standby.signal ]] && system=$(control 'Database system identifier') &&
    [[ $system =~ ^[0-9]+$ ]] && setting=$(configured synchronous_standby_names) &&
    commit=$(configured synchronous_commit) && parse_standby_names "$setting" || return
  # SQL shows the identifier with a sign
  system=$((10#$system)) connected='' replay_wait='' is_durable=f
  if [[ $commit == on || $commit == remote_apply ]]; then is_durable=t; fi
  read_replay_from_disk
}

# take_rule NAMES puts this server's synchronous set into `record`. NAMES may connect soon.
take_rule() {
  local name standbys=$names
  if contains "$names" +; then
    read_members && { [[ -n ${running:-} ]] || read_instances; } || return
    standbys+=" $running $connected $1"
    for name in ${record[primary]} ${record[standbys]//,/ }; do
      if contains "$members" "$name"; then standbys+=" $name"; fi
    done
  fi
  record[standbys]=$(without "$standbys" "+ $node" | tr ' ' '\n' | sort | paste -sd,)
  record[acks]=$acks record[mode]=async record[primary]=$node record[system]=$system
  if ((acks > 0)) && [[ $is_durable == t ]]; then record[mode]=sync; fi
}

# True if the record covers every standby that may acknowledge a commit. Needs no session.
is_rule_recorded() {
  local setting
  read_record && read_instances && setting=$(configured synchronous_standby_names) &&
    parse_standby_names "$setting" || return
  if contains "$names" +; then names+=" $running"; fi
  [[ ${record[primary]} == "$node" && ${record[acks]} == "$acks" &&
    -z $(without "$names" "+ $node ${record[standbys]//,/ }") ]]
}

# A generation must be new to the data too, in case the record was deleted.
next_generation() {
  local tag=${branch##*@}
  record[generation]=$(((tag > record[generation] ? tag : record[generation]) + 1))
}

# The caller waits for the job that this begins.
record_promotion() {
  local previous=${record[primary]}
  take_rule "${record[standbys]//,/ }" || return
  next_generation
  record[base]=$branch record[floor]=$position record[branch]='' record[unproven]=''
  write_record || return
  [[ -z $previous || $previous == "$node" ]] || outrank "$previous" &
}

# A score outlasts a reboot. If the previous primary kept its own until this server's first monitor,
# its return would make the cluster demote this server.
outrank() {
  [[ $(score_of "$1") != "$SCORE_PRIMARY" ]] || set_score "$1" $SCORE_NOMINEE
}

# Only a promotion, or adopt_primary, gives the record another primary.
may_update_record() {
  [[ -z $sync_record || ${record[primary]} == "$node" ]]
}

# Seeds or corrects the record on the primary. Only a change needs quorum.
record_primary() {
  local before
  read_record && may_update_record || return
  before=${record[*]}
  read_server && describe_primary || return
  [[ ${record[*]} != "$before" ]] || return 0
  read_record --latest && may_update_record && describe_primary && write_record
}

describe_primary() {
  local before="${record[generation]} ${record[acks]} ${record[standbys]}" mode=${record[mode]}
  is_number "$position" || return
  if [[ ${record[primary]} != "$node" || ${record[system]} != "$system" ||
    ${record[branch]:-$branch} != "$branch" ]]; then
    next_generation
    record[unproven]=1
  fi
  take_rule "${OCF_RESKEY_CRM_meta_notify_start_uname:-}" || return
  record[branch]=$branch
  # The new rule says nothing about earlier commits
  if [[ "${record[generation]} ${record[acks]} ${record[standbys]}" != "$before" ||
    "$mode ${record[mode]}" == "async sync" ]]; then
    record[base]=$branch record[floor]=$position
  elif [[ $branch != "${record[base]}" && $branch =~ @(.*)@ ]]; then
    # The WAL may have ended in a part of a record, which the promotion has dropped
    record[floor]=$(lsn_number "${BASH_REMATCH[1]}")
  fi
}

# Runs on the primary, and orders the standbys so that a failover tries the best one first.
score_standbys() {
  local rows name lag next=$SCORE_BEST maxlag=${OCF_RESKEY_maxlag:-0}
  local -A scores=(["$node"]=$SCORE_PRIMARY)
  read_members && rows=$(ask_local -F ' ' -v maxlag="$maxlag" <<<"
    select :'maxlag'::numeric > 0 and pg_current_wal_lsn() - flush_lsn > :'maxlag', application_name
    from pg_stat_replication where state in ('streaming', 'catchup') and flush_lsn is not null
    order by flush_lsn desc, application_name") || return
  while read -r lag name; do
    [[ -n $name ]] && contains "$members" "$name" && [[ -z ${scores[$name]:-} ]] || continue
    scores[$name]=$next
    if [[ $lag == t ]]; then scores[$name]=-$next; fi
    next=$((next - 10))
  done <<<"$rows"
  # Not even a constraint should move the role to a full disk. A failover nominates such a standby,
  # which is safe only with a proof.
  for name in $(without "$(full_nodes)" "$node"); do
    if ((record[acks] > 0)); then
      scores[$name]=$SCORE_WAITING
    elif [[ ${scores[$name]:-} == [0-9]* ]]; then
      scores[$name]=$SCORE_NOMINEE
    fi
  done
  for name in $members; do
    # A standby that has lost an election stays out until it connects, even if a move names it
    [[ -n ${scores[$name]:-} || $(score_of "$name") != "$SCORE_WAITING" ]] || continue
    set_score "$name" "${scores[$name]:-$SCORE_DISCONNECTED}"
  done
}
