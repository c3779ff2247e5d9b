/** Arranges Lustre's targets into the units that fail over, and names their resources. */
import { isCombined } from "./ldev-conf.ts";
import { type LustreTarget, poolOf } from "./ldev-line.ts";

export interface SiteTarget extends LustreTarget {
  readonly id: string;
  readonly mountPoint: string;
  /** The id of the target that holds its management server, if that is another one. */
  readonly after: string | null;
}

/** A pool with all its targets, or one target outside ZFS. */
export interface FailoverUnit {
  /** The unique prefix of its ids. Lines that are appended to the file do not change it. */
  readonly name: string;
  readonly pool: string | null;
  /** In start order; never empty. */
  readonly targets: readonly SiteTarget[];
}

export const LUSTRE_MOUNT_DIRECTORY = "/mnt/lustre";

export function failoverUnits(listed: readonly LustreTarget[]): readonly FailoverUnit[] {
  const mounted = (target: LustreTarget): LustreTarget =>
    target.role === "MGS" ? (listed.find((one) => isCombined(one, target)) ?? target) : target;
  const servers = new Map(
    [...new Set(listed.map(({ fileSystem }) => fileSystem))].map((fileSystem) => {
      const server = managementTarget(listed, fileSystem);
      return [fileSystem, server === undefined ? null : idOf(mounted(server))];
    }),
  );
  const serverIds = new Set(servers.values());
  const targets = [...new Set(listed.map(mounted))].map((target): SiteTarget => {
    const id = idOf(target);
    const after = serverIds.has(id) ? null : (servers.get(target.fileSystem) ?? null);
    return { ...target, id, mountPoint: `${LUSTRE_MOUNT_DIRECTORY}/${target.label}`, after };
  });
  // Management servers wait for no other kind of target, so the orders can form no cycle
  const rank = ({ id, role }: SiteTarget): number =>
    serverIds.has(id) ? -1 : Number(role === "OST" || role === null);
  const units = Map.groupBy(targets, (one) => `${one.home} ${poolOf(one) ?? one.device}`);
  const names = new Set<string>();
  return [...units.values()].map((members) => {
    const first = members[0]!;
    const pool = poolOf(first);
    let name = pool?.replaceAll(":", "_") ?? first.id;
    while (names.has(name)) name += `.${first.home}`;
    names.add(name);
    return { name, pool, targets: members.toSorted((a, b) => rank(a) - rank(b)) };
  });
}

/** Without a line of its own, the management server usually shares the first metadata target. */
function managementTarget(
  targets: readonly LustreTarget[],
  fileSystem: string | null,
): LustreTarget | undefined {
  const named = new Set(targets.flatMap((one) => one.fileSystem ?? []));
  // A label without a file system belongs to the only one that the other labels name
  const own = named.size <= 1 ? targets : targets.filter((one) => one.fileSystem === fileSystem);
  return (
    own.find((one) => one.role === "MGS" && one.fileSystem === fileSystem) ??
    targets.find((one) => one.role === "MGS" && one.fileSystem === null) ??
    own.find(({ role }) => role === "MGS") ??
    own.find(({ role, label }) => role === "MDT" && /MDT[-_]?0*$/i.test(label))
  );
}

/**
 * Unlike a label, an id cannot begin with a digit or a hyphen. A label that Lustre did not choose
 * gets the prefix too, because it may be the name of a node or of another resource.
 */
function idOf({ label }: LustreTarget): string {
  const isUsual = /^(?:[A-Za-z_].*-)?(?:MG[ST]|MDT|OST)[\da-fA-F]*$/.test(label);
  return isUsual ? label : `lustre.${label}`;
}
