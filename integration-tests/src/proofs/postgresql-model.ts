/** Models the three servers of docs/internals/postgresql-proof.md. A position counts records. */
import {
  type Election,
  type Model,
  NODES,
  type Node,
  SUBSETS,
  type Step,
  isPrefix,
} from "./explore.ts";

interface Server {
  readonly wal: readonly string[];
  readonly branches: readonly string[];
  readonly condition: "intact" | "replaced" | "stray";
}

interface SyncRecord {
  readonly generation: number;
  readonly primary: Node;
  readonly acks: number;
  readonly base: string;
  readonly floor: number;
  readonly branch: string;
}

export interface Site {
  readonly servers: Readonly<Record<Node, Server>>;
  readonly record: SyncRecord;
  /** The data of the recorded primary, also if its node has lost that. */
  readonly history: Server;
  readonly isServing: boolean;
  readonly acknowledged: readonly string[];
  /** The branch and acknowledged WAL of a server promoted by hand from the recorded branch. */
  readonly manual: { readonly branch: string; readonly wal: readonly string[] } | null;
  /** Each history has at most one act by hand. */
  readonly mayMeddle: boolean;
}

const FIRST_BRANCH = "1@0/0@0";
const EMPTY: Server = { wal: [], branches: [FIRST_BRANCH], condition: "intact" };

export const POSTGRESQL_MODEL: Model<Site> = {
  initial: [
    ["ANY 1", site(1, [])],
    ["ANY 2", site(2, [])],
    ["ANY 1 after an asynchronous commit", site(1, ["early"])],
  ],
  *events(state) {
    if (state.isServing) yield* commits(state);
    if (state.mayMeddle)
      for (const node of NODES) yield* actsByHand({ ...state, mayMeddle: false }, node);
  },
  elections: (state) => SUBSETS.slice(1).map((running) => election(state, running)),
};

function site(acks: number, wal: readonly string[]): Site {
  const n1 = { ...EMPTY, wal };
  return {
    servers: { n1, n2: EMPTY, n3: EMPTY },
    record: {
      generation: 1,
      primary: "n1",
      acks,
      base: FIRST_BRANCH,
      floor: wal.length,
      branch: FIRST_BRANCH,
    },
    history: n1,
    isServing: true,
    acknowledged: wal,
    manual: null,
    mayMeddle: true,
  };
}

/** The standbys that do not receive the commit lag. One that cannot follow gets a fresh copy. */
function* commits(state: Site): Iterable<Step<Site>> {
  const { primary, acks } = state.record;
  const history = written(state.history, primary);
  for (const receivers of SUBSETS.filter((some) => !some.includes(primary))) {
    const acknowledged = receivers.length >= acks ? history.wal : state.acknowledged;
    const manual = receivers.length > 0 ? null : state.manual;
    const next = withData(state, [primary, ...receivers], history);
    yield [`commit to [${receivers.join()}]`, { ...next, history, acknowledged, manual }];
  }
}

function* actsByHand(state: Site, node: Node): Iterable<Step<Site>> {
  const { record, servers, history } = state;
  const isPrimary = node === record.primary;
  const restored = withData(state, [node], { ...EMPTY, condition: "replaced" });
  yield [`restore ${node}`, { ...restored, isServing: state.isServing && !isPrimary }];
  if (isPrimary && state.isServing) return;
  const stray = { ...written(written(servers[node], "x"), "x"), condition: "stray" } as const;
  if (!isPrimary) yield [`start ${node} as a primary`, withData(state, [node], stray)];
  const own = written(promoted(servers[node], 0), "x");
  yield [`pg_promote on ${node}`, withData(state, [node], own)];
  const isOnRecord = state.isServing && isPrefix(history.branches, own.branches);
  for (const other of NODES.filter((one) => one !== node && follows(servers[one], own))) {
    const isAcknowledged = isOnRecord && record.acks === 1 && isPrefix(state.acknowledged, own.wal);
    const manual = isAcknowledged ? { branch: own.branches.at(-1)!, wal: own.wal } : null;
    const isServing = state.isServing && other !== record.primary;
    yield [
      `pg_promote on ${node}, ${other} follows`,
      { ...withData(state, [node, other], own), manual, isServing },
    ];
  }
}

