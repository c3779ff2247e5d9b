/** The schema, ranges and defaults of quorate.yaml. deploy/quorate.yaml documents each key. */
import {
  BUS_LINK,
  type ClusterNetwork,
  LINKS_MAX,
  LINK_NAME as LABEL,
  LINK_PORT,
  MULTICAST_GROUP,
  MULTICAST_GROUP_TEXT,
  NETWORK_ADDRESS as HOST,
  NODES_MAX,
  NODE_NAME,
  NODE_NAME_TEXT,
  TIME_RANGES,
  checkNetwork,
  linkFlaws,
  nodeFlaws,
  unknownNodeFlaws,
} from "@quorate/core";
import {
  type SinkConfig,
  flag,
  integer,
  list,
  nullable,
  path,
  pathOrNull,
  paths,
  secretFile,
  sinkFlaws,
  sinkSchema,
  text,
  word,
} from "@quorate/setup";
import { z } from "zod";
import type { BusTlsFiles, TlsFiles } from "../bus/bus-link.ts";
import { KERNEL_BOOT_ID } from "../files/read-machine-identity.ts";

export type DeepReadonly<T> = T extends readonly (infer E)[]
  ? readonly DeepReadonly<E>[]
  : T extends object
    ? { readonly [K in keyof T]: DeepReadonly<T[K]> }
    : T;

export interface LinkConfig {
  readonly name: string;
  readonly port: number;
  /** IP address of each node on this link. Nodes that are not on the link are omitted. */
  readonly addresses: Readonly<Record<string, string>>;
  /**
   * IPv4 multicast group for heartbeats, which are sent from the interface that has the node's
   * address. If absent, they are sent by unicast.
   */
  readonly multicast?: string | undefined;
}

export interface QuorateConfig {
  readonly cluster: string;
  /** This node's name. */
  readonly node: string;
  /**
   * If true, all connections between nodes are encrypted, with keys that are derived from
   * `paths.keyFile`.
   */
  readonly secure: boolean;
  /** All nodes of the cluster, including witnesses. Each has a vote. */
  readonly nodes: readonly {
    readonly name: string;
    readonly address: string;
    /** True if the node only votes. */ readonly witness?: boolean | undefined;
  }[];
  /** Addresses of a new cluster, used until network.json exists. */
  readonly initialNetwork?: ClusterNetwork | undefined;
  readonly paths: {
    readonly data: string;
    readonly run: string;
    readonly bootId: string;
    readonly keyFile: string;
    readonly ocfRoot: string;
    readonly ocfAgents: readonly string[];
    readonly fenceAgents: readonly string[];
    readonly agentEnvironment: string;
  };
  readonly nats: {
    readonly servers: readonly string[];
    readonly user: string;
    readonly passwordFile: string | null;
    readonly tls?: BusTlsFiles | undefined;
  };
  readonly rpc: { readonly listen: string | null; readonly tls?: TlsFiles | undefined };
  readonly membership: {
    readonly beatIntervalMs: number;
    readonly deadTimeMs: number;
    readonly commandDeadTimeMs: number;
    readonly links: readonly LinkConfig[];
    readonly natsLink: boolean;
  };
  readonly policyEngine: {
    readonly tickMs: number;
    readonly electionTicks: number;
    readonly heartbeatTicks: number;
    readonly claimTimeoutMs: number;
    readonly idleMode: boolean;
    /** Interval at which this node checks whether it could take over resources. */
    readonly nodeCheckMinutes: number;
    readonly initialDeadTimeMs: number;
    readonly initialCib: string | null;
  };
  readonly executor: {
    readonly parallelMax: number;
    readonly membershipLossMs: number;
    readonly shutdownDeadlineMs: number;
  };
  readonly fencing: {
    /** Interval of the automatic fence device check. 0 disables it. */
    readonly rehearsalMinutes: number;
  };
  /** If `device` is null, this node uses no watchdog. */
  readonly watchdog: {
    readonly device: string | null;
    readonly leaseMs: number;
    readonly timeoutMs: number;
    /** The SBD devices whose mailbox this node watches. */
    readonly sbdDevices: readonly string[];
  };
  readonly notifier: {
    readonly sinks: readonly SinkConfig[];
    readonly retryMs: { readonly first: number; readonly max: number };
    readonly timeoutMs: number;
  };
  readonly metrics: {
    /** Listen address of this node's Prometheus endpoint. Null disables the endpoint. */
    readonly listen: string | null;
  };
  readonly log: { readonly level: LogLevel };
}

export type LogLevel = "trace" | "debug" | "info" | "warn" | "error" | "fatal";
const LOG_LEVELS: readonly LogLevel[] = ["trace", "debug", "info", "warn", "error", "fatal"];

const HOST_PORT = /^(\[[0-9a-fA-F:.]+(?:%[\w.-]+)?\]|[^:\s]+):\d{1,5}$/;
const nodeName = (): z.ZodCustom<string, string> =>
  text(`node name of ${NODE_NAME_TEXT}`, NODE_NAME);
