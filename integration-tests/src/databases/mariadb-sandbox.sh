# Functions for three MariaDB servers, 1 to 3, in a server sandbox. The test calls the agent in the
# cluster's place, so it controls every interleaving. Attributes are files in /run/cib/NODE.

# agent N ACTION
agent() {
  local dir=/run/db/$1 settings
  settings=(node_list='n1 n2 n3' replication_user=replicator replication_passwd=secret
    config=$dir/my.cnf datadir=$dir/data log=$dir/error.log pid=$dir/pid socket=$dir/socket
    CRM_meta_on_node=n$1 CRM_meta_timeout=${timeout:-50000} CRM_meta_interval=${interval:-0}
    CRM_meta_role=$role)
  env "${settings[@]/#/OCF_RESKEY_}" OCF_RESKEY_admin_user="$(cat /run/db/admin 2>/dev/null)" OCF_RESOURCE_INSTANCE=db HA_SBIN_DIR=/run/tools \
    /opt/ocf/quorate/mariadb $2 2>>/run/db/agent.log
}
each() { for n in "${@:2}"; do $1 $n; done; }
start() { agent $1 start; }
monitor() { interval=5000 role=Unpromoted agent $1 monitor; }
monitor_primary() { interval=10000 role=Promoted agent $1 monitor || [ $? = 8 ]; }
sql() { mariadb --no-defaults -S /run/db/$1/socket -Ne "$2"; }
await() { until [ "$(sql $1 "$2" 2>&1)" = "$3" ]; do sleep 0.2; done; }
insert() { sql $1 "$(seq -f 'insert into app.t values (%g);' $2 $3)"; }
rows() { sql $1 'select count(*) from app.t'; }
record() { grep -oP "\b$1=\K\S*" /run/cib/cluster/db_SYNC_STATE; }
copy() { grep -oP "\b$2=\K\S*" /run/cib/n$1/db-copy || echo none; }
configure() { for n in 1 2 3; do printf '%s\n' "$@" >>/run/db/$n/my.cnf; done; }
cut_off() { sql $1 'stop slave io_thread'; }

verdict() {
  cat /run/cib/n$1/db-promotion-wait 2>/dev/null && return
  grep -qs '^[1-9]0' /run/cib/n$1/master-db && echo elected || echo behind
}
elect() { each monitor "$@" "$@"; echo $(each verdict "$@"); }
promote() {
  until monitor $1; [ "$(verdict $1)" != applying ]; do sleep 0.2; done
  agent $1 promote
}
rejoin() {
  local primary=$(record primary) position='select @@gtid_current_pos'
  until
    monitor $1
    grep -qsx 1 /run/cib/n$1/master-db &&
      [ "$(sql $1 "$position")" = "$(sql ${primary#n} "$position")" ]
  do sleep 1; done
}

crash() {
  local pid=$(cat /run/db/$1/pid)
  kill -KILL $pid
  while [ -e /proc/$pid ]; do sleep 0.05; done
  rm -f /run/cib/n$1/db-* /run/cib/n$1/master-db /run/db/$1/pid
}

THREADS='from information_schema.processlist where'
lock() {
  sql $1 'lock tables app.t read; do sleep(1000)' &>/dev/null &
  await $1 "select count(*) $THREADS state = 'User sleep'" 1
}
unlock() { sql $1 "kill $(sql $1 "select id $THREADS state = 'User sleep'")"; }

# Opens sessions until the server refuses one.
fill() {
  while sql $1 'do 1' &>/dev/null; do
    sql $1 'do sleep(1000)' &>/dev/null &
    sleep 0.2
  done
}

# Leaves a statement on server 1 waiting for a replica.
unconfirmed() {
  each cut_off 2 3
  (sql 1 "$1" && touch /run/db/acknowledged) &>/dev/null &
  await 1 "select count(*) $THREADS state like 'Waiting for semi-sync ACK%'" 1
}

# Replaces all servers with stopped, identical ones.
create_servers() {
  for n in 1 2 3; do [ ! -s /run/db/$n/pid ] || crash $n; done
  rm -rf /run/db /run/cib
  mkdir -p /run/db/{1,2,3} /run/cib/{n1,n2,n3,cluster}
  for n in 1 2 3; do
    cp -a /run/template /run/db/$n/data
    chown mysql /run/db/$n
    echo 127.0.0.$n >/run/cib/n$n/db_mysql_master_IP
    printf '%s\n' '[mariadb]' server-id=$n bind-address=127.0.0.$n "${OPTIONS[@]}" \
      rpl-semi-sync-master-timeout=${1:-3600000} >/run/db/$n/my.cnf
  done
}

# Server 1 becomes the primary.
create_site() {
  create_servers $1
  start_site
}

start_site() {
  each start 2 3 1
  agent 1 promote
  each monitor 2 3
}

OPTIONS=(log-bin=bin skip-name-resolve innodb-log-file-size=8M innodb-use-native-aio=0)
install_site() {
  local flags=(--no-defaults --user=mysql --datadir=/run/template "${OPTIONS[@]/#/--}")
  mount -t tmpfs tmpfs /run
  mariadb-install-db "${flags[@]}" --skip-test-db --skip-log-bin
  install -d -o mysql /run/db/1 /run/tools
  mariadbd "${flags[@]}" --socket=/run/db/1/socket --pid-file=/run/db/1/pid &
  await 1 'select 1' 1
  sql 1 "create user replicator identified by 'secret'; grant all on *.* to replicator;
    create database app; create table app.t (n int primary key);
    set global gtid_slave_pos = @@gtid_binlog_pos; shutdown"
  wait
  cat >/run/tools/crm_attribute <<'END'
#!/bin/sh
node=$OCF_RESKEY_CRM_meta_on_node action=query
while [ $# != 0 ]; do
  case $1 in
  --type) node=cluster ;;
  -N | --node) node=$2 ;;
  -n | --name) name=$2 ;;
  -d | --default) value=$2 ;;
  --update) action=update value=$2 ;;
  --update=*) action=update value=${1#*=} ;;
  --delete) action=delete ;;
  esac
  shift
done
file=/run/cib/$node/$name
case $action in
query) [ ! -e $file ] || read -r value <$file; echo "$value" ;;
update) echo "$value" >$file; [ $node != cluster ] || [ -z "$LOSE_ANSWER" ] ;;
delete) rm -f $file ;;
esac
END
  cat >/run/tools/attrd_updater <<'END'
#!/bin/sh
grep -sH . /run/cib/*/$3 | sed -E 's,/run/cib/([^/]+)/[^:]*:(.*),host="\1" value="\2",'
END
  chmod +x /run/tools/*
}
