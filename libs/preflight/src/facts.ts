/**
 * What a machine finds when it looks at itself, as data and without an opinion. It travels as JSON
 * between nodes, and a newcomer may have another version: `readFacts` takes nothing on trust.
 * Null stands for what could not be found out; why stands in `problems`.
 */
import { PLATFORM_KINDS, type Platform } from "./platform.ts";

export interface NodeFacts {
  readonly node: string;
  /** Of Quorate; "" when it is not known. */
  readonly version: string;
  readonly featureLevel: number;
  readonly hostname: string;
  /** Since the machine was started. */
  readonly upMs: number;
  /** Absent or null if the node's version does not report it. */
  readonly platform?: Platform | null;
  readonly space: SpaceFacts;
  readonly interfaces: readonly InterfaceFacts[];
  readonly names: readonly NameFacts[];
  /** Null: membership does not run here, as on a machine that is not a member yet. */
  readonly peers: readonly PeerFacts[] | null;
  readonly devices: readonly DeviceFacts[];
  readonly volumeGroups: readonly DefinitionFacts[];
  readonly drbd: readonly DefinitionFacts[];
  readonly addresses: readonly AddressFacts[];
  readonly agents: readonly AgentFacts[];
  /** Absent or empty if the node's version does not report them. */
  readonly enabledUnits?: readonly EnabledUnitFacts[];
  readonly fenceAgents: readonly FenceAgentFacts[];
  readonly alertAgents: readonly AlertAgentFacts[];
  /** What could not be looked at, and why. */
  readonly problems: readonly ProblemFacts[];
}

/** `check`: one of `PREFLIGHT_CHECKS`. */
export interface ProblemFacts {
  readonly check: string;
  readonly text: string;
}

/** Of the directory with the cluster's data. */
export interface SpaceFacts {
  readonly path: string;
  readonly freeBytes: number | null;
}

export interface InterfaceFacts {
  readonly name: string;
  /** Hardware address; "" where it is not known. */
  readonly mac: string;
  readonly addresses: readonly { readonly address: string; readonly prefix: number }[];
}

/** Where the name of a node leads to here. Empty: nowhere. */
export interface NameFacts {
  readonly name: string;
  readonly addresses: readonly string[] | null;
}

/** Whether another node is heard, by link. */
export interface PeerFacts {
  readonly node: string;
  readonly links: readonly { readonly link: string; readonly isHeard: boolean }[];
}

/** A device by the name that the CIB has for it. */
export interface DeviceFacts {
  readonly name: string;
  /** What the name leads to, for example /dev/sdb1; null: there is no such device. */
  readonly path: string | null;
  readonly bytes: number | null;
  /** Worldwide name or serial number of the disk, with the number of the partition. */
  readonly disk: string | null;
  readonly content: ContentFacts | null;
}

/** Read from the device itself. All empty: it holds nothing that is known. */
export interface ContentFacts {
  readonly type: string;
  readonly id: string;
  readonly label: string;
}

/** A volume group or a DRBD resource: `id` is the same on all nodes. Null: it is not there. */
export interface DefinitionFacts {
  readonly name: string;
  readonly id: string | null;
}

/** Who answers for an address in the network of this node. */
export interface AddressFacts {
  readonly address: string;
  /** Hardware address; null: nobody. */
  readonly answeredBy: string | null;
  /** That machine is the router, which may answer for every address. */
  readonly isRouter: boolean;
}

export interface AgentFacts {
  /** `ocf:heartbeat:Filesystem`. */
  readonly agent: string;
  readonly isThere: boolean;
  readonly missing: readonly ProgramFacts[];
}

/** A systemd unit that starts the daemon of an agent at boot. */
export interface EnabledUnitFacts {
  readonly agent: string;
  readonly unit: string;
}

export interface ProgramFacts {
  readonly name: string;
  /** Debian's package. */
  readonly package: string | null;
}

