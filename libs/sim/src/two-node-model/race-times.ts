/**
 * Rule 3: when each node would fence if the link were cut in a given state. Any client write may
 * change the deadline, who yields and for how long, so the checks try every assignment of races to
 * writes.
 */
import { type Log, NODES, type NodeId, peerOf } from "./log.ts";
import type { ModelMutation } from "./mutations.ts";
import { mayContinueAlone } from "./peer-failover-steps.ts";
import type { State } from "./state.ts";

interface Race {
  readonly yielder: NodeId;
  readonly delay: number;
  readonly deadline: number;
}

/** The race in force after each write. Position 0 is for a log without writes. */
type Races = readonly Race[];

const RACES: Races = NODES.flatMap((yielder) =>
  [1, 2].map((delay) => ({ yielder, delay, deadline: 0 })),
);
/** Races whose deadline changes. */
const SHIFTED_RACES: Races = NODES.flatMap((yielder) =>
  [0, 1].map((deadline) => ({ yielder, delay: 1, deadline })),
);

export function fenceApart(state: State, mutation: ModelMutation | null): boolean {
  return [RACES, SHIFTED_RACES].every((choices) =>
    inEveryRace(state, choices, (races) => areApart(state, races, mutation)),
  );
}

function inEveryRace(
  { nodes, writes }: State,
  choices: Races,
  holds: (races: Races) => boolean,
): boolean {
  if (!NODES.every((id) => nodes[id].isOn && mayContinueAlone(nodes[id], id, null))) return true;
  const holdsAfter = (races: Races): boolean =>
    races.length > writes ? holds(races) : choices.every((race) => holdsAfter([...races, race]));
  return holdsAfter([]);
}

/** The delay that counts is that of the shorter log, which both nodes hold. */
function areApart(state: State, races: Races, mutation: ModelMutation | null): boolean {
  const timeOf = (id: NodeId): number => fencingTime(state, id, races, mutation);
  const [one, other] = [state.nodes[0].store.log, state.nodes[1].store.log];
  const shared = one.length <= other.length ? one : other;
  return Math.abs(timeOf(0) - timeOf(1)) >= raceAfter(shared, races).delay;
}

function fencingTime(
  state: State,
  id: NodeId,
  races: Races,
  mutation: ModelMutation | null,
): number {
  const peer = peerOf(id);
  const mayPeerRace = ({ marks }: Log): boolean => marks[peer] === state.nodes[peer].boot;
  if (mutation === "unshared-entry-ends-race" && !mayPeerRace(state.nodes[id].store.log)) return 0;
  const possible = consideredLogs(state, id, mutation)
    .filter(mayPeerRace)
    .map((log) => raceAfter(log, races));
  const delayOf = (node: NodeId): number =>
    Math.max(0, ...possible.map(({ yielder, delay }) => (yielder === node ? delay : 0)));
  const [own, peers] = [delayOf(id), delayOf(peer)];
  const isDisputed = own > 0 && peers > 0 && mutation !== "disputed-race-only-yields";
  const delay = isDisputed ? peers + Math.max(own, peers) : own;
  const { log: whole, applied } = state.nodes[id].store;
  if (mutation === "deadline-by-log-end") return raceAfter(whole, races).deadline + delay;
  if (mutation === "deadline-by-commit" || possible.length === 0)
    return raceAfter(whole.upTo(applied), races).deadline + delay;
  const deadlines = possible.map(({ deadline }) => deadline);
  return (own === 0 ? Math.min(...deadlines) : Math.max(...deadlines)) + delay;
}

function consideredLogs(state: State, id: NodeId, mutation: ModelMutation | null): readonly Log[] {
  const { log, applied, wasLastLeader } = state.nodes[id].store;
  if (!wasLastLeader || mutation === "race-by-log-end") return [log];
  if (mutation === "race-by-both-ends") return [log.upTo(applied), log];
  return Array.from({ length: log.length - applied + 1 }, (_, more) => log.upTo(applied + more));
}

/** The highest bit of `writes` stands for the log's last write. */
function raceAfter({ writes }: Log, races: Races): Race {
  return races[32 - Math.clz32(writes)]!;
}
