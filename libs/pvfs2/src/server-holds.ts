/**
 * Keeps the servers of a file system stopped while its layout changes. All state is in the CIB, so
 * any node can finish a change that was interrupted. Only the daemons stop: addresses and disks
 * stay where they are.
 */
import { type Cib, findResource, ownMeta } from "@quorate/cib";
import {
  type Intent,
  TEMPORARY_STOP,
  metaIntent,
  temporaryStop,
  undoIntents,
} from "@quorate/operations";
import { clusterParts } from "./cib-resources.ts";
import type { FileSystemDescription } from "./cluster-description.ts";
import { daemonsOf } from "./generate-cib.ts";

type Root = Pick<Cib, "root">;

/**
 * The agent starts no server with a configuration that has fewer servers than this parameter. A
 * change would restart the server, so it is set only for one that is new, held or behind.
 */
const SERVER_COUNT = "min_servers";
/** The meta attribute of a held server: `Started` if that was its own `target-role`, or `true`. */
const HELD = "pvfs2-held";
const ROLE = "target-role";

export function serverCountOf(cib: Root, daemon: string): number | null {
  const text = clusterParts(cib)
    .daemons.find(({ id }) => id === daemon)
    ?.parameters.get(SERVER_COUNT);
  return text === undefined ? null : Number(text);
}

export function serverCountIntent(daemons: readonly string[], count: number): Intent {
  const settings = new Map([[SERVER_COUNT, String(count)]]);
  return { kind: "set", resources: daemons, set: "instance_attributes", settings };
}

export function heldServers(cib: Root, daemons: readonly string[]): readonly string[] {
  return daemons.filter((id) => metaOf(cib, id, HELD) !== null);
}

/**
 * Stops these servers, and lets them start only with a configuration that has all described ones.
 * A server that an administrator has disabled keeps that setting.
 */
export function holdIntents(
  cib: Root,
  fileSystem: FileSystemDescription,
  daemons: readonly string[] = daemonsOf(fileSystem),
): readonly Intent[] {
  const marks = daemons.map((id) => {
    const role = metaOf(cib, id, ROLE);
    const earlier = role === TEMPORARY_STOP ? metaOf(cib, id, HELD) : role;
    return metaIntent(
      [id],
      [HELD, /^started$/i.test(earlier ?? "") ? "Started" : "true"],
      "private",
    );
  });
  const count = serverCountIntent(daemons, fileSystem.servers.length);
  return [...marks, count, temporaryStop(daemons, "private")];
}

/**
 * Ends the holds of the first `count` servers, which the shared configuration has. A server that was
 * disabled before or during its hold stays disabled. One that another run has released with fewer
 * servers restarts, because it may have read the old configuration.
 */
export function releaseIntents(
  cib: Root,
  fileSystem: FileSystemDescription,
  count: number,
): readonly Intent[] {
  const daemons = daemonsOf(fileSystem).slice(0, count);
  const held = heldServers(cib, daemons);
  if (held.length === 0) return [];
  const stops = held.map((resource) => ({
    resource,
    set: "meta_attributes" as const,
    setId: "",
    id: "",
    name: ROLE,
    value: TEMPORARY_STOP,
    previous: metaOf(cib, resource, HELD) === "Started" ? "Started" : null,
  }));
  const unmark = metaIntent(held, [HELD, null], "private");
  const counted = daemons.filter(
    (id) => held.includes(id) || (serverCountOf(cib, id) ?? count) < count,
  );
  return [...undoIntents(stops), unmark, serverCountIntent(counted, count)];
}

function metaOf({ root }: Root, id: string, name: string): string | null {
  const resource = findResource(root, id);
  return resource === null ? null : ownMeta(resource, name);
}
