# Physical replication slots, which PostgreSQL does not replicate. Each standby creates the one that
# it uses on the primary. For its own promotion, it also has a placeholder for each slot there. A
# placeholder keeps no WAL, so it cannot fill a disk while no monitor runs.
OWN_SLOT=$sync_id-slot       # the node's primary_slot_name, as a permanent attribute
PRIMARY_SLOTS=$sync_id-slots # the generation and the primary's slots, with "+" after an active one
# Two lines: the placeholders, and the slots that this server had as the primary
slot_notes=$data/quorate.slots

is_slot_name() {
  [[ $1 =~ ^[a-z0-9_]{1,63}$ && $1 != "$HOLD_SLOT" ]]
}

uses_slots() {
  [[ -e $slot_notes ]] || compgen -G "$data/pg_replslot/*" >/dev/null
}

slot_of() {
  "$sync_tools/crm_attribute" --lifetime forever --quiet --name "$OWN_SLOT" --node "$@"
}

create_own_slot() {
  local name
  name=$(configured primary_slot_name) && is_slot_name "$name" || return 0
  [[ -n ${primary:-} ]] || read_primary || return 0
  ask_primary "CREATE_REPLICATION_SLOT \"$name\" PHYSICAL RESERVE_WAL" &>/dev/null || true
}

announce_own_slot() {
  own_slot=$(configured primary_slot_name) && is_slot_name "$own_slot" || own_slot=
  [[ -z $own_slot || $(slot_of "$node" --query --default "") == "$own_slot" ]] ||
    slot_of "$node" --update "$own_slot"
}

# Sets `peer_slots`, `placeholders` and `originals`, and sorts the local slots into `physical` and,
# of those, `idle` and `reserved`. `large` are idle slots of any type with more WAL than the server
# would keep without them. `spent` are invalid, or keep more WAL than the disk has room for.
read_slots() {
  local name rows room is_physical is_idle is_reserved is_large is_spent
  peer_slots='' physical='' idle='' reserved='' large='' spent=''
  notes=$(read_owned "$slot_notes" | tr -cd 'a-z0-9_ \n')
  { read -r placeholders; read -r originals; } <<<"$notes"$'\n'
  read_members || return
  for name in $(without "$members" "$node"); do
    peer_slots+=" $(slot_of "$name" --query --default "")" || return
  done
  room=$(as_owner df -B1 --output=avail "$data/pg_wal/" | tail -n 1) && room=${room// /} &&
    is_number "$room" && rows=$(ask_local -F ' ' -c "select slot_name, slot_type = 'physical',
      not active, restart_lsn is not null, coalesce(kept > greatest(
        pg_size_bytes(current_setting('max_wal_size')),
        pg_size_bytes(current_setting('wal_keep_size'))), false),
      coalesce(wal_status = 'lost' or kept > $room, false)
    from pg_replication_slots, lateral (select case when pg_is_in_recovery()
      then pg_last_wal_replay_lsn() else pg_current_wal_lsn() end - restart_lsn as kept) wal
    where not temporary order by 1") || return
  while read -r name is_physical is_idle is_reserved is_large is_spent; do
    is_slot_name "$name" || continue
    [[ $is_idle$is_large != tt ]] || large+=" $name"
    [[ $is_physical == t ]] || continue
    physical+=" $name"
    [[ $is_idle != t ]] || idle+=" $name"
    [[ $is_reserved != t ]] || reserved+=" $name"
    [[ $is_spent != t ]] || spent+=" $name"
  done <<<"$rows"
}

# drop_slot NAME REASON
drop_slot() {
  echo "Dropping the replication slot $1: $2" >&2
  ask_local -c "select pg_drop_replication_slot('$1')" >/dev/null || return
  physical=$(without "$physical" "$1") reserved=$(without "$reserved" "$1")
  large=$(without "$large" "$1")
}

# finish_slots PLACEHOLDERS ORIGINALS
finish_slots() {
  local text unused
  text=$(without "$1" "")$'\n'$(without "$2" "")
  [[ -e $slot_notes && ${text%$'\n'} == "$notes" ]] ||
    as_owner sh -ec 'umask 027; echo "$1" >"$0"' "$slot_notes" "$text"
  unused=$(without "$large" "$own_slot $peer_slots")
  if [[ -z $unused ]]; then
    sync_attribute unused-slots --delete
  else
    sync_attribute unused-slots --update "${unused// /,}"
  fi
}

# Runs on the primary. A standby that loses its slot may need a fresh copy, but a full disk would
# stop the database.
publish_slots() {
  local name list=${record[generation]}
  announce_own_slot
  uses_slots || return 0
  read_slots || return
  for name in $idle; do
    if [[ $name == "$own_slot" ]] && ! contains "$peer_slots" "$name"; then
      drop_slot "$name" "the primary does not stream from itself"
    elif contains "$spent" "$name" && contains "$peer_slots" "$name"; then
      drop_slot "$name" "it keeps too much WAL"
    elif contains "$placeholders" "$name" && ! contains "$reserved" "$name"; then
      ask_local -c "select pg_drop_replication_slot('$name'),
        pg_create_physical_replication_slot('$name', true)" >/dev/null && reserved+=" $name"
    fi
  done
  for name in $physical; do
    if ! contains "$idle" "$name"; then list+=" $name+"; fi
    if contains "$idle" "$name" && contains "$reserved" "$name"; then list+=" $name"; fi
  done
  finish_slots "" "$physical"
  private_attribute "$PRIMARY_SLOTS" --update "$list"
}

# Prints the slots of the recorded primary. Fails if it has not published them.
read_primary_slots() {
  local name generation list
  while read -r name generation list; do
    [[ $name != "${record[primary]}" || $generation != "${record[generation]}" ]] ||
      { tr -cd 'a-z0-9_+ ' <<<"$list" && return; }
  done <<<"$1"
  return 1
}

# Runs on a standby that follows the primary.
mirror_slots() {
  local name lists list
  announce_own_slot
  lists=$(values_of "$PRIMARY_SLOTS")
  [[ $lists =~ \ [0-9]+\ [a-z0-9_] ]] || uses_slots || return 0
  read_record && read_slots || return
  # A client has used such a placeholder here, so it belongs to the site
  placeholders=$(without "$placeholders" "$reserved")
  list=$(read_primary_slots "$lists") || list=$placeholders
  for name in $idle; do
    if contains "$reserved" "$name"; then
      if contains "$own_slot $peer_slots" "$name" ||
        { contains "$originals" "$name" && contains "$list" "$name+"; }; then
        drop_slot "$name" "its client uses the primary"
      fi
    elif contains "$placeholders" "$name" && ! contains "${list//+/}" "$name"; then
      drop_slot "$name" "the primary does not have it"
    fi
  done
  subtract "$originals" "$physical"
  originals=$(without "$originals" "$left")
  subtract "$placeholders" "$physical"
  placeholders=$(without "$placeholders" "$left")
  for name in $(without "${list//+/}" "$physical"); do
    is_slot_name "$name" || continue
    ask_local -c "select pg_create_physical_replication_slot('$name')" >/dev/null &&
      placeholders+=" $name"
  done
  finish_slots "$placeholders" "$originals"
}
