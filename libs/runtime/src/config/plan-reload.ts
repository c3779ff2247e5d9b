/** Determines which configuration changes a running service can apply, and which need a restart. */
import type { QuorateConfig } from "./config-schema.ts";
import type { ServiceName } from "./referenced-files.ts";

export interface ReloadPlan {
  /** The running configuration with the reloadable changes applied. */
  readonly config: QuorateConfig;
  /** Changed keys that were applied, such as `membership.deadTimeMs`. */
  readonly taken: readonly string[];
  /** Changed keys that this service reads only on startup. */
  readonly waiting: readonly string[];
}

interface Use {
  /** Sections or keys that the service reads. */
  readonly reads: readonly string[];
  /** The sections or keys among `reads` that the service can reload while running. */
  readonly reloads: readonly string[];
}

const COMMON = ["cluster", "node", "secure", "nats", "paths.run", "paths.data", "log"];
const HEARTBEAT_KEYS = ["beatIntervalMs", "deadTimeMs", "links", "natsLink"].map(
  (key) => `membership.${key}`,
);

/** Every service can reload these address keys. */
const NETWORK = ["nodes", "nats.servers", "membership.links"];

const POLICY_ENGINE_KEYS = ["nodes", "policyEngine", "rpc", "membership", "fencing", "metrics"];

const USES: Readonly<Record<ServiceName, Use>> = {
  membership: {
    reads: [...COMMON, ...HEARTBEAT_KEYS, "nodes", "paths.keyFile", "paths.bootId"],
    reloads: ["log", ...HEARTBEAT_KEYS, ...NETWORK],
  },
  "policy-engine": {
    reads: [...COMMON, ...POLICY_ENGINE_KEYS, "paths.keyFile"],
    reloads: ["log", ...NETWORK],
  },
  executor: {
    reads: [
      ...COMMON,
      "executor",
      "paths.bootId",
      "paths.ocfRoot",
      "paths.ocfAgents",
      "paths.agentEnvironment",
    ],
    reloads: ["log", ...NETWORK],
  },
  "fencing-gateway": {
    reads: [
      ...COMMON,
      "paths.fenceAgents",
      "paths.agentEnvironment",
      "paths.bootId",
      "watchdog.sbdDevices",
    ],
    reloads: ["log", ...NETWORK],
  },
  notifier: { reads: [...COMMON, "nodes", "notifier"], reloads: ["log", "notifier", ...NETWORK] },
  watchdog: { reads: [...COMMON, "watchdog", "paths.bootId"], reloads: ["log", ...NETWORK] },
  node: {
    reads: [
      ...COMMON,
      ...POLICY_ENGINE_KEYS,
      "paths",
      "executor",
      "notifier",
      "watchdog.sbdDevices",
    ],
    reloads: ["log", ...HEARTBEAT_KEYS, "notifier", ...NETWORK],
  },
};

export function planReload(options: {
  readonly service: ServiceName;
  readonly running: QuorateConfig;
  readonly next: QuorateConfig;
}): ReloadPlan {
  const { running, next } = options;
  const { reads, reloads } = USES[options.service];
  const changed = changedKeys(running, next).filter((key) => isWithin(key, reads));
  const taken = changed.filter((key) => isWithin(key, reloads));
  return {
    config: taken.reduce((config, key) => withKey(config, key, next), running),
    taken,
    waiting: changed.filter((key) => !taken.includes(key)),
  };
}

/** Plans a reload of only the address keys, for when network.json has changed. */
export function planNetwork(options: Parameters<typeof planReload>[0]): ReloadPlan {
  const { running, next } = options;
  const changed = NETWORK.reduce((config, key) => withKey(config, key, next), running);
  return planReload({ ...options, next: changed });
}

/** True if the reload changed addresses, links or servers. */
export function changesNetwork({ taken }: Pick<ReloadPlan, "taken">): boolean {
  return taken.some(isNetworkKey);
}

export function isNetworkKey(key: string): boolean {
  return NETWORK.includes(key);
}

type Section = Readonly<Record<string, unknown>>;

function sectionsOf(config: QuorateConfig): Section {
  return { ...config };
}

/** Returns a copy of `config` in which `key` has the value from `next`. */
function withKey(config: QuorateConfig, key: string, next: QuorateConfig): QuorateConfig {
  const [section = "", name = ""] = key.split(".");
  const before = sectionsOf(config)[section];
  const after = sectionsOf(next)[section];
  const isPart = name !== "" && isSection(before) && isSection(after);
  return { ...config, [section]: isPart ? { ...before, [name]: after[name] } : after };
}

function isWithin(key: string, sections: readonly string[]): boolean {
  return sections.some((section) => key === section || key.startsWith(`${section}.`));
}

/** Lists the changed keys, at most two levels deep. */
function changedKeys(running: QuorateConfig, next: QuorateConfig): string[] {
  return Object.keys({ ...running, ...next }).flatMap((section) => {
    const before = sectionsOf(running)[section];
    const after = sectionsOf(next)[section];
    if (isSame(before, after)) return [];
    if (!isSection(before) || !isSection(after)) return [section];
    return Object.keys({ ...before, ...after })
      .filter((key) => !isSame(before[key], after[key]))
      .map((key) => `${section}.${key}`);
  });
}

function isSection(value: unknown): value is Section {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/**
 * Compares two values as JSON. That is reliable because both come from the same schema, so their
 * keys are in the same order.
 */
function isSame(a: unknown, b: unknown): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}