const tls = z.strictObject({ caFile: path(), certFile: path(), keyFile: path() }).optional();
/** The client certificate is optional, because a server may authenticate by password. */
const busTls = z
  .strictObject({ caFile: path(), certFile: path().optional(), keyFile: path().optional() })
  .optional();

/**
 * The schema of `initialNetwork`, which follows the same rules as the replicated `network`
 * document.
 */
const network = z.unknown().transform((value, context): ClusterNetwork => {
  const checked = checkNetwork(value);
  if (checked.ok) return checked.value;
  for (const message of checked.error) context.addIssue({ code: "custom", message });
  return z.NEVER;
});

export const DATA_DIRECTORY = "/var/lib/quorate";

export const configSchema: z.ZodType<QuorateConfig> = z.strictObject({
  cluster: text("name of letters, digits and '-'", /^[A-Za-z0-9][A-Za-z0-9-]{0,31}$/),
  node: nodeName(),
  secure: flag().default(false),
  nodes: z
    .array(
      z.strictObject({
        name: nodeName(),
        address: text("address", HOST),
        witness: flag().optional(),
      }),
    )
    .min(1)
    .max(NODES_MAX),
  initialNetwork: network.optional(),
  paths: z
    .strictObject({
      data: path().default(DATA_DIRECTORY),
      run: path().default("/run/quorate"),
      bootId: path().default(KERNEL_BOOT_ID),
      keyFile: path().default("/etc/quorate/keys/cluster.key"),
      ocfRoot: path().default("/usr/lib/ocf"),
      ocfAgents: paths(1).default(["/usr/lib/ocf/resource.d"]),
      fenceAgents: paths(1).default(["/usr/sbin"]),
      agentEnvironment: path().default("/etc/default/quorate"),
    })
    .prefault({}),
  nats: z.strictObject({
    servers: list("NATS URLs", /^(nats|tls):\/\/[^\s@]+:\d{1,5}$/, 1),
    user: text("user name", /^[A-Za-z0-9_-]*$/).default(""),
    passwordFile: secretFile().default(null),
    tls: busTls,
  }),
  rpc: z.strictObject({ listen: nullable("host:port", HOST_PORT).default(null), tls }).prefault({}),
  membership: z
    .strictObject({
      beatIntervalMs: integer(...TIME_RANGES.beatIntervalMs).default(100),
      deadTimeMs: integer(...TIME_RANGES.deadTimeMs).default(600),
      commandDeadTimeMs: integer(...TIME_RANGES.commandDeadTimeMs).default(5_000),
      links: z
        .array(
          z.strictObject({
            name: text("name", LABEL),
            port: integer(1, 65_535).default(LINK_PORT),
            addresses: z.record(nodeName(), text("address", HOST)),
            multicast: text(MULTICAST_GROUP_TEXT, MULTICAST_GROUP).optional(),
          }),
        )
        .max(LINKS_MAX)
        .default([]),
      natsLink: flag().default(true),
    })
    .prefault({}),
  policyEngine: z
    .strictObject({
      tickMs: integer(5, 1_000).default(50),
      electionTicks: integer(3, 1_000).default(20),
      heartbeatTicks: integer(1, 100).default(2),
      idleMode: flag().default(true),
      nodeCheckMinutes: integer(1, 10_080).default(15),
      claimTimeoutMs: integer(500, 600_000).default(5_000),
      initialDeadTimeMs: integer(0, 3_600_000).default(60_000),
      initialCib: pathOrNull().default(null),
    })
    .prefault({}),
  executor: z
    .strictObject({
      parallelMax: integer(1, 1_000).default(16),
      membershipLossMs: integer(500, 600_000).default(5_000),
      shutdownDeadlineMs: integer(1_000, 3_600_000).default(30_000),
    })
    .prefault({}),
  fencing: z.strictObject({ rehearsalMinutes: integer(0, 10_080).default(60) }).prefault({}),
  watchdog: z
    .strictObject({
      device: pathOrNull().default(null),
      leaseMs: integer(2_000, 600_000).default(10_000),
      timeoutMs: integer(2_000, 600_000).default(5_000),
      sbdDevices: paths().default([]),
    })
    .prefault({}),
  notifier: z
    .strictObject({
      sinks: z.array(sinkSchema).max(64).default([]),
      retryMs: z
        .strictObject({
          first: integer(10, 600_000).default(500),
          max: integer(10, 3_600_000).default(30_000),
        })
        .prefault({}),
      timeoutMs: integer(100, 600_000).default(10_000),
    })
    .prefault({}),
  metrics: z.strictObject({ listen: nullable("host:port", HOST_PORT).default(null) }).prefault({}),
  log: z
    .strictObject({
      level: word(LOG_LEVELS).default("info"),
    })
    .prefault({}),
});

/** Reserved name of the built-in sink that copies all events to JetStream. */
const JETSTREAM_SINK = "jetstream";

/** A problem that involves more than one key. */
export interface CrossFieldProblem {
  readonly path: readonly (string | number)[];
  readonly message: string;
  /** The other sections and keys, besides `path`, on which this problem depends. */
  readonly reads: readonly (readonly string[])[];
}

