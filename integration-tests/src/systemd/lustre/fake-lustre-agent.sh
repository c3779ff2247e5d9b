#!/bin/sh
# Stands in for ocf:lustre:Lustre, with its parameters. Mounts the dataset as a ZFS file system.
dataset=$OCF_RESKEY_target
directory=$OCF_RESKEY_mountpoint
is_mounted() { grep -q "^$dataset $directory " /proc/mounts; }

case $1 in
  start)
    is_mounted && exit
    [ -d "$directory" ] && zfs set "mountpoint=$directory" "$dataset" || exit 1
    is_mounted || zfs mount "$dataset" || exit 1
    ;;
  stop) ! is_mounted || zfs umount "$dataset" || exit 1 ;;
  monitor) is_mounted || exit 7 ;;
  validate-all) [ -d "$directory" ] || exit 5 ;;
  meta-data)
    echo '<resource-agent name="Lustre"><version>1.0</version><parameters>'
    printf '<parameter name="%s" unique="1" required="1"/>' target mountpoint
    echo '</parameters><actions><action name="monitor" interval="20s" timeout="300s"/>'
    printf '<action name="%s" timeout="300s"/>' start stop validate-all
    echo '</actions></resource-agent>'
    ;;
  *) exit 3 ;;
esac
