/** A test cluster of complete engines, with membership reports and executors that answer claims. */
import { emptyCib } from "@quorate/cib";
import { Engine } from "../engine.ts";
import type { EngineEffect, EngineInput, EngineStored } from "../io/engine-io.ts";
import { codec, supportingLevel } from "./small-cluster.ts";

const TICK_MS = 50;
const RULES = {
  cluster: "c",
  configHash: "h",
  electionTicks: 20,
  heartbeatTicks: 2,
  tickMs: 50,
  campaignStaggerMs: 60,
  helloIntervalMs: 200,
  requestTimeoutMs: 10_000,
  noQuorumGraceMs: 10_000,
  initialCib: null,
  commandDeadTimeMs: 5_000,
  admitProgressMs: 2_000,
  initialDeadTimeMs: 8_000,
  claimTimeoutMs: 5_000,
  deadTimeMs: 600,
  beatIntervalMs: 100,
  nodeActionLimit: 4,
};

/** Engines on a network that can be partitioned. Their executors report no running resources. */
export class TestCluster {
  nowMs = 0;
  readonly engines: Map<string, Engine> = new Map();
  readonly disks: Map<string, EngineStored> = new Map();
  /** Nodes that keep running but are cut off from all other nodes. */
  readonly away: Set<string> = new Set();
  readonly answers: Map<string, string> = new Map();
  /** The witness nodes. A change affects only the engines that start afterwards. */
  readonly witnesses: string[] = [];
  /** A change affects only the engines that start afterwards. */
  hasWatchdog = false;
  /** Unless executors answer pings, every DC soon hands over. */
  answersPings = false;
  readonly claims: { readonly from: string; readonly term: number }[] = [];
  /** The highest feature level that a node claims to support, if it poses as an older release. */
  readonly supported: Map<string, number> = new Map();
  /** The kinds of all effects so far, each as `node kind`. */
  readonly effects: Set<string> = new Set();
  readonly #boots = new Map<string, number>();
  readonly #names: readonly string[];
  readonly #queue: (() => void)[] = [];
  #sequence = 0;

  constructor(...names: string[]) {
    this.#names = names;
    for (const name of names) this.startEmpty(name);
    this.run(400);
  }

  startEmpty(node: string): void {
    this.#sequence += 1;
    const identity = { storeId: `store${this.#sequence}`, clusterUuid: null, roster: null };
    const hardState = { term: 0, votedFor: null, commit: 0 };
    this.disks.set(node, { hardState, entries: [], identity });
    this.boot(node);
  }

  /** Starts the node with a new boot id. */
  boot(node: string): void {
    this.#boots.set(node, (this.#boots.get(node) ?? 0) + 1);
    this.start(node);
  }

