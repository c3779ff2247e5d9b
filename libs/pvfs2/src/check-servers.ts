/** Checks the resources of the servers among themselves. Needs no PVFS2 configuration. */
import { type ClusterPart, type ClusterParts, ipOf, portOf } from "./cib-resources.ts";
import type { Finding } from "./finding.ts";
import { plainPath } from "./storage-paths.ts";

const SHARED_DISK = "two nodes would write to one file system. Give each server its own disk";

/** True for the fault that the general check for double mounts reports too. */
export function isSharedDiskFault(fault: string): boolean {
  return fault.endsWith(SHARED_DISK);
}

export function checkServers(parts: ClusterParts): readonly Finding[] {
  const { daemons, mounts, moveTogether } = parts;
  const disks = mounts.filter((mount) => daemons.some((daemon) => moveTogether(mount, daemon)));
  return [
    ...repeated(disks, deviceOf, (device) => `mount ${device}: ${SHARED_DISK}`),
    ...repeated(
      disks,
      (one) => pathOf(one, "directory"),
      (path) =>
        `mount a disk on ${path}, so they cannot share a node. Give each its own mount point`,
    ),
    ...repeated(
      daemons,
      (one) => pathOf(one, "pidfile"),
      (path) => `use the pid file ${path}. Remove the parameter pidfile, or give each its own`,
    ),
    ...repeated(daemons, serverNameOf, (name) => `start the server ${name}. Give each its own`),
    ...repeated(
      daemons,
      endpointOf,
      (address) => `have the address ${address}. Give each its own ip or port`,
    ),
  ];
}

/** Reports a daemon that may start before, and stop after, a resource that it needs. */
export function checkOrder(
  { startsBefore }: ClusterParts,
  daemon: ClusterPart,
  needed: ClusterPart,
): readonly Finding[] {
  if (startsBefore(needed, daemon)) return [];
  const remedy =
    needed.top === daemon.top
      ? `Put it after ${needed.id} in the group ${daemon.top}, and do not set ordered=false`
      : `Run: quorate constraint order ${needed.id} then ${daemon.id}`;
  const message = `${daemon.id} needs ${needed.id}, but may start before it. ${remedy}`;
  return [errorAt(daemon, message)];
}

/** `valueOf` returns "" for a part that has none. */
function repeated(
  parts: readonly ClusterPart[],
  valueOf: (part: ClusterPart) => string,
  describe: (value: string) => string,
): readonly Finding[] {
  const owners = new Map<string, ClusterPart>();
  return parts.flatMap((part) => {
    const value = valueOf(part);
    const first = owners.get(value);
    if (first !== undefined)
      return errorAt(part, `${first.id} and ${part.id} both ${describe(value)}`);
    if (value !== "") owners.set(value, part);
    return [];
  });
}

/** These may be mounted twice. */
const SHARED_TYPE = /^(?:nfs4?|cifs|smbfs|glusterfs|ceph|lustre|gfs2?|ocfs2|tmpfs|none)$/;
const SHARED_OPTION = /(?:^|,)(?:r?bind|subvol(?:id)?=[^,]*)(?:,|$)/;

/** Returns one spelling for a label or a UUID, or "" for a file system that may be shared. */
function deviceOf({ parameters }: ClusterPart): string {
  if (SHARED_TYPE.test(parameters.get("fstype") ?? "")) return "";
  if (SHARED_OPTION.test(parameters.get("options") ?? "")) return "";
  return plainPath((parameters.get("device") ?? "").trim())
    .replace(/^(?:-L\s*|\/dev\/disk\/by-label\/)/, "LABEL=")
    .replace(/^(?:-U\s*|\/dev\/disk\/by-uuid\/)/, "UUID=");
}

function pathOf({ parameters }: ClusterPart, name: string): string {
  return plainPath(parameters.get(name) ?? "");
}

function serverNameOf(daemon: ClusterPart): string {
  const name = daemon.parameters.get("alias") || pathOf(daemon, "serverconfig");
  return name === "" ? "" : `${name} of ${pathOf(daemon, "fsconfig")}`;
}

function endpointOf(daemon: ClusterPart): string {
  return ipOf(daemon) === "" ? "" : `${ipOf(daemon)}:${portOf(daemon)}`;
}

function errorAt({ line }: ClusterPart, message: string): Finding {
  return { severity: "error", file: null, line, message, instead: [] };
}
