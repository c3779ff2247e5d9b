/**
 * An operator who starts, pauses, resumes and aborts rolling runs while faults occur. After the
 * faults, the last run is resumed until it completes, or is aborted.
 */
import type { Prng } from "@quorate/core";
import { DEFAULT_RUN_OPTIONS } from "@quorate/policy-engine";
import { type RollingRun, type RunChange, type RunControl, isOpenRun } from "@quorate/replica";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";

export class RollingOperator {
  readonly #world: World;
  readonly #prng: Prng;
  readonly #kind: RollingRun["kind"];
  /** The operator's action on an open run after the faults. Null until then. */
  #ending: RunControl | null = null;

  constructor(world: World, prng: Prng, kind: RollingRun["kind"] = "reboot") {
    this.#kind = kind;
    this.#world = world;
    this.#prng = prng;
    this.#act();
  }

  /** The unfinished work, or "" if there is none. */
  get task(): string {
    const run = this.#run;
    if (this.#quarantined.length > 0) return "waits for the end of a quarantine";
    if (run === null || !isOpenRun(run)) return "";
    const detail = run.reason || run.turn?.activity;
    return `waits for a rolling ${run.kind}, which is ${run.state}: ${detail}`;
  }

  stop(): void {
    // A drill may halt again after every resume, while some node cannot reach a device
    const { devices } = this.#world.power.plan;
    const mayHaltAgain =
      this.#kind === "drill" && devices.some(({ unreachedFrom }) => unreachedFrom.size > 0);
    this.#ending = this.#prng.below(2) === 0 && !mayHaltAgain ? "resume" : "abort";
    this.#world.rolling.failingHooks.clear();
    this.#world.rolling.unhealthy.clear();
  }

  /** Returns the nodes that obeyed, after their reboot, a request to leave that was stuck. */
  takeLateLeavers(): readonly SimNode[] {
    return [...this.#world.nodes.values()].filter(({ name, bootId, engine }) => {
      const known = engine?.replica.nodes.get(name);
      const hasLeft = known?.condition === "left" && known.bootId === bootId;
      return hasLeft && this.#world.rolling.wasRebooted(name);
    });
  }

  get #run(): RollingRun | null {
    const runs = [...this.#world.nodes.values()].flatMap(({ engine }) => engine?.replica.run ?? []);
    return runs.toSorted((a, b) => b.revision - a.revision)[0] ?? null;
  }

  /** A real failure during a drill looks like a swapped cable. */
  get #quarantined(): readonly string[] {
    const drills = [...this.#world.nodes.values()].flatMap(
      ({ engine }) => engine?.replica.drills ?? [],
    );
    return [...new Set(drills.flatMap(({ quarantine }) => quarantine.map(({ node }) => node)))];
  }

  #act(): void {
    const { names, nodes, queue } = this.#world;
    const change = this.#nextChange();
    const node = nodes.get(names[this.#prng.below(names.length)]!)!;
    const clear = { kind: "clear", nodes: this.#quarantined } as const;
    if (change !== null || clear.nodes.length > 0) {
      const requestId = `rolling-${this.#world.nextNumber()}`;
      const about = { atMs: node.time().wallMs, requestId, by: "an operator" };
      const command =
        change === null || clear.nodes.length > 0
          ? ({ kind: "drill", change: clear } as const)
          : ({ kind: "rolling", change } as const);
      node.request(requestId, { ...command, ...about }, () => {});
    }
    queue.after(200 + this.#prng.below(1_500), () => this.#act());
  }

  #nextChange(): RunChange | null {
    const run = this.#run;
    if (run === null || !isOpenRun(run)) return this.#ending === null ? this.#start() : null;
    const control = this.#ending ?? this.#drawControl(run);
    const isMoot = control === null || (control === "resume" && run.state === "running");
    return isMoot ? null : { kind: "control", run: run.id, control };
  }

  #drawControl({ state }: RollingRun): RunControl | null {
    const draw = this.#prng.below(20);
    if (state !== "running") return draw < 5 ? "abort" : "resume";
    return (["pause", "abort"] as const)[draw] ?? null;
  }

  #start(): RunChange {
    const { names, rolling } = this.#world;
    const prng = this.#prng;
    for (const nodes of [rolling.failingHooks, rolling.unhealthy, rolling.upToDate]) {
      nodes.clear();
      if (prng.below(8) === 0) nodes.add(names[prng.below(names.length)]!);
    }
    const options = {
      ...DEFAULT_RUN_OPTIONS,
      hook: prng.below(2) === 0 ? "apt" : "",
      ifNeeded: prng.below(3) === 0,
      settleMs: prng.below(500),
      timeoutMs: 5_000 + prng.below(20_000),
    };
    return { kind: "start", runKind: this.#kind, options, nodes: names };
  }
}