/** Returns the problems in the order of the file's sections. */
export function crossFieldProblems(config: QuorateConfig): CrossFieldProblem[] {
  const problems: CrossFieldProblem[] = [];
  const demand = (
    holds: boolean,
    path: (string | number)[],
    message: string,
    ...reads: string[][]
  ): void => {
    if (!holds) problems.push({ path, message, reads });
  };
  const known = new Set(config.nodes.map((node) => node.name));
  const repeated = (values: readonly string[], section: (string | number)[], key: string): void => {
    for (const [index, value] of values.entries())
      demand(
        values.indexOf(value) === index,
        [...section, index, key],
        `"${value}" is listed twice`,
      );
  };
  const listed = `(${[...known].join(", ")})`;
  demand(known.has(config.node), ["node"], `"${config.node}" is not among nodes ${listed}`, [
    "nodes",
  ]);
  for (const { path, message } of nodeFlaws(config.nodes)) {
    demand(false, ["nodes", ...path], message);
  }
  const { membership, policyEngine, notifier, watchdog } = config;
  demand(
    watchdog.timeoutMs % 1_000 === 0,
    ["watchdog", "timeoutMs"],
    `must be a whole number of seconds, got ${watchdog.timeoutMs}`,
  );
  const { sbdDevices } = watchdog;
  demand(
    sbdDevices.length <= 3 && new Set(sbdDevices).size === sbdDevices.length,
    ["watchdog", "sbdDevices"],
    `expected at most 3 different devices, got ${JSON.stringify(sbdDevices)}`,
  );
  demand(
    sbdDevices.length === 0 || watchdog.device !== null,
    ["watchdog", "sbdDevices"],
    "SBD needs a watchdog that resets this node: set watchdog.device, such as /dev/watchdog",
    ["watchdog", "device"],
  );
  demand(
    membership.deadTimeMs >= 3 * membership.beatIntervalMs,
    ["membership", "deadTimeMs"],
    `must be at least 3 * beatIntervalMs (${3 * membership.beatIntervalMs}), got ${membership.deadTimeMs}`,
    ["membership", "beatIntervalMs"],
  );
  demand(
    membership.commandDeadTimeMs >= membership.deadTimeMs,
    ["membership", "commandDeadTimeMs"],
    `must be at least deadTimeMs (${membership.deadTimeMs}), got ${membership.commandDeadTimeMs}`,
    ["membership", "deadTimeMs"],
  );
  linkProblems(config, demand);
  for (const { path, message } of linkFlaws(membership.links)) {
    demand(false, ["membership", "links", ...path], message);
  }
  for (const { path, message } of unknownNodeFlaws(membership.links, config.nodes)) {
    demand(false, ["membership", "links", ...path], message, ["nodes"]);
  }
  demand(
    policyEngine.electionTicks > 2 * policyEngine.heartbeatTicks,
    ["policyEngine", "electionTicks"],
    `must be more than 2 * heartbeatTicks (${2 * policyEngine.heartbeatTicks}), got ${policyEngine.electionTicks}`,
    ["policyEngine", "heartbeatTicks"],
  );
  repeated(
    notifier.sinks.map((sink) => sink.name),
    ["notifier", "sinks"],
    "name",
  );
  for (const [index, sink] of notifier.sinks.entries())
    demand(
      sink.name !== JETSTREAM_SINK,
      ["notifier", "sinks", index, "name"],
      `"${JETSTREAM_SINK}" is reserved for the built-in sink`,
    );
  for (const { path, message } of sinkFlaws(notifier.sinks)) {
    demand(false, ["notifier", "sinks", ...path], message);
  }
  demand(
    notifier.retryMs.max >= notifier.retryMs.first,
    ["notifier", "retryMs", "max"],
    `must be at least first (${notifier.retryMs.first}), got ${notifier.retryMs.max}`,
    ["notifier", "retryMs", "first"],
  );
  demand(
    config.nats.passwordFile === null || config.nats.user !== "",
    ["nats", "passwordFile"],
    "needs nats.user",
    ["nats", "user"],
  );
  const own = config.nats.tls;
  demand(
    (own?.certFile === undefined) === (own?.keyFile === undefined),
    ["nats", "tls"],
    "needs both certFile and keyFile, or neither",
  );
  return problems;
}

type Demand = (
  holds: boolean,
  path: (string | number)[],
  message: string,
  ...reads: string[][]
) => void;

/** Checks that this node has a heartbeat link, and that no link uses the reserved name. */
function linkProblems({ node, membership }: QuorateConfig, demand: Demand): void {
  const { links, natsLink } = membership;
  const section = ["membership", "links"];
  if (natsLink) {
    for (const [index, { name }] of links.entries())
      demand(
        name !== BUS_LINK,
        [...section, index, "name"],
        `"${BUS_LINK}" is reserved for the built-in NATS link`,
      );
  } else if (links.length === 0) {
    demand(false, ["membership"], "needs at least one link, or natsLink: true", section);
  } else {
    demand(
      links.some(({ addresses }) => addresses[node] !== undefined),
      section,
      `${node} has no address on any link, and natsLink is false`,
      ["node"],
    );
  }
}
