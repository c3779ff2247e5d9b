/**
 * Whether a new cluster may be made of this node's store: `quorate recover`. Whoever asks says that
 * the majority is lost for good; everything that speaks against it here refuses it.
 */
import type { MonotonicMs, NodeName, WallMs } from "@quorate/core";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import { type Replica, hasFenceIntent } from "@quorate/replica";
import { newestOf, nodesCutOff } from "./recovered-state.ts";

export interface RecoveryPlan {
  readonly cluster: string;
  readonly node: NodeName;
  /** Why it cannot be done now; null: it can. */
  readonly refused: string | null;
  /** Nodes that lose their votes, and count as lost until they are known to be off. */
  readonly cutOff: readonly NodeName[];
  /** The newest thing that is known here; 0: nothing is. */
  readonly newestMs: WallMs;
}

export interface RecoveryContext {
  readonly cluster: string;
  readonly node: NodeName;
  readonly isWitness: boolean;
  readonly replica: Replica;
  /** Why this store has no part in a cluster; "" when it has. */
  readonly bootstrapWhy: string;
  readonly leader: NodeName | null;
  readonly report: MembershipReport | null;
  /** For so long membership has told what it hears. */
  readonly listenedMs: MonotonicMs;
  /** Nodes whose policy-engine or executor was heard a moment ago. */
  readonly recentSenders: readonly NodeName[];
  /** Nodes that are heard with an empty store. */
  readonly storeless: readonly NodeName[];
}

/**
 * A node that just started hears the others after a second or two; a bus with broken routes later.
 */
const LISTEN_MS = 10_000;

export function planRecovery(known: RecoveryContext): RecoveryPlan {
  const { cluster, node, replica } = known;
  const cutOff = nodesCutOff(replica, node);
  const refused = whyNot(known, cutOff);
  return { cluster, node, refused, cutOff, newestMs: newestOf(replica) };
}

function whyNot(known: RecoveryContext, others: readonly NodeName[]): string | null {
  const { node, replica, report, leader, listenedMs, bootstrapWhy } = known;
  if (bootstrapWhy !== "") return `there is no cluster to recover here: ${bootstrapWhy}`;
  if (known.isWitness) return witnessText(node);
  if (replica.lastChange.atMs === 0) return `${node} has no data of the cluster yet`;
  if (report === null) {
    return `membership of ${node} does not say whom it hears: start its services and try again in a moment`;
  }
  if (report.connectedQuorum || leader !== null) {
    return `the cluster works: ${leader === null ? "a majority is heard" : `${leader} leads it`}. If that ended just now, try again in a few seconds`;
  }
  const survivors = others.filter((name) => hasStore(name, known));
  if (survivors.length > 0) return survivorText(node, survivors);
  if (listenedMs < LISTEN_MS) {
    const seconds = Math.ceil((LISTEN_MS - listenedMs) / 1000);
    return `${node} has not listened for long enough to know that nobody else is there: try again in ${seconds} s`;
  }
  if (hasFenceIntent(replica, report)) {
    return `${node} was to be fenced, and may run nothing before it was restarted: reboot the machine, then try again`;
  }
  return null;
}

/** Heard, and not known to have an empty store. */
function hasStore(name: NodeName, { report, recentSenders, storeless }: RecoveryContext): boolean {
  if (storeless.includes(name)) return false;
  const peer = report?.peers.find((one) => one.node === name);
  return recentSenders.includes(name) || (peer !== undefined && isReachable(peer));
}

function isReachable({ state, heardBy = [] }: PeerReport): boolean {
  return state === "alive" || state === "leaving" || heardBy.length > 0;
}

/** It would vote alone, and nobody would lead. */
function witnessText(node: NodeName): string {
  return (
    `${node} is a witness, and cannot lead. If nobody else has the data, take \`witness\` away from it ` +
    "in quorate.yaml, restart its services, and try again"
  );
}

function survivorText(node: NodeName, survivors: readonly NodeName[]): string {
  const names = survivors.join(", ");
  return (
    `${names} can be heard, and may have newer data than ${node}: two clusters must not come of one. ` +
    `Decide which store is to go on: this command tells on each node up to when its data reach. On the ` +
    "others stop the policy-engine, move its directory below `paths.data` away and start it again"
  );
}
