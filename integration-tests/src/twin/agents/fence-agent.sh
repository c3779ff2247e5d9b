#!/bin/bash
# A fence agent that records its calls. As `fence_twin` it drives the test power switch. As
# `fence_twin_storage` it only keeps a flag, and asks for unfencing on the target.
. /usr/local/lib/twin/record.sh

metadata() {
  local on='<action name="on"/><action name="reboot"/>'
  [ "${0##*_}" != storage ] || on='<action name="on" on_target="1" automatic="1"/>'
  echo "<?xml version=\"1.0\"?><resource-agent name=\"${0##*/}\" shortdesc=\"Recorder\">"
  echo '<longdesc>Records its calls.</longdesc><parameters>'
  for name in action device ip plug outlet note; do
    echo "<parameter name=\"$name\"><getopt mixed=\"--$name=[$name]\"/><content type=\"string\"/>"
    echo "<shortdesc lang=\"en\">$name</shortdesc></parameter>"
  done
  echo "</parameters><actions>$on"
  for name in off status list monitor metadata; do echo "<action name=\"$name\"/>"; done
  echo '</actions></resource-agent>'
}

declare -A given
variables=()
[ "$1" != -o ] || given[action]=$2
[ $# -gt 0 ] || while IFS='=' read -r name value; do
  given[$name]=$value
  [ "$name" = action ] || variables+=("$name=$value")
done
action=${given[action]} device=${given[device]}
plug=${given[outlet]:-${given[plug]:-${given[port]}}}
# An outlet has the name or the number of its node
target=node${plug#node}
case $action in
metadata) metadata && exit ;;
validate-all) exit 0 ;;
esac
begin_call fence "$device" "$action" "(target)=$target" "${variables[@]}"
obey "$device" "$action"

if [ "${0##*_}" = storage ]; then
  case $action in
  off) echo off >"$TWIN/orders/$device.$target" ;;
  on) : >"$TWIN/orders/$device.$target" ;;
  status) [ ! -s "$TWIN/orders/$device.$target" ] || end_call 2 ;;
  list) printf 'node%s,\n' 1 2 3 ;;
  esac
else
  [ "$action" != cycle ] || action=reboot
  /usr/sbin/fence_test_power -o "$action" -a "${given[ip]}" -n "$target"
fi
end_call $?
