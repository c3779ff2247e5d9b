/**
 * The engine state that background tasks read, and the function with which they write to the log.
 */
import type { BootId, Log, NodeName, Time, Timers } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import type { RaftStatus } from "@quorate/raft";
import type { CommandOutcome } from "@quorate/replica";
import type { PlugRecorder } from "../device-checks/plug-recorder.ts";
import type { CarrierSource } from "../io/local-observations.ts";
import type { CommandDraft } from "../io/request-command.ts";
import type { RefusalSource } from "../problems/reported-holds.ts";

/** The error with which a submitted command failed, or null if the command was applied. */
export type SubmitError = CommandOutcome["error"];

export type { CommandDraft };

export interface TaskContext {
  readonly node: NodeName;
  readonly engine: RefusalSource & {
    /** Changes at a recovery. Null until this node's store belongs to a cluster. */
    readonly clusterUuid: string | null;
    readonly raftStatus: Pick<RaftStatus, "role" | "leader">;
    readonly connectedQuorum: boolean;
    readonly isInTransition?: boolean;
    readonly plugs?: Pick<PlugRecorder, "onRequest" | "onReply">;
    readonly report: MembershipReport | null;
    readonly setCarrierSource?: (source: CarrierSource) => void;
  };
  readonly timers: Timers;
  readonly log: Log;
  /**
   * Submits the command to the log under a new request id. `onDone` is called once, unless the
   * process exits first.
   */
  readonly submit: (command: CommandDraft, onDone: (error: SubmitError) => void) => void;
}

export function isDc({ node, engine }: TaskContext): boolean {
  const { connectedQuorum, raftStatus, replica } = engine;
  return connectedQuorum && raftStatus.role === "leader" && replica.view.dc === node;
}

/** Returns this node's boot if the log knows it as a member. Only members have attributes. */
export function memberBootId({ node, engine }: TaskContext): BootId | null {
  const { condition, bootId } = engine.replica.nodes.get(node) ?? {};
  return condition === "member" && bootId && bootId === engine.report?.bootId ? bootId : null;
}

export function timeOf({ timers }: TaskContext): Time {
  return { nowMs: timers.nowMs(), wallMs: timers.wallMs() };
}

/** Submits each command after the previous one was applied, and stops at the first error. */
export function submitInOrder(
  context: TaskContext,
  [first, ...rest]: readonly CommandDraft[],
  onDone: (error: SubmitError) => void,
): void {
  if (first === undefined) return onDone(null);
  context.submit(first, (error) =>
    error === null ? submitInOrder(context, rest, onDone) : onDone(error),
  );
}
