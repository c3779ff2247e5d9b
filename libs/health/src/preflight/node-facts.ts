/**
 * The raw data that a node collects about its own machine. It is sent between nodes as JSON,
 * possibly by another version, so `readFacts` validates every field. A fact that was not gathered
 * is null or empty. If it could not be determined, `problems` gives the reason.
 */
import { type Shaped, readShaped } from "./json-shape.ts";

const NODE_FACTS = {
  node: "string",
  /** The Quorate version, or "" if unknown. */
  version: "string",
  featureLevel: "number",
  hostname: "string",
  /** The machine's uptime. */
  upMs: "number",
  /** `name` is the cloud, hypervisor or container runtime; "" if there is none or it is unknown. */
  platform: {
    orNull: { kind: { oneOf: ["hardware", "container", "vm", "cloud"] }, name: "string" },
  },
  family: { oneOf: ["debian", "rhel", "suse"] },
  /** Only `quorate preflight` and `join` gather this. */
  system: {
    orNull: {
      /** The cluster's ports that firewalld blocks. Null if it is not running, or was not asked. */
      firewall: {
        // `isOpenNow`: only the permanent configuration blocks them. `command` opens them
        orNull: [{ zone: "string", ports: ["string"], isOpenNow: "boolean", command: "string" }],
      },
      /** "enforcing", "permissive" or "disabled". */
      selinux: "string",
      /** The SELinux type of the running executor. */
      executorDomain: { orNull: "string" },
      isFips: "boolean",
      hasPerl: "boolean",
    },
  },
  /** The version of the running nats-server. Only members report this. */
  natsVersion: { orNull: "string" },
  /** Free space in the cluster's data directory. */
  space: { path: "string", freeBytes: { orNull: "number" } },
  /** `mac` is "" if it is unknown. */
  interfaces: [
    { name: "string", mac: "string", addresses: [{ address: "string", prefix: "number" }] },
  ],
  /** The addresses that each node name resolves to here, or null if the lookup timed out. */
  names: [{ name: "string", addresses: { orNull: ["string"] } }],
  /** Whether each peer's heartbeats arrive. Null on a machine that has not joined yet. */
  peers: {
    orNull: [
      {
        node: "string",
        links: [
          {
            link: "string",
            isHeard: "boolean",
            /** Set if the peer's nats-server cannot be reached on this link. */
            closedBusPort: { orNull: "number" },
            /** True if the configuration keeps the bus from using this further link. */
            lacksBus: { orNull: "boolean" },
          },
        ],
      },
    ],
  },
  devices: [
    {
      /** The name that the CIB uses for the block device. */
      name: "string",
      /** The resolved path, such as /dev/sdb1, or null if the device does not exist. */
      path: { orNull: "string" },
      bytes: { orNull: "number" },
      /** The disk's WWN or serial number, plus the partition number. */
      disk: { orNull: "string" },
      /** Its signature, such as a file system's. All fields are empty if none was recognised. */
      content: { orNull: { type: "string", id: "string", label: "string" } },
      /** True if it has no working path, or answers a read with an I/O error. */
      isUnreachable: "boolean",
    },
  ],
  /** In both lists, `id` should match on all nodes, and is null if this node does not define it. */
  volumeGroups: [{ name: "string", id: { orNull: "string" } }],
  drbd: [{ name: "string", id: { orNull: "string" } }],
  /** The MAC address that replied to each probe. A router may reply to any (proxy ARP). */
  addresses: [{ address: "string", answeredBy: { orNull: "string" }, isRouter: "boolean" }],
  agents: [
    {
      /** The full agent name, such as `ocf:heartbeat:Filesystem`. */
      agent: "string",
      isThere: "boolean",
      /** The missing programs, each with the Debian package that provides it, if known. */
      missing: [{ name: "string", package: { orNull: "string" } }],
    },
  ],
  /** The enabled units, and the lines of /etc/fstab, that start a resource at boot. */
  bootStarts: [{ resource: "string", text: "string", remedy: "string" }],
  /** Other reasons why the unit of an agent's daemon is unsafe for a resource. */
  unitHazards: [{ agent: "string", text: "string", remedy: "string" }],
  /** `isEnabled`: systemd starts Pacemaker at boot. */
  pacemaker: { orNull: { isRunning: "boolean", isEnabled: "boolean" } },
  /** Tools that an agent or its DRBD handler calls by path, and that are not ours. */
  wrongTools: [
    {
      agent: "string",
      path: "string",
      isThere: "boolean",
      /** The primitive whose DRBD handler calls the tool. */
      handlerOf: { orNull: "string" },
    },
  ],
  /** The NFS servers that cannot move cleanly. */
  nfsServers: [
    { resource: "string", usesInitScript: "boolean", lacksScope: "boolean", hidesLocks: "boolean" },
  ],
  /** The Lustre targets that their agent would never unmount. */
  lustreTargets: [
    {
      resource: "string",
      /** The source of its mount, if the agent expects another. */
      mountedAs: { orNull: "string" },
      hasWrongShell: "boolean",
    },
  ],
  /** The findings of `quorate pvfs2 check`. Only node checks report this. */
  pvfs2Faults: ["string"],
  /** The PVFS2 server names that do not resolve to their virtual addresses. Reported likewise. */
  pvfs2Names: [
    {
      cause: "string",
      remedy: "string",
      /** The resources whose start would fail. */
      failing: ["string"],
      /** The resources that would start, but could not create files. */
      isolated: ["string"],
    },
  ],
  /** A digest of the servers, paths and handles in each PVFS2 configuration. Reported likewise. */
  pvfs2Layouts: [{ path: "string", digest: "string" }],
  /** The virtual machines that may run here. Only node checks report this. */
  guests: [
    {
      resource: "string",
      /** Why its XML file cannot be used. */
      fileError: { orNull: "string" },
      /** A digest of each part of its definition that must be equal on all hosts. */
      parts: [{ name: "string", digest: "string" }],
      /** Its name, if libvirt starts it at boot. */
      autostart: { orNull: "string" },
      /** The host's CPU model, if the guest may migrate, and sees that model unchanged. */
      processor: { orNull: "string" },
      /** Why it could not boot here with the current state of its TPM or its UEFI variables. */
      lacks: ["string"],
      /** The targets of a migration whose libvirt cannot be reached from here. */
      unreachable: [{ target: "string", cause: "string" }],
    },
  ],
  fenceAgents: [
    {
      agent: "string",
      isThere: "boolean",
      /** Its error output, if it failed to print its metadata. */
      failure: { orNull: "string" },
      /** The missing programs, each with the parameter for its path, such as `ipmitool_path`. */
      missing: [{ parameter: "string", path: "string" }],
    },
  ],
  alertAgents: [{ path: "string", isThere: "boolean", isExecutable: "boolean" }],
  /** When the facts were gathered, by the node's clock. Only members report this. */
  atMs: { orNull: "number" },
  /** Whether the node could start each primitive that may run on it. Reported like `atMs`. */
  starts: [
    {
      resource: "string",
      /**
       * `rejected`: the agent's validation fails, which some do although they would start.
       * `running`: the primitive runs here, and `detail` is its agent's complaint nevertheless.
       */
      outcome: { oneOf: ["unchecked", "passed", "failed", "rejected", "running"] },
      /** The cause of the failure, or the reason why there is no result. Holds no secrets. */
      detail: "string",
      remedy: { orNull: "string" },
      /** True if the agent reports a configuration error, which stops it on every node. */
      isFatal: "boolean",
      atMs: "number",
    },
  ],
  /** The fence secrets that the node cannot read. Reported like `atMs`. */
  fenceSecrets: [{ device: "string", detail: "string" }],
  /** The kind of the configured watchdog. Only node checks report this. */
  watchdog: { oneOf: ["unknown", "hardware", "softdog", "virtual"] },
  /** The preflight checks whose data could not be collected, with the reasons. */
  problems: [{ check: "string", text: "string" }],
} as const;

