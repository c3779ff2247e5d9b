# How advanced the local copy is. A position is `CLASS NUMBER`, and the greater one wins.
# Offsets are comparable only within a class: they restart at 0 when Redis loads its append-only
# file, and fork at each promotion.
CURRENT=3    # it has followed the last primary; the number is its offset
SUPERSEDED=2 # it has followed only an earlier primary
RESTARTED=1  # its data is of unknown age; the number is 1 unless it is empty
UNUSABLE=0   # it does not answer, or is loading its data

declare -A info
state=${HA_RSCTMP:-/run/resource-agents}/redis-$id
socket=${OCF_RESKEY_rundir:-/var/run/redis}/${OCF_RESKEY_socket_name:-redis.sock}
config=/etc/redis/redis.conf
[[ ! -f /etc/redis.conf ]] || config=/etc/redis.conf
config=${OCF_RESKEY_config:-$config}

ask() (
  password=$(awk '$1 == "requirepass" { found = $2 } END { print found }' "$config" 2>/dev/null)
  [[ -z $password ]] || export REDISCLI_AUTH=$password
  exec timeout 2 "$client" -s "$socket" "$@" 2>/dev/null
)

# Fills `info`, and sets `history` and `offset`. The server's answer is not trusted.
read_server() {
  local name value
  info=()
  while IFS=: read -r name value; do
    if [[ $name =~ ^db[0-9]+$ ]]; then name=keys; fi
    if [[ $name =~ ^[a-z0-9_]+$ ]]; then info[$name]=${value%$'\r'}; fi
  done < <(ask info)
  history=${info[master_replid]} offset=${info[slave_repl_offset]:-${info[master_repl_offset]}}
  [[ $history =~ ^[0-9a-f]{40}$ ]] && is_number "$offset"
}

is_number() {
  [[ $1 =~ ^(0|[1-9][0-9]{0,17})$ ]]
}

# A mark applies to one replication id, so it ends when the copy synchronizes with a primary.
class_of_history() {
  local marked class
  if read -r marked class 2>/dev/null <"$state.mark" && [[ $marked == "$history" ]]; then
    echo "$class"
  elif is_newcomer; then
    echo $RESTARTED
  else
    echo $CURRENT
  fi
}

# True if the server has neither followed a primary, nor been one. It has no mark if it was started
# without the guard, as before an upgrade or a takeover.
is_newcomer() {
  local noted _
  read -r noted _ 2>/dev/null <"$state.primary"
  [[ ${info[master_link_down_since_seconds]} == -1 && $noted != "$history" ]]
}

# mark_history CLASS can only lower the class.
mark_history() {
  (($(class_of_history) <= $1)) || echo "$history $1" >"$state.mark"
}

note_position() {
  if [[ ${info[role]} == master ]]; then echo "$history $offset" >"$state.primary"; fi
  if [[ ${info[role]} == master || ${info[master_link_status]} == up ]]; then
    rm -f "$state.mark"
  fi
}

# Sets `position`.
read_position() {
  position="$UNUSABLE 0"
  read_server && [[ ${info[loading]} == 0 ]] || return
  position="$(class_of_history) $offset"
  # A replica reports the offset 1 after a failed full synchronization has discarded its data
  [[ $position == "$RESTARTED "* || $offset == 1 ]] || return 0
  position="$RESTARTED 0"
  [[ -n ${info[keys]} ]] || return 0
  position="$RESTARTED 1"
  if is_last_primary; then read_restarted_primary; fi
  return 0
}

is_last_primary() {
  [[ $("$tools/crm_attribute" --type crm_config --name "${id}_REPL_INFO" --query --quiet \
    --default '') == "$node" ]]
}

# A snapshot states its offset. Unless the node has rebooted, which removes the note, an append-only
# file reaches at least the noted offset. It then beats a replica that has stopped there.
read_restarted_primary() {
  local noted reached
  read -r noted reached 2>/dev/null <"$state.primary" || return
  if [[ ${info[aof_enabled]} == 1 ]]; then
    position="$CURRENT $((reached + 1))"
  elif [[ ${info[master_replid2]} == "$noted" ]] && is_number "${info[second_repl_offset]}"; then
    position="$CURRENT $((info[second_repl_offset] - 1))"
  fi
}
