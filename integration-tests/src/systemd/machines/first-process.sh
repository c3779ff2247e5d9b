#!/bin/sh
# The init process of a machine. It runs in new namespaces, mounts the machine's disk and execs its
# systemd. Environment: NAME, LOWER (the read-only layers), DISK, GROUP (the cgroup), SHARED_DISK,
# and DATA_DISK (the directory to mount on /var/lib/quorate, or empty).
set -e
# Enter the machine's cgroup, and hide all other cgroups
if [ -z "$IN_GROUP" ]; then
  echo 0 >"$GROUP/cgroup.procs"
  IN_GROUP=yes exec unshare --cgroup -- "$0"
fi
root=$DISK/root
mount -t overlay -o "lowerdir=$LOWER,upperdir=$DISK/upper,workdir=$DISK/work" overlay "$root"
if [ -n "$DATA_DISK" ]; then
  mkdir -p "$root/var/lib/quorate"
  mount --bind "$DATA_DISK" "$root/var/lib/quorate"
fi
mount -t proc proc "$root/proc"
mount --bind "$root/proc/sys" "$root/proc/sys"
mount -o remount,bind,ro "$root/proc/sys"
mount --bind "$root/proc/sys/net" "$root/proc/sys/net"
mount -o remount,bind,rw "$root/proc/sys/net"

# Give each boot its own boot id, and mask the files that would expose the shared kernel
mount -t tmpfs -o mode=755,size=64k tmpfs "$root/mnt"
cat /proc/sys/kernel/random/uuid >"$root/mnt/boot_id"
: >"$root/mnt/empty"
chmod 444 "$root"/mnt/*
mount --bind "$root/mnt/boot_id" "$root/proc/sys/kernel/random/boot_id"
for file in sysrq-trigger kcore kmsg; do
  [ -e "$root/proc/$file" ] || continue
  mount --bind "$root/mnt/empty" "$root/proc/$file"
  mount -o remount,bind,ro "$root/proc/$file"
done
umount -l "$root/mnt"

mount -t sysfs -o ro sysfs "$root/sys"
mount -t cgroup2 none "$root/sys/fs/cgroup"
mount -t tmpfs -o mode=755,size=1m tmpfs "$root/dev"
device() { # NAME LIKE MODE KIND
  mknod -m "$3" "$root/dev/$1" "$4" "0x$(stat -L -c %t "$2")" "0x$(stat -L -c %T "$2")"
}
for name in null zero full random urandom tty; do device $name /dev/$name 666 c; done
device sdb "$SHARED_DISK" 660 b
mkdir "$root/dev/pts" "$root/dev/shm"
mount -t devpts -o newinstance,ptmxmode=0666,mode=620,gid=5 devpts "$root/dev/pts"
ln -s pts/ptmx "$root/dev/ptmx"
ln -s /proc/self/fd "$root/dev/fd"
mount -t tmpfs -o mode=1777 tmpfs "$root/dev/shm"

hostname "$NAME"
until ip link show eth0 >/dev/null 2>&1; do sleep 0.02; done
cd "$root"
mkdir -p mnt/old
pivot_root . mnt/old
umount -l /mnt/old
mount --make-rshared / # as systemd does outside containers
exec /usr/bin/setpriv \
  --bounding-set -sys_time,-sys_module,-sys_rawio,-syslog,-mac_admin,-mac_override \
  /usr/bin/env -i container=test TERM=dumb \
  PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
  /sbin/init </dev/null >/dev/null 2>&1
