/** The physical truth about a site: where everything stands, and where its power comes from. */
import type { NodeName } from "@quorate/core";

export interface Located {
  readonly name: string;
  readonly room: string;
  /** False if the administrator has forgotten its label. */
  readonly isLabelled: boolean;
}

export interface Device extends Located {
  /** `powerman` is a BMC that only `powered-by-target` reveals. */
  readonly kind: "bmc" | "powerman" | "pdu" | "sbd";
  readonly targets: readonly NodeName[];
  readonly bannedFrom: readonly NodeName[];
}

export interface Service {
  readonly name: string;
  readonly home: NodeName;
  readonly bannedFrom: readonly NodeName[];
  /** The room of its storage, if it has any. */
  readonly storage: string | null;
}

export interface Layout {
  readonly seed: number;
  readonly workers: readonly Located[];
  readonly witness: Located | null;
  /** In the order in which they are tried. */
  readonly devices: readonly Device[];
  readonly hasLevels: boolean;
  readonly watchdog: "hardware" | "softdog" | null;
  readonly properties: Readonly<Record<string, string>>;
  /** The number of services that a node can run, or null for any. */
  readonly capacity: number | null;
  readonly services: readonly Service[];
  /** The rooms, nodes or devices that lose their power. */
  readonly lose: readonly string[];
}

export type Casualties = Readonly<Record<"nodes" | "devices" | "services", readonly string[]>>;

export function machinesOf({ workers, witness }: Layout): readonly Located[] {
  return witness === null ? workers : [...workers, witness];
}

export function isBoard({ kind }: Pick<Device, "kind">): boolean {
  return kind === "bmc" || kind === "powerman";
}

/** Follows the cables. It reads no label, and shares no code with the prediction. */
export function casualtiesOf(layout: Layout): Casualties {
  const { devices, services, lose } = layout;
  const isHit = ({ name, room }: Located): boolean => lose.includes(name) || lose.includes(room);
  const isUnfed = ({ name }: Located): boolean => {
    const pdus = devices.filter(({ kind, targets }) => kind === "pdu" && targets.includes(name));
    return pdus.length > 0 && pdus.every(isHit);
  };
  const nodes = namesOf(machinesOf(layout).filter((one) => isHit(one) || isUnfed(one)));
  const isDark = (one: Device): boolean => isBoard(one) && nodes.includes(one.targets[0]!);
  return {
    nodes,
    devices: namesOf(devices.filter((one) => isHit(one) || isDark(one))),
    services: namesOf(services.filter(({ storage }) => storage !== null && lose.includes(storage))),
  };
}

export function namesOf(things: readonly { readonly name: string }[]): string[] {
  return things.map(({ name }) => name);
}
