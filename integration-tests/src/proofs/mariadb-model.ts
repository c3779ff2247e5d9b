/** Models three MariaDB servers with one replication domain, for deploy/ocf/lib/mariadb. */
import {
  type Election,
  type Model,
  NODES,
  type Node,
  SUBSETS,
  type Step,
  isPrefix,
} from "./explore.ts";

/** The fields of copy-state.pl. */
interface CopyState {
  readonly source?: Node;
  readonly relay?: "closed";
  readonly followed: number;
  readonly elected: number;
  readonly legitimate?: string;
}

interface Server {
  /** Global transaction ids, oldest first. */
  readonly applied: readonly string[];
  /** The primary's log, as far as it has been received. Empty if there is no relay log. */
  readonly received: readonly string[];
  /** The last transaction that it has applied as a replica. */
  readonly replayed: string;
  readonly state: CopyState;
}

export interface Site {
  readonly servers: Readonly<Record<Node, Server>>;
  readonly record: {
    readonly generation: number;
    readonly primary: Node;
    readonly floor: readonly string[];
  };
  readonly isServing: boolean;
  readonly acknowledged: readonly string[];
  /** The acts by hand that may still happen. */
  readonly acts: number;
}

const FIRST = "0-1-1";
const RESTORED: Server = {
  applied: [FIRST],
  received: [],
  replayed: FIRST,
  state: { followed: 0, elected: 0 },
};

export const MARIADB_MODEL: Model<Site> = {
  initial: [
    ["a new site", site([FIRST])],
    ["a site after an asynchronous commit", site([FIRST, "0-1-2"])],
  ],
  *events(state) {
    if (state.isServing) yield* commits(state);
    if (state.acts > 0)
      for (const node of NODES) yield* actsByHand({ ...state, acts: state.acts - 1 }, node);
  },
  *elections(state) {
    const { isServing, servers, record } = state;
    const mayRollBack = isServing && servers[record.primary].applied.length > record.floor.length;
    for (const running of SUBSETS.slice(1)) {
      for (const mayApply of [false, true]) yield election(state, running, mayApply);
      if (mayRollBack) yield afterRollback(state, running);
    }
  },
};

function site(applied: readonly string[]): Site {
  const n1 = { ...RESTORED, applied, state: { source: "n1", followed: 1, elected: 1 } } as const;
  const replica = receive(RESTORED, { primary: "n1", generation: 1, log: [FIRST] });
  return {
    servers: { n1, n2: replica, n3: replica },
    record: { generation: 1, primary: "n1", floor: applied },
    isServing: true,
    acknowledged: applied,
    acts: 2,
  };
}

function* commits(state: Site): Iterable<Step<Site>> {
  const { primary, generation } = state.record;
  const own = written(state.servers[primary], primary);
  for (const receivers of SUBSETS.filter((some) => !some.includes(primary))) {
    for (const mayApply of [true, false]) {
      const servers = { ...state.servers, [primary]: own };
      for (const node of receivers) {
        const replica = receive(servers[node], { primary, generation, log: own.applied });
        servers[node] = mayApply ? apply(replica) : replica;
      }
      const acknowledged = receivers.length > 0 ? own.applied : state.acknowledged;
      const name = `commit to [${receivers.join()}]${mayApply ? "" : ", not applied"}`;
      yield [name, { ...state, servers, acknowledged }];
    }
  }
}

function* actsByHand(state: Site, node: Node): Iterable<Step<Site>> {
  const isServing = state.isServing && node !== state.record.primary;
  const replace = (server: Server): Site => ({
    ...state,
    isServing,
    servers: { ...state.servers, [node]: server },
  });
  yield [`restore ${node}`, replace(RESTORED)];
  const own = apply(state.servers[node]);
  const servers = { ...state.servers, [node]: own };
  const accepted = { ...state, servers, acknowledged: own.applied };
  for (const [event, next] of promotions(accepted, node))
    yield [`a loss is accepted, ${event}`, next];
  yield [
    `stray writes on ${node}`,
    replace(written(written(endTerm(state.servers[node], node), node), node)),
  ];
}

function election(state: Site, running: readonly Node[], mayApply: boolean): Election<Site> {
  const servers = { ...state.servers };
  for (const node of running)
    servers[node] = endTerm(mayApply ? apply(servers[node]) : servers[node], node);
  const { generation, primary, floor } = state.record;
  const standbys = NODES.filter((node) => node !== primary);
  const record = {
    generation,
    primary,
    mode: "sync",
    standbys: standbys.join(),
    floor: floor.at(-1),
  };
  return {
    name: `election among ${running.join()}${mayApply ? "" : ", before they apply"}`,
    input: [record, ...running.map((node) => factsOf(servers[node], node))]
      .map(formatFields)
      .join("|"),
    unsafe: running.filter((node) => !isPrefix(state.acknowledged, servers[node].applied)),
    hasProof: mayApply && hasProof({ ...state, servers }, running),
    promote: (node) => (mayApply ? promotions({ ...state, servers }, node) : []),
  };
}

