/**
 * One Raft member as a pure state machine: inputs in, effects out. It uses no clock, no I/O, and no
 * randomness other than its seed. Messages may be lost, duplicated, reordered or delayed.
 *
 * After each `step`, and before the next one, the caller must:
 * - (1) make `install`, `hardState` and `append` durable in one atomic batch,
 * - (2) send `messages`,
 * - (3) load `install` into the state machine and apply `committed`.
 *
 * Calling `step([])` after startup returns the stored committed entries that follow the snapshot,
 * from which the caller rebuilds the state machine. A Ready that has no `append` and changes only
 * `commit` needs no fsync.
 *
 * The leader may count itself towards a commit before its entry is on disk. With several voters, an
 * index commits only after others acknowledge it, so it was stored and sent in an earlier step.
 * With a single voter, `committed` may include entries from the same Ready's `append`, but (3)
 * comes after (1). Either way, no entry is applied or reported before a majority has it on disk.
 *
 * Batching inputs is safe: the batch's messages are sent after all its state is stored, which is
 * the same as the network delaying the messages of single steps.
 *
 * Safety: each term has at most one leader (a vote is stored before it is sent); logs that share an
 * entry share all earlier ones; every later leader has every committed entry. So all members apply
 * the same entries in the same order. Leases only avoid needless elections; they are lost on
 * restart, and safety does not depend on them.
 *
 * Sources: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm"; Ongaro's
 * thesis; etcd-io/raft.
 */
import { type LogIndex, type NodeName, Prng, assert } from "@quorate/core";
import { markStale } from "./stale-store.ts";
import { campaignOnRequest, endLeaseOf, tickElection } from "./election.ts";
import { commitLikePeer, commitReceived } from "./inferred-commit.ts";
import {
  beginTransfer,
  isQuiescent,
  isUpToDate,
  leaseHeld,
  propose,
  replicate,
  tickLeader,
} from "./leader.ts";
import { RaftLog } from "./log.ts";
import { changeMembers } from "./members.ts";
import { requestReadIndex } from "./read-index.ts";
import { receive } from "./receive.ts";
import { compactionLimit, offerSnapshot, markDiverged } from "./send-snapshot.ts";
import { type RaftState, currentLeader, becomeFollower } from "./state.ts";
import { becomeSoleVoter } from "./sole-voter.ts";
import type {
  Entry,
  HardState,
  Input,
  RaftConfig,
  RaftStatus,
  Ready,
  StoredState,
} from "./types.ts";

export interface Raft {
  /**
   * Processes the inputs in order and returns their combined effects. Cost: O(inputs + peers +
   * entries moved).
   */
  step(inputs: readonly Input[]): Ready;
  status(): RaftStatus;
  /**
   * Returns the entry at `index`, or null if the log does not hold it. Entries above
   * `status().commit` may still be replaced.
   */
  entry(index: LogIndex): Entry | null;
  lastIndex(): LogIndex;
  /**
   * True if this node is the leader and the given member is responsive, has no stale store, and
   * lags by at most `inFlightMax` entries.
   */
  isUpToDate(node: NodeName): boolean;
  /** True if this node is the leader, has nothing to send, and all followers are responsive. */
  isQuiescent(): boolean;
  /**
   * Returns null for an index outside the log. The term of the last compacted entry is still known.
   */
  termAt(index: LogIndex): number | null;
}

/**
 * Creates a member from its stored state; the member starts as a follower. `seed` randomizes
 * election timeouts and must differ between members and between restarts. The caller must limit the
 * number of pending proposals, because a partitioned leader keeps accepting proposals until
 * check-quorum makes it step down.
 */
export function createRaft(config: RaftConfig, stored: StoredState, seed: number): Raft {
  checkConfig(config);
  const state = startState(config, stored, seed);
  let hardState = stored.hardState;
  let reported = statusOf(state);

  function takeReady(): Ready {
    const { log, messages, rejected, reads } = state;
    const present = hardStateOf(state);
    const changed = !isSame(hardState, present);
    if (changed) hardState = present;
    const status = statusOf(state);
    const statusChanged =
      status.role !== reported.role ||
      status.leader !== reported.leader ||
      status.term !== reported.term ||
      status.hasStaleStore !== reported.hasStaleStore;
    if (statusChanged) reported = status;
    const { install, hasCompacted, snapshotWanted, rival } = state;
    Object.assign(state, noEffects());
    return {
      hardState: changed ? hardState : null,
      install,
      append: log.takeUnstored(),
      messages,
      committed: log.takeCommitted(),
      forget: hasCompacted ? log.start.index : null,
      snapshotWanted,
      reads,
      status: statusChanged ? status : null,
      rejected,
      ...(rival === null ? {} : { rival }),
    };
  }

  return {
    step(inputs) {
      for (const input of inputs) handleInput(state, input);
      if (state.roleState.role === "leader") replicate(state, state.roleState);
      return takeReady();
    },
    status: () => statusOf(state),
    entry: (index) => state.log.entry(index),
    lastIndex: () => state.log.lastIndex,
    isUpToDate: (node) => isUpToDate(state, node),
    isQuiescent: () => isQuiescent(state),
    termAt: (index) => state.log.termAt(index),
  };
}

