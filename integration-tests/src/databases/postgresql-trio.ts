/**
 * Three real PostgreSQL servers under their agent, in a server sandbox. Node nN has port 700N. Files
 * in /tmp/cib replace the cluster, so that a test chooses the order of all events.
 */
import { POSTGRESQL } from "./server-sandbox.ts";

export const FAKE_TOOLS = String.raw`cd /usr/local/sbin; mkdir -p /tmp/cib
fake() { printf '#!/bin/sh\ncd /tmp/cib\n%s\n' "$2" >$1; chmod +x $1; }
fake pacemakerd 'echo Pacemaker 2.1.5'
fake quorate '[ $1 != resource ] || echo "$*" >cleanup'
fake crm_node 'case $1 in --list) printf "1 n1\n2 n2\n3 n3\n" ;; --partition) echo n1 n2 n3 ;;
  *) echo $OCF_RESKEY_CRM_meta_on_node ;; esac'
fake crm_resource '[ $1 = --locate ] || exec echo true
  grep -sH "" *.role | sed "s/.role:/ /; s/^/resource db is running on: /"'
fake crm_attribute 'node=$OCF_RESKEY_CRM_meta_on_node name=score
  for word; do
    case $flag in --node) node=$word ;; --name) name=$word ;; --type) node=cluster ;;
      --update) echo "$word" >$node.$name; exit ;; esac
    case $word in --delete) exec rm -f $node.$name ;; --all) node="*" ;; esac
    flag=$word
  done
  case $0 in
  *updater) grep -sH "" $node.$name | sed -E "s/(..)[^:]*:(.*)/name=\"\" host=\"\1\" value=\"\2\"/" ;;
  *) [ ! -e $node.$name ] || cat $node.$name ;;
  esac'
cp crm_attribute crm_master; cp crm_attribute attrd_updater`;

