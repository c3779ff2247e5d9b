/**
 * On every node, slowly probes the resources that the node should not have, and reports the copies
 * that it finds. It asks only its own executor, so it neither needs the DC nor ends idle mode.
 */
import { type XmlElement, configurationOf, isTrue } from "@quorate/cib";
import { LOOK_LEVEL, type MonotonicMs, type ResourceId, type Steps } from "@quorate/core";
import {
  type ExecutorReply,
  type ExecutorRequest,
  LOOK_META,
  type LookAnswer,
  type Operation,
} from "@quorate/executor";
import type { Finding } from "@quorate/health";
import { OCF_EXIT } from "@quorate/ocf";
import { maintenanceSettings, nodeAttribute, transientAttribute } from "@quorate/replica";
import { OWN_PROBLEMS, readProblems } from "../problems/store-problems-in-attributes.ts";
import {
  lastCallId,
  patrolProbesInSteps,
  patrolStatus,
  strayCopyFinding,
} from "../problems/stray-copies.ts";
import { meansCopy, showsCopy } from "../resource-state/looks.ts";
import { ownDiskOf } from "../resource-state/disk-terms.ts";
import { PatrolSchedule, type PatrolTurn, ROUND_MS } from "./patrol-schedule.ts";
import { PatrolWatches, type WatchAppearances } from "./patrol-watches.ts";
import type { TaskContext } from "./task-context.ts";

export interface PatrolPorts {
  /** Asks this node's executor. `onReply` is not called if the request fails. */
  readonly look: (
    request: Extract<ExecutorRequest, { kind: "look" }>,
    onReply: (reply: ExecutorReply) => void,
  ) => void;
  readonly watch?: WatchAppearances;
}

/** The CPU time that one request takes in the policy-engine and the executor. */
const REQUEST_COST_MS = 8;
/** How long after a probe's timeout its answer may still arrive. */
const ANSWER_GRACE_MS = 5_000;
const ABSENT_CODES: readonly number[] = [OCF_EXIT.notRunning, OCF_EXIT.notInstalled];

interface Reading {
  readonly configuration: XmlElement;
  readonly atMs: MonotonicMs;
  readonly probes: ReadonlyMap<ResourceId, Operation>;
}

interface FoundCopy {
  /** Null if a previous process has found it. */
  readonly rc: number | null;
  /** The cluster's last call there at that time. A later one overrules the patrol. */
  readonly callId: string;
  finding: Finding;
}

interface Probe {
  readonly turn: PatrolTurn;
  readonly operation: Operation;
  readonly sinceMs: MonotonicMs;
  requests: number;
}

export class Patrol {
  readonly #context: TaskContext;
  readonly #ports: PatrolPorts;
  readonly #schedule: PatrolSchedule;
  readonly #watches: PatrolWatches;
  readonly #running = new Set<Probe>();
  readonly #copies = new Map<ResourceId, FoundCopy>();
  #reading: Reading | null = null;
  #isReading = false;
  #wasStandby = false;
  #wantsSweep = false;
  #probeCount = 0;
  #isStopped = false;

