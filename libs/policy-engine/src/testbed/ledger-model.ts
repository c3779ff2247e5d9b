/**
 * A small model of the holder ledger, for an exhaustive search. The ledger's updates, `Grants` and
 * `Interlock` are real. The planner asks for any operation on one resource at any time.
 *
 * In the kind `disk`, each node has a resource of its own instead. The planner grants a start any
 * disk, the start may find any, and `DiskRule` is real.
 *
 * An operation takes effect in one step, and a migration moves the guest in `migrate_to`. Recurring
 * monitors, cleanups and copies that were started by hand are not modelled.
 */
import { type XmlElement, configurationOf, makeCib, parseXml } from "@quorate/cib";
import { FEATURE_LEVEL, type NodeName, assert } from "@quorate/core";
import {
  DISK_META,
  History,
  NO_DISK,
  type Operation,
  type OperationResult,
} from "@quorate/executor";
import { Interlock } from "@quorate/interlock";
import { OCF_EXIT } from "@quorate/ocf";
import {
  type Grant,
  type Holder,
  type Replica,
  allHolders,
  applyCommand,
  createReplica,
  grantFor,
  needsGrant,
  newNodeRecord,
  recordClaim,
  recordLedgerResult,
  releaseNode,
} from "@quorate/replica";
import { Grants } from "../dc/transition/grants.ts";
import { diskRuleOf, mountsOf } from "../resource-state/held-mounts.ts";

export type Rule =
  | "the interlock is asked"
  | "a grant is a holder"
  | "a claim lists the operations in progress"
  | "a claim ends unused grants"
  | "exit code 5 proves nothing"
  | "an older result ends no holder"
  | "an earlier probe ends no arrival"
  | "a transition is committed before it touches a migration"
  | "the rule on disks is asked"
  | "a start mounts only its granted disk"
  | "a start without a report keeps its granted disk";

export interface ModelOptions {
  readonly kind: "primitive" | "promotable" | "migrating" | "disk";
  /** The initial role on each node. */
  readonly roles: readonly Role[];
  readonly operationsMax: number;
  readonly faultsMax: number;
  readonly without?: Rule;
}

type Role = "stopped" | "started" | "promoted";

interface Order {
  readonly task: string;
  readonly resource: string;
  readonly node: NodeName;
  /** The disk that a start is granted, or `NO_DISK`. */
  readonly grant?: string;
  /** The other end of a migration. */
  readonly peer?: NodeName;
  readonly transition: number;
  readonly term: number;
}

type Call = Order & Pick<OperationResult, "callId" | "rc" | "disk">;

interface Machine {
  role: Role;
  /** The disk that is mounted. */
  disk?: string | undefined;
  link: "claimed" | "unclaimed" | "fenced";
  /** The operations that were sent and have not run. A claim may overtake the last ones. */
  queue: readonly Order[];
  calls: readonly Call[];
  uncommitted: readonly Call[];
}

interface State {
  machines: Record<NodeName, Machine>;
  holders: readonly Holder[];
  committedTransition: number;
  proposedTransition: number;
  term: number;
  /** The operation that this DC has been granted, and has not sent. */
  granted: Order | null;
  operations: number;
  faults: number;
}

/** `apply` changes a copy of the state. */
type Move = readonly [name: string, apply: (next: State) => void, faults?: number];

const RESOURCE = "r";
const PROBE_CODES = { stopped: 7, started: 0, promoted: 8 };
const TASKS = {
  primitive: ["start", "stop", "monitor"],
  promotable: ["start", "stop", "monitor", "promote", "demote"],
  migrating: ["start", "stop", "monitor", "migrate_to", "migrate_from"],
  disk: ["start", "stop", "monitor"],
};
const COPIES_MAX = { primitive: 1, promotable: 2, migrating: 1, disk: Infinity };
const DISKS = ["uuid=a", "uuid=b"];