export const DEVICE_FACTS: typeof NODE_FACTS.devices = NODE_FACTS.devices;

export type NodeFacts = Shaped<typeof NODE_FACTS>;
/** One entry of a list of facts, or a single fact that is known. */
export type Fact<Name extends keyof NodeFacts> = ItemOf<NonNullable<NodeFacts[Name]>>;
type ItemOf<Value> = Value extends readonly (infer Item)[] ? Item : Value;
export type PacemakerFacts = Fact<"pacemaker">;

/** The failure of a program that did not finish in time. */
export const TIMED_OUT = "it timed out";

/** Parses and validates a node's facts. Returns null if they are invalid. */
export function readFacts(text: string): NodeFacts | null {
  try {
    return completeFacts(JSON.parse(text));
  } catch {
    return null;
  }
}

/** Like `readFacts`, for the result of a test of the links. */
export function readPeerFacts(text: string): NodeFacts["peers"] {
  try {
    return readShaped(NODE_FACTS.peers, JSON.parse(text)) as NodeFacts["peers"];
  } catch {
    return null;
  }
}

/** Adds the facts that were not gathered. Throws if a required one is missing. */
export function completeFacts(gathered: Partial<NodeFacts>): NodeFacts {
  return readShaped(NODE_FACTS, gathered) as NodeFacts;
}
