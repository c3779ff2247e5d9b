/** Performs the engine's effects other than writing to disk. Nothing here waits: answers come back as inputs. */
import type { EngineEffect, EngineInput } from "@quorate/controller";
import { type BusSubjects, type NodeName, reasonOf } from "@quorate/core";
import type { FenceReply, FenceRequest } from "@quorate/fencing";
import type { Snapshot } from "@quorate/raft";
import type { Bus, Logger, QuorateConfig } from "@quorate/runtime";
import {
  decodeExecutorReply,
  decodeFenceReply,
  encodeExecutorRequest,
  encodeFenceRequest,
  encodeRaftPacket,
} from "@quorate/wire";
import type { Detours } from "./detours.ts";
import type { Neighbours } from "./neighbours.ts";
import type { Outbox } from "./outbox.ts";
import type { Requests } from "./requests.ts";
import type { RosterKeeper } from "./roster-keeper.ts";
import type { SchedulerDesk } from "./scheduler-desk.ts";

export interface PerformerOptions {
  readonly config: QuorateConfig;
  readonly log: Logger;
  readonly bus: Bus;
  readonly detours: Pick<Detours, "busTo">;
  readonly subjects: BusSubjects;
  readonly scheduler: SchedulerDesk;
  readonly neighbours: Neighbours;
  readonly requests: Requests;
  readonly outbox: Outbox;
  readonly roster: RosterKeeper;
  /** This node may have found the cluster, or lost it. */
  readonly onStanding: () => void;
  /** Last entry of the log that was there at the start: events up to it were told by a former life. */
  readonly restoredIndex: number;
  readonly post: (input: EngineInput) => void;
  /** This life of the policy-engine is over. */
  readonly beginAgain: () => void;
  /** Absent: this node cannot end itself. */
  readonly reboot?: () => Promise<void>;
  /** Answers with input `snapshotDone`. */
  readonly keepSnapshot: (snapshot: Snapshot) => void;
}

type Effect = Exclude<EngineEffect, { readonly kind: "persist" }>;
type Of<K extends Effect["kind"]> = Extract<Effect, { readonly kind: K }>;

/** Beyond the gateway's own budget, before the request itself counts as lost. */
const FENCE_SLACK_MS = 1_000;

export function createPerformer(options: PerformerOptions): { perform(effect: Effect): void } {
  return { perform: (effect) => perform(options, effect) };
}

function perform(options: PerformerOptions, effect: Effect): void {
  const { bus, subjects, log } = options;
  switch (effect.kind) {
    case "send":
      bus.publish(subjects.raft(effect.to), encodeRaftPacket(effect.packet));
      return;
    case "answer":
      options.requests.answer(effect.answer);
      return;
    case "events":
      for (const { type, message, index } of effect.events) {
        log[index <= options.restoredIndex ? "debug" : "info"]({ event: type, index }, message);
      }
      options.outbox.publish(effect.events);
      return;
    case "seed":
      options.neighbours.seed(effect.members);
      return;
    case "roster":
      options.roster.tell({ names: effect.names, learners: effect.learners });
      return;
    case "snapshot":
      options.keepSnapshot(effect.snapshot);
      return;
    case "beginAgain":
      options.beginAgain();
      return;
    case "raftStatus":
      log.info(
        { role: effect.status.role, term: effect.status.term, leader: effect.status.leader ?? "" },
        "raft",
      );
      options.onStanding();
      return;
    case "executorRequest":
      void askExecutor(options, effect);
      return;
    case "fenceRequest":
      void askGateway(options, effect.gateway, effect.request).then((reply) => {
        options.post({ kind: "fenceReply", reply });
      });
      return;
    case "rebootMachine":
      void reboot(options, effect.why);
      return;
    case "schedule":
      log.debug({ request: effect.token }, "scheduler asked");
      options.scheduler.ask(effect.token, effect.cib, effect.wallMs, effect.about ?? null);
      return;
    case "executeLocal":
      options.neighbours.executeLocal(effect.operation);
      return;
    case "log":
      log[effect.level](effect.fields, effect.message);
      return;
  }
}

/** Never rejects: the engine asks again. */
async function reboot({ log, reboot: act }: PerformerOptions, why: string): Promise<void> {
  log.error({ why }, "this machine is rebooted");
  try {
    if (act === undefined) throw new Error("there is no way to do it");
    await act();
  } catch (error) {
    log.error({ why: reasonOf(error) }, "this machine was NOT rebooted");
  }
}

async function askExecutor(
  { detours, subjects, log, post }: PerformerOptions,
  { node, token, request, timeoutMs }: Of<"executorRequest">,
): Promise<void> {
  try {
    const reply = decodeExecutorReply(
      await detours
        .busTo(node)
        .request(subjects.executor(node), encodeExecutorRequest(request), timeoutMs),
    );
    post({ kind: "executorReply", node, token, reply });
  } catch (error) {
    log.debug({ node, request: request.kind, why: reasonOf(error) }, "executor did not answer"); // the DC repeats it and counts the silence
  }
}

/** Never rejects. */
export async function askGateway(
  { detours, subjects, log }: Pick<PerformerOptions, "detours" | "subjects" | "log">,
  gateway: NodeName,
  request: FenceRequest,
): Promise<FenceReply> {
  const { fenceId, target, timeoutMs } = request;
  try {
    const bus = detours.busTo(gateway);
    const asked = encodeFenceRequest(request);
    return decodeFenceReply(
      await bus.request(subjects.fencing(gateway), asked, timeoutMs + FENCE_SLACK_MS),
    );
  } catch (error) {
    const why = reasonOf(error);
    log.warn({ gateway, node: target, why }, "fencing-gateway did not answer");
    // Whether the request reached it is not known: a connection that broke tells no more than silence.
    const detail = `fencing-gateway on ${gateway}: ${why}`;
    const nothing = { device: null, powered: null, targets: [], elapsedMs: 0 };
    return { fenceId, outcome: "unknown", detail, ...nothing };
  }
}
