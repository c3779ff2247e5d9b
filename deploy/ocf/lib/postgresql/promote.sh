# The action `promote`, which records the promotion before the server accepts writes.

is_primary() {
  [[ ! -e $data/standby.signal && $(ask_local -c "select pg_is_in_recovery()") == f ]]
}

# Call after `stand`, which judges no reports if the proof is overridden. If this copy has every
# commit that the recorded primary acknowledged, this prints that primary's rule: "ACKS SERVERS".
lossless_rule() {
  [[ -n ${reports[$node]:-} && ${record[mode]} == sync && -z ${record[unproven]} ]] &&
    ((record[acks] > 0 && (rank == BASE || rank == CURRENT))) &&
    ((${branch##*@} <= record[generation])) || return 0
  echo "${record[acks]} ${record[primary]},${record[standbys]}"
}

promote() {
  local rule
  has_processes || start
  if ! is_primary; then
    read_record --latest && read_instances ||
      fail $OCF_ERR_GENERIC "the property ${sync_id}_SYNC_STATE cannot be read"
    stand || fail $OCF_ERR_GENERIC "it may lack acknowledged commits ($obstacle)"
    rule=$(lossless_rule)
    record_promotion && tag_next_branch "${record[generation]}" "$rule" &&
      { is_intact || mark_intact; } || fail $OCF_ERR_GENERIC "the promotion cannot be recorded"
    as_owner "$bindir/pg_ctl" -s -D "$data" -W promote && await "$timeout_s" is_primary ||
      fail $OCF_ERR_GENERIC "PostgreSQL was not promoted: see its log"
    as_owner rm -f "$data/pg_wal/00000001.history" "$data"/quorate.{stray,forked}
    apply_lowered_limits ||
      fail $OCF_ERR_GENERIC "PostgreSQL did not restart with its lowered limits: see its log"
    # The tag is missing if the parent's history came from restore_command
    if read_branch && [[ $branch == *"@${record[generation]}" ]]; then return; fi
  fi
  read_record && { may_update_record || adopt_primary; }
  (($? != OCF_FAILED_PROMOTED)) || refuse $OCF_FAILED_PROMOTED "$STRAY"
  record_primary || fail $OCF_ERR_GENERIC "the promotion cannot be recorded"
}
