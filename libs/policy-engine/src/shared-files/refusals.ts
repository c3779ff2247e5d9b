/** The files that must not be shared. Pure. The caller resolves symbolic links. */
import type { Cib } from "@quorate/cib";
import { fileDocument, sharedItemOf } from "@quorate/core";
import { clusterMounts } from "./cluster-mounts.ts";
import type { StoredFile } from "./stored-file.ts";

/** A file, or a directory with everything below it. A final `*` stands for any rest. */
export interface ProtectedPath {
  readonly path: string;
  /** Follows "because". */
  readonly why: string;
  /** Matches the rest of the paths that may be shared nevertheless. */
  readonly except?: RegExp;
}

export const FILE_BYTES_MAX: number = 512 * 1_024;

const OWN_FILE = "it is one of Quorate's own files";
const LOGINS = "it decides who can log in, so a mistake would lock you out of every node";
const PROGRAMS = "it belongs to the installed system. Put your own programs in /usr/local";

const PROTECTED: readonly ProtectedPath[] = [
  { path: "/etc/quorate", why: OWN_FILE, except: /^\/hooks\// },
  ...group(
    OWN_FILE,
    `/etc/default/quorate /etc/sysconfig/quorate /var/lib/quorate* /var/cache/quorate
    /usr/lib/quorate /usr/share/quorate /usr/lib/ocf/resource.d/quorate /usr/lib/ocf/lib/quorate
    /usr/local/bin/quorate /etc/systemd/system/quorate* /etc/systemd/system.control`,
  ),
  ...group(
    "it belongs to one machine",
    `/etc/hostname /etc/machine-id /etc/machine-info /var/lib/dbus/machine-id /etc/hostid
    /etc/iscsi/initiatorname.iscsi /etc/nvme/hostnqn /etc/nvme/hostid /etc/lvm/lvmlocal.conf
    /etc/ssh/ssh_host_* /etc/krb5.keytab /var/lib/dpkg /var/lib/rpm /var/lib/systemd`,
  ),
  ...group(
    "a mistake in it would keep every node from booting",
    `/etc/fstab /etc/crypttab /etc/mdadm/mdadm.conf /etc/mdadm.conf /boot /efi /etc/default/grub*
    /etc/grub.d /etc/kernel /etc/ld.so.* /etc/selinux/config /etc/systemd/system.conf*
    /etc/systemd/system/service.d`,
  ),
  ...group(
    "it is a network setting, so a mistake would cut off every node",
    `/etc/hosts /etc/hosts.allow /etc/hosts.deny /etc/resolv.conf /etc/systemd/resolved.conf*
    /etc/network /etc/netplan /etc/NetworkManager /etc/systemd/network /etc/sysconfig/network
    /etc/sysconfig/network-scripts /etc/dhcp/dhclient* /etc/dhcpcd.conf /etc/nftables*
    /etc/iptables /etc/sysconfig/iptables /etc/sysconfig/nftables.conf /etc/firewalld /etc/ufw`,
  ),
  ...group(
    LOGINS,
    `/etc/passwd /etc/shadow /etc/group /etc/gshadow /etc/passwd- /etc/shadow- /etc/group-
    /etc/gshadow- /etc/subuid /etc/subgid /etc/nsswitch.conf /etc/sssd /etc/login.defs /etc/nologin
    /etc/shells /etc/sudo* /etc/doas.conf /etc/pam.conf /etc/pam.d /etc/authselect /etc/ssh/sshd_*`,
  ),
  { path: "/etc/security", why: LOGINS, except: /^\/limits\.d\// },
  ...group("it is on a file system that does not outlast a reboot", "/proc /sys /dev /run"),
  ...group(PROGRAMS, "/bin /usr/bin /lib64 /usr/lib64 /usr/libexec"),
  ...group(PROGRAMS, "/sbin /usr/sbin", /^\/fence_[^/]+$/),
  ...group(PROGRAMS, "/lib /usr/lib", /^\/ocf\/resource\.d\//),
];

const AUTHORIZED_KEYS = /\/\.ssh\/authorized_keys2?$/;
/** Matches the names of the writer's temporary files. */
const TEMPORARY = /\.quorate-(?:new|old)~$/;
const ACCOUNT = /^(?!\d+$)\w[\w.@$-]{0,63}$/;
const PERMISSIONS = 0o777;

/** `own` are the paths that this node's configuration names. */
export function protectedPaths(cib: Cib, own: readonly string[]): readonly ProtectedPath[] {
  const mounts = clusterMounts(cib).map(({ resource, directory }) => ({
    path: directory,
    why: `it is on the file system that the resource ${resource} mounts on ${directory}`,
  }));
  return [...own.map((path) => ({ path, why: OWN_FILE })), ...PROTECTED, ...mounts];
}

/** Returns why the path must not be shared, or null. */
export function pathRefusal(path: string, all: readonly ProtectedPath[]): string | null {
  const isPlain = !/\/(?:\.{0,2})(?:\/|$)/.test(path);
  if (!isPlain || sharedItemOf(fileDocument(path)) === null)
    return 'it is not an absolute path of a file, without "." and ".."';
  if (TEMPORARY.test(path)) return OWN_FILE;
  if (AUTHORIZED_KEYS.test(path)) return LOGINS;
  return all.find((one) => covers(one, path))?.why ?? null;
}

/** Returns why a file with these attributes must not be shared, or null. */
export function contentRefusal(
  file: Pick<StoredFile, "owner" | "group" | "mode" | "content">,
): string | null {
  const { owner, group: groupName, mode, content } = file;
  const bytes = (content.length / 4) * 3 - (content.slice(-2).split("=").length - 1);
  if (bytes > FILE_BYTES_MAX) return `it is larger than ${FILE_BYTES_MAX / 1_024} KiB`;
  if (!Number.isInteger(mode) || mode < 0 || mode > PERMISSIONS)
    return "its mode has the setuid, setgid or sticky bit";
  if (!ACCOUNT.test(owner) || !ACCOUNT.test(groupName))
    return "its owner and group must have names, since their numbers may differ between nodes";
  return null;
}

function covers({ path: start, except }: ProtectedPath, path: string): boolean {
  if (start.endsWith("*")) return path.startsWith(start.slice(0, -1));
  if (path !== start && !path.startsWith(`${start}/`)) return false;
  return except?.test(path.slice(start.length)) !== true;
}

function group(why: string, paths: string, except?: RegExp): readonly ProtectedPath[] {
  return paths.split(/\s+/).map((path) => ({ path, why, ...(except && { except }) }));
}