function handleInput(state: RaftState, input: Input): void {
  switch (input.kind) {
    case "tick":
      if (state.roleState.role === "leader")
        tickLeader(state, state.roleState, input.isLate === true);
      else tickElection(state, input.isPassive === true);
      return;
    case "message":
      return receive(state, input.message);
    case "propose":
      return propose(state, input.data);
    case "peerDead":
      return endLeaseOf(state, input.node);
    case "campaign":
      return campaignOnRequest(state);
    case "transfer":
      return beginTransfer(state, input.to);
    case "members":
      return changeMembers(state, input.members);
    case "compact":
      return compact(state, input.index);
    case "snapshot":
      if (state.roleState.role === "leader") offerSnapshot(state, state.roleState, input);
      return;
    case "differs":
      if (state.roleState.role === "leader") markDiverged(state.roleState, input.node);
      return;
    case "pair":
      state.isPair = input.isPair;
      return;
    case "stepDown":
      return becomeFollower(state, state.term, null);
    case "becomeSoleVoter":
      return becomeSoleVoter(state, input);
    case "commitReceived":
      return commitReceived(state, input.index);
    case "commitLikePeer":
      return commitLikePeer(state, input.index, input.peerEnd);
    case "doubt":
      return markStale(state);
    case "read":
      return requestReadIndex(state, input.id);
  }
}

function compact(state: RaftState, index: LogIndex): void {
  const { roleState, log } = state;
  const upTo = roleState.role === "leader" ? compactionLimit(state, roleState, index) : index;
  if (log.forget(upTo)) state.hasCompacted = true;
}

function hardStateOf({ term, votedFor, log, doubt }: RaftState): HardState {
  const { commit } = log;
  return { term, votedFor, commit, ...(doubt === null ? {} : { doubt }) };
}

function isSame(a: HardState, b: HardState): boolean {
  const isSameVote = a.term === b.term && a.votedFor === b.votedFor;
  return isSameVote && a.commit === b.commit && a.doubt === b.doubt;
}

function noEffects(): Pick<
  RaftState,
  "install" | "messages" | "rejected" | "reads" | "snapshotWanted" | "hasCompacted" | "rival"
> {
  return {
    install: null,
    messages: [],
    rejected: [],
    reads: [],
    snapshotWanted: false,
    hasCompacted: false,
    rival: null,
  };
}

function statusOf(state: RaftState): RaftStatus {
  const { roleState, term, log } = state;
  return {
    role: roleState.role,
    term,
    leader: currentLeader(state),
    commit: log.commit,
    leaseHeld: roleState.role === "leader" && leaseHeld(state, roleState),
    hasStaleStore: state.doubt !== null,
  };
}

function startState(
  config: RaftConfig,
  { hardState, entries, snapshot }: StoredState,
  seed: number,
): RaftState {
  const log = new RaftLog(entries, hardState.commit, snapshot);
  assert(
    log.lastTerm <= hardState.term,
    `stored term ${hardState.term} is older than the log (${log.lastTerm})`,
  );
  const state: RaftState = {
    config,
    members: { voters: config.voters, learners: config.learners ?? [] },
    isPair: false,
    prng: new Prng(seed),
    log,
    term: hardState.term,
    votedFor: hardState.votedFor,
    doubt: hardState.doubt ?? null,
    roleState: { role: "follower", leader: null, trusted: false },
    elapsedTicks: 0,
    timeoutTicks: 0,
    incoming: null,
    lastAck: null,
    ...noEffects(),
  };
  becomeFollower(state, hardState.term, null);
  return state;
}

function checkConfig(config: RaftConfig): void {
  const {
    voters,
    learners = [],
    electionTicks,
    heartbeatTicks,
    appendBytesMax,
    inFlightMax,
  } = config;
  const names = [...voters, ...learners];
  assert(new Set(names).size === names.length, "a member is listed twice");
  assert(
    heartbeatTicks >= 1 && heartbeatTicks < electionTicks / 2,
    "heartbeatTicks must be in [1, electionTicks / 2)",
  );
  assert(
    appendBytesMax >= 1 && inFlightMax >= 1,
    "appendBytesMax and inFlightMax must be at least 1",
  );
}
