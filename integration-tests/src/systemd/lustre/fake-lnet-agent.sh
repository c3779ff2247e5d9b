#!/bin/sh
# Stands in for ocf:lustre:healthLNET, with its parameters. LNet is down while /run/no-lnet exists.
state=/run/lnet-started
update() { attrd_updater -q -d 5s -n "$OCF_RESKEY_name" "$@"; }
report() { if [ -e /run/no-lnet ]; then update -v 0; else update -v 2; fi; }

case $1 in
  start) touch $state && report ;;
  stop) rm -f $state && update -D ;;
  monitor) if [ -e $state ]; then report; else exit 7; fi ;;
  validate-all) ;;
  meta-data)
    echo '<resource-agent name="healthLNET"><version>1.0</version><parameters>'
    printf '<parameter name="%s"/>' name device host_list timeout
    echo '</parameters><actions><action name="monitor" interval="20s" timeout="300s"/>'
    printf '<action name="%s" timeout="300s"/>' start stop validate-all
    echo '</actions></resource-agent>'
    ;;
  *) exit 3 ;;
esac
