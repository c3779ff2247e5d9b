/**
 * Infers from an agent's exit reason which program is missing, and which Debian package provides
 * it.
 */

export interface MissingProgram {
  readonly name: string;
  /**
   * The Debian package, or null if the program is not in the table of commonly missing programs.
   */
  readonly package: string | null;
}

/**
 * Exit reasons that name a missing program. The first pattern matches the message of `check_binary`
 * in the OCF shell functions, and the other patterns match the messages of individual agents.
 */
const REASONS: readonly RegExp[] = [
  /couldn't find command: (\S+)/i,
  /^(\S+) is not installed$/i,
  /^(\S+): required binary not installed/i,
  /^(\S+) binary not found/i,
  /(\S+) program not found$/i,
  /(\S+\/s?bin\/\S+) does not exist or is not executable/i,
];
const PROGRAM = /^[\w./+-]{1,100}$/;
/** Tools that the executor provides to every agent. */
const GIVEN = /^(?:crm_\w+|crmadmin|cibadmin|attrd_updater|stonith_admin|send_arp|send_ua|findif)$/;

/** Returns null if the reason is not about a missing program. */
export function missingProgram(reason: string): MissingProgram | null {
  const name = REASONS.flatMap((pattern) => pattern.exec(reason)?.[1] ?? [])[0];
  if (name === undefined || !PROGRAM.test(name)) return null;
  const program = name.slice(name.lastIndexOf("/") + 1);
  return GIVEN.test(program) ? null : { name, package: PACKAGES.get(program) ?? null };
}

const PACKAGES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    apache2: "apache2",
    arping: "iputils-arping",
    bc: "bc",
    blkid: "util-linux",
    blockdev: "util-linux",
    conntrackd: "conntrackd",
    cryptsetup: "cryptsetup-bin",
    curl: "curl",
    dig: "bind9-dnsutils",
    dmsetup: "dmsetup",
    docker: "docker.io",
    drbdadm: "drbd-utils",
    ethtool: "ethtool",
    exportfs: "nfs-kernel-server",
    fsck: "util-linux",
    fuser: "psmisc",
    gawk: "gawk",
    haproxy: "haproxy",
    httpd: "apache2",
    ifconfig: "net-tools",
    ip: "iproute2",
    iptables: "iptables",
    iscsiadm: "open-iscsi",
    jq: "jq",
    killall: "psmisc",
    ksh: "ksh",
    lsof: "lsof",
    lvm: "lvm2",
    "lxc-start": "lxc",
    mail: "mailutils",
    mdadm: "mdadm",
    modprobe: "kmod",
    "mount.nfs": "nfs-common",
    multipath: "multipath-tools",
    mysqld: "mariadb-server",
    mysqld_safe: "mariadb-server",
    netstat: "net-tools",
    nginx: "nginx",
    nsupdate: "bind9-dnsutils",
    pg_ctl: "postgresql",
    pgrep: "procps",
    ping: "iputils-ping",
    podman: "podman",
    "redis-server": "redis-server",
    rpcinfo: "rpcbind",
    rsync: "rsync",
    sg_persist: "sg3-utils",
    sipsak: "sipsak",
    smbd: "samba",
    ss: "iproute2",
    targetcli: "targetcli-fb",
    tgtadm: "tgt",
    udevadm: "udev",
    vgchange: "lvm2",
    virsh: "libvirt-clients",
    wget: "wget",
    which: "debianutils",
    zpool: "zfsutils-linux",
  }),
);
