/**
 * One run of the matrix: faults begin and never end, and then the service crashes. Once the cluster
 * has dealt with the faults, the service crashes again, which shows whether the cluster still works.
 */
import type { NodeName } from "@quorate/core";
import { Violation } from "../checks/violation.ts";
import type { Mutation } from "../faults/mutation.ts";
import type { World } from "../world.ts";
import type { Expectation } from "./expectation.ts";
import { injectLastingFault } from "./inject-fault.ts";
import { Judge, type Standing } from "./judge.ts";
import {
  PROMOTABLE,
  SERVICE,
  activeOf,
  createCluster,
  dcOf,
  settle,
  witnessOf,
} from "./matrix-cluster.ts";
import { FAULTS, FAULT_PARAMETERS, type FaultId, type ShapeId } from "./table.ts";
import { User } from "./user.ts";

/** `standby` and `second-standby` are neither active nor the DC. */
export type Role = "active" | "dc" | "standby" | "second-standby" | "witness";

export interface TrialFault {
  readonly fault: FaultId;
  readonly role: Role;
  /** The time since the previous fault. */
  readonly afterMs: number;
}

export interface Trial {
  /** The options of `npm run sim:matrix` that repeat this trial. */
  readonly name: string;
  readonly seed: number;
  readonly shape: ShapeId;
  readonly pauseToleranceMs: number;
  readonly isActiveDc: boolean;
  readonly faults: readonly TrialFault[];
  readonly acceptsAlarm: boolean;
  readonly mayBeOff: Expectation["mayBeOff"];
  /** The longest outage after each crash. */
  readonly withinMs: number;
  /** How long the cluster may take to fence the faulty nodes. */
  readonly settlesWithinMs: number;
}

export interface TrialResult<T = Trial> {
  readonly trial: T;
  /** Null if the trial passed. */
  readonly violation: string | null;
  /** For each crash, the time until the service answered for good, or until the alarm. */
  readonly outages: readonly { readonly lastedMs: number; readonly endedBy: Standing }[];
  readonly switchedOff: readonly NodeName[];
  readonly virtualMs: number;
  readonly notes: readonly string[];
}

const STEP_MS = 100;
/** How long nothing may change before the cluster counts as settled. */
const QUIET_MS = 15_000;
const FINAL_QUIET_MS = 2_000;

export function runTrial(
  trial: Trial,
  {
    mutation = null,
    keepsNotes = false,
  }: { mutation?: Mutation | null; keepsNotes?: boolean } = {},
): TrialResult {
  const cluster = { ...trial, mutation };
  const world = createCluster(cluster);
  world.keepsAllNotes = keepsNotes;
  let run: TrialRun | null = null;
  let violation: string | null = null;
  try {
    settle(world, cluster);
    run = new TrialRun(world, trial);
    run.play();
  } catch (error) {
    violation = violationOf(error);
  }
  return {
    trial,
    violation,
    outages: run?.outages ?? [],
    switchedOff: run?.judge.switchedOff ?? [],
    virtualMs: world.queue.nowMs,
    notes: keepsNotes ? world.notes : [],
  };
}

export function violationOf(error: unknown): string {
  const unexpected = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return error instanceof Violation ? error.message : `unexpected error: ${unexpected}`;
}

class TrialRun {
  readonly judge: Judge;
  readonly outages: TrialResult["outages"][number][] = [];
  readonly #world: World;
  readonly #trial: Trial;
  readonly #faults: readonly (TrialFault & { readonly node: NodeName })[];
  readonly #user: User;
  #standing: Standing = "served";
  #standingSinceMs = 0;
  /** The boot ids of the machines, and since when they have been the same. */
  #boots = "";
  #bootsSinceMs = 0;

