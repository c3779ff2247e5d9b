/**
 * An administrator who starts, resumes and aborts database runs while faults occur. After the
 * faults, the last run is resumed or aborted, and must then end without force.
 */
import type { BootId, NodeName, Prng } from "@quorate/core";
import { DEFAULT_RUN_OPTIONS, type HelperResult } from "@quorate/policy-engine";
import {
  type PlannedStep,
  type RollingRun,
  type RunChange,
  type Work,
  isOpenRun,
  nodesOfWork,
} from "@quorate/replica";
import { checkStopMarks } from "../checks/stop-marks.ts";
import { ModelSite, type ModelStep } from "../database/model-site.ts";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";
import type { Conduct } from "../world/database-helpers.ts";

const DATABASE = "db";
const LETTERS = "abcdefgh";
const STEP_TIMEOUT_MS = 5_000;
const MODEL_STEP_MS_MAX = 200;
const CHECK_MS = 100;
const CALLS_PER_CUT = 150;

interface Model {
  readonly site: ModelSite;
  /** The boot of each node that its model machine knows. */
  readonly boots: Map<NodeName, BootId>;
  /**
   * If true, the administrator only resumes the run, and its steps do not fail after that. Any
   * other creation has too many steps to complete.
   */
  readonly isPursued: boolean;
}

export class DatabaseOperator {
  readonly #world: World;
  readonly #prng: Prng;
  /** By the text of the job. */
  readonly #models = new Map<string, Model>();
  /** The action on a halted run after the faults. Null until then. */
  #ending: "resume" | "abort" | null = null;

  constructor(world: World, prng: Prng) {
    this.#world = world;
    this.#prng = prng;
    world.helpers.conduct = (node, order) => {
      const model = this.#models.get(order.job);
      const isSpared = model?.isPursued === true && node.engine!.replica.run!.resumes > 0;
      const mayFail = (): boolean => this.#ending === null && !isSpared;
      const conduct = this.#drawConduct(order.action, mayFail());
      if (model === undefined) return conduct;
      const isCut = (): boolean => mayFail() && prng.below(CALLS_PER_CUT) === 0;
      const finish = (): HelperResult => this.#perform(model, { ...order, node: node.name, isCut });
      const isHung = conduct.durationMs > STEP_TIMEOUT_MS;
      return { ...conduct, ...(!isHung && { durationMs: prng.below(MODEL_STEP_MS_MAX) }), finish };
    };
    this.#act();
    this.#check();
  }

  /** The unfinished work, or "" if there is none. */
  get task(): string {
    const run = this.#run;
    const { running } = this.#world.helpers;
    if (run !== null && isOpenRun(run))
      return `waits for a database run, which is ${run.state}: ${run.reason || run.turn?.activity}`;
    return running.length === 0 ? "" : `waits for the helper on ${running.join(", ")} to end`;
  }

  stop(): void {
    this.#ending = this.#prng.below(2) === 0 ? "resume" : "abort";
  }

  takeLateLeavers(): readonly SimNode[] {
    return [];
  }

  get #run(): RollingRun | null {
    const runs = [...this.#world.nodes.values()].flatMap(({ engine }) => engine?.replica.run ?? []);
    return runs.toSorted((a, b) => b.revision - a.revision)[0] ?? null;
  }

  #check(): void {
    for (const { engine } of this.#world.nodes.values()) if (engine) checkStopMarks(engine.replica);
    this.#world.queue.after(CHECK_MS, () => this.#check());
  }

