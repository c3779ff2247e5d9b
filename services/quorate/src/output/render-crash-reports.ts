/** Judges and words the nodes' tests of their crash reports. Pure. */
import type { CrashReportStatus, NodeName } from "@quorate/core";

export interface CrashReportsState {
  readonly enabled: boolean;
  readonly nodes: readonly NodeState[];
}

interface NodeState {
  readonly name: NodeName;
  readonly online: boolean;
  /** Null if the node has no result. */
  readonly test: CrashReportStatus | null;
}

export function renderCrashReports(state: CrashReportsState): readonly string[] {
  if (!state.enabled)
    return ["Crash reports are disabled. To enable them: quorate crash-reports enable"];
  const width = Math.max(...state.nodes.map(({ name }) => name.length));
  const rows = state.nodes.map(
    (node) => `  ${node.name.padEnd(width)}  ${resultText(node, state)}`,
  );
  return ["Crash reports are enabled.", ...rows];
}

/** True if every online node has a problem, or reaches all other online nodes. */
export function isSettled(state: CrashReportsState): boolean {
  return state.nodes.every((node) => !node.online || hasProblem(node) || reachesAll(node, state));
}

/** True unless the reports are enabled, and some path is broken or untested. */
export function isWorking(state: CrashReportsState): boolean {
  return !state.enabled || (isSettled(state) && !state.nodes.some(hasProblem));
}

function resultText(node: NodeState, state: CrashReportsState): string {
  if (!node.online) return "offline";
  if (hasProblem(node)) return `FAILED: ${node.test!.problem}`;
  if (!reachesAll(node, state)) return "not tested yet";
  const { reaches } = node.test!;
  return reaches.length === 0 ? "ready; no other node is online" : `reaches ${reaches.join(", ")}`;
}

function hasProblem({ test }: NodeState): boolean {
  return test !== null && test.problem !== null;
}

function reachesAll({ name, test }: NodeState, { nodes }: CrashReportsState): boolean {
  const others = nodes.filter((other) => other.online && other.name !== name);
  return test !== null && others.every((other) => test.reaches.includes(other.name));
}
