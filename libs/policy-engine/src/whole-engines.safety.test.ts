/**
 * Three complete engines on a perfect network. Tests leadership transfers, failed transfers and
 * scheduler failures.
 */
import { parseCib } from "@quorate/cib";
import type { ExecutorReply, ExecutorRequest, OperationResult } from "@quorate/executor";
import type { Decision } from "@quorate/scheduler";
import { FEATURE_LEVEL } from "@quorate/core";
import { describe, expect, test } from "vitest";
import {
  type Command,
  type ReplicaState,
  activeOn,
  applyCommand,
  createReplica,
} from "@quorate/replica";
import { Engine } from "./engine.ts";
import type { EngineEffect, EngineInput } from "./io/engine-io.ts";
import { refusedConfirmation } from "./liveness/fence-confirmation-guard.ts";
import { privateName } from "./node-state/private-attributes.ts";

const NAMES = ["n1", "n2", "n3"];
const TICK_MS = 50;
const RESOURCES = Array.from({ length: 40 }, (_, index) => `r${index + 1}`);
const DEVICE = `<primitive id="pdu" class="stonith" type="fence_apc"><instance_attributes id="pdu-i"><nvpair id="pdu-h" name="pcmk_host_list" value="n1 n2 n3"/></instance_attributes></primitive>`;
const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources>${RESOURCES.map((id) => `<primitive id="${id}" class="ocf" provider="heartbeat" type="Dummy"/>`).join("")}${DEVICE}</resources><constraints/></configuration><status/></cib>`;
const NOTHING: Decision = {
  graph: { actions: [], batchLimit: 0, recheckAtMs: null },
  warnings: [],
} as unknown as Decision;
const utf8 = {
  encode: (command: Command): Uint8Array => new TextEncoder().encode(JSON.stringify(command)),
  decode: (data: Uint8Array): Command => JSON.parse(new TextDecoder().decode(data)) as Command,
  encodeStateText: (text: string): Uint8Array => new TextEncoder().encode(text),
  decodeState: (data: Uint8Array): ReplicaState =>
    JSON.parse(new TextDecoder().decode(data)) as ReplicaState,
};

const NEVER_HEARD = {
  state: "pending",
  bootId: null,
  session: null,
  mutual: false,
  progress: null,
} as const;

class Cluster {
  nowMs = 0;
  /** Nodes whose executors do not answer. */
  readonly mute = new Set<string>();
  /** Nodes that can reach only their own executor. */
  readonly confined = new Set<string>();
  /** Broken paths from a DC to an executor, as `from>to`. */
  readonly broken = new Set<string>();
  /** Nodes that a majority suspects. */
  readonly silent = new Set<string>();
  /** Nodes whose membership service has no report from the executor yet. */
  readonly starting = new Set<string>();
  /** Gateways that were asked to switch a node off. */
  readonly gateways: string[] = [];
  /** Nodes whose packets are lost both ways. */
  readonly cut = new Set<string>();
  /** The decision that every scheduler run returns. */
  decision: Decision;
  /** The transition keys of the operations sent to executors. */
  readonly ordered: string[] = [];
  /** The error that every scheduler run fails with, or null for success. */
  failing: string | null = null;
  /** The time of each scheduler run. */
  readonly askedAtMs: number[] = [];
  /** Types of the events of the first node. */
  readonly eventTypes: string[] = [];
  /** If true, leadership transfers fail. */
  transfersFail = false;
  readonly transfers: string[] = [];
  /** Whether one node receives another's heartbeats. */
  hears = (_node: string, _other: string): boolean => true;
  /**
   * Pairs `node>other` in which `node` has never received a heartbeat from `other`, although the
   * other nodes have.
   */
  readonly unknown = new Set<string>();
  /** The answers to clients, by request id. */
  readonly answers = new Map<string, string>();
  readonly engines: ReadonlyMap<string, Engine>;
  readonly #queue: (() => void)[] = [];
  #sequence = 0;

  constructor(decision: Decision = NOTHING) {
    this.decision = decision;
    const parsed = parseCib(CIB);
    if (!parsed.ok) throw new Error("the test CIB is invalid");
    const config = {
      cluster: "c",
      voters: NAMES,
      configHash: "h",
      electionTicks: 20,
      heartbeatTicks: 2,
      tickMs: 50,
      campaignStaggerMs: 60,
      helloIntervalMs: 200,
      requestTimeoutMs: 10_000,
      noQuorumGraceMs: 10_000,
      initialCib: CIB,
      commandDeadTimeMs: 5_000,
      admitProgressMs: 2_000,
      initialDeadTimeMs: 8_000,
      claimTimeoutMs: 5_000,
      deadTimeMs: 600,
      beatIntervalMs: 100,
      nodeActionLimit: 4,
    };
    this.engines = new Map(
      NAMES.map((node, index) => [
        node,
        new Engine({
          config: { ...config, node, session: `s${node}` },
          codec: utf8,
          emptyCib: parsed.value.cib,
          seed: index,
          hash: (text) => text.slice(0, 8),
          time: { nowMs: 0, wallMs: 1_000 },
          stored: {
            hardState: { term: 0, votedFor: null, commit: 0 },
            entries: [],
            identity: { storeId: node, clusterUuid: null, roster: null },
          },
        }),
      ]),
    );
  }

  get leader(): string {
    return NAMES.find((name) => this.engines.get(name)!.raftStatus.role === "leader") ?? "";
  }

  /**
   * Runs one engine step per input, back to back, as happens with a slow disk. Work left over from
   * one step is therefore done together with the next input.
   */
  give(node: string, ...inputs: readonly EngineInput[]): void {
    const engine = this.engines.get(node)!;
    const time = { nowMs: this.nowMs, wallMs: 1_000 + this.nowMs };
    for (const input of inputs)
      for (const effect of engine.step([input], time)) this.#perform(node, effect);
    while (engine.pending) for (const effect of engine.step([], time)) this.#perform(node, effect);
  }

  /** Advances time by one tick. The leader gets the inputs in `before` just ahead of its tick. */
  tick(before: readonly EngineInput[] = []): void {
    const { leader } = this;
    this.nowMs += TICK_MS;
    for (const node of NAMES) {
      this.#sequence += 1;
      const peers = NAMES.filter((name) => name !== node).map((name) => ({
        node: name,
        state:
          this.silent.has(name) || !this.hears(node, name)
            ? ("suspected" as const)
            : ("alive" as const),
        bootId: `boot-${name}`,
        session: name,
        suspectedBy: this.silent.has(name) ? NAMES.filter((one) => one !== name) : [],
        majoritySuspects: this.silent.has(name),
        mutual: !this.silent.has(name),
        progress: { policyEngineAgeMs: 1, executorAgeMs: this.starting.has(name) ? null : 1 },
        links: [],
        heardBy:
          this.silent.has(name) || !this.hears(node, name)
            ? []
            : NAMES.filter((one) => one !== name && this.hears(one, name)),
        ...(this.unknown.has(`${node}>${name}`)
          ? { ...NEVER_HEARD, heardBy: NAMES.filter((one) => one !== node && one !== name) }
          : {}),
      }));
      this.give(node, {
        kind: "membership",
        report: {
          node,
          bootId: `boot-${node}`,
          session: node,
          sequence: this.#sequence,
          connectedQuorum: true,
          peers,
        },
      });
      this.give(node, ...(node === leader ? before : []), { kind: "tick" });
    }
    this.drain();
  }

  runUntil(what: () => boolean, ticksMax = 600): void {
    for (let ticks = 0; ticks < ticksMax && !what(); ticks++) this.tick();
    expect(what()).toBe(true);
  }

  /** Delivers all queued messages, one step at a time. */
  drain(): void {
    for (let act = this.#queue.shift(); act !== undefined; act = this.#queue.shift()) act();
  }

  #perform(node: string, effect: EngineEffect): void {
    if (effect.kind === "send") {
      const handsOver =
        effect.packet.kind === "raft" && effect.packet.message.kind === "timeoutNow";
      if (handsOver) this.transfers.push(effect.to);
      const lost =
        this.cut.has(node) || this.cut.has(effect.to) || (handsOver && this.transfersFail);
      if (!lost)
        this.#queue.push(() => this.give(effect.to, { kind: "packet", packet: effect.packet }));
    }
    if (effect.kind === "executorRequest" && effect.request.kind === "execute")
      this.ordered.push(effect.request.operation.transitionKey);
    if (
      effect.kind === "executorRequest" &&
      !this.mute.has(effect.node) &&
      !this.broken.has(`${node}>${effect.node}`) &&
      (effect.node === node || !this.confined.has(node))
    ) {
      this.#queue.push(() =>
        this.give(node, {
          kind: "executorReply",
          node: effect.node,
          token: effect.token,
          reply: answer(effect.node, effect.request),
        }),
      );
    }
    if (effect.kind === "answer") {
      const { requestId, outcome } = effect.answer;
      this.answers.set(
        requestId,
        outcome.error === null ? "ok" : `${outcome.error.code}: ${outcome.error.message}`,
      );
    }
    if (effect.kind === "events" && node === NAMES[0])
      this.eventTypes.push(...effect.events.map(({ type }) => type));
    if (effect.kind === "fenceRequest") this.gateways.push(effect.gateway);
    if (effect.kind !== "schedule") return;
    const { failing, decision } = this;
    this.askedAtMs.push(this.nowMs);
    this.#queue.push(() =>
      this.give(
        node,
        failing === null
          ? { kind: "scheduled", token: effect.token, decision }
          : { kind: "scheduleFailed", token: effect.token, why: failing },
      ),
    );
  }
}

function answer(node: string, request: ExecutorRequest): ExecutorReply {
  if (request.kind === "claim")
    return {
      kind: "claimed",
      node,
      bootId: `boot-${node}`,
      session: `x-${node}`,
      authority: request.authority,
      history: [],
      inFlight: [],
    };
  return { kind: "accepted", sequence: 0 };
}

function startOf(resource: string, callId: number): OperationResult {
  return {
    operation: {
      transitionKey: "9:9:0:x",
      resource,
      agent: { class: "ocf", provider: "heartbeat", type: "Dummy" },
      task: "start",
      intervalMs: 0,
      timeoutMs: 20_000,
      targetRc: 0,
      parameters: {},
      meta: {},
    },
    callId,
    status: "done",
    rc: 0,
    exitReason: "",
    startedAtMs: 0,
    rcChangedAtMs: 0,
    execMs: 5,
    queueMs: 0,
  };
}

/** A start action with graph index `id`, which runs after the actions in `after`. */
function startAction(id: number, node: string, after: readonly number[] = []): object {
  const resource = RESOURCES[id]!;
  return {
    id,
    kind: "rsc",
    task: "start",
    key: `${resource}_start_0`,
    resource,
    node,
    intervalMs: 0,
    timeoutMs: 20_000,
    targetRc: 0,
    canFail: false,
    priority: 0,
    parameters: {},
    meta: {},
    agent: { class: "ocf", provider: "heartbeat", type: "Dummy" },
    after,
    reason: "",
  };
}

function decided(actions: readonly object[], recheckAtMs: number | null): Decision {
  const graph = { actions, batchLimit: 0, recheckAtMs };
  return { graph, assignments: [], actions: [], warnings: [] } as unknown as Decision;
}

/** Returns a cluster whose DC has the operation history of every node. */
function ready(cluster: Cluster = new Cluster()): Cluster {
  cluster.runUntil(
    () =>
      cluster.leader !== "" &&
      cluster.engines.get(cluster.leader)!.replica.nodes.get("n3")!.session !== null &&
      cluster.engines.get(cluster.leader)!.replica.nodes.get("n2")!.session !== null,
  );
  for (let ticks = 0; ticks < 20; ticks++) cluster.tick();
  return cluster;
}

test("a DC whose own executor is silent tries each peer until one takes over", () => {
  const cluster = ready();
  const { leader } = cluster;
  cluster.transfersFail = true;
  cluster.mute.add(leader);
  for (let ticks = 0; ticks < 400; ticks++) cluster.tick();
  expect(cluster.leader).toBe(leader);
  expect(new Set(cluster.transfers)).toEqual(new Set(NAMES.filter((name) => name !== leader)));
  cluster.transfersFail = false;
  cluster.runUntil(() => cluster.leader !== "" && cluster.leader !== leader, 200);
});

test("reports that arrive during a failed transfer are all committed in order", () => {
  const cluster = ready();
  const { leader } = cluster;
  const engine = cluster.engines.get(leader)!;
  const other = NAMES.find((name) => name !== leader)!;
  cluster.transfersFail = true;
  cluster.mute.add(leader);
  const report = (sequence: number): EngineInput => {
    const known = engine.replica.nodes.get(other)!;
    const results = RESOURCES.slice(known.reportSequence, sequence).map((resource, index) =>
      startOf(resource, known.reportSequence + index + 1),
    );
    return {
      kind: "executorReport",
      report: {
        node: other,
        bootId: `boot-${other}`,
        session: `x-${other}`,
        authority: { term: 1, view: 1 },
        sequence,
        results: results.slice(-32),
      },
    };
  };
  let sequence = 0;
  cluster.runUntil(() => cluster.transfers.length > 0, 300);
  while (sequence < RESOURCES.length) {
    cluster.tick([report((sequence += 1))]);
    cluster.give(leader, report((sequence += 1)));
  }
  for (let ticks = 0; ticks < 100; ticks++) cluster.tick();
  const { replica } = engine;
  expect(replica.nodes.get(other)!.reportSequence).toBe(RESOURCES.length);
  expect(RESOURCES.filter((resource) => !activeOn(replica, resource).includes(other))).toEqual([]);
});

test("a DC that cannot commit its grant sends no start", () => {
  const cluster = ready(new Cluster(decided([], 30_000)));
  const { leader } = cluster;
  cluster.runUntil(() => cluster.nowMs >= 28_900);
  cluster.cut.add(leader);
  cluster.decision = decided([startAction(0, leader)], null);
  cluster.runUntil(() => cluster.nowMs >= 29_300);
  expect(cluster.engines.get(leader).dcWork.resources).toHaveLength(1);
  expect(cluster.ordered).toEqual([]);
});

test("a re-elected DC never reuses a transition key", () => {
  const cluster = ready(new Cluster(decided([], 30_000)));
  const { leader } = cluster;
  // Unlike a start, a stop is sent before its transition is committed
  const stopping = decided([{ ...startAction(0, leader), task: "stop" }], null);
  cluster.runUntil(() => cluster.nowMs >= 28_900);
  // the leader's new entries will be lost, but its commands still reach executors
  cluster.cut.add(leader);
  cluster.decision = stopping;
  cluster.runUntil(() => cluster.ordered.length > 0);
  const before = cluster.ordered[0]!;
  cluster.decision = NOTHING;
  cluster.runUntil(() => cluster.engines.get(leader)!.raftStatus.role !== "leader");
  cluster.cut.clear();
  for (let rounds = 0; rounds < 20 && cluster.leader !== leader; rounds++) {
    cluster.runUntil(() => cluster.leader !== "");
    const now = cluster.leader;
    for (const name of NAMES) if (name !== leader) cluster.mute.add(name);
    cluster.runUntil(() => cluster.leader !== now);
  }
  cluster.mute.clear();
  cluster.decision = stopping;
  cluster.ordered.length = 0;
  cluster.runUntil(() => cluster.ordered.length > 0);
  const after = cluster.ordered[0]!;
  // the action and transition numbers are the same
  expect(before.split(":").slice(0, 3)).toEqual(after.split(":").slice(0, 3));
  expect(before).not.toBe(after);
});

test("a DC that was paused does not blame other nodes for the silence", () => {
  const cluster = ready();
  const { leader } = cluster;
  cluster.nowMs += 8_000; // the DC was paused, so replies are still queued
  for (let ticks = 0; ticks < 100; ticks++) cluster.tick();
  expect([cluster.leader, cluster.eventTypes.filter((type) => type === "node.lost")]).toEqual([
    leader,
    [],
  ]);
  const silent = NAMES.find((name) => name !== leader)!;
  cluster.mute.add(silent);
  cluster.runUntil(() => cluster.eventTypes.includes("node.lost"), 300);
});

test("a DC that reaches no other executor transfers leadership and loses no node", () => {
  const cluster = ready();
  const { leader } = cluster;
  cluster.confined.add(leader);
  cluster.runUntil(() => cluster.leader !== "" && cluster.leader !== leader, 300);
  for (let ticks = 0; ticks < 300; ticks++) cluster.tick();
  expect([
    cluster.leader === leader,
    cluster.eventTypes.filter((type) => type === "node.lost"),
  ]).toEqual([false, []]);
});

test("no node is lost if the other executors fall silent one after another", () => {
  const cluster = ready();
  const { leader } = cluster;
  for (const node of NAMES.filter((name) => name !== leader)) {
    cluster.mute.add(node);
    for (let ticks = 0; ticks < 20; ticks++) cluster.tick();
  }
  cluster.runUntil(() => cluster.transfers.length > 0, 300);
  cluster.mute.clear();
  for (let ticks = 0; ticks < 300; ticks++) cluster.tick();
  expect(cluster.eventTypes.filter((type) => type === "node.lost")).toEqual([]);
});

test("a DC that regains its connections before a transfer succeeds stays the DC", () => {
  const cluster = ready();
  const { leader } = cluster;
  cluster.transfersFail = true;
  cluster.confined.add(leader);
  cluster.runUntil(() => cluster.transfers.length > 0, 300);
  cluster.confined.clear();
  cluster.runUntil(() => cluster.nowMs > 30_000, 600);
  const asked = cluster.transfers.length;
  for (let ticks = 0; ticks < 300; ticks++) cluster.tick();
  expect([
    cluster.leader,
    cluster.transfers.length - asked,
    cluster.eventTypes.filter((type) => type === "node.lost"),
  ]).toEqual([leader, 0, []]);
});

test("a failed scheduler is retried after a pause, with no actions and one event", () => {
  const cluster = new Cluster();
  cluster.failing = "out of order";
  cluster.runUntil(() => cluster.askedAtMs.length >= 3, 2_000);
  const [first = 0, second = 0, third = 0] = cluster.askedAtMs.slice(-3);
  expect(
    [second - first, third - second].every((pause) => pause >= 10_000 && pause <= 10_200),
  ).toBe(true);
  expect([
    cluster.ordered,
    cluster.eventTypes.filter((type) => type === "policy.undecided"),
  ]).toEqual([[], ["policy.undecided"]]);
  cluster.failing = null;
  const asked = cluster.askedAtMs.length;
  cluster.runUntil(() => cluster.nowMs > third + 30_000, 1_000);
  expect(cluster.askedAtMs.length).toBe(asked + 1);
});

test("a node that only the DC cannot reach is not lost, because leadership moves", () => {
  const cluster = ready();
  const { leader } = cluster;
  const other = NAMES.find((name) => name !== leader)!;
  cluster.broken.add(`${leader}>${other}`);
  cluster.runUntil(() => cluster.leader !== "" && cluster.leader !== leader, 300);
  for (let ticks = 0; ticks < 300; ticks++) cluster.tick();
  expect(cluster.eventTypes.filter((type) => type === "node.lost")).toEqual([]);
  expect(cluster.eventTypes.filter((type) => type === "dc.unreached")).toEqual(["dc.unreached"]);
  expect(cluster.engines.get(leader)!.replica.unreached.size).toBe(0);
});

test("a node whose heartbeats never reached the DC also causes a transfer", () => {
  const cluster = ready();
  const { leader } = cluster;
  const other = NAMES.find((name) => name !== leader)!;
  cluster.broken.add(`${leader}>${other}`);
  cluster.unknown.add(`${leader}>${other}`);
  cluster.runUntil(() => cluster.leader !== "" && cluster.leader !== leader, 300);
  expect(cluster.eventTypes.filter((type) => type === "node.lost")).toEqual([]);
});

test("a node that no DC reaches is lost after one hand-over", () => {
  const cluster = ready();
  const other = NAMES.find((name) => name !== cluster.leader)!;
  cluster.mute.add(other);
  cluster.runUntil(() => cluster.eventTypes.includes("node.lost"), 300);
  expect(cluster.transfers).toHaveLength(1);
  expect(cluster.nowMs).toBeLessThan(20_000);
});

test("a node whose services are restarting is waited for without a transfer", () => {
  const cluster = ready();
  const other = NAMES.find((name) => name !== cluster.leader)!;
  cluster.mute.add(other);
  cluster.starting.add(other);
  for (let ticks = 0; ticks < 240; ticks++) cluster.tick();
  expect([cluster.transfers, cluster.eventTypes.filter((type) => type === "node.lost")]).toEqual([
    [],
    [],
  ]);
  cluster.runUntil(() => cluster.eventTypes.includes("node.lost"), 400);
});

test("an executor that answers shortly after it has started causes no transfer", () => {
  const cluster = ready();
  const other = NAMES.find((name) => name !== cluster.leader)!;
  cluster.mute.add(other);
  cluster.starting.add(other);
  for (let ticks = 0; ticks < 140; ticks++) cluster.tick();
  cluster.starting.clear();
  for (let ticks = 0; ticks < 20; ticks++) cluster.tick();
  cluster.mute.clear();
  for (let ticks = 0; ticks < 200; ticks++) cluster.tick();
  expect([
    cluster.transfers,
    cluster.eventTypes.filter((type) => /node.lost|unreached/.test(type)),
  ]).toEqual([[], []]);
});

test("an unreachable node is eventually lost if no peer takes over", () => {
  const cluster = ready();
  cluster.transfersFail = true;
  cluster.mute.add(NAMES.find((name) => name !== cluster.leader)!);
  // One ping interval, the command dead time, and the hold for a handover
  cluster.runUntil(() => cluster.eventTypes.includes("node.lost"), 31_100 / TICK_MS);
});

test("a node is fenced through one of the view, whether or not its executor has answered the new claim", () => {
  const fence = {
    id: 0,
    kind: "fence",
    task: "off",
    key: "stonith-n3-off",
    node: "n3",
    resource: null,
    intervalMs: 0,
    timeoutMs: 5_000,
    targetRc: 0,
    canFail: false,
    priority: 0,
    parameters: {},
    meta: {},
    agent: null,
    after: [],
    reason: "lost",
  };
  const cluster = ready();
  cluster.decision = {
    graph: { actions: [fence], batchLimit: 0, recheckAtMs: null },
    assignments: [],
    actions: [],
    warnings: [],
  } as unknown as Decision;
  if (cluster.leader === "n3") throw new Error("another node leads with these seeds");
  cluster.silent.add("n3");
  for (const name of NAMES) cluster.mute.add(name);
  cluster.runUntil(() => cluster.gateways.length > 0, 20);
});

describe("a manual fence confirmation", () => {
  /**
   * Returns a cluster with a node that is running but whose executor is silent. The node is out of
   * the view, and its fencing has failed.
   */
  function withLostNode(): { cluster: Cluster; lost: string; other: string } {
    const cluster = ready();
    const { leader } = cluster;
    const [lost = "", other = ""] = NAMES.filter((name) => name !== leader).toReversed();
    cluster.mute.add(lost);
    const about = { target: lost, bootId: `boot-${lost}`, gateway: leader, devices: ["pdu"] };
    write(cluster, other, [
      { kind: "fenceStarted", atMs: 1, fenceId: "f", ...about, action: "off", reason: "silent" },
      { kind: "fenceEnded", atMs: 2, fenceId: "f", outcome: "failed", device: null, detail: "" },
    ]);
    const { replica } = cluster.engines.get(leader)!;
    cluster.runUntil(() => replica.view.members.every(({ node }) => node !== lost), 300);
    return { cluster, lost, other };
  }

  /** Sends the leader commands as if node `from` had forwarded them. */
  function write(cluster: Cluster, from: string, commands: readonly Command[]): void {
    const clusterId = cluster.engines.get(cluster.leader)!.clusterUuid!;
    const head = { clusterId, featureLevel: FEATURE_LEVEL, storeId: from };
    const packet = { ...head, kind: "propose", from, data: commands.map(utf8.encode) } as const;
    cluster.give(cluster.leader, { kind: "packet", packet });
  }

  const confirm = (requestId: string, target: string) =>
    ({ kind: "fenceConfirmed", atMs: 1, requestId, target, by: "root" }) as const;

  /** Requests on `node` that `target` be confirmed off, and returns the answer. */
  function ask(cluster: Cluster, node: string, target: string): string | undefined {
    const requestId = `q${cluster.answers.size}`;
    cluster.give(node, { kind: "request", requestId, command: confirm(requestId, target) });
    cluster.runUntil(() => cluster.answers.has(requestId));
    return cluster.answers.get(requestId);
  }

  const conditions = (cluster: Cluster, node: string): (string | undefined)[] =>
    [...cluster.engines.values()].map(({ replica }) => replica.nodes.get(node)?.condition);

  test("is refused on the target itself, and on nodes that can reach it", () => {
    const { cluster, lost, other } = withLostNode();
    const { leader } = cluster;
    expect(ask(cluster, lost, lost)).toMatch(
      /^QUORATE_UNSAFE: n\d cannot confirm that it is off itself/,
    );
    expect(ask(cluster, other, lost)).toMatch(/^QUORATE_UNSAFE: n\d is still reachable from/);
    expect(ask(cluster, leader, lost)).toMatch(/^QUORATE_UNSAFE: n\d is still reachable from/);
    expect(conditions(cluster, lost)).toEqual(["fencing", "fencing", "fencing"]);
  });

  test("is refused with a reason if only the leader can reach the target", () => {
    const { cluster, lost, other } = withLostNode();
    cluster.hears = (node, name) => node !== other || name !== lost;
    for (let ticks = 0; ticks < 80; ticks++) cluster.tick();
    expect(ask(cluster, other, lost)).toBe(
      `QUORATE_UNSAFE: ${lost} is still reachable from ${cluster.leader}, so it is not off. ` +
        "If it was only just powered off, try again in a few seconds",
    );
    expect(conditions(cluster, lost)).toEqual(["fencing", "fencing", "fencing"]);
  });

  test("is refused by the leader even if the target forwards it", () => {
    const { cluster, lost } = withLostNode();
    cluster.hears = (_, name) => name !== lost;
    write(cluster, lost, [confirm("old", lost)]);
    for (let ticks = 0; ticks < 20; ticks++) cluster.tick();
    const { replica } = cluster.engines.get(cluster.leader)!;
    expect(replica.requests.get("old")).toMatchObject({ code: "QUORATE_UNSAFE" });
    expect(conditions(cluster, lost)).toEqual(["fencing", "fencing", "fencing"]);
  });

  test("is refused if the target sends no heartbeats but its other services are active", () => {
    const { cluster, lost, other } = withLostNode();
    cluster.hears = (_, name) => name !== lost;
    cluster.tick();
    expect(ask(cluster, other, lost)).toMatch(/^QUORATE_UNSAFE: n\d is still reachable from/);
  });

  test("is accepted a few seconds after the target falls silent", () => {
    const { cluster, lost, other } = withLostNode();
    cluster.hears = (_, name) => name !== lost;
    cluster.cut.add(lost);
    for (let ticks = 0; ticks < 80; ticks++) cluster.tick();
    expect(ask(cluster, other, lost)).toBe("ok");
    const { replica } = cluster.engines.get(cluster.leader)!;
    expect(replica.nodes.get(lost)?.condition).toBe("fenced");
  });
});

test("an older version also rejects a refused confirmation", () => {
  const parsed = parseCib(CIB);
  if (!parsed.ok) throw new Error("the test CIB is invalid");
  const command = {
    kind: "fenceConfirmed",
    atMs: 1,
    requestId: "q",
    target: "n3",
    by: "root",
  } as const;
  const { refused: _unknown, ...old } = refusedConfirmation(command, "n3 is heard by n1");
  expect(applyCommand(createReplica(NAMES, parsed.value.cib), 1, old).error).toEqual({
    code: "QUORATE_NOT_FOUND",
    message: "no node n3 that is off: n3 is heard by n1",
  });
});

test("device check results and private attributes do not trigger the scheduler", () => {
  const cluster = ready();
  const { leader } = cluster;
  const set = (name: string, requestId: string): number => {
    const before = cluster.askedAtMs.length;
    const head = { kind: "attribute", atMs: 1, requestId, node: "n2" } as const;
    const command = { ...head, name, value: "proven=1" };
    cluster.give(leader, { kind: "request", requestId, command });
    for (let ticks = 0; ticks < 20; ticks++) cluster.tick();
    expect(cluster.answers.get(requestId)).toBe("ok");
    return cluster.askedAtMs.length - before;
  };
  expect(set("fencing-proof", "q1")).toBe(0);
  expect(set(privateName("lsn"), "q3")).toBe(0);
  expect(set("site", "q2")).toBe(1);
});

test("an action planned before a CIB change does not start after it", () => {
  const cluster = ready();
  const { leader } = cluster;
  const engine = cluster.engines.get(leader)!;
  const request = (requestId: string, command: object): void => {
    const whole = { atMs: 1, requestId, ...command } as Command;
    cluster.give(leader, { kind: "request", requestId, command: whole } as EngineInput);
    cluster.drain();
    expect(cluster.answers.get(requestId)).toBe("ok");
  };
  cluster.decision = decided([startAction(0, leader), startAction(1, leader, [0])], null);
  request("q1", { kind: "attribute", node: "n2", name: "site", value: "a" });
  expect(cluster.ordered).toHaveLength(1);
  cluster.decision = NOTHING;
  const xml = `<crm_config><cluster_property_set id="o"><nvpair id="m" name="maintenance-mode" value="true"/></cluster_property_set></crm_config>`;
  request("q2", { kind: "cib", by: "root", operation: { kind: "modify", section: "all", xml } });
  const { operation, ...rest } = startOf("r1", 1);
  const result = { ...rest, operation: { ...operation, transitionKey: cluster.ordered[0]! } };
  const report = { node: leader, bootId: `boot-${leader}`, session: `x-${leader}`, sequence: 1 };
  const authority = { term: 1, view: 1 };
  cluster.give(leader, {
    kind: "executorReport",
    report: { ...report, authority, results: [result] },
  });
  cluster.drain();
  for (let ticks = 0; ticks < 20; ticks++) cluster.tick();
  expect(activeOn(engine.replica, "r1")).toEqual([leader]);
  expect(new Set(cluster.ordered).size).toBe(1);
});
