/** Writes the resources and constraints of a Lustre site in crmsh's syntax. */
import { DEFAULT_RAIDTAB } from "./ldev-conf.ts";
import { arraysOf, hostsOf } from "./ldev-line.ts";
import type { FailoverUnit } from "./lustre-site.ts";

interface Primitive {
  readonly id: string;
  readonly agent: string;
  readonly parameters: Readonly<Record<string, string>>;
}

const POOL_AGENT = "ocf:heartbeat:ZFS";
/** The advice of Lustre's agent. */
const TIMEOUT_SECONDS = 300;
/**
 * After a crash, the import of a multihost pool first watches its disks: for up to 25 s by default,
 * and 50 s with the recipe's setting. It holds a lock that all pools of the node need, so any start
 * may wait for all imports. Source: OpenZFS, `spa_tryimport` in module/zfs/spa.c.
 */
const IMPORT_SECONDS = 60;
const SCORES = { home: 100, partner: 50 } as const;
/** Outweighs the home's score, because every move makes the clients go through recovery. */
const STICKINESS = "meta resource-stickiness=1000";
const CONTINUED = " \\\n  ";

/**
 * Sets no property and no default, so it can be added to any cluster. `nodes` has the node's name
 * for each host.
 */
export function lustreStatements(
  units: readonly FailoverUnit[],
  nodes: ReadonlyMap<string, string>,
): string {
  const poolsByHost = Map.groupBy(units.flatMap(poolHosts), (host) => host);
  const blocks = units.map((unit) => {
    const imports = poolHosts(unit).map((host) => poolsByHost.get(host)!.length * IMPORT_SECONDS);
    return unitStatements(unit, nodes, Math.max(TIMEOUT_SECONDS, ...imports));
  });
  return blocks.map((lines) => `${lines.join("\n")}\n`).join("\n");
}

function poolHosts({ pool, targets }: FailoverUnit): readonly string[] {
  return pool === null ? [] : hostsOf(targets[0]!);
}

function unitStatements(
  unit: FailoverUnit,
  nodes: ReadonlyMap<string, string>,
  startSeconds: number,
): readonly string[] {
  const { name, targets } = unit;
  const primitives = [
    ...storageOf(unit),
    ...targets.map(({ id, device, mountPoint }) => ({
      id,
      agent: "ocf:lustre:Lustre",
      parameters: { target: device, mountpoint: mountPoint },
    })),
  ];
  const ids = primitives.map(({ id }) => id);
  const isGroup = ids.length > 1;
  const placed = isGroup ? `${name}-group` : ids[0]!;
  const definitions = primitives.map((one) => primitiveStatement(one, startSeconds));
  const resources = isGroup
    ? [...definitions, `group ${placed} ${ids.join(" ")} ${STICKINESS}`]
    : [definitions[0]! + CONTINUED + STICKINESS];
  const locations = (["home", "partner"] as const).flatMap((kind) => {
    const host = targets[0]![kind];
    if (host === null) return [];
    const node = nodes.get(host)!;
    return `location ${name}-${kind} ${placed} resource-discovery=exclusive ${SCORES[kind]}: ${node}`;
  });
  // A mandatory order would restart every target whenever the management server fails over
  const orders = targets.flatMap(({ id, after }) =>
    after === null || ids.includes(after) ? [] : `order ${id}-after-mgs Optional: ${after} ${id}`,
  );
  return [...resources, ...locations, ...orders];
}

function storageOf({ name, pool, targets }: FailoverUnit): readonly Primitive[] {
  const target = targets[0]!;
  const { raidtab, device } = target;
  // No cache file: an export removes the pool from it, and the agent's import never writes one
  if (pool !== null) return [{ id: `${name}-pool`, agent: POOL_AGENT, parameters: { pool } }];
  return arraysOf(target).map((raiddev) => ({
    id: `${name}-${raiddev === device ? "raid" : "journal"}`,
    agent: "ocf:heartbeat:Raid1",
    parameters: { raidconf: raidtab ?? DEFAULT_RAIDTAB, raiddev },
  }));
}

function primitiveStatement({ id, agent, parameters }: Primitive, startSeconds: number): string {
  const pairs = Object.entries(parameters).map(([name, value]) => `${name}="${value}"`);
  // A suspended pool cannot be exported, and blocks the unmount of its targets until the timeout
  const monitor = agent === POOL_AGENT ? `${startSeconds}s on-fail=fence` : `${TIMEOUT_SECONDS}s`;
  const operations = [
    `op start timeout=${startSeconds}s`,
    `op stop timeout=${TIMEOUT_SECONDS}s`,
    `op monitor interval=20s timeout=${monitor}`,
  ].join(" ");
  return [`primitive ${id} ${agent}`, `params ${pairs.join(" ")}`, operations].join(CONTINUED);
}
