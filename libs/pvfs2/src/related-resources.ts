/** Finds the resources around a PVFS2 server. */
import type { Cib } from "@quorate/cib";
import { type ClusterPart, clusterParts } from "./cib-resources.ts";
import type { Pvfs2Config } from "./pvfs2-config.ts";

/**
 * Returns the PVFS2 resources that read a configuration, which may be a copy under any name: those
 * with the `fsconfig` of its servers. If none is recognised, returns all.
 */
export function usersOf(cib: Pick<Cib, "root">, config: Pvfs2Config): readonly string[] {
  const { daemons } = clusterParts(cib);
  const aliased = daemons.filter(({ parameters }) =>
    config.servers.some(({ alias }) => alias === parameters.get("alias")),
  );
  const named = aliased.filter(({ parameters }) =>
    config.fileSystems.some(({ name }) => name === parameters.get("fsname")),
  );
  const pathOf = ({ parameters }: ClusterPart): string | undefined => parameters.get("fsconfig");
  const paths = (named.length > 0 ? named : aliased).map(pathOf);
  return daemons.flatMap((one) =>
    paths.length === 0 || paths.includes(pathOf(one)) ? one.id : [],
  );
}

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

/**
 * Returns the other PVFS2 resources, whose servers are not this one's. The agent compares the
 * parameters itself, because a stop has those of its start, which the CIB may no longer have.
 */
export function twinsOf(cib: Cib, resource: string): readonly string[] {
  return clusterParts(cib).daemons.flatMap(({ id }) => (id === resource ? [] : [id]));
}

/**
 * Returns the file systems on which each server depends. Where servers share a group, a file system
 * belongs to the next server, and to a later one only if that has no other.
 */
export function fileSystemsOfServers(cib: Cib): ReadonlyMap<string, readonly string[]> {
  const { daemons, mounts, moveTogether, startsBefore } = clusterParts(cib);
  return new Map(
    daemons.map((daemon) => {
      const precedes = (part: ClusterPart): boolean =>
        moveTogether(part, daemon) && startsBefore(part, daemon);
      const [all, earlier] = [mounts.filter(precedes), daemons.filter(precedes)];
      const own = all.filter((mount) => !earlier.some((other) => startsBefore(mount, other)));
      return [daemon.id, (own.length > 0 ? own : all).map(({ id }) => id)];
    }),
  );
}
