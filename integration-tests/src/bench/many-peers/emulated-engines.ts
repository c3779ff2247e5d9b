/**
 * Emulates the policy-engines and executors of all nodes except the one real node, as far as a
 * healthy cluster needs. The emulated nodes bootstrap the cluster with the real node, vote for the
 * real node, acknowledge its log entries and run no resources. An emulated node can later take over
 * as leader.
 */
import { FEATURE_LEVEL, type NodeName, busSubjects } from "@quorate/core";
import { OCF_EXIT } from "@quorate/ocf";
import type { Packet } from "@quorate/policy-engine";
import type { Message } from "@quorate/raft";
import type { Bus } from "@quorate/runtime";
import {
  decodeExecutorRequest,
  decodeRaftPacket,
  encodeExecutorReply,
  encodeRaftPacket,
} from "@quorate/wire";
import { bootIdOf, sessionOf } from "./emulated-members.ts";

export interface EnginesOptions {
  readonly cluster: string;
  readonly real: NodeName;
  readonly peers: readonly NodeName[];
  readonly bus: Bus;
}

type Append = Extract<Message, { kind: "append" }>;

/** The Raft heartbeat interval. This is the policy-engine's default: two ticks of 50 ms. */
const HEARTBEAT_MS = 100;

export class EmulatedEngines {
  readonly #options: EnginesOptions;
  /** The last Raft append message that the real node sent as leader. */
  #last: { readonly packet: Packet; readonly append: Append } | null = null;
  #leading: NodeJS.Timeout | undefined;

  constructor(options: EnginesOptions) {
    this.#options = options;
  }

  start(): void {
    const { bus, peers, cluster } = this.#options;
    const subjects = busSubjects(cluster);
    for (const node of peers) {
      bus.subscribe(subjects.raft(node), (payload) => this.#take(node, decodeRaftPacket(payload)));
      bus.subscribe(subjects.executor(node), (payload, { reply }) =>
        reply?.(answerOf(node, payload)),
      );
    }
  }

  stop(): void {
    clearInterval(this.#leading);
  }

  /** Makes the emulated `node` the leader, and the real node a follower. */
  lead(node: NodeName, isIdleMode: () => boolean): void {
    const { packet, append } = this.#last!;
    const at = append.entries.at(-1);
    const place = {
      prevIndex: at?.index ?? append.prevIndex,
      prevTerm: at?.term ?? append.prevTerm,
    };
    const term = append.term + 1;
    let round = 0;
    this.#leading = setInterval(() => {
      if (round > 0 && isIdleMode()) return;
      round += 1;
      const heartbeat = { kind: "append", term, ...place, entries: [], round } as const;
      const { real: to } = this.#options;
      this.#say(node, packet, { ...heartbeat, from: node, to, commit: place.prevIndex });
    }, HEARTBEAT_MS);
  }

  #take(node: NodeName, packet: Packet): void {
    if (packet.kind === "hello") return this.#greet(node, packet);
    if (packet.kind !== "raft") return;
    const { message } = packet;
    const head = { from: node, to: message.from, term: message.term };
    if (message.kind === "preVote" || message.kind === "vote")
      return this.#say(node, packet, { ...head, kind: `${message.kind}Reply`, granted: true });
    if (message.kind !== "append" || this.#leading !== undefined) return;
    this.#last = { packet, append: message };
    const { prevIndex, entries, round } = message;
    const index = prevIndex + entries.length;
    this.#say(node, packet, { ...head, kind: "appendReply", accepted: true, index, round });
  }

  #greet(node: NodeName, { hello, ...head }: Extract<Packet, { kind: "hello" }>): void {
    if (hello.initialised) return;
    const own = { ...hello, node, storeId: storeOf(node) };
    this.#send({ ...headOf(node, head), kind: "hello", hello: own });
  }

  #say(node: NodeName, received: Packet, message: Message): void {
    this.#send({ ...headOf(node, received), kind: "raft", message });
  }

  #send(packet: Packet): void {
    const { bus, cluster, real } = this.#options;
    bus.publish(busSubjects(cluster).raft(real), encodeRaftPacket(packet));
  }
}

function headOf(
  node: NodeName,
  {
    clusterId,
    featureLevel = FEATURE_LEVEL,
    changedAt,
  }: Pick<Packet, "clusterId" | "featureLevel" | "changedAt">,
): Pick<Packet, "clusterId" | "featureLevel" | "changedAt" | "storeId"> {
  const storeId = storeOf(node);
  return { clusterId, featureLevel, storeId, ...(changedAt === undefined ? {} : { changedAt }) };
}

function storeOf(node: NodeName): string {
  return `store-${node}`;
}

/** Returns the reply of an idle executor. */
function answerOf(node: NodeName, payload: Uint8Array): Uint8Array {
  const request = decodeExecutorRequest(payload);
  if (request.kind === "look") {
    const answers = request.operations.map(({ transitionKey, resource }) => ({
      transitionKey,
      resource,
      rc: OCF_EXIT.notRunning,
      execMs: 0,
    }));
    return encodeExecutorReply({ kind: "looked", answers });
  }
  if (request.kind !== "claim") return encodeExecutorReply({ kind: "accepted", sequence: 0 });
  const { authority } = request;
  const who = { node, bootId: bootIdOf(node), session: sessionOf(node) };
  return encodeExecutorReply({ kind: "claimed", ...who, authority, history: [], inFlight: [] });
}
