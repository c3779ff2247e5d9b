/** A test cluster of three engines with an in-memory network and disks, and no executors. */
import { emptyCib } from "@quorate/cib";
import type { Command, ReplicaState } from "@quorate/replica";
import { Engine } from "../engine.ts";
import type { CommandCodec, EngineEffect, EngineStored } from "../io/engine-io.ts";
import type { Packet } from "../io/packet.ts";

export const NAMES: readonly string[] = ["n1", "n2", "n3"];
const TICK_MS = 50;
export const codec: CommandCodec = {
  encode: (command: Command): Uint8Array => new TextEncoder().encode(JSON.stringify(command)),
  decode: (data: Uint8Array): Command => JSON.parse(new TextDecoder().decode(data)) as Command,
  encodeStateText: (text: string): Uint8Array => new TextEncoder().encode(text),
  decodeState: (data: Uint8Array): ReplicaState =>
    JSON.parse(new TextDecoder().decode(data)) as ReplicaState,
};

export class Cluster {
  nowMs = 0;
  readonly engines: Map<string, Engine> = new Map();
  readonly disks: Map<string, EngineStored> = new Map();
  /** The highest feature level that a node claims to support, if it poses as an older release. */
  readonly supported: Map<string, number>;
  readonly away: Set<string> = new Set();
  readonly answers: Map<string, string> = new Map();
  /** Each published event, as `node: message`. */
  readonly eventLog: string[] = [];
  readonly installed: string[] = [];
  /** Gets a node's name appended whenever that node's Raft status reports a stale store. */
  readonly markedStale: string[] = [];
  /** Called when a node is elected, before any peer has replied to the new leader. */
  onLeader: (node: string) => void = () => {};
  /** Called for each packet that is sent. */
  isDropped: () => boolean = () => false;
  readonly #queue: (() => void)[] = [];
  /** Snapshot chunks, which arrive one tick later than other packets. */
  #slow: (() => void)[] = [];
  #stores = 0;
  #asked = 0;

  constructor(supported: Readonly<Record<string, number>> = {}) {
    this.supported = new Map(Object.entries(supported));
    for (const node of NAMES) this.startEmpty(node);
    this.run(60);
  }

  /** Starts the node with a new, empty store. */
  startEmpty(node: string): void {
    this.#stores += 1;
    const identity = { storeId: `store${this.#stores}`, clusterUuid: null, roster: null };
    const hardState = { term: 0, votedFor: null, commit: 0 };
    this.disks.set(node, { hardState, entries: [], identity });
    this.start(node);
  }

  start(node: string): void {
    const config = {
      node,
      session: node,
      cluster: "c",
      voters: [...new Set([...NAMES, node])],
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
      snapshots: { entries: 20, bytes: 100_000 },
      comparedEvery: 25,
    };
    const time = { nowMs: this.nowMs, wallMs: 1_000 };
    const stored = this.disks.get(node)!;
    const seed = node.charCodeAt(1);
    const hash = (text: string): string => text.slice(0, 8);
    this.engines.set(
      node,
      new Engine({ config, codec, stored, emptyCib: emptyCib(), seed, hash, time }),
    );
  }

  get leader(): string {
    const leads = ([, { raftStatus }]: [string, Engine]): boolean => raftStatus.role === "leader";
    return [...this.engines].find(leads)?.[0] ?? "";
  }

  get followers(): string[] {
    return NAMES.filter((name) => name !== this.leader);
  }

  run(ticks: number): void {
    for (let done = 0; done < ticks; done += 1) {
      this.nowMs += TICK_MS;
      this.#queue.push(...this.#slow.splice(0));
      for (const node of this.engines.keys()) this.give(node, { kind: "tick" });
      for (let act = this.#queue.shift(); act !== undefined; act = this.#queue.shift()) act();
    }
  }

  give(node: string, ...inputs: Parameters<Engine["step"]>[0]): void {
    const engine = this.engines.get(node);
    if (engine === undefined) return; // the node is off
    const time = { nowMs: this.nowMs, wallMs: 1_000 + this.nowMs };
    for (const effect of engine.step(inputs, time)) this.#perform(node, effect);
    while (engine.pending) {
      for (const effect of engine.step([], time)) this.#perform(node, effect);
    }
  }

  /** Commits `count` alarm entries. */
  write(node: string, count: number): void {
    for (let done = 0; done < count; done += 1)
      this.ask(node, { kind: "alarm", type: "test.note", message: `note ${done}` });
    this.run(4);
  }

  ask(node: string, command: object): string {
    this.#asked += 1;
    const requestId = `q${this.#asked}`;
    const whole = {
      atMs: 1,
      requestId,
      severity: "info",
      node: null,
      resource: null,
      data: {},
      by: "root",
      ...command,
    };
    this.give(node, { kind: "request", requestId, command: whole as never });
    return requestId;
  }

  #perform(node: string, effect: EngineEffect): void {
    const disk = this.disks.get(node)!;
    if (effect.kind === "persist") {
      const { install, append, forget, hardState, identity, promises } = effect;
      if (install !== null) this.installed.push(node);
      const first = install === null ? (append[0]?.index ?? Infinity) : 0;
      const kept = disk.entries.filter(({ index }) => index < first);
      const entries = [...kept, ...append].filter(({ index }) => index >= (forget ?? 0));
      const snapshot = install ?? disk.snapshot;
      const small = {
        hardState: hardState ?? disk.hardState,
        identity: identity ?? disk.identity,
        promises,
      };
      this.disks.set(node, { ...small, entries, ...(snapshot === undefined ? {} : { snapshot }) });
    }
    if (effect.kind === "snapshot") {
      this.disks.set(node, { ...disk, snapshot: effect.snapshot });
      const done = { kind: "snapshotDone", index: effect.snapshot.index, isStored: true } as const;
      this.#queue.push(() => this.give(node, done));
    }
    if (effect.kind === "send" && !this.away.has(node) && !this.away.has(effect.to)) {
      if (this.isDropped()) return;
      const packet = supportingLevel(effect.packet, this.supported.get(node));
      const isSlow = packet.kind === "raft" && packet.message.kind === "snapshot";
      const way = isSlow ? this.#slow : this.#queue;
      way.push(() => this.give(effect.to, { kind: "packet", packet }));
    }
    if (effect.kind === "raftStatus" && effect.status.role === "leader") {
      this.#queue.unshift(() => this.onLeader(node));
    }
    if (effect.kind === "raftStatus" && effect.status.hasStaleStore) this.markedStale.push(node);
    if (effect.kind === "answer") {
      const { requestId, outcome } = effect.answer;
      this.answers.set(requestId, outcome.error?.message ?? "ok");
    }
    if (effect.kind === "events") {
      this.eventLog.push(...effect.events.map(({ message }) => `${node}: ${message}`));
    }
  }
}

/** Makes a packet look like that of a release with this feature level. */
export function supportingLevel(packet: Packet, featureLevel: number | undefined): Packet {
  if (featureLevel === undefined) return packet;
  if (packet.kind !== "hello") return { ...packet, featureLevel };
  return { ...packet, featureLevel, hello: { ...packet.hello, featureLevel } };
}
