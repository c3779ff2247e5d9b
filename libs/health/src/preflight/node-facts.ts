/**
 * The raw data that a node collects about its own machine for the preflight checks. It is sent
 * between nodes as JSON, possibly by another version, so `readFacts` validates every field. A null
 * value could not be determined; `problems` gives the reason.
 */
import { DISTRIBUTION_FAMILIES, type DistributionFamily } from "@quorate/core";
import type { ClosedPorts } from "./firewalld.ts";
import { PLATFORM_KINDS, type Platform } from "./platform.ts";

export interface NodeFacts {
  readonly node: string;
  /** The Quorate version, or "" if unknown. */
  readonly version: string;
  readonly featureLevel: number;
  readonly hostname: string;
  /** The machine's uptime. */
  readonly upMs: number;
  /**
   * The machine's platform, such as a VM. Absent or null if the node's Quorate version does not
   * report the platform.
   */
  readonly platform?: Platform | null;
  /** Releases up to 0.4.0 do not report this. */
  readonly family?: DistributionFamily;
  /** Only `quorate preflight` and `join` gather this, and only since release 0.5.0. */
  readonly system?: SystemFacts | null;
  /** The version of the running nats-server. Only members since 0.6.0 report this. */
  readonly natsVersion?: string | null;
  readonly space: SpaceFacts;
  readonly interfaces: readonly InterfaceFacts[];
  readonly names: readonly NameFacts[];
  /**
   * The heartbeat status of each peer. Null if the membership service is not running, as on a
   * machine that has not joined yet.
   */
  readonly peers: readonly PeerFacts[] | null;
  readonly devices: readonly DeviceFacts[];
  readonly volumeGroups: readonly DefinitionFacts[];
  readonly drbd: readonly DefinitionFacts[];
  readonly addresses: readonly AddressFacts[];
  readonly agents: readonly AgentFacts[];
  /**
   * The systemd units that start a resource's daemon at boot. Absent or empty if the node's Quorate
   * version does not report units.
   */
  readonly enabledUnits?: readonly EnabledUnitFacts[];
  /** Releases up to 0.4.0 do not report this. */
  readonly unitHazards?: readonly UnitHazardFacts[];
  /** Absent or null if the node's Quorate version does not look for Pacemaker. */
  readonly pacemaker?: PacemakerFacts | null;
  /** Releases up to 0.4.0 do not report this. */
  readonly wrongTools?: readonly WrongToolFacts[];
  readonly fenceAgents: readonly FenceAgentFacts[];
  readonly alertAgents: readonly AlertAgentFacts[];
  /** When the facts were gathered, by the node's clock. Only members since 0.5.0 report this. */
  readonly atMs?: number | null;
  /** One entry for each primitive that may run on the node. Reported like `atMs`. */
  readonly starts?: readonly StartFacts[];
  /** The fence secrets that the node cannot read. Reported like `atMs`. */
  readonly fenceSecrets?: readonly FenceSecretFacts[];
  /** The checks whose data could not be collected, with the reasons. */
  readonly problems: readonly ProblemFacts[];
}

/** An error while collecting data. `check` is one of `PREFLIGHT_CHECKS`. */
export interface ProblemFacts {
  readonly check: string;
  readonly text: string;
}

export interface SystemFacts {
  /** The cluster's ports that firewalld blocks. Null if it is not running, or was not asked. */
  readonly firewall: readonly ClosedPorts[] | null;
  /** "enforcing", "permissive" or "disabled". */
  readonly selinux: string;
  /** The SELinux type of the running executor. Null if it is unknown. */
  readonly executorDomain: string | null;
  readonly isFips: boolean;
  readonly hasPerl: boolean;
}

/** Free space in the cluster's data directory. */
export interface SpaceFacts {
  readonly path: string;
  readonly freeBytes: number | null;
}

export interface InterfaceFacts {
  readonly name: string;
  /** The MAC address, or "" if unknown. */
  readonly mac: string;
  readonly addresses: readonly { readonly address: string; readonly prefix: number }[];
}

