/**
 * The state of the two-node model, and the bounds that keep the number of states finite. The model
 * follows docs/adr/0029-two-nodes.md and shares no code with the product. It has no timers: every
 * step that is possible may happen at any time, or never.
 */
import { BOTH, Log, type NodeId, type Voters } from "./log.ts";
import type { ModelMutation } from "./mutations.ts";

export type ModelFault = "power-cut" | "restart" | "restore" | "demotion" | "election" | "delay";

export const MODEL_FAULTS: readonly ModelFault[] = [
  "power-cut",
  "restart",
  "restore",
  "demotion",
  "election",
  "delay",
];

/** Lost appends, cut links, failed fencing and the boots after a power cut are not limited. */
export interface Bounds {
  /** The length of a log. */
  readonly entries: number;
  readonly writes: number;
  /** Attempts to take over. Each may cut the peer's power. */
  readonly fencings: number;
  /** The number of faults, of all `kinds` together. */
  readonly faults: number;
  readonly kinds: readonly ModelFault[];
}

export interface Store {
  readonly log: Log;
  readonly term: number;
  readonly votedFor: NodeId | null;
  readonly commit: number;
  /** Below `commit` while a committed member list waits to be applied. */
  readonly applied: number;
  /** The member list that Raft counts by. */
  readonly voters: Voters;
  /** The id of the period in which this store is stale, or 0 if the store is current. */
  readonly staleId: number;
  /**
   * True if the node appended its last entry as the leader, and has not voted for its peer since.
   */
  readonly wasLastLeader: boolean;
}

/** The state of a policy-engine that is lost when it restarts. */
export interface Engine {
  readonly role: "follower" | "candidate" | "leader";
  /** `readOff`: the device has reported "off". `succeeded`: that result has reached the engine. */
  readonly fencing: "none" | "commanded" | "readOff" | "succeeded";
  /** On a leader, the peer's stale period and the entry that ends it (0: none). */
  readonly peerStaleId: number;
  readonly barrier: number;
  /** True if the stale peer voted for this leader, so that the barrier need not be committed. */
  readonly isSettled: boolean;
}

export interface Node {
  readonly isOn: boolean;
  /** The current boot id, or the next one while the node is off. */
  readonly boot: number;
  readonly engine: Engine;
  readonly store: Store;
  readonly backup: Store | null;
  /** True while a command to switch this node off is in flight. It outlives its sender. */
  readonly isCutPending: boolean;
  /** True if the gateway keeps the success of an abandoned fencing. Only a mutation sets it. */
  readonly hasOldResult: boolean;
  /** True if the node has received a Raft message in this boot. Only invariants read it. */
  readonly hasMetPeer: boolean;
}

export interface Message {
  readonly kind: "vote" | "granted" | "append" | "accepted" | "refused";
  readonly to: NodeId;
  readonly term: number;
  /** A candidate's log, or the part of a leader's log that is sent or accepted. */
  readonly log: Log;
  readonly commit: number;
  /** In an append, the stale period that it ends. Otherwise the sender's stale period. */
  readonly staleId: number;
}

export interface State {
  readonly nodes: readonly [Node, Node];
  /** A message that may arrive at any later time. All others arrive at once or never. */
  readonly delayed: Message | null;
  /** The writes that a client may have seen succeed, with one bit for each. */
  readonly acknowledged: number;
  /** The parts of the bounds that are used up. */
  readonly writes: number;
  readonly fencings: number;
  readonly faults: number;
}

/** Passed to each function that lists the steps from a state. */
export interface Model {
  readonly bounds: Bounds;
  readonly mutation: ModelMutation | null;
  /** Reports one possible step. `text` and `outcome` continue a sentence about `node`. */
  readonly step: (next: State, node: NodeId, text: string, outcome?: string) => void;
}

export const STARTED_ENGINE: Engine = {
  role: "follower",
  fencing: "none",
  peerStaleId: 0,
  barrier: 0,
  isSettled: false,
};

/** Returns a healthy cluster that node 0 leads. */
export function initialState(mutation: ModelMutation | null): State {
  const log = Log.empty(mutation);
  const nodeAs = (role: Engine["role"]): Node => ({
    isOn: true,
    boot: 0,
    engine: { ...STARTED_ENGINE, role },
    store: {
      log,
      term: 1,
      votedFor: 0,
      commit: 0,
      applied: 0,
      voters: BOTH,
      staleId: 0,
      wasLastLeader: role === "leader",
    },
    backup: null,
    isCutPending: false,
    hasOldResult: false,
    hasMetPeer: true,
  });
  const nodes = [nodeAs("leader"), nodeAs("follower")] as const;
  return { nodes, delayed: null, acknowledged: 0, writes: 0, fencings: 0, faults: 0 };
}

/** Replaces one node. A write counts as acknowledged as soon as any node has committed it. */
export function withNode(state: State, id: NodeId, node: Node): State {
  const { delayed, writes, fencings, faults } = state;
  const nodes: State["nodes"] = id === 0 ? [node, state.nodes[1]] : [state.nodes[0], node];
  const acknowledged = state.acknowledged | committedLog(node.store).writes;
  return { nodes, delayed, acknowledged, writes, fencings, faults };
}

export function committedLog({ log, commit }: Store): Log {
  return log.upTo(commit);
}

export function allowsFault({ bounds }: Model, state: State, kind: ModelFault): boolean {
  return state.faults < bounds.faults && bounds.kinds.includes(kind);
}

export function withFault(state: State): State {
  return { ...state, faults: state.faults + 1 };
}
