/** Runs the executor loop with simulated agents and a simulated disk. */
import {
  type AgentPort,
  ExecutorLoop,
  type ExecutorPorts,
  type RunOutcome,
  type StoredRecord,
  createExecutorCore,
  recordedAuthority,
  isLook,
  isProbe,
  reportsReload,
} from "@quorate/executor";
import type { Machine } from "../machine.ts";
import type { Environment } from "../environment.ts";
import type { Process } from "./process.ts";
import { Writer } from "./disk-write-queue.ts";
import { simulateWatches } from "./watches.ts";

export interface ExecutorParts extends Pick<
  ExecutorPorts,
  "result" | "repeatEnd" | "progress" | "onCrash"
> {
  readonly node: Machine;
  readonly world: Environment;
  readonly process: Process;
  readonly session: string;
}

export interface SimExecutor {
  readonly loop: ExecutorLoop;
  /** True while results wait for others, to be reported together. */
  isGathering(): boolean;
  /** Kills the process. */
  end(): void;
}

/** The longest time that a killed agent takes to exit. */
const REAPED_MS = 50;
const STUCK_MS = 10_000;
const TIMED_OUT: RunOutcome = { status: "timeout", rc: 1, exitReason: "timed out" };

export function startExecutor({
  node,
  world,
  process,
  session,
  result,
  repeatEnd,
  progress,
  onCrash,
}: ExecutorParts): SimExecutor {
  const { name, bootId, disk } = node;
  const { checker, prng } = world;
  const writer = new Writer(process, disk, prng);
  const losesInput = (): boolean => world.mutated("executor-loses-input") && writer.isBusy;

  /**
   * Saves the executor's records, and passes any DC term and view in them to the checker. A stored
   * term and view count even if the executor dies before it answers the DC.
   */
  function save(records: readonly StoredRecord[]): null {
    disk.saveExecutor(records);
    for (const authority of records.map(recordedAuthority)) {
      if (authority !== null) checker.claimed(name, authority);
    }
    return null;
  }

  const core = createExecutorCore({
    node: name,
    bootId,
    session,
    config: { parallelMax: 8, membershipLossMs: 5_000 },
    stored: [...disk.executor].map(([key, value]) => ({ key, value })),
  });
  const loop = new ExecutorLoop(core, {
    timers: process.timers(() => node.time(), prng),
    log: node.log,
    store: {
      write(records, written) {
        const isHasty = world.mutated("executor-answers-early");
        writer.write(() => save(records), isHasty ? () => {} : written);
        if (isHasty) written(null);
      },
    },
    agents: agentsOf({ node, world, process, losesInput }),
    secrets: {
      read(name, onRead) {
        const value = disk.secretCopies.files.get(name)?.slice(0, -1) ?? disk.secrets.get(name);
        if (value !== undefined) world.secrets?.onRead(node, value);
        const why = `this node has no secret ${name}`;
        process.after(1, () =>
          onRead(value === undefined ? { ok: false, why } : { ok: true, value }),
        );
      },
    },
    ...(world.watches === false
      ? {}
      : { watches: simulateWatches(node.agents, process, prng, world.watches === true) }),
    report: (to, report) => world.sendReport(name, to, report),
    result: (found) => process.after(0.2, () => result(found)),
    repeatEnd: () => process.after(0.2, repeatEnd),
    progress,
    onCrash,
  });
  loop.start();
  return {
    loop,
    isGathering: () => core.isGathering,
    end() {
      loop.abandon();
      writer.end();
    },
  };
}

interface AgentParts extends Pick<ExecutorParts, "node" | "world" | "process"> {
  /** Returns true if the deliberate bug `executor-loses-input` should drop the current input. */
  readonly losesInput: () => boolean;
}

function agentsOf({ node, world, process, losesInput }: AgentParts): AgentPort {
  const { agents } = node;
  return {
    run(request, { onSpawned, onEnded }) {
      const { callId, session, secrets } = request;
      const parameters = { ...request.operation.parameters, ...secrets };
      const operation =
        secrets === undefined ? request.operation : { ...request.operation, parameters };
      world.checker.spawned(node, request);
      world.secrets?.onCall(node, operation);
      world.tolerance.spawned(node, operation);
      if (world.timesOut(node.name, operation)) {
        world.workload?.onHang(operation);
        let hasEnded = false;
        const end = (): void => {
          if (!hasEnded) onEnded(TIMED_OUT, false);
          hasEnded = true;
        };
        process.after(operation.timeoutMs, end);
        return { kill: () => process.after(0, end), mayBeLeft: () => false };
      }
      const key = `${session}/${request.recordedAs ?? callId}`;
      process.after(0, () => onSpawned(callId, "1"));
      const killAtOnce = (): void => {
        agents.kill(operation.resource, key);
        process.after(0, () => onEnded(TIMED_OUT, false));
      };
      const work = world.workload?.beginAgent(node, operation) ?? null;
      if (work !== null) {
        agents.perform({ key, operation }, work, (outcome) =>
          process.do(() => onEnded(outcome, false)),
        );
        return { kill: isLook(operation) ? killAtOnce : () => {}, mayBeLeft: () => false };
      }
      const fault = (): number | null => world.agentFault(operation);
      agents.run({ key, operation }, fault, (rc) => {
        world.checker.activity();
        process.do(() => {
          const { reload } = world;
          const cause = world.causeOf(operation);
          const outcome: RunOutcome = {
            status: "done",
            rc,
            exitReason: "",
            ...(cause && { cause }),
          };
          const canReload = reload !== undefined && reportsReload(operation, outcome);
          if (!losesInput()) onEnded(canReload ? { ...outcome, reload } : outcome, false);
        });
      });
      // Only probes, looks and stuck monitors need the kill. Other agents soon end by themselves
      const stuckAtMs = world.queue.nowMs + STUCK_MS;
      const kill = (): void => {
        if (isProbe(operation) || isLook(operation) || world.queue.nowMs >= stuckAtMs) killAtOnce();
      };
      return { kill, mayBeLeft: () => false };
    },
    reapLooks: (session) => agents.killAll(`${session}/`),
    /** Kills an agent that a previous executor process left running. */
    reap({ operation, session, callId }, onGone) {
      world.workload?.onInterrupted(node.name, operation);
      agents.kill(operation.resource, `${session}/${callId}`);
      process.after(world.prng.below(REAPED_MS), onGone);
    },
  };
}