  constructor(world: World, trial: Trial) {
    this.#world = world;
    this.#trial = trial;
    this.#user = new User(world);
    this.#faults = trial.faults.map((one) => ({ ...one, node: nodeIn(world, trial, one.role) }));
    const { acceptsAlarm, mayBeOff } = trial;
    const terms = {
      services: [SERVICE],
      promotables: [PROMOTABLE],
      acceptsAlarm,
      mayBeOff: { nobody: [], victim: this.#victims, either: world.names, all: world.names }[
        mayBeOff
      ],
      onlyOneOff: mayBeOff === "either",
    };
    this.judge = new Judge(terms, this.#user.look());
  }

  play(): void {
    const { queue } = this.#world;
    const { pauseToleranceMs, settlesWithinMs } = this.#trial;
    for (const fault of this.#faults) {
      this.#runFor(fault.afterMs);
      injectLastingFault(this.#world, fault, pauseToleranceMs);
    }
    this.#runFor(FAULT_PARAMETERS.crashDelayMs);
    const settledAtMs = queue.nowMs + settlesWithinMs;
    const isSettled = (): boolean => queue.nowMs >= settledAtMs || this.#areVictimsBack;
    const repeatedAtMs = queue.nowMs + this.#repeatsWithinMs;
    this.#crashService(() => queue.nowMs >= repeatedAtMs && isSettled());
    if (this.#standing === "served") this.#crashService(() => true);
  }

  /** A slowly flapping link must fail a second time, after its node has had time to rejoin. */
  get #repeatsWithinMs(): number {
    const { faults, pauseToleranceMs } = this.#trial;
    if (!faults.some(({ fault }) => fault === "link-flapping-slowly")) return 0;
    const { downMs, upMs } = FAULT_PARAMETERS.flappingSlowly;
    return 2 * (pauseToleranceMs + downMs) + upMs;
  }

  /** The nodes with a fault that may get them fenced. */
  get #victims(): readonly NodeName[] {
    const serious = this.#faults.filter(({ fault }) => FAULTS[fault].severity !== "tolerated");
    return serious.map(({ node }) => node);
  }

  /** True if every faulty node was fenced, and has been running again for a while. */
  get #areVictimsBack(): boolean {
    const { nodes, queue } = this.#world;
    if (queue.nowMs - this.#bootsSinceMs < QUIET_MS) return false;
    const { switchedOff } = this.judge;
    const isBack = (name: NodeName): boolean =>
      switchedOff.includes(name) && nodes.get(name)!.powered;
    return this.#victims.length > 0 && this.#victims.every(isBack);
  }

  #crashService(isSettled: () => boolean): void {
    const { queue, nodes } = this.#world;
    const crashedAtMs = queue.nowMs;
    this.#world.note(`${SERVICE} CRASHES`);
    for (const node of nodes.values()) if (!node.clock.isPaused) node.kill(SERVICE);
    this.judge.demandService(crashedAtMs, this.#trial.withinMs);
    const isOver = (): boolean =>
      this.#standing !== "down" && queue.nowMs - this.#standingSinceMs >= FINAL_QUIET_MS;
    do this.#step();
    while (!isOver() || !isSettled());
    const lastedMs = Math.max(0, Math.round(this.#standingSinceMs - crashedAtMs));
    this.outages.push({ lastedMs, endedBy: this.#standing });
  }

  #runFor(lastsMs: number): void {
    for (let passedMs = 0; passedMs < lastsMs; passedMs += STEP_MS) this.#step();
  }

  #step(): void {
    const world = this.#world;
    world.run(world.queue.nowMs + STEP_MS);
    const view = this.#user.look();
    const standing = this.judge.observe(view);
    if (standing !== this.#standing) {
      world.note(`JUDGE: ${standing}`);
      this.#standing = standing;
      this.#standingSinceMs = view.nowMs;
    }
    const boots = view.machines.map(({ bootId }) => bootId).join();
    if (boots !== this.#boots) this.#bootsSinceMs = view.nowMs;
    this.#boots = boots;
  }
}

function nodeIn(world: World, { shape }: Trial, role: Role): NodeName {
  const active = activeOf(world)!.name;
  const dc = dcOf(world)!.name;
  const witness = witnessOf(shape);
  const [standby, second] = world.names.filter((name) => ![active, dc, witness].includes(name));
  return { active, dc, standby, "second-standby": second, witness }[role]!;
}
