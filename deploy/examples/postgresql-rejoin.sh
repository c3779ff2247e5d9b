#!/bin/bash
# Usage: postgresql-rejoin.sh [--force]
# Replaces the data of a stopped PostgreSQL server that cannot follow the primary with a fresh copy,
# and keeps the old data beside it. --force also replaces data that has not diverged.
# postgresql-agent.sh runs it with the resource's parameters. The defaults are Debian's.
set -eu
if [[ -z ${OCF_RESOURCE_INSTANCE:-} ]]; then
  version=${PGVERSION:-15}
  OCF_RESKEY_bindir=/usr/lib/postgresql/$version/bin
  OCF_RESKEY_pgdata=/var/lib/postgresql/$version/main
  OCF_RESKEY_start_opts="-c config_file=/etc/postgresql/$version/main/postgresql.conf"
fi
wait_s=${REJOIN_WAIT_SECONDS:-60} # the cluster may still be promoting a server
. "$(dirname "$(realpath "$0")")/postgresql-data.sh"

refuse() {
  echo "Keeping $data: $*" >&2
  exit 1
}

# Having nothing to do is an error only if a copy was demanded.
keep() {
  if $is_forced; then refuse "$@"; fi
  echo "Keeping $data: $*"
  exit 0
}

case $* in
"") is_forced=false ;;
--force) is_forced=true ;;
*) refuse "expected no argument, or --force" ;;
esac

exec 9>"$lock"
flock -w "$wait_s" 9 || refuse "another copy or a start is in progress"
if has_processes; then keep "PostgreSQL is running"; fi
finish_replacement
system=$(control 'Database system identifier')
[[ -n $system ]] || refuse "its system identifier cannot be read"
read_primary || refuse "primary_conninfo is not set"

while relation=$(compare_with_primary) && [[ $relation == unknown ]]; do
  has_crashed_as_primary && ((SECONDS < wait_s)) || keep "no primary answers"
  sleep 1
done
[[ $relation != foreign ]] || refuse "the primary has another system identifier"
[[ $relation == diverged ]] || $is_forced || keep "it can follow the primary"

if mountpoint -q "$data" || [[ -L $data/pg_wal || -n $(ls "$data/pg_tblspc") ]]; then
  refuse "it is a mount point, or has tablespaces or a linked pg_wal. Copy it with pg_basebackup"
fi
rm -rf "$data.new" # an unfinished download, on which no server has run
needed_mb=$(du -sm "$data" | cut -f1)
(($(df -m --output=avail "$data" | tail -n 1) > needed_mb)) ||
  refuse "a copy needs $needed_mb MiB. Make room, for example by deleting $data.lost*"

echo "Copying the data from the primary"
trap '[[ ! -e $data ]] || rm -rf "$data.new"' EXIT
install -d -m 700 -o "$owner" -g "$(id -g "$owner")" "$data.new"
# PAF would give a promotion score to a connection that has the name of a node
as_owner "$bindir/pg_basebackup" -w -c fast -d "$primary application_name=rejoin" -D "$data.new"
# The address may have moved since the comparison
[[ $(control 'Database system identifier' "$data.new") == "$system" ]] ||
  refuse "the copy has another system identifier"
if has_processes; then refuse "PostgreSQL was started during the copy"; fi
# The settings include the name of this node
find "$data" -maxdepth 1 -name '*.conf' -exec cp -a -t "$data.new" {} +
as_owner touch "$data.new/standby.signal"
sync -f "$data.new"

kept=$(mktemp -u "$data.lost-$(date -u +%Y%m%dT%H%M%SZ)-XXX")
mv -T "$data" "$kept"
finish_replacement
sync "$(dirname "$data")"
echo "The previous data is in $kept. Delete it when you no longer need it"
