/** Says from the machines and cables alone whether the cluster can act for a node. */
import type { NodeName } from "@quorate/core";
import { NOTICE_MS } from "./comparison.ts";
import type { History, Moment, Test } from "./history.ts";

/** The time to fence or admit a node. In a race of two, the last turn comes after 50 s. */
const SETTLE_MS = { pair: 60_000, more: 20_000 };
const NEVER = Number.NEGATIVE_INFINITY;
const LATE_PORT_MS = 60_000;
/** Two nodes that have been connected for this long can each continue alone. */
export const PAIRED_MS = 10_000;

/** True if the node is in a majority whose nodes all reach each other, and no others. */
export function isInMajority(moment: Moment, node: NodeName): boolean {
  const { reached } = moment[node]!;
  if (2 * reached.length <= Object.keys(moment).length) return false;
  return reached.every((other) => moment[other]!.reached.join() === reached.join());
}

/** True if the node has, or can get, a DC with quorum. */
export function canBeCommanded(history: History, node: NodeName): boolean {
  const { now } = history;
  if (isInMajority(now, node)) return true;
  if (Object.keys(now).length > 2 || now[node]!.bootId === null) return false;
  const paired = history.periods((moment) => isInMajority(moment, node)).at(-1);
  if (paired === undefined || paired.toMs - paired.fromMs < PAIRED_MS) return false;
  return history.at(paired.fromMs)[node]!.bootId === now[node]!.bootId;
}

/** For how long the cluster has had nothing to do but to follow its clients' networks. */
export function settledForMs(history: History): number {
  const settleMs = Object.keys(history.now).length === 2 ? SETTLE_MS.pair : SETTLE_MS.more;
  return history.nowMs - Math.max(history.upheavalAtMs, latePortsEndMs(history)) - settleMs;
}

/** After a loss of quorum, the cluster waits for the nodes that it has not reached since. */
function latePortsEndMs(history: History): number {
  const nodes = Object.keys(history.now);
  if (nodes.length === 2 || nodes.every((node) => isInMajority(history.now, node))) return NEVER;
  const hasQuorum: Test = (moment) => nodes.some((node) => isInMajority(moment, node));
  const returnedAtMs = history.nowMs - history.heldForMs(hasQuorum);
  const isLate = (node: NodeName): boolean =>
    !isInMajority(history.now, node) &&
    history.nowMs - history.heldForMs((moment) => !isInMajority(moment, node)) <
      returnedAtMs + NOTICE_MS;
  return nodes.some(isLate) ? returnedAtMs + LATE_PORT_MS : NEVER;
}