/** The conditions that docs/recipes/databases.md promises. */
function hasProof({ servers, record }: Site, running: readonly Node[]): boolean {
  const primary = servers[record.primary];
  const standbys = NODES.filter((node) => node !== record.primary);
  const confirmed = confirmedBy(servers, record.primary, running);
  // A primary that lacks what a replica has confirmed to it may have been rolled back
  const isWitness =
    primary.state.elected === record.generation &&
    [record.floor, ...confirmed].every((log) => isPrefix(log, primary.applied));
  if (running.includes(record.primary) && isWitness) return true;
  if (standbys.some((node) => !running.includes(node) || !servers[node].state.source)) return false;
  return standbys.some((node) =>
    [record.floor, ...confirmed].every((log) => isPrefix(log, legitimateOf(servers[node], node))),
  );
}

function confirmedBy(
  servers: Site["servers"],
  primary: Node,
  running: readonly Node[],
): readonly (readonly string[])[] {
  const replicas = running.filter(
    (node) => node !== primary && servers[node].state.source === primary,
  );
  return replicas.map((node) => servers[node].received);
}

/** Nothing on the primary shows a rollback, so only the commits of running replicas are safe. */
function afterRollback(state: Site, running: readonly Node[]): Election<Site> {
  const { primary } = state.record;
  const { applied } = state.servers[primary];
  const servers = {
    ...state.servers,
    [primary]: { ...state.servers[primary], applied: applied.slice(0, -1) },
  };
  const isConfirmed = running.some((node) => isPrefix(applied, servers[node].received));
  const found = election(
    { ...state, servers, acknowledged: isConfirmed ? applied : [] },
    running,
    true,
  );
  return {
    ...found,
    name: `roll back ${primary}; ${found.name}`,
    hasProof: false,
    promote: () => [],
  };
}

function* promotions(state: Site, node: Node): Iterable<Step<Site>> {
  const own = state.servers[node];
  const generation = state.record.generation + 1;
  const { legitimate: _legitimate, relay, ...kept } = { ...own.state, elected: generation };
  const recorded = (server: Server, isServing: boolean): Site => ({
    ...state,
    servers: { ...state.servers, [node]: server },
    record: { generation, primary: node, floor: own.applied },
    isServing,
  });
  yield [
    `${node} is recorded, and crashes`,
    recorded({ ...own, state: { ...kept, ...(relay && { relay }) } }, false),
  ];
  const serving = { ...own, received: [], state: { ...kept, source: node, followed: generation } };
  yield [`${node} is promoted`, recorded(serving, true)];
}

/** A replica that connects is compared with the primary, and gets a fresh copy if it differs. */
function receive(
  server: Server,
  { primary, generation, log }: { primary: Node; generation: number; log: readonly string[] },
): Server {
  if (server.state.followed === generation) return { ...server, received: log };
  const data = isPrefix(server.applied, log) ? server : { applied: log, replayed: log.at(-1)! };
  const state = {
    ...server.state,
    source: primary,
    followed: generation,
    legitimate: historyOf(data.applied),
  };
  return { ...data, received: log, state: { ...state, relay: "closed" } };
}

/** In strict mode, the applier stops at a sequence number that the server has used itself. */
function apply(server: Server): Server {
  const { applied, received } = server;
  const canApply = received.length > applied.length && isPrefix(applied, received);
  return canApply ? { ...server, applied: received, replayed: received.at(-1)! } : server;
}

function written(server: Server, node: Node): Server {
  return {
    ...server,
    applied: [...server.applied, `0-${idOf(node)}-${server.applied.length + 1}`],
  };
}

function endTerm(server: Server, node: Node): Server {
  const { state, applied } = server;
  if (state.source !== node || state.legitimate !== undefined) return server;
  return { ...server, state: { ...state, legitimate: historyOf(applied) } };
}

/** Returns the applied transactions without the errant ones at the end. */
function legitimateOf({ applied, replayed, state }: Server, node: Node): readonly string[] {
  const known = [replayed, ...(state.legitimate?.split(",") ?? [])];
  return applied.slice(
    0,
    1 + applied.findLastIndex((id) => known.includes(id) || id.split("-")[1] !== idOf(node)),
  );
}

function factsOf({ applied, received, replayed, state }: Server, node: Node): object {
  const position = received.at(-1) ?? "";
  return {
    ...state,
    node,
    server_id: idOf(node),
    logged: historyOf(applied),
    replayed,
    received: position,
    floor: position,
  };
}

/** Like @@gtid_binlog_state: the last transaction of each server. */
function historyOf(log: readonly string[]): string {
  return [...new Map(log.map((id) => [id.split("-")[1], id])).values()].join();
}

function formatFields(fields: object): string {
  return Object.entries(fields)
    .map(([key, value]) => `${key}=${value}`)
    .toSorted()
    .join(" ");
}

function idOf(node: Node): string {
  return node.slice(1);
}
