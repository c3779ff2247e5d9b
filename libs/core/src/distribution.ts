/**
 * The differences between Linux distributions: package managers, package names and paths. Other
 * code names a package as Debian does, and asks this module for the command that installs it.
 */

export type DistributionFamily = "debian" | "rhel" | "suse";

/** The directories of cluster-glue's stonith plug-ins: Debian's, and SUSE's. */
export const STONITH_PLUGIN_DIRECTORIES: readonly string[] = [
  "/usr/lib/stonith/plugins",
  "/usr/lib64/stonith/plugins",
];

/** A nats-server in this directory is used instead of any other. */
export const SITE_NATS_DIRECTORY = "/usr/local/lib/quorate";

/**
 * The directories in which nats-server is looked up, in order. The second has the packaged server.
 * quorate-nats-server.service has the same list as its PATH.
 */
export const NATS_SERVER_DIRECTORIES: readonly string[] = [
  SITE_NATS_DIRECTORY,
  "/usr/lib/quorate/bin",
  "/usr/sbin",
  "/usr/bin",
  "/sbin",
  "/bin",
  "/usr/local/sbin",
  "/usr/local/bin",
];

const FAMILIES: Readonly<Record<DistributionFamily, { title: string; install: string }>> = {
  debian: { title: "Debian", install: "apt install" },
  rhel: { title: "RHEL", install: "dnf install" },
  suse: { title: "SUSE", install: "zypper install" },
};

const FAMILY_OF_ID: ReadonlyMap<string, DistributionFamily> = new Map([
  ["debian", "debian"],
  ["ubuntu", "debian"],
  ["rhel", "rhel"],
  ["centos", "rhel"],
  ["fedora", "rhel"],
  ["suse", "suse"],
  ["sles", "suse"],
  ["opensuse", "suse"],
]);

/** The Debian packages that have another name elsewhere. */
const PACKAGE_NAMES: ReadonlyMap<string, { rhel: string; suse: string }> = new Map(
  Object.entries({
    apache2: { rhel: "httpd", suse: "apache2" },
    "bind9-dnsutils": { rhel: "bind-utils", suse: "bind-utils" },
    conntrackd: { rhel: "conntrack-tools", suse: "conntrackd" },
    "cryptsetup-bin": { rhel: "cryptsetup", suse: "cryptsetup" },
    debianutils: { rhel: "which", suse: "which" },
    dmsetup: { rhel: "device-mapper", suse: "device-mapper" },
    "docker.io": { rhel: "podman-docker", suse: "docker" },
    "fence-agents": { rhel: "fence-agents-all", suse: "fence-agents" },
    iproute2: { rhel: "iproute", suse: "iproute2" },
    "iputils-arping": { rhel: "iputils", suse: "iputils" },
    "iputils-ping": { rhel: "iputils", suse: "iputils" },
    "libvirt-clients": { rhel: "libvirt-client", suse: "libvirt-client" },
    mailutils: { rhel: "/usr/bin/mail", suse: "mailx" },
    "mariadb-server": { rhel: "mariadb-server", suse: "mariadb" },
    "multipath-tools": { rhel: "device-mapper-multipath", suse: "multipath-tools" },
    "nfs-common": { rhel: "nfs-utils", suse: "nfs-client" },
    "nfs-kernel-server": { rhel: "nfs-utils", suse: "nfs-kernel-server" },
    "open-iscsi": { rhel: "iscsi-initiator-utils", suse: "open-iscsi" },
    "pacemaker-cli-utils": { rhel: "pacemaker-cli", suse: "pacemaker-cli" },
    "pacemaker-resource-agents": { rhel: "pacemaker-cli", suse: "pacemaker-cli" },
    "perl-base": { rhel: "perl", suse: "perl-base" },
    postgresql: { rhel: "postgresql-server", suse: "postgresql-server" },
    procps: { rhel: "procps-ng", suse: "procps" },
    "redis-server": { rhel: "redis", suse: "redis" },
    "sg3-utils": { rhel: "sg3_utils", suse: "sg3_utils" },
    "targetcli-fb": { rhel: "targetcli", suse: "targetcli-fb" },
    udev: { rhel: "systemd-udev", suse: "udev" },
    "zfsutils-linux": { rhel: "zfs", suse: "zfs" },
  }),
);

/** Reads the text of os-release(5). A distribution of no known family counts as Debian. */
export function familyOf(osRelease: string): DistributionFamily {
  const wordsOf = (key: string): readonly string[] =>
    new RegExp(`^${key}=(.*)$`, "m").exec(osRelease)?.[1]?.match(/[\w.-]+/g) ?? [];
  const ids = [...wordsOf("ID"), ...wordsOf("ID_LIKE")];
  return ids.flatMap((id) => FAMILY_OF_ID.get(id) ?? [])[0] ?? "debian";
}

/** Returns a command such as `dnf install procps-ng`, for packages named as in Debian. */
export function installCommand(family: DistributionFamily, ...packages: readonly string[]): string {
  const names = packages.map((name) =>
    family === "debian" ? name : (PACKAGE_NAMES.get(name)?.[family] ?? name),
  );
  return `${FAMILIES[family].install} ${names.join(" ")}`;
}

/** Like `installCommand`, for a machine that may be of another family: "on RHEL: dnf install X". */
export function installHint(family: DistributionFamily, debianPackage: string): string {
  return `on ${FAMILIES[family].title}: ${installCommand(family, debianPackage)}`;
}