  #act(): void {
    const { nodes, queue } = this.#world;
    const change = this.#nextChange();
    const node = nodes.get(this.#drawNode())!;
    if (change !== null) {
      const requestId = `database-${this.#world.nextNumber()}`;
      const about = { atMs: node.time().wallMs, requestId, by: "an administrator" };
      node.request(requestId, { kind: "rolling", change, ...about }, () => {});
    }
    queue.after(100 + this.#prng.below(1_200), () => this.#act());
  }

  #nextChange(): RunChange | null {
    const run = this.#run;
    if (run === null || !isOpenRun(run)) return this.#ending === null ? this.#start() : null;
    const order = { kind: "control", run: run.id } as const;
    const isHalted = run.state === "halted";
    if (this.#ending !== null) return isHalted ? { ...order, control: this.#ending } : null;
    if (this.#models.get(run.work?.job ?? "")?.isPursued)
      return isHalted ? { ...order, control: "resume" } : null;
    const draw = this.#prng.below(isHalted ? 6 : 30);
    if (draw < 3) return { ...order, control: "abort", isForced: draw === 0 };
    return draw < 6 ? { ...order, control: "resume" } : null;
  }

  #start(): RunChange {
    const isReal = this.#world.names.length > 1 && this.#prng.below(2) === 0;
    const work = isReal ? this.#planCreation() : this.#drawWork();
    const nodes = nodesOfWork(work);
    return { kind: "start", runKind: "database", options: DEFAULT_RUN_OPTIONS, nodes, work };
  }

  /** Plans the real steps of `quorate database create`, for model machines. */
  #planCreation(): Work {
    const { names, nodes } = this.#world;
    const first = this.#prng.below(names.length);
    const origin = this.#prng.below(2) === 0 ? "new" : "adopted";
    const order = [...names.slice(first), ...names.slice(0, first)];
    const site = new ModelSite(order, origin, String(this.#models.size));
    const boots = new Map(names.map((name) => [name, nodes.get(name)!.bootId]));
    this.#models.set(site.work.job, { site, boots, isPursued: this.#prng.below(2) === 0 });
    const hasten = (step: PlannedStep): PlannedStep => ({ ...step, timeoutMs: STEP_TIMEOUT_MS });
    return { ...site.work, steps: site.work.steps.map(hasten), undo: site.work.undo.map(hasten) };
  }

  /** The model machines first catch up with the power cuts. */
  #perform({ site, boots }: Model, step: ModelStep): HelperResult {
    for (const [name, machine] of site.machines) {
      const { bootId } = this.#world.nodes.get(name)!;
      if (boots.get(name) !== bootId) machine.reboot();
      boots.set(name, bootId);
    }
    const result = site.perform(step);
    return result.outcome === "ok"
      ? { outcome: "ok", detail: result.text, facts: result.facts }
      : { outcome: "failed", detail: result.text, facts: {} };
  }

  #drawWork(): Work {
    const prng = this.#prng;
    const stepsOf = (prefix: string, length: number): PlannedStep[] =>
      Array.from({ length }, (_, at) => ({
        node: this.#drawNode(),
        action: `${prefix}-${LETTERS[at]}`,
        text: `working on ${prefix} ${at}`,
        resumeFrom: Math.max(0, at - prng.below(3)),
        stopsCopy: prng.below(prefix === "step" ? 2 : 6) === 0,
        timeoutMs: STEP_TIMEOUT_MS,
      }));
    return {
      database: DATABASE,
      verb: "create",
      job: "{}",
      needs: prng.below(3) === 0 ? [] : this.#world.names,
      steps: stepsOf("step", 1 + prng.below(LETTERS.length)),
      undo: stepsOf("undo", prng.below(4)),
    };
  }

  #drawNode(): NodeName {
    const { names } = this.#world;
    return names[this.#prng.below(names.length)]!;
  }

  #drawConduct(action: string, mayFail: boolean): Conduct {
    const prng = this.#prng;
    const draw = mayFail ? prng.below(20) : Infinity;
    const outcome = draw < 2 ? "failed" : "ok";
    const usualMs = prng.below(prng.below(3) === 0 ? 4_000 : 400);
    return {
      durationMs: draw === 2 ? 4 * STEP_TIMEOUT_MS : usualMs,
      dyingMs: prng.below(prng.below(3) === 0 ? 6_000 : 200),
      finish: () => ({ outcome, detail: `${action} is ${outcome}`, facts: { [action]: "done" } }),
    };
  }
}
