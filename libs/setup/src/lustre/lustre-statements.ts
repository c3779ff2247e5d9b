/** Writes the resources and constraints of a Lustre site in crmsh's syntax. */
import { DEFAULT_RAIDTAB } from "./ldev-conf.ts";
import { arraysOf } from "./ldev-line.ts";
import type { FailoverUnit } from "./lustre-site.ts";

interface Primitive {
  readonly id: string;
  readonly agent: string;
  readonly parameters: Readonly<Record<string, string>>;
}

/** The advice of Lustre's agent. A pool needs as long, since its import waits for `multihost`. */
const OPERATIONS =
  "op start timeout=300s op stop timeout=300s op monitor interval=20s timeout=300s";
const SCORES = { home: 100, partner: 50 } as const;
/** Outweighs the home's score, because every move makes the clients go through recovery. */
const STICKINESS = "meta resource-stickiness=1000";
const CONTINUED = " \\\n  ";

/** Sets no property and no default, so it can be added to any cluster. */
export function lustreStatements(units: readonly FailoverUnit[]): string {
  return units.map((unit) => `${unitStatements(unit).join("\n")}\n`).join("\n");
}

function unitStatements(unit: FailoverUnit): readonly string[] {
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
  const resources = isGroup
    ? [...primitives.map(primitiveStatement), `group ${placed} ${ids.join(" ")} ${STICKINESS}`]
    : [primitiveStatement(primitives[0]!) + CONTINUED + STICKINESS];
  const locations = (["home", "partner"] as const).flatMap((kind) => {
    const node = targets[0]![kind];
    if (node === null) return [];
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
  if (pool !== null) {
    const parameters = { pool, ...(raidtab !== null && { importargs: `-c ${raidtab}` }) };
    return [{ id: `${name}-pool`, agent: "ocf:heartbeat:ZFS", parameters }];
  }
  return arraysOf(target).map((raiddev) => ({
    id: `${name}-${raiddev === device ? "raid" : "journal"}`,
    agent: "ocf:heartbeat:Raid1",
    parameters: { raidconf: raidtab ?? DEFAULT_RAIDTAB, raiddev },
  }));
}

function primitiveStatement({ id, agent, parameters }: Primitive): string {
  const pairs = Object.entries(parameters).map(([name, value]) => `${name}="${value}"`);
  return [`primitive ${id} ${agent}`, `params ${pairs.join(" ")}`, OPERATIONS].join(CONTINUED);
}