export const TRIO = String.raw`${POSTGRESQL}
cib=/tmp/cib
# agent NODE ACTION [META=VALUE...]. A node with the file nN.paf runs PAF instead.
agent() {
  local n=$1 action=$2 program=/opt/examples/postgresql-agent.sh; shift 2
  [ ! -e $cib/n$n.paf ] || program=/usr/lib/ocf/resource.d/heartbeat/pgsqlms
  (for pair in on_node=n$n master_max=1 clone_max=3 notify=true timeout=20000 "$@"; do
    export "OCF_RESKEY_CRM_meta_$pair"
  done
  HA_SBIN_DIR=/usr/local/sbin OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=db OCF_RA_VERSION_MAJOR=1 \
    env OCF_RESKEY_{bindir=$bin,pgdata=$(dir 700$n),pgport=700$n,crm_feature_set=3.16.0} \
    timeout --foreground ${"$"}{limit:-20} $program $action &>>/tmp/agent.log)
}
stop() { for n; do agent $n stop; rm $cib/n$n.role; done; }
append() { for n in 1 2 3; do printf '%s\n' "$@" >>$(dir 700$n)/postgresql.conf; done; }
running() { for n in 1 2 3; do [ ! -e $cib/n$n.role ] || echo $n; done; }
start() { for n; do agent $n start; echo >$cib/n$n.role; done; }
# A start that has not waited long enough for its rewind or copy is repeated after the job's cleanup
start_after_job() {
  agent $1 start || { await_job; rm $cib/cleanup; agent $1 start; }
  echo >$cib/n$1.role
}
await_job() { while grep -qsz 'postgresql-rejoin-jo[b]$' /proc/[0-9]*/cmdline; do sleep 0.1; done; }
# rejoin NODE [--force]
rejoin() {
  env HA_SBIN_DIR=/usr/local/sbin OCF_RESOURCE_INSTANCE=db \
    OCF_RESKEY_{bindir=$bin,pgdata=$(dir 700$1),CRM_meta_on_node=n$1} \
    timeout --foreground 50 /opt/ocf/helpers/postgresql-rejoin $2
}
monitor() { agent $1 monitor interval=1000 || [ $? = 8 ]; }
crash() {
  for n; do ctl 700$n stop -m immediate; rm -f $cib/n$n.{role,*db*}; done
}
notify() {
  local others=$(running | grep -vx $2)
  for n in $others $2; do
    agent $n notify notify_{type=$1,operation=promote,promote_uname=n$2,promote_resource=db} \
      notify_active_{uname,resource}="$(printf 'n%s ' $(running))"
  done
}
favourite() {
  for n in $(running); do grep -s '^[0-9]' $cib/n$n.score | sed "s/$/ $n/"; done |
    sort -srn | awk 'NR == 1 { print $2 }'
}
# Promotes as the cluster does, and prints the primary and its rows, or why each server waits.
elect() {
  local chosen
  rm -f /tmp/n?/.s.PGSQL.7000
  for n in $(running); do monitor $n; done
  for try in 1 2 3 4; do
    chosen=$(favourite); [ -n "$chosen" ] || break
    notify pre $chosen; [ "$(favourite)" = $chosen ] || continue
    agent $chosen promote || { echo "n$chosen failed"; continue; }
    echo Promoted >$cib/n$chosen.role; notify post $chosen; monitor $chosen
    echo n$chosen: $(sql 700$chosen 'table t'); return
  done
  for n in $(running); do echo "n$n waits: $(cat $cib/n$n.db-promotion-wait)"; done
}
eventually() {
  for try in $(seq 200); do [ "$(sql 700$1 "$2")" != t ] || return 0; sleep 0.1; done
  echo "never true on n$1: $2"; return 1
}
route() { ln -sf /run/postgresql/.s.PGSQL.700$1 /tmp/n$2/.s.PGSQL.7000; }
# connect PRIMARY STANDBY...
connect() {
  local primary=$1; shift
  for n; do
    route $primary $n; monitor $n
    eventually $primary "select flush_lsn = pg_current_wal_flush_lsn() from pg_stat_replication
      where application_name = 'n$n'"
  done
  monitor $primary
}
cut_off() {
  rm /tmp/n$1/.s.PGSQL.7000; kill $(sql 700$1 'select pid from pg_stat_wal_receiver')
  eventually $1 "select count(*) = 0 from pg_stat_wal_receiver where status = 'streaming'"
}
write() { sql 700$1 "insert into t values ('$2')"; }
write_locally() {
  sql 700$1 'set synchronous_commit = local; create table x as select generate_series(1, 999)'
}
configure() { sql 700$1 "alter system set $2"; ctl 700$1 reload; }
replayer() { sql 700$1 "select pid from pg_stat_activity where backend_type = 'startup'"; }
# prepare SYNCHRONOUS_STANDBY_NAMES: a new site, whose data comes from n1
prepare() {
  if [ ! -e $(dir 7000) ]; then
    create 7000; echo fsync=off >>$(dir 7000)/postgresql.conf
    ctl 7000 start; sql 7000 'create table t (name text)'; ctl 7000 stop
  fi
  for n in 1 2 3; do ctl 700$n stop -m immediate &>/dev/null || true; done
  rm -rf $cib/* /tmp/n? /tmp/agent.log /run/*.lock.log
  for n in 1 2 3; do
    rm -rf $(dir 700$n)*; cp -a $(dir 7000) $(dir 700$n); mkdir /tmp/n$n
    printf '%s\n' port=700$n "synchronous_standby_names='$1'" wal_retrieve_retry_interval=300ms \
      autovacuum=off log_min_messages=panic \
      "primary_conninfo='host=/tmp/n$n port=7000 application_name=n$n'" >>$(dir 700$n)/postgresql.conf
    [ $n = 1 ] || runuser -u postgres touch $(dir 700$n)/standby.signal
  done
}
replicate() { start 1 2 3; [ "$(elect)" = n1: ]; connect 1 2 3; }
`;
