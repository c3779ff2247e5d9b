/** Generates docs/reference/settings.md from the schema of quorate.yaml. */
import { configSchema } from "../../libs/runtime/src/config/config-schema.ts";
import { envKeys } from "../../libs/runtime/src/config/config-source.ts";
import { code, markdownTable } from "./markdown-table.ts";

/** The meaning of each key that holds a single value or a list of strings. */
const MEANINGS: Readonly<Record<string, string>> = {
  cluster: "Required. The cluster's name, which is part of every subject on the bus",
  node: "Required. This node's name",
  secure: "Encrypt all connections between nodes. `quorate init` turns this on",
  "paths.data": "The services' stores. The disk must honour fsync",
  "paths.run": "Sockets, lock files and agents' state. Must be empty after a boot",
  "paths.bootId":
    "A file that changes on every boot. Containers on one machine each need their own",
  "paths.keyFile": "The cluster key, with mode 0600. Reloaded without a restart",
  "paths.ocfRoot": "`OCF_ROOT` for agents",
  "paths.ocfAgents": "Directories of OCF providers, searched in this order",
  "paths.fenceAgents": "Directories that contain the `fence_*` agents",
  "paths.agentEnvironment": "`NAME=VALUE` lines for all agents, read at each run",
  "nats.servers": "Every node's nats-server, the local one first",
  "nats.user": "The login for the bus; empty for none",
  "nats.passwordFile": "The password of that login, with mode 0600",
  "nats.tls.caFile": "The CA of the nats-servers. Without `nats.tls`, the system's CAs are trusted",
  "nats.tls.certFile": "The client certificate, if the servers require one",
  "nats.tls.keyFile": "The key of that certificate",
  "rpc.listen": "TCP address of the control interface. Without `rpc.tls`, only loopback is allowed",
  "rpc.tls.caFile": "The CA from which clients must present a certificate",
  "rpc.tls.certFile": "The server certificate",
  "rpc.tls.keyFile": "The key of that certificate",
  "membership.beatIntervalMs": "Interval between heartbeats",
  "membership.deadTimeMs": "Silence after which a node is suspected; at least three intervals",
  "membership.commandDeadTimeMs":
    "How long a live node's executor may hang, unless `pause-tolerance` is longer",
  "membership.natsLink": "Also send heartbeats over the bus",
  "policyEngine.tickMs": "Length of a Raft tick",
  "policyEngine.electionTicks": "Least number of ticks without a leader before an election",
  "policyEngine.heartbeatTicks": "Ticks between Raft heartbeats; less than half of `electionTicks`",
  "policyEngine.idleMode": "Allow [idle mode](liveness.md#idle-mode); all nodes must agree",
  "policyEngine.nodeCheckMinutes": "Interval of this node's [node check](readiness.md#node-checks)",
  "policyEngine.claimTimeoutMs":
    "How long an executor may take to answer a new DC, unless `pause-tolerance` is longer",
  "policyEngine.initialDeadTimeMs":
    "How long a starting cluster waits for nodes that it has not seen",
  "policyEngine.initialCib": "The CIB of a new cluster; read only at bootstrap",
  "executor.parallelMax":
    "The most agents that run at once on this node. Starts and probes leave an eighth free",
  "executor.membershipLossMs": "Silence of membership after which the executor assumes no quorum",
  "executor.shutdownDeadlineMs": "When the executor stops, agents get half of this time to finish",
  "fencing.rehearsalMinutes": "Interval of the DC's fence device check; 0 disables it",
  "watchdog.device": "The [watchdog](../fencing.md#watchdog), such as `/dev/watchdog`",
  "watchdog.leaseMs": "The least time for which the watchdog is fed after a lease renewal",
  "watchdog.timeoutMs": "Time from the last feeding to the reset, in whole seconds",
  "watchdog.sbdDevices": "One to three [SBD](../fencing.md#sbd) disks",
  "notifier.retryMs.first": "Delay after a failed delivery; it doubles with each attempt",
  "notifier.retryMs.max": "The longest such delay",
  "notifier.timeoutMs": "Time limit of one delivery. For mail it limits only connecting",
  "metrics.listen": "Address of the [Prometheus endpoint](../monitoring.md#prometheus)",
  "log.level": "The least severity that is logged, as JSON lines on standard output",
};

/** The smallest valid file. Its keys have no default. */
const REQUIRED = {
  cluster: "web",
  node: "node1",
  nodes: [{ name: "node1", address: "10.77.0.1" }],
  nats: { servers: ["nats://10.77.0.1:4222"] },
};

export function settingsPage(): string {
  const defaults = configSchema.parse(REQUIRED);
  const rows = [...envKeys(configSchema).values()].map(({ path }) => {
    const key = path.join(".");
    const meaning = MEANINGS[key];
    if (meaning === undefined) throw new Error(`add the meaning of ${key} to settings-page.ts`);
    const value = valueAt(REQUIRED, path) === undefined ? valueAt(defaults, path) : undefined;
    const shown = typeof value === "string" ? value : (JSON.stringify(value) ?? "");
    return [code(key), code(shown), expectedAt(path), meaning];
  });
  return `# Settings

<!-- Generated by \`npm run docs\` from libs/runtime/src/config/config-schema.ts. -->

Each node reads \`/etc/quorate/quorate.yaml\`, or the file that \`QUORATE_CONFIG\` names. \`quorate init\` and \`quorate join\` write it.
[Operating a cluster](../operations.md#changing-the-configuration-of-a-node) explains how to apply a change, and
[deploy/quorate.yaml](../../deploy/quorate.yaml) is a complete example.

Like every input file, it is UTF-8, or UTF-16 with a byte order mark; XML may declare its encoding. An invalid byte is an error, except in a comment.

An environment variable overrides any key in this table: \`QUORATE_MEMBERSHIP_DEAD_TIME_MS\` sets \`membership.deadTimeMs\`.

${markdownTable(["key", "default", "values", "meaning"], rows)}
These keys hold structures:

| key | contents |
|---|---|
| \`nodes\` | each node's \`name\` and \`address\`, and \`witness: true\` for a witness |
| \`membership.links\` | networks for UDP heartbeats, each with a \`name\`, a \`port\`, the nodes' \`addresses\`, and optionally a \`multicast\` group |
| \`initialNetwork\` | \`nodes\`, \`links\` and \`times\` of a new cluster; ignored after bootstrap |
| \`notifier.sinks\` | [recipients of alerts](recipients.md) |

A cluster that was created with \`quorate init\` or \`import\` stores its own addresses. \`nodes\`, \`nats.servers\`, \`membership.links\` and
\`rpc.listen\` are then optional, and take precedence if they are set. Otherwise the first two are required.
`;
}

function valueAt(root: unknown, path: readonly string[]): unknown {
  return path.reduce((value, key) => (value as Record<string, unknown> | undefined)?.[key], root);
}

/** Returns the values that a key accepts, as the schema's message for an invalid one names them. */
function expectedAt(path: readonly string[]): string {
  const invalid = path.reduceRight<object>((value, key) => ({ [key]: value }), {});
  const issues = configSchema.safeParse(invalid).error?.issues ?? [];
  const issue = issues.find((one) => one.path.join(".") === path.join("."));
  const [, expected] = /^expected (.+?)(?:, got \{\})?$/.exec(issue?.message ?? "") ?? [];
  if (expected === undefined) throw new Error(`${path.join(".")} accepts an empty object`);
  return expected;
}
