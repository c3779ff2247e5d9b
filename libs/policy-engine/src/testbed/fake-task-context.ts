/** A context for testing background tasks: submitted commands are applied at once. */
import type { NodeName } from "@quorate/core";
import { type Command, type CommandOutcome, type Replica, applyCommand } from "@quorate/replica";
import type { TaskContext } from "../background/task-context.ts";

export interface FakeTaskOptions {
  readonly node: NodeName;
  /** The replica's view determines which node is the leader. */
  readonly replica: Replica;
  readonly clock: { readonly nowMs: number };
  readonly onApplied?: (command: Command, outcome: CommandOutcome) => void;
}

const ignore = (): void => {};

export function fakeTaskContext({ node, replica, clock, onApplied }: FakeTaskOptions): TaskContext {
  return {
    node,
    engine: {
      replica,
      clusterUuid: "test",
      connectedQuorum: true,
      report: null,
      get raftStatus() {
        const { dc } = replica.view;
        return { role: dc === node ? "leader" : "follower", leader: dc } as const;
      },
    },
    timers: {
      nowMs: () => clock.nowMs,
      wallMs: () => 1_000_000 + clock.nowMs,
      after: () => ignore,
      every: () => ignore,
    },
    log: { debug: ignore, info: ignore, warn: ignore, error: ignore },
    submit(draft, onDone) {
      const index = replica.applied + 1;
      const command = { ...draft, requestId: `r${index}` };
      const outcome = applyCommand(replica, index, command);
      onApplied?.(command, outcome);
      onDone(outcome.error);
    },
  };
}
