#!/bin/sh
# `npm run compare -- real-shells ROOT [PATTERN [--no-cluster]]`: runs the commands of steps.ts with
# the real pcs and crmsh, on Quorate's tools and a cluster of one node. Needs root and a built
# checkout.
#
# ROOT is / or an unpacked Debian 13 with pcs, crmsh, pacemaker, resource-agents, nats-server
# and iproute2. It is not changed: everything runs on an overlay, without a network.
# PATTERN is a regular expression that selects the commands. --no-cluster omits those that need
# a cluster.
set -eu
project=$(cd "$(dirname "$0")/../.." && pwd)
if [ $$ -ne 1 ]; then
  if [ ! -x "${1:-}/usr/sbin/pcs" ] || [ ! -x "$1/usr/sbin/crm" ]; then
    echo "usage: $0 ROOT [PATTERN], where ROOT has /usr/sbin/pcs and /usr/sbin/crm" >&2
    exit 64
  fi
  exec unshare --mount --net --uts --pid --fork --kill-child sh "$0" "$@"
fi
lower=$(cd "$1" && pwd)
shift
# Keep the checkout reachable, in case it is below /mnt
cd "$project"
mount -t tmpfs tmpfs /mnt
mkdir /mnt/upper /mnt/work /mnt/root
mount -t overlay -o "lowerdir=$lower,upperdir=/mnt/upper,workdir=/mnt/work" overlay /mnt/root
mkdir -p /mnt/root/opt/quorate
mount --no-canonicalize --bind -o ro . /mnt/root/opt/quorate
mount -t proc proc /mnt/root/proc
mount --rbind /dev /mnt/root/dev
mount -t tmpfs tmpfs /mnt/root/run
echo n1 >/proc/sys/kernel/hostname
# In a chroot, systemctl would otherwise call every unit active
chroot /mnt/root /usr/bin/env -i HOME=/root LANG=C.UTF-8 PATH=/usr/sbin:/usr/bin:/opt/quorate/bin \
  SYSTEMD_IGNORE_CHROOT=1 \
  /opt/quorate/node_modules/.bin/node /opt/quorate/scripts/real-shells/main.ts "$@"
