/** Words the alarms of a node that cannot write to the log. Source: ADR 0035. */
import { CANNOT_COMMIT, type DirectAlarm, type NodeName } from "@quorate/core";
import { type OperationResult, isFailure } from "@quorate/executor";

export interface Outage {
  readonly node: NodeName;
  readonly cause: "no-quorum" | "no-dc" | "disk" | "membership";
  /** The nodes from which no heartbeats arrive, and which are not known to be off. */
  readonly silent: readonly NodeName[];
  /** The nodes whose data disk is stalled. */
  readonly stalled: readonly NodeName[];
  /** A resource that has failed while an announced pause or a drill keeps the quorum away. */
  readonly failedInPause: string | null;
  readonly twoNodes: {
    readonly peer: NodeName;
    readonly phase: string;
    readonly message: string;
  } | null;
  /** The last result of each resource on this node, if it arrived during the outage. */
  readonly results: readonly OperationResult[];
}

/** The most peers, and the most resources, that get an alarm of their own. */
const DETAILS_MAX = 4;
const FENCING_FAILS: ReadonlySet<string> = new Set(["fence-failed", "cannot-fence"]);
const FENCING_IS_DUE: ReadonlySet<string> = new Set(["suspecting", "fencing"]);

/** The first alarm is complete by itself, because a pager may show only that one. */
export function directAlarms(outage: Outage): readonly DirectAlarm[] {
  const { node, cause, silent, twoNodes, results } = outage;
  const remedy = remedyOf(outage);
  const head: DirectAlarm = {
    type: "cluster.problem",
    severity: "critical",
    node,
    resource: null,
    message: `${causeText(outage)}. ${node} cannot start or move resources`,
    data: { problem: CANNOT_COMMIT, cause },
    remedy,
  };
  if (outage.failedInPause !== null && silent.length > 0) {
    const peers = silent.join(", ");
    const message =
      `${outage.failedInPause} has failed on ${node} during the planned absence of ${peers}. ` +
      "Without quorum, nothing is promoted or moved";
    const confirm = `, or power it off and run \`quorate fence confirm ${peers}\` on ${node}`;
    return [{ ...head, message, remedy: `Bring ${peers} back${twoNodes === null ? "" : confirm}` }];
  }
  const lost = silent.slice(0, DETAILS_MAX).map((peer): DirectAlarm => {
    const data = { reason: `no heartbeats reach ${node}` };
    const message = `${peer} does not respond`;
    return { ...head, type: "node.lost", severity: "error", node: peer, message, data };
  });
  const resources = results.flatMap((result) => resourceAlarm(result, head) ?? []);
  if (twoNodes === null || !FENCING_FAILS.has(twoNodes.phase))
    return [head, ...lost, ...resources.slice(0, DETAILS_MAX)];
  const { peer, message } = twoNodes;
  const data = { action: "off", gateway: node, detail: message, outcome: "failed" };
  const fencing = { ...head, type: "fencing.failed", node: peer, message, data };
  return [head, fencing, ...lost, ...resources.slice(0, DETAILS_MAX)];
}

function causeText({ node, cause, silent, stalled }: Outage): string {
  if (cause === "disk") return `The data disk of ${stalled.join(", ")} does not complete writes`;
  if (cause === "membership")
    return `The membership service of ${node} does not answer, or keeps restarting`;
  if (cause === "no-dc") return `${node} receives heartbeats from a majority, but has no DC`;
  if (silent.length === 0) return `${node} has no quorum`;
  return `${node} cannot reach ${silent.join(", ")} and has no quorum`;
}

function remedyOf({ node, cause, stalled, twoNodes }: Outage): string {
  if (cause === "disk")
    return `Repair the data disk of ${stalled.join(", ")}, then check with \`quorate status -1\``;
  if (cause === "membership") return `Run \`systemctl restart quorate-membership\` on ${node}`;
  if (twoNodes !== null) {
    const { peer, phase } = twoNodes;
    const confirm = `${peer} off, then run \`quorate fence confirm ${peer}\` on ${node}`;
    if (FENCING_FAILS.has(phase)) return `Power ${confirm}`;
    if (FENCING_IS_DUE.has(phase)) return `Unless ${node} has fenced it by now, power ${confirm}`;
  }
  if (cause === "no-dc") {
    return (
      "Run `quorate status -1` and `systemctl status 'quorate-*'` on each node, and check the " +
      "data disks and the firewall between the nodes' nats-servers"
    );
  }
  return (
    "Restore power or network. If `quorate status -1` shows no quorum on any node, and the " +
    `missing nodes are gone for good, run \`quorate recover\` on ${node}`
  );
}

function resourceAlarm(result: OperationResult, head: DirectAlarm): DirectAlarm | null {
  const { resource, task, intervalMs, agent } = result.operation;
  const isProbe = task === "monitor" && intervalMs === 0;
  if (isProbe || agent.class === "stonith") return null;
  if (isFailure(result)) {
    const { rc, status } = result;
    const message = `${task} of ${resource} on ${head.node} failed (${status}, rc ${rc})`;
    const data = { task, intervalMs: String(intervalMs), rc: String(rc), status };
    return { ...head, type: "resource.failed", severity: "error", resource, message, data };
  }
  if (task !== "stop" && task !== "demote") return null;
  const done = task === "stop" ? "stopped" : "demoted";
  const message = `${resource} was ${done} on ${head.node}`;
  const data = { reason: "no-quorum" };
  return { ...head, type: `resource.${done}`, severity: "error", resource, message, data };
}