  constructor(context: TaskContext, ports: PatrolPorts) {
    this.#context = context;
    this.#ports = ports;
    this.#schedule = new PatrolSchedule(context.timers.nowMs());
    this.#watches = new PatrolWatches(ports.watch ?? (() => {}), (resource) =>
      this.#schedule.suspect(resource, context.timers.nowMs()),
    );
  }

  get findings(): readonly Finding[] {
    return [...this.#copies.values()].map(({ finding }) => finding);
  }

  tick(): void {
    const { node, engine } = this.#context;
    if (engine.replica.featureLevel < LOOK_LEVEL) return;
    const isStandby = isTrue(nodeAttribute(engine.replica.cib, node, "standby"));
    this.#wantsSweep ||= this.#wasStandby && !isStandby;
    this.#wasStandby = isStandby;
    if (this.#probeCount === 0) this.#inheritCopies();
    for (const probe of this.#running) this.#askAgain(probe);
    this.#advance();
  }

  stop(): void {
    this.#isStopped = true;
  }

  get #mayProbe(): boolean {
    const { node, engine } = this.#context;
    const isMember = engine.replica.nodes.get(node)?.condition === "member";
    return isMember && engine.connectedQuorum && !this.#isStopped;
  }

  /** A restart of the policy-engine must not end a condition. */
  #inheritCopies(): void {
    const { node, engine } = this.#context;
    if (engine.replica.nodes.get(node)?.bootId !== engine.report?.bootId) return;
    for (const finding of readProblems(transientAttribute(engine.replica.cib, node, OWN_PROBLEMS)))
      if (finding.kind === "stray-copy") this.#noteCopy(finding.resource!, null, finding);
  }

  #advance(): void {
    const { node, engine, timers } = this.#context;
    const nowMs = timers.nowMs();
    const hasWork = this.#wantsSweep || this.#copies.size > 0 || !this.#schedule.isPaused(nowMs);
    const probes = hasWork && this.#mayProbe ? this.#currentProbes() : null;
    if (probes === null) return;
    this.#judgeCopies(probes);
    if (this.#wantsSweep) this.#schedule.sweep(probes.keys());
    this.#wantsSweep = false;
    const resources = {
      all: () => probes.keys(),
      wanted: (id: ResourceId) =>
        probes.has(id) && patrolStatus(engine.replica, node, id) === "absent",
    };
    for (let turn; (turn = this.#schedule.next(resources, nowMs)) !== null;) {
      this.#probeCount += 1;
      const probe = probes.get(turn.resource)!;
      const transitionKey = `${this.#probeCount}:0:${probe.targetRc}:patrol`;
      const meta = { ...probe.meta, ...ownDiskOf(engine.replica, probe), [LOOK_META]: "patrol" };
      const operation = { ...probe, transitionKey, meta };
      const begun = { turn, operation, sinceMs: nowMs, requests: 0 };
      this.#running.add(begun);
      this.#ask(begun);
    }
  }

  /** Follows the cluster's state, which may explain a copy, or make it a second one. */
  #judgeCopies(probes: Reading["probes"]): void {
    const { node, engine, timers } = this.#context;
    for (const [resource, copy] of this.#copies) {
      const probe = probes.get(resource);
      const status = patrolStatus(engine.replica, node, resource);
      const isOverruled = lastCallId(engine.replica, node, resource) !== copy.callId;
      if (probe === undefined || status === "exempt" || isOverruled) {
        this.#copies.delete(resource);
        continue;
      }
      if (status === "absent" && copy.rc !== null)
        copy.finding = strayCopyFinding(engine.replica, node, probe, copy.rc);
      this.#schedule.recheck(resource, timers.nowMs());
    }
  }

  #ask(probe: Probe): void {
    probe.requests += 1;
    this.#ports.look({ kind: "look", operations: [probe.operation] }, (reply) => {
      const answer = reply.kind === "looked" ? reply.answers[0] : undefined;
      if (answer === undefined || !this.#running.has(probe)) return;
      this.#end(probe, answer.execMs);
      this.#onAnswer(probe.operation, answer);
      if (probe.turn.queue === "sweep") this.#advance();
    });
  }

  #askAgain(probe: Probe): void {
    const { node, engine, timers } = this.#context;
    const { resource, timeoutMs } = probe.operation;
    const waitedMs = timers.nowMs() - probe.sinceMs;
    const isWanted = this.#mayProbe && patrolStatus(engine.replica, node, resource) === "absent";
    if (isWanted && waitedMs < timeoutMs + ANSWER_GRACE_MS) this.#ask(probe);
    // Without an answer, the agent has probably never run
    else this.#end(probe, 0);
  }

  #end(probe: Probe, execMs: number): void {
    this.#running.delete(probe);
    const costMs = execMs + probe.requests * REQUEST_COST_MS;
    this.#schedule.end(probe.turn, costMs, this.#context.timers.nowMs());
  }

  #onAnswer(probe: Operation, { resource, rc }: LookAnswer): void {
    const { node, engine } = this.#context;
    const { replica } = engine;
    // An error does not show that a copy has gone
    if (rc === null || !(ABSENT_CODES.includes(rc) || meansCopy(rc))) return;
    if (!showsCopy(replica, node, probe, rc)) this.#copies.delete(resource);
    else if (patrolStatus(replica, node, resource) === "absent")
      this.#noteCopy(resource, rc, strayCopyFinding(replica, node, probe, rc));
  }

  #noteCopy(resource: ResourceId, rc: number | null, finding: Finding): void {
    const { node, engine } = this.#context;
    this.#copies.set(resource, { rc, finding, callId: lastCallId(engine.replica, node, resource) });
  }

  /** Returns null while the configuration is being read. */
  #currentProbes(): Reading["probes"] | null {
    const { node, engine, timers } = this.#context;
    if (this.#isReading) return null;
    const configuration = configurationOf(engine.replica.cib.root);
    const atMs = timers.nowMs();
    // A rule may begin or end a maintenance at any time
    const maxAgeMs = maintenanceSettings(configuration).hasRules ? ROUND_MS : Infinity;
    const known = this.#reading;
    if (known?.configuration === configuration && atMs - known.atMs < maxAgeMs) return known.probes;
    this.#isReading = true;
    this.#read(patrolProbesInSteps(engine.replica, node, timers.wallMs()), { configuration, atMs });
    return null;
  }

  /** Leaves a turn to the policy loop before each slice. */
  #read(steps: Steps<Reading["probes"]>, basis: Omit<Reading, "probes">, spentMs = 0): void {
    const { timers } = this.#context;
    timers.after(0, () => {
      if (this.#isStopped) return;
      const beganMs = timers.nowMs();
      const step = steps.next();
      const costMs = spentMs + timers.nowMs() - beganMs;
      if (step.done !== true) return this.#read(steps, basis, costMs);
      this.#isReading = false;
      this.#reading = { ...basis, probes: step.value };
      this.#watches.update(step.value.values());
      this.#advance();
      // Only now, so that frequent changes of the configuration leave time for a probe
      this.#schedule.charge("round", costMs, timers.nowMs());
    });
  }
}