export class LedgerModel {
  readonly #options: ModelOptions;
  readonly #nodes: readonly NodeName[];
  readonly #configuration: XmlElement;
  /** Holds the ledger of the state that was loaded last. */
  readonly #replica: Replica;

  constructor(options: ModelOptions) {
    const cib = makeCib(cibOf(options.kind));
    this.#options = options;
    this.#nodes = options.roles.map((_, at) => `n${at + 1}`);
    this.#configuration = configurationOf(cib.root);
    this.#replica = createReplica(this.#nodes, cib);
    this.#replica.featureLevel = FEATURE_LEVEL;
    for (const node of this.#nodes) this.#replica.ledger.covered.add(node);
  }

  /** Searches breadth first, so a violation comes with a shortest path to it. */
  search(): { readonly states: number; readonly violation: string | null } {
    const seen = new Set<string>();
    const found = [{ state: this.#initial(), path: "" }];
    for (const { state, path } of found) {
      const violation = this.#violation(state);
      if (violation !== null) return { states: seen.size, violation: `${path}${violation}` };
      for (const [name, apply, faults = 0] of this.#moves(state)) {
        if (state.faults + faults > this.#options.faultsMax) continue;
        const next = { ...state, machines: { ...state.machines }, faults: state.faults + faults };
        for (const node of this.#nodes) next.machines[node] = { ...state.machines[node]! };
        this.#load(next);
        apply(next);
        next.holders = allHolders(this.#replica.ledger);
        next.committedTransition = this.#replica.transition;
        const key = JSON.stringify(next);
        if (!seen.has(key)) found.push({ state: next, path: `${path}${name}; ` });
        seen.add(key);
      }
    }
    return { states: seen.size, violation: null };
  }

  #initial(): State {
    const machines: State["machines"] = {};
    const holders: Holder[] = [];
    for (const [at, node] of this.#nodes.entries()) {
      const role = this.#options.roles[at]!;
      const disk = this.#options.kind === "disk" && role !== "stopped" ? DISKS[at] : undefined;
      machines[node] = { role, disk, link: "claimed", queue: [], calls: [], uncommitted: [] };
      const holder = { resource: this.#resourceOn(node), node, callId: 0 };
      if (role !== "stopped") holders.push({ ...holder, role, ...(disk && { disks: [disk] }) });
    }
    const numbers = { committedTransition: 0, proposedTransition: 0, term: 0 };
    return { machines, holders, ...numbers, granted: null, operations: 0, faults: 0 };
  }

  #load({ holders, machines, committedTransition }: State): void {
    const replica = this.#replica;
    replica.ledger.holders.clear();
    for (const [id, same] of Map.groupBy(holders, ({ resource }) => resource))
      replica.ledger.holders.set(id, same);
    replica.transition = committedTransition;
    replica.outbox.length = 0;
    for (const node of this.#nodes) {
      const condition = machines[node]!.link === "fenced" ? "fenced" : "member";
      if (replica.nodes.get(node)!.condition !== condition)
        replica.nodes.set(node, { ...newNodeRecord(), condition });
    }
  }

  #violation({ machines, holders, granted }: State): string | null {
    const copies = Object.entries(machines).filter(([, { role }]) => role !== "stopped");
    if (copies.length > COPIES_MAX[this.#options.kind]) return "a copy too many";
    const disks = copies.flatMap(([, { disk }]) => disk ?? []);
    if (new Set(disks).size < disks.length) return "a disk mounted twice";
    if (copies.filter(([, { role }]) => role === "promoted").length > 1) return "two primaries";
    for (const [node, { role }] of copies)
      if (!holders.some((one) => one.node === node && [role, "promoted"].includes(one.role)))
        return `no holder on ${node}`;
    for (const [node, { disk }] of copies)
      if (disk && !holders.some((one) => one.node === node && one.disks?.includes(disk)))
        return `no holder of ${disk} on ${node}`;
    const isQuiet = granted === null && Object.values(machines).every(isSettled);
    return isQuiet && holders.some(({ grant }) => grant !== undefined) ? "an endless grant" : null;
  }

  #resourceOn(node: NodeName): string {
    return this.#options.kind === "disk" ? `${RESOURCE}-${node}` : RESOURCE;
  }

  #has(rule: Rule): boolean {
    return this.#options.without !== rule;
  }

  *#moves(state: State): Generator<Move> {
    const { granted } = state;
    if (granted !== null) {
      if (this.#allows(state, granted)) yield ["send", (next) => this.#sendGranted(next)];
      yield ["revoke", (next) => this.#revoke(next)];
    }
    yield ["new DC", changeDc, 1];
    for (const node of this.#nodes) {
      yield* this.#plans(state, node);
      yield* this.#runs(state, node);
      yield* this.#nodeEvents(state, node);
    }
  }

  *#plans(state: State, node: NodeName): Generator<Move> {
    const { kind, operationsMax } = this.#options;
    const machine = state.machines[node]!;
    if (machine.link !== "claimed" || state.operations === operationsMax) return;
    const peers = this.#nodes.filter((one) => one !== node);
    for (const task of TASKS[kind]) {
      const numbers = { transition: state.proposedTransition + 1, term: state.term };
      const base = { task, resource: this.#resourceOn(node), node, ...numbers };
      if (state.granted !== null && grantsOf(base).length > 0) continue;
      let orders: readonly Order[] = [base];
      if (task.startsWith("migrate")) orders = peers.map((peer) => ({ ...base, peer }));
      if (task === "start" && kind === "disk")
        orders = [...DISKS, NO_DISK].map((grant) => ({ ...base, grant }));
      for (const order of orders) yield [`plan ${task} ${node}`, (next) => this.#plan(next, order)];
    }
  }

  #plan(next: State, order: Order): void {
    const { transition } = order;
    const grants = grantsOf(order);
    next.operations += 1;
    next.proposedTransition = transition;
    if (grants.length > 0) next.granted = order;
    else send(next, order);
    const waits =
      next.holders.some(({ source }) => source !== undefined) &&
      this.#has("a transition is committed before it touches a migration");
    if (grants.length === 0 && !waits) return;
    const entry = { kind: "transitionStarted", atMs: 0, trigger: "", reasons: [] } as const;
    applyCommand(this.#replica, 1, { ...entry, transition, grants });
  }

  #allows(state: State, order: Order): boolean {
    this.#load(state);
    const operation = operationOf(order);
    const grants = new Grants(this.#replica);
    grants.open(grantsOf(order));
    if (state.machines[order.node]!.link !== "claimed") return false;
    if (!grants.isCommitted(order.resource, operation.transitionKey)) return false;
    const interlock = new Interlock({
      configuration: this.#configuration,
      copiesOf: (id) => grants.copiesOf(id),
      ending: () => [],
      isLost: () => false,
    });
    const { resource, node, grant: disk = NO_DISK } = order;
    const rule = diskRuleOf(this.#replica, this.#configuration);
    const isTaken =
      disk !== NO_DISK && rule.check({ resource, node, disk }, mountsOf(grants.holders));
    if (isTaken && this.#has("the rule on disks is asked")) return false;
    const refusal = interlock.check({ ...operation, node: order.node });
    return refusal === null || !this.#has("the interlock is asked");
  }

  #sendGranted(next: State): void {
    send(next, next.granted!);
    if (!this.#has("a grant is a holder")) this.#revoke(next);
    next.granted = null;
  }

  #revoke(next: State): void {
    const order = next.granted!;
    const revoked = grantsOf(order).map(({ grant }) => grant);
    const entry = { kind: "transitionEnded", atMs: 0, outcome: "aborted", detail: "" } as const;
    applyCommand(this.#replica, 1, { ...entry, transition: order.transition, revoked });
    next.granted = null;
  }

  *#runs(state: State, node: NodeName): Generator<Move> {
    const [order] = state.machines[node]!.queue;
    if (order === undefined) return;
    const name = `${order.task} ${node}`;
    yield [`${name} fails`, (next) => finish(next, order, 1), 1];
    if (order.grant !== undefined && state.machines[node]!.role === "stopped")
      return yield* this.#mounts(order);
    const run = (next: State): void =>
      finish(next, order, work(next, order), next.machines[node]!.disk);
    yield [`${name} runs`, run];
    const failLate = (next: State): void => {
      work(next, order);
      finish(next, order, 1);
    };
    const rc = this.#has("exit code 5 proves nothing") ? 5 : 7;
    if (order.task === "monitor") yield [`${name} exits 5`, (next) => finish(next, order, rc), 1];
    else yield [`${name} works but fails`, failLate, 1];
  }

  *#mounts(order: Order): Generator<Move> {
    for (const disk of DISKS) {
      const name = `start ${order.node} finds ${disk}`;
      if (disk !== order.grant && this.#has("a start mounts only its granted disk")) {
        yield [name, (next) => finish(next, order, OCF_EXIT.otherDisk, disk)];
        continue;
      }
      const mount = (next: State): void =>
        void Object.assign(next.machines[order.node]!, { role: "started", disk });
      const succeed = (next: State): void => {
        mount(next);
        finish(next, order, 0, disk);
      };
      const isKept = this.#has("a start without a report keeps its granted disk");
      const timeOut = (next: State): void => {
        mount(next);
        finish(next, isKept ? order : { ...order, grant: NO_DISK }, 1);
      };
      yield [name, succeed];
      yield [`${name}, and times out`, timeOut, 1];
    }
  }

  *#nodeEvents(state: State, node: NodeName): Generator<Move> {
    const { link, queue, uncommitted } = state.machines[node]!;
    yield [`reboot ${node}`, (next) => this.#endBoot(next, node, "claimed"), 1];
    if (link === "fenced") return;
    yield [`fence ${node}`, (next) => this.#endBoot(next, node, "fenced"), 1];
    yield [`restart executor ${node}`, (next) => restartExecutor(next, node), 1];
    if (link === "unclaimed") {
      for (let count = 0; count <= queue.length; count++)
        yield [`claim ${node}`, (next) => this.#claim(next, node, queue.slice(0, count))];
    } else if (uncommitted.length > 0) yield [`commit ${node}`, (next) => this.#commit(next, node)];
  }

  /** The log keeps the order of a DC's proposals, so any entry commits the earlier transitions. */
  #commitTransitions({ proposedTransition }: State): void {
    this.#replica.transition = proposedTransition;
  }

  #commit(next: State, node: NodeName): void {
    const machine = next.machines[node]!;
    const call = { ...machine.uncommitted[0]! };
    machine.uncommitted = machine.uncommitted.slice(1);
    if (!this.#has("an older result ends no holder")) call.callId = machine.calls.length;
    if (!this.#has("an earlier probe ends no arrival") && call.task === "monitor")
      call.transition = next.proposedTransition + 1;
    this.#commitTransitions(next);
    recordLedgerResult(this.#replica, node, resultOf(call));
  }

  /** The uncommitted results stay, so the executor repeats them after its history. */
  #claim(next: State, node: NodeName, accepted: readonly Order[]): void {
    const machine = next.machines[node]!;
    const history = new History(
      machine.calls.map(resultOf).filter(({ status }) => status !== "cancelled"),
    ).relevant();
    const listed = this.#has("a claim ends unused grants") ? accepted : machine.queue;
    const inProgress = this.#has("a claim lists the operations in progress")
      ? listed.flatMap(grantsOf)
      : [];
    machine.queue = accepted;
    machine.link = "claimed";
    this.#commitTransitions(next);
    recordClaim(this.#replica, node, { history, current: history, inProgress });
  }

  #endBoot(next: State, node: NodeName, link: Machine["link"]): void {
    next.machines[node] = {
      role: "stopped",
      disk: undefined,
      link,
      queue: [],
      calls: [],
      uncommitted: [],
    };
    this.#load(next);
    this.#commitTransitions(next);
    releaseNode(this.#replica, node);
  }
}

function changeDc(next: State): void {
  next.term += 1;
  next.granted = null;
  next.proposedTransition = next.committedTransition;
  for (const one of Object.values(next.machines))
    if (one.link === "claimed") one.link = "unclaimed";
}

function restartExecutor({ machines }: State, node: NodeName): void {
  machines[node] = { ...machines[node]!, link: "unclaimed", queue: [], uncommitted: [] };
}

function isSettled({ link, queue, uncommitted }: Machine): boolean {
  return link !== "unclaimed" && queue.length === 0 && uncommitted.length === 0;
}

function send({ machines }: State, order: Order): void {
  const machine = machines[order.node]!;
  machine.queue = [...machine.queue, order];
}

/** Does the agent's work, and returns its exit code. */
function work({ machines }: State, { task, node, peer }: Order): number {
  const machine = machines[node]!;
  if (task === "monitor") return PROBE_CODES[machine.role];
  if (task === "stop") [machine.role, machine.disk] = ["stopped", undefined];
  else if (machine.role === "stopped") {
    if (task !== "start") return 7;
    machine.role = "started";
  } else if (task === "promote") machine.role = "promoted";
  else if (task === "demote") machine.role = "started";
  else if (task === "migrate_to") {
    const target = machines[peer!]!;
    if (target.link === "fenced") return 1;
    [machine.role, target.role] = ["stopped", "started"];
  }
  return 0;
}

function finish({ machines }: State, order: Order, rc: number, disk?: string): void {
  const machine = machines[order.node]!;
  const call = { ...order, callId: machine.calls.length + 1, rc, ...(disk && { disk }) };
  machine.queue = machine.queue.slice(1);
  machine.calls = [...machine.calls, call];
  machine.uncommitted = [...machine.uncommitted, call];
}

function grantsOf(order: Order): readonly Grant[] {
  const operation = operationOf(order);
  return needsGrant(operation) ? [grantFor(order.node, operation)] : [];
}

function operationOf(order: Order): Operation {
  const { task, resource, node, peer = node, grant, transition, term } = order;
  const [source, target] = task === "migrate_to" ? [node, peer] : [peer, node];
  const targetRc = task === "monitor" ? 7 : 0;
  return {
    transitionKey: `0:${transition}:${targetRc}:dc-${term}`,
    resource,
    agent: { class: "ocf", provider: "quorate", type: "Simulated" },
    task,
    intervalMs: 0,
    timeoutMs: 1_000,
    targetRc,
    parameters: {},
    meta: {
      ...(peer !== node && { migrate_source: source, migrate_target: target }),
      ...(grant !== undefined && { [DISK_META]: grant }),
    },
  };
}

function resultOf(call: Call): OperationResult {
  const { callId, rc, disk } = call;
  const status = rc === OCF_EXIT.otherDisk ? "cancelled" : "done";
  const times = { startedAtMs: 0, rcChangedAtMs: 0, execMs: 0, queueMs: 0 };
  const outcome = { rc, status, exitReason: "", ...(disk && { disk }) } as const;
  return { operation: operationOf(call), callId, ...outcome, ...times };
}

function cibOf(kind: ModelOptions["kind"]): XmlElement {
  const primitive = `<primitive id="${RESOURCE}" class="ocf" provider="quorate" type="Simulated"/>`;
  const clone = `<clone id="clone"><meta_attributes id="meta">
    <nvpair id="promotable" name="promotable" value="true"/>
    <nvpair id="max" name="clone-max" value="2"/></meta_attributes>${primitive}</clone>`;
  const parsed = parseXml(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <resources>${kind === "promotable" ? clone : primitive}</resources></configuration></cib>`);
  assert(parsed.ok, "the model's CIB is invalid");
  return parsed.value;
}
