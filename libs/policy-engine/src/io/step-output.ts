/** Collects the output of one engine step, in order: effects for the loop, and inputs for Raft. */
import type { LogIndex, NodeName } from "@quorate/core";
import type { Input as RaftInput } from "@quorate/raft";
import type { EngineEffect } from "./engine-io.ts";
import type { Packet } from "./packet.ts";
import type { CommandOutcome } from "@quorate/replica";

type Level = Extract<EngineEffect, { readonly kind: "log" }>["level"];

export class StepOutput {
  #effects: EngineEffect[] = [];
  #raftInputs: RaftInput[] = [];

  get hasRaftInputs(): boolean {
    return this.#raftInputs.length > 0;
  }

  /** True while a peer's message is queued for Raft. */
  get hasRaftMessages(): boolean {
    return this.#raftInputs.some(({ kind }) => kind === "message");
  }

  /** True while a change of the member list is queued for Raft. */
  get isChangingMembers(): boolean {
    return this.#raftInputs.some(({ kind }) => kind === "members");
  }

  effect(effect: EngineEffect): void {
    this.#effects.push(effect);
  }

  log(level: Level, message: string, fields: Readonly<Record<string, string | number>> = {}): void {
    this.#effects.push({ kind: "log", level, message, fields });
  }

  send(to: NodeName, packet: Packet): void {
    this.#effects.push({ kind: "send", to, packet });
  }

  answer(requestId: string, outcome: CommandOutcome): void {
    this.#effects.push({ kind: "answer", answer: { requestId, outcome } });
  }

  done(requestId: string, index: LogIndex): void {
    this.answer(requestId, { index, error: null, events: [] });
  }

  refuse(requestId: string, error: NonNullable<CommandOutcome["error"]>): void {
    this.answer(requestId, { index: 0, error, events: [] });
  }

  raft(input: RaftInput): void {
    this.#raftInputs.push(input);
  }

  /** Queues an input ahead of all other Raft inputs. */
  raftFirst(input: RaftInput): void {
    this.#raftInputs.unshift(input);
  }

  takeRaftInputs(): readonly RaftInput[] {
    const inputs = this.#raftInputs;
    this.#raftInputs = [];
    return inputs;
  }

  takeEffects(): readonly EngineEffect[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }
}
