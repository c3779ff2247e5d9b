# The database's account, whose files, programs and answers are all untrusted: it must not become
# root through this agent. See deploy/ocf/README.md, "What the agents trust".
owner=${OCF_RESKEY_system_user:-postgres}
IFS=: read -r _ _ owner_id group _ home _ <<<"$(getent passwd "$owner")"
READ_S=5
limit_s=

# With limit_s, root ends the command after that time, even if a directory service hangs.
as_owner() {
  HOME=$home ${limit_s:+timeout -s KILL $limit_s} \
    setpriv --reuid "$owner" --regid "$group" --init-groups "$@" 8>&- 9>&-
}

# read_owned FILE prints up to a megabyte of a regular file.
read_owned() {
  [[ -f $1 ]] && limit_s=$READ_S as_owner head -c 1M -- "$1"
}

# Bash runs the commands in the text of an arithmetic expression, so test each number first.
is_number() {
  [[ $1 =~ ^(0|[1-9][0-9]{0,17})$ ]]
}

# beside_data COMMAND... runs a command in the parent of the data directory, to create or rename an
# entry. Root does so only if nobody else can write there, and only for the account's directories.
beside_data() (
  cd -P -- "${data%/*}/" || exit
  read -r user mode < <(stat -c '%u %a' .) || exit
  if ((user != 0 || 8#$mode & 8#22)); then
    as_owner "$@"
    exit
  fi
  for name in "$data_name" "$data_name.new"; do
    [[ ! -e $name && ! -L $name || $(stat -c '%u %F' "$name") == "$owner_id directory" ]] || exit
  done
  [[ -e $data_name || -e $data_name.new ]] && "$@"
)
