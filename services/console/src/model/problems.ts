/** Lists everything that needs attention, each with a command that fixes or diagnoses it. Pure. */
import type { Action, ClusterStatus, NodeStatus } from "@quorate/client";
import { commandLine, shellLine } from "./command-line.ts";

export interface ProblemRow extends Remedy {
  readonly tone: "critical" | "warning";
  readonly text: string;
}

interface Remedy {
  /** What to do before running the command, or what the command is for. */
  readonly advice: string;
  readonly command: string;
  /** Present if the console can do the same. */
  readonly action?: Action;
}

type Problem = NonNullable<ClusterStatus["problems"]>[number];

/** The advice and the command for each kind of problem that is not about one resource. */
const REMEDIES: Readonly<Record<string, readonly [advice: string, command: string]>> = {
  "no-failover": ["Show the cause and its fix", "quorate readiness"],
  "failover-fault": ["Show the cause and its fix", "quorate readiness"],
  fencing: ["Fix the fence device, then test it", "quorate fence rehearse"],
  "node-isolated": ["On that node", "systemctl reboot"],
  bus: ["On that node", "systemctl restart quorate-nats-server"],
  "bus-config": ["On that node", "systemctl reload quorate-nats-server"],
  jetstream: ["Fix the disk. Then, on that node", "systemctl restart quorate-nats-server"],
  config: ["On that node", "quorate config verify"],
  sbd: ["On that node", "quorate sbd list"],
  pacemaker: ["On that node", "systemctl disable pacemaker corosync"],
  "key-former": ["Resume the key rotation", "quorate keys rotate"],
};
const PREFLIGHT = ["Check all machines", "quorate preflight"] as const;

/** The most severe come first. */
export function problemRows(status: ClusterStatus): readonly ProblemRow[] {
  const { problems = [], warnings, nodes, haveQuorum } = status;
  const known = new Set(problems.map(({ text }) => text));
  const rows = [
    // Without quorum, an unreachable node may be healthy and part of the majority
    ...(haveQuorum ? nodes.flatMap((node) => nodeProblem(node) ?? []) : []),
    ...problems.map((problem): ProblemRow => ({
      tone: problem.severity === "critical" ? "critical" : "warning",
      text: problem.text,
      ...remedyOf(problem, status),
    })),
    ...warnings.filter((text) => !known.has(text)).map((text) => warningRow(text, status)),
    ...failureRows(status),
  ];
  return rows.toSorted((a, b) => Number(b.tone === "critical") - Number(a.tone === "critical"));
}

function nodeProblem({ name, online, pending, unclean }: NodeStatus): ProblemRow | null {
  if (unclean) {
    const text = `The resources of ${name} cannot start elsewhere until it is known to be off`;
    const advice = `If fencing fails, power ${name} off yourself, then`;
    return { tone: "critical", text, ...byAction(advice, { kind: "confirm-fence", node: name }) };
  }
  if (online || pending) return null;
  const command = shellLine(["quorate", "node", "start", name]);
  const advice = "Power it on, or start Quorate on it with";
  return { tone: "warning", text: `${name} is offline`, advice, command };
}

/** A command is never taken from a problem's text, because that may quote an agent's output. */
function remedyOf({ kind, resource }: Problem, { failCounts }: ClusterStatus): Remedy {
  if (resource && kind.startsWith("resource-")) {
    const hasFailed = failCounts.some((count) => count.resource === resource);
    if (hasFailed || kind === "resource-banned" || kind === "resource-failed")
      return byAction("Fix the cause, then", { kind: "cleanup", resource });
    const command = shellLine(["quorate", "why", resource]);
    return { advice: "Show the cause and its fix", command };
  }
  const [advice, command] = REMEDIES[kind] ?? PREFLIGHT;
  return { advice, command };
}

/** The status's own warnings name their command in their text, if there is one. */
function warningRow(text: string, { haveQuorum }: ClusterStatus): ProblemRow {
  const named = /(?:`|run: )((?:quorate|systemctl) [\w =.-]+)(?:`|$)/.exec(text)?.[1];
  const fallback = haveQuorum ? PREFLIGHT : (["Show the links", "quorate network show"] as const);
  const [advice, command] = named === undefined ? fallback : ["Command", named];
  return { tone: haveQuorum ? "warning" : "critical", text, advice, command };
}

function failureRows({ failCounts, problems = [] }: ClusterStatus): readonly ProblemRow[] {
  const covered = problems.filter(({ kind }) => kind.startsWith("resource-"));
  return failCounts
    .filter(({ resource, count }) => count > 0 && !covered.some((one) => one.resource === resource))
    .map(({ resource, node }) => ({
      tone: "warning",
      text: `${resource} has failed on ${node}, which counts towards its migration-threshold`,
      ...byAction("Fix the cause, then", { kind: "cleanup", resource, node }),
    }));
}

function byAction(advice: string, action: Action): Remedy {
  return { advice, command: commandLine(action), action };
}
