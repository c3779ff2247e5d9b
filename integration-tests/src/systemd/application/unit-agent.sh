#!/bin/sh
# An OCF agent that starts and stops the NFS client's units, as ocf:heartbeat:nfsserver does.
case $1 in
meta-data)
  echo '<resource-agent name="units"><version>1.1</version><parameters/><actions>'
  printf '<action name="%s" timeout="30s"/>\n' start stop monitor
  echo '</actions></resource-agent>'
  ;;
start) systemctl start rpc-statd && touch /run/units-started ;;
stop) systemctl stop rpc-gssd && systemctl stop rpc-statd && rm -f /run/units-started ;;
monitor) [ -e /run/units-started ] || exit 7 ;;
esac
