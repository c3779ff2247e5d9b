/** Decides whether a described file system is new, unchanged or growing, or does not fit. Pure. */
import type { Cib } from "@quorate/cib";
import { type Result, err, ok } from "@quorate/core";
import { clusterParts } from "./cib-resources.ts";
import type { FileSystemDescription } from "./cluster-description.ts";
import { type FileSystemLayout, keptLayout, newLayout } from "./file-system-layout.ts";
import { daemonsOf } from "./generate-cib.ts";
import type { ConfFile } from "./pvfs2-config.ts";
import { heldServers, serverCountOf } from "./server-holds.ts";
import { type StorageRecords, keysOf } from "./storage-records.ts";

export interface FileSystemFacts {
  readonly cib: Pick<Cib, "root">;
  readonly records: StorageRecords;
  /** The shared configuration, or else this node's. Null if there is neither. */
  readonly existing: ConfFile | null;
  /** True if the user wants a new file system even where the cluster remembers deleted servers. */
  readonly isNew: boolean;
}

export interface FileSystemPlan {
  readonly fileSystem: FileSystemDescription;
  readonly layout: FileSystemLayout;
  /** The daemons that have, or may have, a storage space. */
  readonly established: readonly string[];
  /** The daemons that may start only after all servers have stopped. */
  readonly joining: readonly string[];
}

/** The errors say why the description cannot be applied. */
export function planFileSystem(
  fileSystem: FileSystemDescription,
  { cib, records, existing, isNew }: FileSystemFacts,
): Result<FileSystemPlan, readonly string[]> {
  const { name, confPath, servers, port } = fileSystem;
  const daemons = daemonsOf(fileSystem);
  const live = clusterParts(cib).daemons;
  const users = live.filter(({ parameters }) => parameters.get("fsconfig") === confPath);
  const isConfigured = (daemon: string): boolean => live.some(({ id }) => id === daemon);
  const recorded = daemons.filter((id, at) => {
    const parameters = new Map(Object.entries({ ip: servers[at]!.ip, port: String(port) }));
    return keysOf({ id, parameters }).some((key) => records.has(key));
  });
  // Only `apply` sets the count, so the records may lack any other server that has run
  const inherited = daemons.filter((id) => isConfigured(id) && serverCountOf(cib, id) === null);
  const established = daemons.filter((id) => recorded.includes(id) || inherited.includes(id));

  if (existing === null) {
    const [configured] = [...users.map(({ id }) => id), ...daemons.filter(isConfigured)];
    const known = configured ?? (isNew ? undefined : recorded[0]);
    if (known === undefined)
      return ok({ fileSystem, layout: newLayout(fileSystem), established: [], joining: [] });
    return err([
      `${name} would get a new id, because ${confPath} is neither shared nor on this node, but ` +
        `${known} or its address may have storage. Check the names, or run this on a node that ` +
        `has the file${configured === undefined ? ". If that storage is gone, add --new" : ""}`,
    ]);
  }
  const kept = keptLayout(fileSystem, existing);
  if (!kept.ok) return err(kept.error.map((problem) => `${existing.name}: ${problem}`));
  const added = daemons.slice(servers.length - kept.value.added.length);
  const problems = [
    ...added
      .filter((id) => established.includes(id))
      .map(
        (id) =>
          `${existing.name} lacks the server of ${id}, but that resource or its address may ` +
          "have storage. If the file is outdated, run `quorate file push` on a node that has the current one",
      ),
    ...users
      .filter(({ id }) => !daemons.includes(id))
      .map(
        ({ id, top }) =>
          `${id} uses ${confPath}, but is not in the description. Add it, or if it has never ` +
          `run: quorate resource delete ${top}`,
      ),
  ];
  if (problems.length > 0) return err(problems);
  // A file that somebody has extended and shared by hand needs the outage too
  const mayBeBehind = users.some(({ id }) => (serverCountOf(cib, id) ?? 0) < servers.length);
  const held = heldServers(cib, daemons);
  const isUnstarted = (id: string): boolean =>
    !established.includes(id) && (!isConfigured(id) || held.includes(id));
  const joining = daemons.filter((id) => added.includes(id) || (mayBeBehind && isUnstarted(id)));
  return ok({ fileSystem, layout: kept.value, established, joining });
}
