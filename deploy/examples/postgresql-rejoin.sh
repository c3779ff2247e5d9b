#!/bin/sh
# Run this before the node joins the cluster. A PostgreSQL primary that crashed cannot follow its
# successor, so this script copies the data from the new primary and keeps the old data in
# main.lost. It does nothing if there is no new primary.
set -e
version=15
data=/var/lib/postgresql/$version/main
config=/etc/postgresql/$version/main/postgresql.conf
wait_s=60 # the cluster may still be promoting a server

cd /
as_postgres() {
  program=$1
  shift
  runuser -u postgres -- "/usr/lib/postgresql/$version/bin/$program" "$@"
}

as_postgres pg_controldata -D "$data" | grep -q '^Database cluster state: *in production' || exit 0
if as_postgres pg_ctl -D "$data" status >/dev/null; then exit 0; fi

primary=$(as_postgres postgres -C primary_conninfo -D "$data" -c "config_file=$config")
until as_postgres pg_isready -q -d "$primary"; do
  wait_s=$((wait_s - 1))
  if [ $wait_s -le 0 ]; then
    echo "PostgreSQL went down as the primary, and no new primary answers: keeping its data"
    exit 0
  fi
  sleep 1
done

echo "PostgreSQL went down as the primary: copying the data from the new primary"
rm -rf "$data.new"
as_postgres pg_basebackup -c fast -d "$primary" -D "$data.new"
rm -rf "$data.lost"
mv "$data" "$data.lost"
mv "$data.new" "$data"
