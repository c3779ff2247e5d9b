#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Replaces the script from "PVFS2 High-Availability Clustering using Heartbeat 2.0" (2007), with the
# same arguments. Writes authkeys and ha.cf, then runs `quorate import` to configure this node.

usage() {
  cat >&2 <<'USAGE'
Usage: pvfs2-ha-heartbeat-configure.sh DIR MCAST SHA1KEY NODE...
  DIR      folder for the files; the services look in /etc/quorate
  MCAST    multicast group of this cluster, for example 225.0.0.1
  SHA1KEY  key that all nodes share, or - to read it from standard input;
           to make one: openssl rand -hex 20
  NODE     each node, spares too: its name, or NAME=ADDRESS
Run it on every node with the same arguments.
USAGE
  exit 1
}

fail() {
  echo "pvfs2-ha-heartbeat-configure.sh: $1" >&2
  exit "${2:-1}"
}

# Fails unless $2 is a single word that is safe to write to a configuration file.
expect_word() {
  case $2 in
    '' | *[![:graph:]]* | *'#'* | *,*) fail "$1 must be one word without # and commas" ;;
  esac
}

# Fails if $dir/$1 exists and differs from the new file.
expect_free() {
  [ ! -e "$dir/$1" ] || cmp -s "$new/$1" "$dir/$1" ||
    fail "$dir/$1 exists and has another content. Nothing was written. Move it away first" 73
}

[ $# -ge 3 ] || usage
LC_ALL=C
export LC_ALL
self=$(readlink -f "$0")
dir=$1 group=$2 key=$3
shift 3
if [ "$key" = - ]; then
  IFS= read -r key || [ -n "$key" ] || fail "there is no key on standard input"
fi
expect_word MCAST "$group"
expect_word SHA1KEY "$key"
for node in "$@"; do expect_word NODE "$node"; done

case $dir in /*) ;; *) dir=$PWD/$dir ;; esac
new=$(mktemp -d) || fail "no temporary folder can be made"
trap 'rm -rf "$new"' EXIT
trap 'exit 1' HUP INT TERM

printf 'auth 1\n1 sha1 %s\n' "$key" >"$new/authkeys"
{
  printf 'logfacility user\nmcast eth0 %s 3335 1 0\nauto_failback off\ncrm yes\n' "$group"
  # Skip the `--address NAME=ADDRESS` options that `import` suggests: their nodes are already
  # listed.
  before=
  for node in "$@"; do
    case $before$node in *--address*) ;; *) printf 'node %s\n' "${node%%=*}" ;; esac
    before=
    [ "$node" != --address ] || before=$node
  done
} >"$new/ha.cf"
expect_free authkeys
expect_free ha.cf

# Turn each NAME=ADDRESS argument into an --address option.
count=$#
while [ "$count" -gt 0 ]; do
  case $1 in *=*) set -- "$@" --address "$1" ;; esac
  shift
  count=$((count - 1))
done
# Use relative paths, so that messages show the plain file names.
cd "$new" || exit
INIT_CWD=$new "${QUORATE:-${self%/deploy/*}/bin/quorate}" import --cluster pvfs2-ha \
  --ha-cf ha.cf --authkeys authkeys --output-dir "$dir" "$@" 2>errors
code=$?
# The remedy that `import` gives for a weak key is an option that this script does not have.
if weakness=$(grep '^quorate: authkeys: the secret ' errors); then
  fail "SHA1KEY ${weakness#*the secret }
Create a key once with: openssl rand -hex 20. Give the same key to every node." "$code"
fi
cat errors >&2
[ "$code" -eq 0 ] || exit "$code"

# `import` has created the directory. Set the mode before copying, so that the key is never exposed.
chmod 600 authkeys
for name in authkeys ha.cf; do
  [ -e "$dir/$name" ] || cp -p "$name" "$dir/$name" || fail "$dir/$name cannot be written" 73
done