function election(state: Site, running: readonly Node[]): Election<Site> {
  const { servers, record, manual } = state;
  const standbys = NODES.filter((node) => node !== record.primary).join();
  const facts = running.map((node) => {
    const { wal, branches, condition } = servers[node];
    return `${node} ${condition} ${wal.length} ${branches.join(" ")}`;
  });
  const { generation, primary, acks, base, floor, branch } = record;
  // The commits of an unrecorded primary can be kept only if a running server shows its branch
  const isManualSeen = running.some((node) =>
    servers[node].branches.includes(manual?.branch ?? ""),
  );
  const needed = isManualSeen ? manual!.wal : state.acknowledged;
  return {
    name: `election among ${running.join()}`,
    input: [
      `${generation} ${primary} ${standbys} ${acks} ${base} ${floor} ${branch}`,
      ...facts,
    ].join("|"),
    unsafe: running.filter((node) => !isPrefix(needed, servers[node].wal)),
    hasProof: hasProof(state, running),
    promote: (node) => promotions(state, node),
  };
}

/** The conditions that docs/recipes/databases.md promises. */
function hasProof(
  { servers, record, history, acknowledged }: Site,
  running: readonly Node[],
): boolean {
  const isFollower = (node: Node): boolean =>
    servers[node].condition === "intact" && follows(servers[node], history);
  const isPromoted = record.branch !== "" || history.branches.at(-1) !== record.base;
  const isForked = (node: Node): boolean => {
    const { condition, branches } = servers[node];
    const isOnRecord = isPromoted && isPrefix(history.branches, branches);
    return condition === "intact" && isOnRecord && branches.length > history.branches.length;
  };
  // Two servers on another branch may have commits of their own
  const forked = running.filter(isForked);
  const needed = history.wal.slice(0, Math.max(acknowledged.length, record.floor));
  if (forked.length > 1 && !isPrefix(needed, servers[forked[0]!].wal)) return false;
  const standbys = NODES.filter((node) => node !== record.primary);
  const hasAllStandbys = standbys.every((node) => running.includes(node));
  if (forked.length > 0 && !hasAllStandbys) return false;
  if (running.includes(record.primary) && isFollower(record.primary)) return true;
  const witnesses = standbys.filter(
    (node) => running.includes(node) && (isFollower(node) || isForked(node)),
  );
  const hasFloor = witnesses.some((node) => {
    const { wal, branches } = servers[node];
    return isFollower(node) && branches.includes(record.base) && wal.length >= record.floor;
  });
  return hasFloor && standbys.length - witnesses.length < record.acks;
}

function* promotions(state: Site, node: Node): Iterable<Step<Site>> {
  const own = { ...state.servers[node], condition: "intact" } as const;
  const generation = state.record.generation + 1;
  const record = {
    ...state.record,
    generation,
    primary: node,
    base: own.branches.at(-1)!,
    floor: own.wal.length,
    branch: "",
  };
  const recorded = { ...withData(state, [node], own), record, manual: null };
  yield [`${node} is recorded, and crashes`, { ...recorded, history: own, isServing: false }];
  const history = promoted(own, generation);
  const serving = { ...withData(recorded, [node], history), history, isServing: true };
  yield [`${node} is promoted`, serving];
  yield [
    `${node} is promoted and monitored`,
    { ...serving, record: { ...record, branch: history.branches.at(-1)! } },
  ];
}

function withData(state: Site, nodes: readonly Node[], data: Server): Site {
  return {
    ...state,
    servers: { ...state.servers, ...Object.fromEntries(nodes.map((node) => [node, data])) },
  };
}

function follows(standby: Server, primary: Server): boolean {
  return isPrefix(standby.wal, primary.wal) && isPrefix(standby.branches, primary.branches);
}

function written(server: Server, writer: string): Server {
  return { ...server, wal: [...server.wal, `${writer}/${server.branches.at(-1)}`] };
}

/** The server does not know the timelines of the others, so two can choose the same number. */
function promoted(server: Server, generation: number): Server {
  const branch = `${server.branches.length + 1}@0/${server.wal.length}@${generation}`;
  return { ...server, branches: [...server.branches, branch] };
}
