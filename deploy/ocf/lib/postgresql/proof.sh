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

# subtract LIST EXCLUDED sets `left` to each other name, once.
subtract() {
  local name
  left=
  for name in $1; do contains "$2 $left" "$name" || left+="${left:+ }$name"; done
}

without() {
  local left
  subtract "$1" "$2"
  echo "$left"
}

# add_missing_witnesses PRIMARY STANDBYS ACKS WITNESSES adds to `missing` the servers that may have
# a commit that no witness has. A commit is on the primary, and on ACKS of its standbys.
add_missing_witnesses() {
  local left spaces
  if (($3 == 0)) || contains "$4" "$1"; then return; fi
  subtract "${2//,/ }" "$1 $4"
  spaces=${left//[^ ]/}
  if [[ -n $left ]] && ((${#spaces} + 1 >= $3)); then missing+=" $1 $left"; fi
}

RIVAL=0    # on a branch that the record has abandoned
BEHIND=1   # lacks WAL that is older than the record
BASE=2     # has all WAL that is older than the record
CURRENT=3  # also follows the recorded promotion
UNTRACKED=4 # follows a promotion that is not recorded

# A place is "RANK BRANCH POSITION". This sets `rank` from `record`, and from this copy's `branch`,
# `branches` and `position`. For an untracked copy, `fork` is where it left the recorded branch.
rank_copy() {
  local base=${record[base]} current=${record[branch]} at
  local tagged=" $base ([^ ]+@${record[generation]}) "
  fork=
  if [[ -z $current && $branches =~ $tagged ]]; then current=${BASH_REMATCH[1]}; fi
  if [[ -z $base ]]; then
    rank=$UNTRACKED
  elif [[ $branch == "$base" ]]; then
    rank=$((position >= record[floor] ? BASE : BEHIND))
  elif [[ $branch == "$current" || $branches == *" $base "*"@${record[generation]} " ]]; then
    rank=$CURRENT
  elif [[ -n $current && $branches =~ " $current "[0-9]+@([0-9A-F]+)/([0-9A-F]+)@ ]]; then
    at=$(((0x${BASH_REMATCH[1]} << 32) + 0x${BASH_REMATCH[2]}))
    branch=$current position=$at branches=" $base $current " rank_copy
    fork="$rank $current $at" rank=$UNTRACKED
  else
    rank=$((${branch%%@*} < ${base%%@*} ? BEHIND : RIVAL))
  fi
}

# describe_copy intact|replaced|stray sets `rank`, and `own_report` to "PLACE IS_WITNESS [FORK]".
describe_copy() {
  local is_witness=1 fork
  rank_copy
  if [[ ${record[system]:-$system} != "$system" || $1 == stray ]]; then
    rank=$RIVAL is_witness=0 fork=
  elif [[ $1 == replaced ]]; then
    is_witness=0
  elif [[ ${record[primary]} == "$node" && -z ${record[branch]} ]] && ((rank < BASE)) &&
    contains "$branches" "${record[base]}"; then
    rank=$BASE # its own promotion was cut short
  elif ((rank == RIVAL)) || [[ ${record[primary]} == "$node" && $rank != "$UNTRACKED" &&
    ($rank == "$BEHIND" || ${record[branch]:-$branch} != "$branch") ]]; then
    is_witness=0
  fi
  own_report="$rank $branch $position $is_witness${fork:+ $fork}"
}

# is_ahead PLACE OTHER_PLACE
is_ahead() {
  # shellcheck disable=SC2086
  set -- $1 $2
  if (($1 != $4)); then
    (($1 > $4))
  elif ((${2%%@*} != ${5%%@*})); then
    ((${2%%@*} > ${5%%@*}))
  else
    (($3 > $6))
  fi
}

# Fills `places`, `forks` and `witnesses` from the reports of the running servers.
parse_reports() {
  local name place='[0-9] [1-9][0-9]{0,9}@[^ *?]+ (0|[1-9][0-9]{0,17})'
  for name in $running $node; do
    [[ -z ${places[$name]:-} ]] || continue
    [[ ${reports[$name]:-} =~ ^($place)\ ([01])(\ ($place))?$ ]] || continue
    places[$name]=${BASH_REMATCH[1]}
    [[ -z ${BASH_REMATCH[5]} ]] || forks[$name]=${BASH_REMATCH[5]}
    [[ ${BASH_REMATCH[3]} == 0 ]] || witnesses+=" $name"
  done
}

# is_fork_complete PLACE is true if the recorded primary has acknowledged nothing after that place.
is_fork_complete() {
  local name missing='' within=''
  for name in "${!places[@]}"; do
    if is_ahead "${forks[$name]:-${places[$name]}}" "$1"; then
      ((record[acks] > 0)) || return
    elif contains "$witnesses" "$name"; then
      within+=" $name"
    fi
  done
  add_missing_witnesses "${record[primary]}" "${record[standbys]}" "${record[acks]}" "$within"
  [[ -z $missing ]] && ((record[acks] == 0 || ${1%% *} >= BASE))
}

# An untracked copy that may lack commits is a stray. It counts only with its WAL before the fork.
find_strays() {
  local name
  for name in "${!forks[@]}"; do
    if ! is_fork_complete "${forks[$name]}"; then strays+=("$name"); fi
  done
  for name in "${strays[@]}"; do places[$name]=${forks[$name]}; done
}

# Sets `obstacle` to the reason why this copy may lack a commit, and `ahead` to the better copies.
# Beside the record and `reports`, it needs this server's `system`, `acks` and `names`, the
# `members`, and the `claimants`: servers that an agent without a record may have promoted.
find_obstacle() {
  local name left own missing='' witnesses='' strays=()
  local -A places=() forks=()
  obstacle='' ahead=''
  parse_reports
  find_strays
  own=${places[$node]:-"$RIVAL 1@0/0@0 0"}
  for name in $running; do
    [[ -n ${places[$name]:-} ]] || continue
    if is_ahead "${places[$name]}" "$own"; then ahead+=" $name"; fi
    if ((acks > 0)) && [[ ${places[$name]%%@*} == "${own%%@*}" &&
      ${places[$name]% *} != "${own% *}" ]]; then
      obstacle="unknown:$name has another timeline with the same number"
    fi
  done
  add_missing_witnesses "${record[primary]}" "${record[standbys]}" "${record[acks]}" "$witnesses"
  if ((${own%% *} == UNTRACKED)) || [[ -n $claimants ]]; then
    for name in $members; do
      add_missing_witnesses "$name" "${names//+/$members}" "$acks" "$witnesses"
    done
  fi
  if ((record[acks] > 0 && ${own%% *} < BASE)) && [[ -z $ahead ]]; then
    missing+=" ${record[primary]}"
  fi
  if contains "${strays[*]}" "$node"; then
    obstacle="unknown:it follows a promotion outside the cluster, and may lack earlier commits"
  elif ((${#strays[@]} > 0 && record[acks] > 0 && ${own%% *} != UNTRACKED)); then
    # A standby that has followed a stray may have acknowledged its commits
    subtract "${record[standbys]//,/ }" "${!places[*]}"
    missing+=" $left"
    if ((${#strays[@]} > 1)) || [[ -n $claimants ]]; then
      obstacle="unknown:a server that was promoted outside the cluster may have other commits"
    fi
  fi
  subtract "$missing" ""
  if [[ ${record[system]:-$system} != "$system" ]]; then
    obstacle="unknown:its data has another system identifier than the last primary's"
  elif [[ $left == "$node" ]]; then
    obstacle="unknown:its data is older than when it was the primary"
  elif [[ -n $left$ahead ]]; then
    subtract "${left:-$ahead}" "$node"
    obstacle=missing:${left// /,}
  fi
}
