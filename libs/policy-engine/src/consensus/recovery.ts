/**
 * Decides whether `quorate recover` may create a new cluster from this node's store. The user
 * asserts that the majority is permanently lost; any local evidence to the contrary blocks the
 * recovery.
 */
import { noticeOf } from "@quorate/cib";
import type { BootId, MonotonicMs, NodeName, WallMs } from "@quorate/core";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import { type Replica, hasFenceIntent } from "@quorate/replica";
import { newestOf, nodesCutOff } from "./recovered-state.ts";

export interface RecoveryPlan {
  readonly cluster: string;
  readonly node: NodeName;
  /** The reason why recovery is not possible now, or null if recovery is possible. */
  readonly refused: string | null;
  /** Nodes that lose their votes, and count as lost until they are known to be off. */
  readonly cutOff: readonly NodeName[];
  /** The time of the newest change in this store, or 0 if it is empty. */
  readonly newestMs: WallMs;
}

export interface RecoveryContext {
  readonly cluster: string;
  readonly node: NodeName;
  readonly isWitness: boolean;
  /** True if quorate.yaml names a watchdog device. */
  readonly hasWatchdog: boolean;
  readonly replica: Replica;
  /** The state after the last entry. A restart may forget that an entry was committed. */
  readonly logEnd: Replica;
  /**
   * The reason why this store is not a cluster member, or an empty string if the store is a member.
   */
  readonly bootstrapWhy: string;
  readonly leader: NodeName | null;
  /** True if this node is a quorum by itself, but may not lead without its peer. Default: false. */
  readonly isStaleSoleVoter?: boolean;
  readonly report: MembershipReport | null;
  /** How long the membership service has been reporting. */
  readonly listenedMs: MonotonicMs;
  /** Nodes whose policy-engine or executor sent a message recently. */
  readonly recentSenders: readonly NodeName[];
  /** Reachable nodes with an empty store. */
  readonly storeless: readonly NodeName[];
}

/**
 * How long to listen for peers before a recovery is allowed. A node finds its peers within a second
 * or two of starting, or later if message bus routes are broken.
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
  if (replica.lastChange.atMs === 0) return `${node} has no cluster data yet`;
  if (report === null) {
    return `the membership service on ${node} has not reported yet: start it and try again`;
  }
  if ((report.connectedQuorum && known.isStaleSoleVoter !== true) || leader !== null) {
    return `the cluster is working: ${leader === null ? "a majority is reachable" : `${leader} is the leader`}. If it has only just failed, try again in a few seconds`;
  }
  const survivors = others.filter((name) => hasStore(name, known));
  if (survivors.length > 0) return survivorText(node, survivors);
  if (listenedMs < LISTEN_MS) {
    const seconds = Math.ceil((LISTEN_MS - listenedMs) / 1000);
    return `${node} is still listening for other nodes: try again in ${seconds} s`;
  }
  if (hasFenceIntent(replica, report)) {
    return `${node} was to be fenced and may not run resources until it reboots: reboot it, then try again`;
  }
  const states = [known.replica, known.logEnd];
  if (states.some((replica) => mayHavePromisedReset({ ...known, replica }, report.bootId))) {
    return (
      `the other nodes may count ${node} as reset by its watchdog, which would not fire after a ` +
      `recovery: reboot ${node}, then try again`
    );
  }
  return null;
}

/**
 * True if the previous cluster may hold a watchdog notice for this boot. The new cluster would
 * renew the node's lease, and so break that promise. A member's notice may be committed without
 * having reached its own store.
 */
function mayHavePromisedReset(
  { node, replica, hasWatchdog }: RecoveryContext,
  bootId: BootId,
): boolean {
  if (noticeOf(replica.cib.root, node)?.bootId === bootId) return true;
  const record = replica.nodes.get(node);
  return hasWatchdog && record?.bootId === bootId && record.condition !== "left";
}

/** True if the node is reachable and not known to have an empty store. */
function hasStore(name: NodeName, { report, recentSenders, storeless }: RecoveryContext): boolean {
  if (storeless.includes(name)) return false;
  const peer = report?.peers.find((one) => one.node === name);
  return recentSenders.includes(name) || (peer !== undefined && isReachable(peer));
}

function isReachable({ state, heardBy }: PeerReport): boolean {
  return state === "alive" || state === "leaving" || heardBy.length > 0;
}

/**
 * Explains why a witness cannot recover the cluster: the witness would be the only voter, and a
 * witness never becomes the DC.
 */
function witnessText(node: NodeName): string {
  return (
    `${node} is a witness and cannot lead. If no other node has the data, remove its \`witness\` ` +
    "setting from quorate.yaml, restart its services, and try again"
  );
}

function survivorText(node: NodeName, survivors: readonly NodeName[]): string {
  const names = survivors.join(", ");
  return (
    `${names} can be reached and may have newer data than ${node}, so recovery could split the ` +
    "cluster. Choose one store to keep: on each node, this command shows how recent the data is. " +
    "On the other nodes, stop the policy-engine, move its directory under `paths.data` away " +
    "and start it again"
  );
}
