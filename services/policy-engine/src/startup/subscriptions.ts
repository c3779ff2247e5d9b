/** The bus subjects on which a policy engine receives messages. */
import type { EngineInput } from "@quorate/policy-engine";
import { busSubjects, reasonOf } from "@quorate/core";
import type { Bus, Logger, QuorateConfig } from "@quorate/runtime";
import { decodeExecutorReport } from "@quorate/wire";
import type { CopyFilter } from "../bus/copy-filter.ts";
import type { KeyExchange } from "../bus/key-exchange.ts";
import type { NodeQueries } from "../bus/node-queries.ts";
import { readPeerPacket } from "../bus/peer-packet.ts";
import type { Preflight } from "../node/preflight.ts";

type Subscription = ReturnType<Bus["subscribe"]>;

/**
 * Subscribes to this node's subjects, and returns a function that unsubscribes. A payload that
 * cannot be decoded is logged and dropped.
 */
export function listen({
  config,
  bus,
  copies,
  post,
  answerKeys,
  answerPreflight,
  answerQuery,
  log,
}: {
  config: QuorateConfig;
  bus: Bus;
  /** Shared by all connections of this policy engine. */
  copies: CopyFilter;
  post: (input: EngineInput) => void;
  answerKeys: KeyExchange["answer"];
  answerPreflight: Preflight["answer"];
  answerQuery: NodeQueries["answer"];
  log: Logger;
}): () => void {
  const subjects = busSubjects(config.cluster);
  const raft = bus.subscribe(subjects.raft(config.node), (payload) => {
    if (!copies.isCopy(bus, payload)) post({ kind: "packet", packet: readPeerPacket(payload) });
  });
  const reports = bus.subscribe(subjects.policy(config.node), (payload) => {
    if (!copies.isCopy(bus, payload))
      post({ kind: "executorReport", report: decodeExecutorReport(payload) });
  });
  const serve = (subject: string, answer: NodeQueries["answer"], what: string): Subscription =>
    bus.subscribe(subject, (payload, { reply }) => {
      const refuse = (error: unknown): void =>
        log.warn({ why: reasonOf(error) }, `cannot answer ${what}`);
      answer(payload)
        .then((bytes) => reply?.(bytes))
        .catch(refuse);
    });
  const subscriptions = [
    raft,
    reports,
    serve(subjects.keys(config.node), answerKeys, "a key request"),
    serve(subjects.preflight(config.node), answerPreflight, "a preflight request"),
    serve(subjects.query(config.node), answerQuery, "a query"),
  ];
  log.debug({ node: config.node }, "listening");
  return () => subscriptions.forEach((one) => one.unsubscribe());
}