export interface FenceAgentFacts {
  readonly agent: string;
  readonly isThere: boolean;
  /** Null: it runs. Else what it says instead of its meta-data. */
  readonly failure: string | null;
  /**
   * Programs that it calls, by the parameter that could name another one, such as `ipmitool_path`.
   */
  readonly missing: readonly { readonly parameter: string; readonly path: string }[];
}

export interface AlertAgentFacts {
  readonly path: string;
  readonly isThere: boolean;
  readonly isExecutable: boolean;
}

/** Null: this is no such text. Keys that are not known are passed over. */
export function readFacts(text: string): NodeFacts | null {
  try {
    return nodeFacts(JSON.parse(text));
  } catch {
    return null;
  }
}

type Read<T> = (value: unknown) => T;

/** Longer lists are not those of a machine. */
const LIST_MAX = 4_096;
const TEXT_MAX = 65_536;

const string: Read<string> = (value) => {
  if (typeof value !== "string" || value.length > TEXT_MAX) throw new TypeError("no text");
  return value;
};
const number: Read<number> = (value) => {
  if (typeof value !== "number" || !Number.isFinite(value)) throw new TypeError("no number");
  return value;
};
const flag: Read<boolean> = (value) => value === true;

function orNull<T>(read: Read<T>): Read<T | null> {
  return (value) => (value === null || value === undefined ? null : read(value));
}

/** What an older version does not tell is an empty list. */
function list<T>(read: Read<T>): Read<readonly T[]> {
  return (value) => {
    if (value === undefined) return [];
    if (!Array.isArray(value) || value.length > LIST_MAX) throw new TypeError("no list");
    return value.map(read);
  };
}

function object<T extends object>(fields: { readonly [K in keyof T]: Read<T[K]> }): Read<T> {
  return (value) => {
    if (typeof value !== "object" || value === null) throw new TypeError("no object");
    const given = new Map(Object.entries(value));
    const read = Object.entries<Read<unknown>>(fields).map(([name, one]) => [
      name,
      one(given.get(name)),
    ]);
    return Object.fromEntries(read) as T;
  };
}

const definition = object<DefinitionFacts>({ name: string, id: orNull(string) });

/** A kind that only a newer version knows is read as no answer. */
const platform: Read<Platform | null> = (value) => {
  const read = orNull(object({ kind: string, name: string }))(value);
  const kind = PLATFORM_KINDS.find((known) => known === read?.kind);
  return read === null || kind === undefined ? null : { kind, name: read.name };
};

const nodeFacts = object<NodeFacts>({
  node: string,
  version: string,
  featureLevel: number,
  hostname: string,
  upMs: number,
  platform,
  space: object<SpaceFacts>({ path: string, freeBytes: orNull(number) }),
  interfaces: list(
    object<InterfaceFacts>({
      name: string,
      mac: string,
      addresses: list(object({ address: string, prefix: number })),
    }),
  ),
  names: list(object<NameFacts>({ name: string, addresses: orNull(list(string)) })),
  peers: orNull(
    list(object<PeerFacts>({ node: string, links: list(object({ link: string, isHeard: flag })) })),
  ),
  devices: list(
    object<DeviceFacts>({
      name: string,
      path: orNull(string),
      bytes: orNull(number),
      disk: orNull(string),
      content: orNull(object<ContentFacts>({ type: string, id: string, label: string })),
    }),
  ),
  volumeGroups: list(definition),
  drbd: list(definition),
  addresses: list(
    object<AddressFacts>({ address: string, answeredBy: orNull(string), isRouter: flag }),
  ),
  agents: list(
    object<AgentFacts>({
      agent: string,
      isThere: flag,
      missing: list(object<ProgramFacts>({ name: string, package: orNull(string) })),
    }),
  ),
  enabledUnits: list(object<EnabledUnitFacts>({ agent: string, unit: string })),
  fenceAgents: list(
    object<FenceAgentFacts>({
      agent: string,
      isThere: flag,
      failure: orNull(string),
      missing: list(object({ parameter: string, path: string })),
    }),
  ),
  alertAgents: list(object<AlertAgentFacts>({ path: string, isThere: flag, isExecutable: flag })),
  problems: list(object<ProblemFacts>({ check: string, text: string })),
});