/**
 * The addresses that a node name resolves to on this machine: empty if there are none, null if the
 * lookup timed out.
 */
export interface NameFacts {
  readonly name: string;
  readonly addresses: readonly string[] | null;
}

/** Whether heartbeats from another node arrive, per link. */
export interface PeerFacts {
  readonly node: string;
  readonly links: readonly { readonly link: string; readonly isHeard: boolean }[];
}

/** A block device, identified by the name that the CIB uses for it. */
export interface DeviceFacts {
  readonly name: string;
  /** The resolved path, such as /dev/sdb1, or null if the device does not exist. */
  readonly path: string | null;
  readonly bytes: number | null;
  /** The disk's WWN or serial number, plus the partition number. */
  readonly disk: string | null;
  readonly content: ContentFacts | null;
}

/**
 * The signature found on the device, such as a file system's. All fields are empty if none was
 * recognised.
 */
export interface ContentFacts {
  readonly type: string;
  readonly id: string;
  readonly label: string;
}

/**
 * A volume group or DRBD resource. `id` should match on all nodes, and is null if this node does
 * not define the volume group or resource.
 */
export interface DefinitionFacts {
  readonly name: string;
  readonly id: string | null;
}

/** The result of probing an IP address on this node's network. */
export interface AddressFacts {
  readonly address: string;
  /** The MAC address that replied, or null if there was no reply. */
  readonly answeredBy: string | null;
  /** True if the reply came from the router, which may answer for any address (proxy ARP). */
  readonly isRouter: boolean;
}

export interface AgentFacts {
  /** The full agent name, such as `ocf:heartbeat:Filesystem`. */
  readonly agent: string;
  readonly isThere: boolean;
  readonly missing: readonly ProgramFacts[];
}

/** A systemd unit that starts the daemon of an agent at boot. */
export interface EnabledUnitFacts {
  readonly agent: string;
  readonly unit: string;
}

/** Another reason why the unit of an agent's daemon is unsafe for a resource. */
export interface UnitHazardFacts {
  readonly agent: string;
  readonly text: string;
  readonly remedy: string;
}

export interface PacemakerFacts {
  readonly isRunning: boolean;
  /** True if systemd starts Pacemaker at boot. */
  readonly isEnabled: boolean;
}

/** A Pacemaker tool that is called by its path, and is not Quorate's there. */
export interface WrongToolFacts {
  /** The agent that calls the tool, or whose DRBD resource has a handler that does. */
  readonly agent: string;
  readonly path: string;
  readonly isThere: boolean;
}

export interface ProgramFacts {
  readonly name: string;
  /** The Debian package that provides the program, if known. */
  readonly package: string | null;
}

/** The failure of a program that did not finish in time. */
export const TIMED_OUT = "it timed out";

export interface FenceAgentFacts {
  readonly agent: string;
  readonly isThere: boolean;
  /** The fence agent's error output if the agent failed to print its metadata, otherwise null. */
  readonly failure: string | null;
  /**
   * Missing programs that the agent calls, each with the parameter that overrides its path, such as
   * `ipmitool_path`.
   */
  readonly missing: readonly { readonly parameter: string; readonly path: string }[];
}

/** Whether the node could start a primitive, according to its agent or to systemd. */
export interface StartFacts {
  readonly resource: string;
  /**
   * `rejected`: the agent's validation fails, which some do although they would start. `running`:
   * the primitive runs here, and `detail` is what its agent complained about nevertheless.
   */
  readonly outcome: (typeof OUTCOMES)[number];
  /** The cause of the failure, or the reason why there is no result. Holds no secrets. */
  readonly detail: string;
  readonly remedy: string | null;
  /** True if the agent reports a configuration error, which stops the resource on every node. */
  readonly isFatal: boolean;
  readonly atMs: number;
}

const OUTCOMES = ["passed", "failed", "rejected", "running", "unchecked"] as const;

export interface FenceSecretFacts {
  readonly device: string;
  readonly detail: string;
}

