# The database's account, whose files, programs and answers are all untrusted: it must not become
# root through this agent. See deploy/ocf/README.md, "What the agents trust".
owner=${OCF_RESKEY_system_user:-postgres}
IFS=: read -r _ _ _ group _ home _ <<<"$(getent passwd "$owner")"
READ_S=5

as_owner() {
  HOME=$home setpriv --reuid "$owner" --regid "$group" --init-groups "$@" 8>&- 9>&-
}

# read_owned FILE prints up to a megabyte of a regular file.
read_owned() {
  [[ -f $1 ]] && as_owner timeout -s KILL $READ_S head -c 1M -- "$1"
}

# Bash runs the commands in the text of an arithmetic expression, so test each number first.
is_number() {
  [[ $1 =~ ^(0|[1-9][0-9]{0,17})$ ]]
}

# True if no other user can change the directory's entries, or the path to it.
is_controlled_by_root() {
  local directory=$1 user mode sticky=0
  while read -r user mode < <(stat -c '%u %a' -- "$directory"); do
    [[ $user == 0 && ! -L $directory ]] && ((!(8#$mode & 8#22) || 8#$mode & sticky)) || return 1
    [[ $directory != / ]] || return 0
    directory=$(dirname -- "$directory") sticky=$((8#1000))
  done
  return 1
}

# beside PATH COMMAND... runs a command that changes the entries of PATH's directory.
beside() {
  if is_controlled_by_root "$(dirname -- "$1")"; then "${@:2}"; else as_owner "${@:2}"; fi
}
