/**
 * One member of the consensus group: inputs in, effects out. Pure: no clock, no chance but the
 * seed, no I/O.
 *
 * The caller's part, per `step`: (1) make `install`, `hardState` and `append` durable in one atomic
 * batch, (2) send `messages`, (3) take `install` as the state machine and apply `committed`, and
 * only then call `step` again. `step([])` right after the start hands out what the store said was
 * committed after its snapshot; the state machine is rebuilt from both. A Ready whose `append` is
 * empty and whose `hardState` differs in `commit` alone needs no fsync: nothing rests on it.
 * Messages may be lost, repeated, reordered and late.
 *
 * Why a leader may count itself for the commit before its entry is on disk: with more than one
 * voter an index commits only when others acknowledged it, so it was sent, so it was stored before
 * (2) of an earlier step. With a single voter `committed` may hold entries of the same Ready's
 * `append`; they are applied in (3), after (1) stored them. Either way nothing is applied or told
 * to anybody before a majority has it on disk.
 *
 * Why inputs may be given in a batch: its messages leave after all of its state is stored, which is
 * what the network could have done by delay to messages of single steps.
 *
 * Safety: one leader per term (a vote is stored before it is told); logs that share an entry share
 * all before it; a committed entry is in every later leader's log; so members apply the same
 * entries in the same order. Leases only spare needless elections: they are lost in a restart, and
 * none of this rests on them. Sources: Ongaro and Ousterhout, "In Search of an Understandable
 * Consensus Algorithm"; Ongaro's thesis; etcd-io/raft.
 */
import { type LogIndex, type NodeName, Prng, assert } from "@quorate/core";
import { beginDoubt } from "./doubt.ts";
import { campaignOnRequest, distrust, tickElection } from "./election.ts";
import { beginTransfer, isUpToDate, leaseHeld, propose, replicate, tickLeader } from "./leader.ts";
import { RaftLog } from "./log.ts";
import { changeMembers } from "./members.ts";
import { askToRead } from "./read-index.ts";
import { receive } from "./receive.ts";
import { forgettable, offerSnapshot, replaceState } from "./send-snapshot.ts";
import { type RaftState, currentLeader, follow } from "./state.ts";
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
   * Takes the inputs in order and gives the effects of all of them together. Cost: O(inputs + peers
   * + entries moved).
   */
  step(inputs: readonly Input[]): Ready;
  status(): RaftStatus;
  /**
   * Null for an index that the log does not hold. Entries above `status().commit` may still be
   * replaced.
   */
  entry(index: LogIndex): Entry | null;
  lastIndex(): LogIndex;
  /** A leader only: the member answers, and lacks no more than what may be on its way. */
  isUpToDate(node: NodeName): boolean;
  /** Null for an index that the log does not hold; known of the last entry that it forgot. */
  termAt(index: LogIndex): number | null;
}

/**
 * A member that starts, as a follower, from what its store holds. `seed` varies its election
 * time-outs and must differ between members and between starts. The caller bounds its proposals: a
 * leader that is cut off takes them until check-quorum ends it.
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
    const news =
      status.role !== reported.role ||
      status.leader !== reported.leader ||
      status.term !== reported.term ||
      status.isInDoubt !== reported.isInDoubt;
    if (news) reported = status;
    const { install, hasForgotten, snapshotWanted } = state;
    Object.assign(state, noEffects());
    return {
      hardState: changed ? hardState : null,
      install,
      append: log.takeUnstored(),
      messages,
      committed: log.takeCommitted(),
      forget: hasForgotten ? log.start.index : null,
      snapshotWanted,
      reads,
      status: news ? status : null,
      rejected,
    };
  }

  return {
    step(inputs) {
      for (const input of inputs) take(state, input);
      if (state.standing.role === "leader") replicate(state, state.standing);
      return takeReady();
    },
    status: () => statusOf(state),
    entry: (index) => state.log.entry(index),
    lastIndex: () => state.log.lastIndex,
    isUpToDate: (node) => isUpToDate(state, node),
    termAt: (index) => state.log.termAt(index),
  };
}

function take(state: RaftState, input: Input): void {
  switch (input.kind) {
    case "tick":
      if (state.standing.role === "leader") tickLeader(state, state.standing);
      else tickElection(state, input.isPassive === true);
      return;
    case "message":
      return receive(state, input.message);
    case "propose":
      return propose(state, input.data);
    case "peerDead":
      return distrust(state, input.node);
    case "campaign":
      return campaignOnRequest(state);
    case "transfer":
      return beginTransfer(state, input.to);
    case "members":
      return changeMembers(state, input.members);
    case "compact":
      return compact(state, input.index);
    case "snapshot":
      if (state.standing.role === "leader") offerSnapshot(state, state.standing, input);
      return;
    case "differs":
      if (state.standing.role === "leader") replaceState(state.standing, input.node);
      return;
    case "doubt":
      return beginDoubt(state);
    case "read":
      return askToRead(state, input.id);
  }
}

function compact(state: RaftState, index: LogIndex): void {
  const { standing, log } = state;
  const upTo = standing.role === "leader" ? forgettable(state, standing, index) : index;
  if (log.forget(upTo)) state.hasForgotten = true;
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
  "install" | "messages" | "rejected" | "reads" | "snapshotWanted" | "hasForgotten"
> {
  return {
    install: null,
    messages: [],
    rejected: [],
    reads: [],
    snapshotWanted: false,
    hasForgotten: false,
  };
}

function statusOf(state: RaftState): RaftStatus {
  const { standing, term, log } = state;
  return {
    role: standing.role,
    term,
    leader: currentLeader(state),
    commit: log.commit,
    leaseHeld: standing.role === "leader" && leaseHeld(state, standing),
    isInDoubt: state.doubt !== null,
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
    prng: new Prng(seed),
    log,
    term: hardState.term,
    votedFor: hardState.votedFor,
    doubt: hardState.doubt ?? null,
    standing: { role: "follower", leader: null, trusted: false },
    elapsedTicks: 0,
    timeoutTicks: 0,
    incoming: null,
    told: null,
    ...noEffects(),
  };
  follow(state, hardState.term, null);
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
  assert(new Set(names).size === names.length, "a member is named twice");
  assert(
    heartbeatTicks >= 1 && heartbeatTicks < electionTicks / 2,
    "heartbeatTicks must be in [1, electionTicks / 2)",
  );
  assert(
    appendBytesMax >= 1 && inFlightMax >= 1,
    "appendBytesMax and inFlightMax must be at least 1",
  );
}
