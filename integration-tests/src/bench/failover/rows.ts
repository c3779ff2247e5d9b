/** The rows of the table: which fault strikes which cluster, and through which fence device. */

export const RESOURCE_FAULTS = ["daemon", "main-process", "address", "mount"] as const;
export type ResourceFault = (typeof RESOURCE_FAULTS)[number];
/** After `cord` the machine is dead, but its outlet is still on. */
export type NodeFault = "power-loss" | "cord" | "frozen" | "panic";
export type Fault = ResourceFault | NodeFault;

export type Device = "quick" | "slow" | "redfish";
/** How long each fence device takes to answer one request. */
export const REQUEST_MS: Readonly<Record<Device, number>> = { quick: 0, slow: 1_000, redfish: 300 };

export const VICTIMS = ["non-dc", "dc"] as const;
export type Victim = (typeof VICTIMS)[number];

export interface Row {
  readonly id: string;
  readonly title: string;
  readonly fault: Fault;
  readonly device: Device;
  readonly nodes: 2 | 3;
  /** The role of the node that runs the resources. Null leaves them where they are. */
  readonly victim: Victim | null;
  /** If true, the row is measured only when `--cases` asks for it. */
  readonly isExtra: boolean;
}

const row = (id: string, title: string, fault: Fault, rest: Partial<Row> = {}): Row => ({
  id,
  title,
  fault,
  device: "quick",
  nodes: 3,
  victim: "non-dc",
  isExtra: false,
  ...rest,
});
const PAIR = { nodes: 2, victim: null } as const;

export const ROWS: readonly Row[] = [
  row("daemon", "daemon killed", "daemon"),
  row("main-process", "main process killed", "main-process"),
  row("address", "address disappears", "address"),
  row("mount", "mount disappears", "mount"),
  row("panic", "kernel panic", "panic"),
  row("power-loss-quick", "power loss", "power-loss"),
  row("power-loss-slow", "power loss, slow device", "power-loss", { device: "slow" }),
  row("frozen-quick", "hang", "frozen", { isExtra: true }),
  row("frozen-slow", "hang, slow device", "frozen", { device: "slow" }),
  row("redfish", "hang, Redfish BMC", "frozen", { device: "redfish" }),
  row("two-nodes-frozen", "two nodes, hang", "frozen", PAIR),
  row("two-nodes-cord", "two nodes, cord pulled", "cord", PAIR),
  row("two-nodes-power-loss", "two nodes, power loss", "power-loss", { ...PAIR, isExtra: true }),
];
/** Each of these names selects the rows whose ids begin with it. */
export const ROW_FAMILIES: readonly string[] = ["power-loss", "frozen", "two-nodes"];

export interface RowSelection {
  /** Ids or families of rows. Null selects all rows but the extra ones. */
  readonly cases: readonly string[] | null;
  /** Limits the rows that exist with both a quick and a slow device. */
  readonly devices: readonly Device[];
  readonly victims: readonly Victim[];
}

export function selectRows({ cases, devices, victims }: RowSelection): readonly Row[] {
  const isNamed = ({ id, isExtra }: Row): boolean =>
    cases?.some((name) => id === name || id.startsWith(`${name}-`)) ?? !isExtra;
  const hasDevice = ({ id, device }: Row): boolean =>
    !id.endsWith(`-${device}`) || devices.includes(device);
  const variants = (one: Row): readonly Row[] => {
    if (one.victim === null) return [one];
    const onDc: Row = { ...one, id: `${one.id}-dc`, title: `${one.title}, DC`, victim: "dc" };
    return victims.map((victim) => (victim === "dc" ? onDc : one));
  };
  return ROWS.filter(isNamed).filter(hasDevice).flatMap(variants);
}

export function isResourceFault(fault: Fault): fault is ResourceFault {
  return RESOURCE_FAULTS.some((name) => name === fault);
}
