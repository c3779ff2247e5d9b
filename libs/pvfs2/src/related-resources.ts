/** Answers the PVFS2 agent's questions about the resources around its own. */
import type { Cib } from "@quorate/cib";
import { type ClusterPart, clusterParts, ipOf, portOf } from "./cib-resources.ts";

/**
 * Returns the mount points of the file systems that move with a server, in CIB order. A server that
 * has any creates its storage space only on those.
 */
export function mountPointsOf(cib: Cib, resource: string): readonly string[] {
  const { daemons, mounts, moveTogether } = clusterParts(cib);
  const daemon = daemons.find(({ id }) => id === resource);
  if (daemon === undefined) return [];
  // The demo's agent only links a directory
  return mounts
    .filter((mount) => mount.type !== "DemoFilesystem" && moveTogether(mount, daemon))
    .flatMap(({ parameters }) => parameters.get("directory") || []);
}

/** Returns the other resources that name the same server, whose process is not this one's. */
export function twinsOf(cib: Cib, resource: string): readonly string[] {
  const { daemons } = clusterParts(cib);
  const own = daemons.find(({ id }) => id === resource);
  const others = daemons.filter((one) => one !== own);
  if (own === undefined) return [];
  return others.filter((one) => serverOf(one) === serverOf(own)).map(({ id }) => id);
}

function serverOf(daemon: ClusterPart): string {
  const names = ["alias", "serverconfig"].map((name) => daemon.parameters.get(name) ?? "");
  return JSON.stringify([...names, ipOf(daemon), portOf(daemon)]);
}
