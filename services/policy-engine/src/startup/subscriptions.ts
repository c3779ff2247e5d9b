/** The bus subjects on which a policy engine receives messages. */
import type { EngineInput } from "@quorate/policy-engine";
import { busSubjects, reasonOf } from "@quorate/core";
import type { Bus, Logger, QuorateConfig } from "@quorate/runtime";
import { decodeExecutorReport } from "@quorate/wire";
import type { KeyExchange } from "../bus/key-exchange.ts";
import { readPeerPacket } from "../bus/peer-packet.ts";
import type { Preflight } from "../node/preflight.ts";

/** Subscribes to this node's subjects. A payload that cannot be decoded is logged and dropped. */
export function listen({
  config,
  bus,
  post,
  answerKeys,
  answerPreflight,
  log,
}: {
  config: QuorateConfig;
  bus: Bus;
  post: (input: EngineInput) => void;
  answerKeys: KeyExchange["answer"];
  answerPreflight: Preflight["answer"];
  log: Logger;
}): void {
  const subjects = busSubjects(config.cluster);
  bus.subscribe(subjects.raft(config.node), (payload) =>
    post({ kind: "packet", packet: readPeerPacket(payload) }),
  );
  bus.subscribe(subjects.policy(config.node), (payload) =>
    post({ kind: "executorReport", report: decodeExecutorReport(payload) }),
  );
  bus.subscribe(subjects.keys(config.node), (payload, { reply }) => {
    const refuse = (error: unknown): void =>
      log.warn({ why: reasonOf(error) }, "cannot answer a key request");
    answerKeys(payload).then((answer) => reply?.(answer), refuse);
  });
  bus.subscribe(subjects.preflight(config.node), (payload, { reply }) => {
    const refuse = (error: unknown): void =>
      log.warn({ why: reasonOf(error) }, "cannot answer a preflight request");
    answerPreflight(payload).then((answer) => reply?.(answer), refuse);
  });
  log.debug({ node: config.node }, "listening");
}
