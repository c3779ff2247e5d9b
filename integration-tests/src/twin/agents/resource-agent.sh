#!/bin/bash
# An OCF agent that records its calls. Its file name selects its metadata: `recorder` has
# reload-agent (OCF 1.1), `legacy` has reload (OCF 1.0), and `plain` has neither.
. /usr/local/lib/twin/record.sh

metadata() {
  local version=1.1 fixed= tunable='reloadable="1"'
  local reload='<action name="reload-agent" timeout="20s"/>'
  case ${0##*/} in
  legacy) version=1.0 fixed='unique="1"' tunable= reload='<action name="reload" timeout="20s"/>' ;;
  plain) reload= ;;
  esac
  parameter() {
    echo "<parameter name=\"$1\" $2><longdesc lang=\"en\">$1</longdesc>"
    echo "<shortdesc lang=\"en\">$1</shortdesc><content type=\"string\"/></parameter>"
  }
  echo "<?xml version=\"1.0\"?><resource-agent name=\"${0##*/}\" version=\"1\">"
  echo "<version>$version</version><longdesc lang=\"en\">Records its calls.</longdesc>"
  echo '<shortdesc lang="en">Recorder</shortdesc><parameters>'
  parameter fixed "$fixed"
  parameter tunable "$tunable"
  parameter scores
  parameter records_process
  echo "</parameters><actions>$reload"
  for action in start stop monitor promote demote notify migrate_to migrate_from \
    validate-all meta-data; do
    echo "<action name=\"$action\" timeout=\"20s\"/>"
  done
  echo '</actions></resource-agent>'
}

# Sets the promotion score that the parameter `scores` ("NODE:SCORE,...") gives this node.
set_score() {
  [[ ,$OCF_RESKEY_scores =~ ,$HOSTNAME:([0-9]+) ]] || return 0
  if [ "$1" = set ]; then set -- --update "${BASH_REMATCH[1]}"; else set -- --delete; fi
  "${HA_SBIN_DIR:-/usr/sbin}/crm_attribute" --promotion "$@"
}

case $1 in
meta-data) metadata && exit ;;
validate-all) exit 0 ;;
esac
action=$1 name=$OCF_RESOURCE_INSTANCE state=/run/twin/$OCF_RESOURCE_INSTANCE variables=()
[ "$action:${OCF_RESKEY_CRM_meta_interval:-0}" != monitor:0 ] || action=probe
if [ -z "$OCF_RESKEY_records_process" ]; then
  collect OCF_RESKEY_
  collect OCF_CHECK_LEVEL
else
  for prefix in OCF_ HA_ PCMK_ PATH LC_ LANG HOME; do collect $prefix; done
  variables+=("(user)=$EUID" "(umask)=$(umask)" "(arguments)=$*")
fi
begin_call resource "$name" "$action" "${variables[@]}"
level=${OCF_CHECK_LEVEL:-0}
obey "$name" "$action${level#0}"

case $action in
start | migrate_from) set_score set && take_time && echo started >"$state" ;;
stop | migrate_to) set_score delete && take_time && : >"$state" ;;
promote) take_time && echo promoted >"$state" ;;
demote) take_time && { [ ! -s "$state" ] || echo started >"$state"; } ;;
notify | reload | reload-agent) take_time ;;
*)
  [ -s "$state" ] || end_call 7
  read -r role <"$state"
  [ "$role" != promoted ] || end_call 8
  ;;
esac
end_call $?