export interface AlertAgentFacts {
  readonly path: string;
  readonly isThere: boolean;
  readonly isExecutable: boolean;
}

/**
 * Parses and validates a node's facts, ignoring unknown keys. Returns null if the JSON is invalid.
 */
export function readFacts(text: string): NodeFacts | null {
  try {
    return nodeFacts(JSON.parse(text));
  } catch {
    return null;
  }
}

type Read<T> = (value: unknown) => T;

/** Upper limits on the length of lists and strings in a node's facts. */
const LIST_MAX = 65_536;
const TEXT_MAX = 65_536;

const string: Read<string> = (value) => {
  if (typeof value !== "string" || value.length > TEXT_MAX) throw new TypeError("not a string");
  return value;
};
const number: Read<number> = (value) => {
  if (typeof value !== "number" || !Number.isFinite(value)) throw new TypeError("not a number");
  return value;
};
const flag: Read<boolean> = (value) => value === true;

function orNull<T>(read: Read<T>): Read<T | null> {
  return (value) => (value === null || value === undefined ? null : read(value));
}

/** Reads a list. A missing list, as from an older version, is treated as empty. */
function list<T>(read: Read<T>): Read<readonly T[]> {
  return (value) => {
    if (value === undefined) return [];
    if (!Array.isArray(value) || value.length > LIST_MAX) throw new TypeError("not a list");
    return value.map(read);
  };
}

function object<T extends object>(fields: { readonly [K in keyof T]: Read<T[K]> }): Read<T> {
  return (value) => {
    if (typeof value !== "object" || value === null) throw new TypeError("not an object");
    const given = new Map(Object.entries(value));
    const read = Object.entries<Read<unknown>>(fields).map(([name, one]) => [
      name,
      one(given.get(name)),
    ]);
    return Object.fromEntries(read) as T;
  };
}

const definition = object<DefinitionFacts>({ name: string, id: orNull(string) });

/**
 * Reads the platform. Returns null for an unknown platform kind, which a newer version may send.
 */
const platform: Read<Platform | null> = (value) => {
  const read = orNull(object({ kind: string, name: string }))(value);
  const kind = PLATFORM_KINDS.find((known) => known === read?.kind);
  return read === null || kind === undefined ? null : { kind, name: read.name };
};

const system = object<SystemFacts>({
  firewall: orNull(
    list(
      object<ClosedPorts>({ zone: string, ports: list(string), isOpenNow: flag, command: string }),
    ),
  ),
  selinux: string,
  executorDomain: orNull(string),
  isFips: flag,
  hasPerl: flag,
});

const nodeFacts = object<NodeFacts>({
  node: string,
  version: string,
  featureLevel: number,
  hostname: string,
  upMs: number,
  platform,
  family: (value) => DISTRIBUTION_FAMILIES.find((known) => known === value) ?? "debian",
  system: orNull(system),
  natsVersion: orNull(string),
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
  unitHazards: list(object<UnitHazardFacts>({ agent: string, text: string, remedy: string })),
  pacemaker: orNull(object<PacemakerFacts>({ isRunning: flag, isEnabled: flag })),
  wrongTools: list(object<WrongToolFacts>({ agent: string, path: string, isThere: flag })),
  fenceAgents: list(
    object<FenceAgentFacts>({
      agent: string,
      isThere: flag,
      failure: orNull(string),
      missing: list(object({ parameter: string, path: string })),
    }),
  ),
  alertAgents: list(object<AlertAgentFacts>({ path: string, isThere: flag, isExecutable: flag })),
  atMs: orNull(number),
  starts: list(
    object<StartFacts>({
      resource: string,
      outcome: (value) => OUTCOMES.find((known) => known === value) ?? "unchecked",
      detail: string,
      remedy: orNull(string),
      isFatal: flag,
      atMs: number,
    }),
  ),
  fenceSecrets: list(object<FenceSecretFacts>({ device: string, detail: string })),
  problems: list(object<ProblemFacts>({ check: string, text: string })),
});
