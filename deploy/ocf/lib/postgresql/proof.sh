# The rules of a promotion, without I/O. docs/internals/postgresql-proof.md has the argument.
# Lists are separated by spaces.

# contains LIST NAME: like PostgreSQL, this ignores the case of names.
contains() {
  [[ " ${1,,} " == *" ${2,,} "* ]]
}

# Sets `acks` and `names` from a value of synchronous_standby_names. The wildcard becomes "+", and
# each character that no node's name has becomes "_".
parse_standby_names() {
  local rest=${1//[[:space:]]/ } name
  local counted='^ *([Aa][Nn][Yy] +|[Ff][Ii][Rr][Ss][Tt] +)?([0-9]{1,9}) *\((.*)\) *$'
  local item='^ *("(([^"]|"")*)"|([^ ",()]+)) *(,(.*))?$'
  acks=0 names=
  [[ -n $rest ]] || return 0
  acks=1
  if [[ $rest =~ $counted ]]; then acks=$((10#${BASH_REMATCH[2]})) rest=${BASH_REMATCH[3]}; fi
  while [[ -n $rest ]]; do
    [[ $rest =~ $item ]] || return 1
    name=${BASH_REMATCH[2]}${BASH_REMATCH[4]} rest=${BASH_REMATCH[6]}
    if [[ $name == '*' ]]; then name=+; else name=${name//[^A-Za-z0-9._-]/_}; fi
    names+="${names:+ }${name:-_}"
  done
}

# without LIST EXCLUDED prints each other name once.
without() {
  local name left=
  for name in $1; do contains "$2 $left" "$name" || left+="${left:+ }$name"; done
  echo "$left"
}

# missing_witnesses PRIMARY STANDBYS ACKS WITNESSES prints the servers that may have a commit that
# no witness has. A commit is on the primary, and on ACKS of its standbys.
missing_witnesses() {
  local absent
  if (($3 == 0)) || contains "$4" "$1"; then return; fi
  read -ra absent <<<"$(without "$2" "$1 $4")"
  if ((${#absent[@]} >= $3)); then echo "$1 ${absent[*]}"; fi
}

RIVAL=0    # on a branch that the record has abandoned
BEHIND=1   # lacks WAL that is older than the record
BASE=2     # has all WAL that is older than the record
CURRENT=3  # also follows the recorded promotion
UNTRACKED=4 # follows a promotion that is not recorded

# Sets `rank` from `record`, and from this copy's `branch`, `branches`, `timeline` and `position`.
rank_copy() {
  local base=${record[base]} current=${record[branch]}
  if [[ -z $base ]]; then
    rank=$UNTRACKED
  elif [[ $branch == "$base" ]]; then
    rank=$((position >= record[floor] ? BASE : BEHIND))
  elif [[ $branch == "$current" || $branches == *" $base "*"@${record[generation]} " ]]; then
    rank=$CURRENT
  elif [[ -n $current && $branches == *" $current "* ]]; then
    rank=$UNTRACKED
  else
    rank=$((timeline < ${base%%@*} ? BEHIND : RIVAL))
  fi
}

# is_ahead RANK TIMELINE POSITION compares another copy with this one.
is_ahead() {
  if (($1 != rank)); then
    (($1 > rank))
  else
    (($2 > timeline || ($2 == timeline && $3 > position)))
  fi
}