  start(node: string): void {
    const { witnesses, hasWatchdog } = this;
    const config = { ...RULES, node, session: node, voters: this.#names, witnesses, hasWatchdog };
    const stored = this.disks.get(node)!;
    const time = { nowMs: this.nowMs, wallMs: 1_000 + this.nowMs };
    const hash = (text: string): string => `uuid-${text.length}`;
    const seed = node.charCodeAt(1);
    this.engines.set(
      node,
      new Engine({ config, codec, stored, emptyCib: emptyCib(), seed, hash, time }),
    );
  }

  /** Removes the nodes permanently. */
  destroy(...nodes: readonly string[]): void {
    for (const node of nodes) this.engines.delete(node);
  }

  bootIdOf(node: string): string {
    return `boot-${node}-${this.#boots.get(node)}`;
  }

  get leaders(): string[] {
    const leads = ([, { raftStatus }]: [string, Engine]): boolean => raftStatus.role === "leader";
    return [...this.engines].filter(leads).map(([node]) => node);
  }

  run(ticks: number): void {
    for (let done = 0; done < ticks; done += 1) {
      this.nowMs += TICK_MS;
      for (const node of this.engines.keys()) {
        this.give(node, this.#report(node), { kind: "tick" });
      }
      for (let act = this.#queue.shift(); act !== undefined; act = this.#queue.shift()) act();
    }
  }

  give(node: string, ...inputs: readonly EngineInput[]): void {
    const time = { nowMs: this.nowMs, wallMs: 1_000 + this.nowMs };
    const step = (given: readonly EngineInput[]): void => {
      const effects = this.engines.get(node)?.step(given, time) ?? [];
      for (const effect of effects) this.#perform(node, effect);
    };
    step(inputs);
    while (this.engines.get(node)?.pending === true) step([]);
  }

  /** Submits a command on `node` and returns the answer. */
  ask(node: string, command: object): string | undefined {
    this.#sequence += 1;
    const requestId = `q${this.#sequence}`;
    const whole = { atMs: 1_000 + this.nowMs, requestId, by: "root", ...command };
    this.give(node, { kind: "request", requestId, command: whole as never });
    this.run(40);
    return this.answers.get(requestId);
  }

  recover(node: string, cluster = "c"): string | undefined {
    this.#sequence += 1;
    const requestId = `r${this.#sequence}`;
    const clusterUuid = `new-${node}`;
    this.give(node, { kind: "recover", requestId, cluster, clusterUuid, by: "root" });
    return this.answers.get(requestId);
  }

  #reaches(one: string, other: string): boolean {
    return !this.away.has(one) && !this.away.has(other) && this.engines.has(other);
  }

  #report(node: string): EngineInput {
    this.#sequence += 1;
    const { voters, learners } = this.engines.get(node)!.electorate;
    const peers = [...voters, ...learners]
      .filter((name) => name !== node)
      .map((name) => {
        const isThere = this.#reaches(node, name);
        return {
          node: name,
          state: isThere ? ("alive" as const) : ("suspected" as const),
          bootId: this.bootIdOf(name),
          session: name,
          suspectedBy: isThere ? [] : [node],
          heardBy: isThere ? voters.filter((one) => one !== name) : [],
          majoritySuspects: !isThere,
          mutual: isThere,
          progress: { policyEngineAgeMs: 1, executorAgeMs: 1 },
          links: [],
        };
      });
    const there = peers.filter(({ node: name, mutual }) => mutual && voters.includes(name)).length;
    const own = voters.includes(node) ? 1 : 0;
    const connectedQuorum = there + own > voters.length / 2;
    const self = { node, bootId: this.bootIdOf(node), session: node, sequence: this.#sequence };
    return { kind: "membership", report: { ...self, connectedQuorum, peers } };
  }

  #perform(node: string, effect: EngineEffect): void {
    const disk = this.disks.get(node)!;
    this.effects.add(`${node} ${effect.kind}`);
    switch (effect.kind) {
      case "persist": {
        const { install, append, hardState, identity } = effect;
        const first = install === null ? (append[0]?.index ?? Infinity) : 0;
        const entries = [...disk.entries.filter(({ index }) => index < first), ...append];
        const snapshot = install ?? disk.snapshot;
        this.disks.set(node, {
          hardState: hardState ?? disk.hardState,
          identity: identity ?? disk.identity,
          entries,
          ...(snapshot === undefined ? {} : { snapshot }),
        });
        return;
      }
      case "beginAgain":
        return this.start(node);
      case "send": {
        if (!this.#reaches(node, effect.to)) return;
        const packet = supportingLevel(effect.packet, this.supported.get(node));
        this.#queue.push(() => this.give(effect.to, { kind: "packet", packet }));
        return;
      }
      case "executorRequest": {
        const { request, token, node: to } = effect;
        if (to !== node && !this.#reaches(node, to)) return;
        if (request.kind === "acknowledge" && this.answersPings) {
          const reply = { kind: "accepted", sequence: 0 } as const;
          this.#queue.push(() =>
            this.give(node, { kind: "executorReply", node: to, token, reply }),
          );
        }
        if (request.kind !== "claim") return;
        const { authority } = request;
        this.claims.push({ from: node, term: authority.term });
        const known = { node: to, bootId: this.bootIdOf(to), session: `x-${to}`, authority };
        const reply = { kind: "claimed", ...known, history: [], inFlight: [] } as const;
        this.#queue.push(() => this.give(node, { kind: "executorReply", node: to, token, reply }));
        return;
      }
      case "answer": {
        const { requestId, outcome } = effect.answer;
        this.answers.set(requestId, outcome.error?.message ?? "ok");
        return;
      }
      case "events":
      case "executeLocal":
      case "restartLocal":
      case "repeatResults":
      case "stopIsolated":
      case "fenceRequest":
      case "log":
      case "raftStatus":
      case "rebootMachine":
      case "roster":
      case "schedule":
      case "seed":
      case "snapshot":
        return;
    }
  }
}
