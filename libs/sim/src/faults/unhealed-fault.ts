/**
 * One lasting fault of the failure matrix, which begins among the random faults and stays when they
 * end. The run is then judged as a user would judge it, and only afterwards is the fault repaired.
 */
import type { Prng } from "@quorate/core";
import { attend } from "../checks/converge.ts";
import { convergenceMs } from "../checks/deadlines.ts";
import { boundMs, settlingBound } from "../matrix/expectation.ts";
import { type Repair, injectLastingFault } from "../matrix/inject-fault.ts";
import { Judge, type Standing } from "../matrix/judge.ts";
import { FAULTS, FAULT_IDS, type FaultId, type ShapeId, canOccur } from "../matrix/table.ts";
import { User } from "../matrix/user.ts";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";
import { keepsFailures } from "../world/cluster-options.ts";

const STEP_MS = 500;
/**
 * How long a standing must last. An alarm may only precede a recovery, so it must outlast the race
 * delay of two nodes and a fencing.
 */
const STEADY_MS: Readonly<Record<Standing, number>> = {
  served: 2_000,
  alarmed: 20_000,
  down: Infinity,
};

export class UnhealedFault {
  readonly #world: World;
  readonly #prng: Prng;
  readonly #fault: FaultId;
  readonly #node: SimNode;
  readonly #user: User;
  #repair: Repair = () => {};

  /** Schedules the fault within `withinMs`. If `fault` is null, one is drawn. */
  constructor(
    world: World,
    prng: Prng,
    { fault, withinMs }: { readonly fault: FaultId | null; readonly withinMs: number },
  ) {
    this.#world = world;
    this.#prng = prng;
    const shape = shapeOf(world);
    const possible = FAULT_IDS.filter((id) => canOccur({ fault: id, shape, victim: "active" }));
    // Two thirds of the table are faults of single programs, which get half of the draws
    const isOfProgram = prng.below(2) === 0;
    const drawn = possible.filter((id) => /-(dead|hung|crash-looping)$/.test(id) === isOfProgram);
    this.#fault = fault ?? drawn[prng.below(drawn.length)]!;
    this.#node = world.nodes.get(world.names[prng.below(world.names.length)]!)!;
    this.#user = new User(world);
    world.queue.after(prng.below(withinMs), () => {
      world.checker.lastinglyFaulty = this.#node.name;
      this.#repair = injectLastingFault(world, { fault: this.#fault, node: this.#node.name });
    });
  }

  /**
   * Call when the other faults have ended. The service must come back, and again after a crash, or
   * a recipient must have an alarm with a remedy.
   * @throws Violation
   */
  judge(): Standing {
    const world = this.#world;
    const services = Array.from({ length: world.groups }, (_, group) => `g${group}-fs`);
    const acceptsAlarm = this.#mayNeedOperator;
    // The other faults may still get any node fenced. Invariant 8 protects the healthy ones
    const terms = { services, promotables: [], acceptsAlarm, mayBeOff: world.names };
    const judge = new Judge({ ...terms, onlyOneOff: false }, this.#look());
    const calmAtMs = world.queue.nowMs + convergenceMs(world);
    const first = this.#await(judge, calmAtMs);
    if (first !== "served") return first;
    const running = services.filter((id) => this.#node.active.has(id));
    const crashed = running[0] ?? services[this.#prng.below(services.length)]!;
    world.note(`${crashed} crashes`);
    for (const node of world.nodes.values()) if (!node.clock.isPaused) node.kill(crashed);
    return this.#await(judge, calmAtMs);
  }

  repair(): void {
    this.#world.note(`${this.#node.name} is repaired`);
    this.#repair();
    this.#world.checker.lastinglyFaulty = null;
  }

  /** Until `calmAtMs`, the cluster may still be busy with the other faults. */
  #await(judge: Judge, calmAtMs: number): Standing {
    const world = this.#world;
    const { queue } = world;
    judge.demandService(
      queue.nowMs,
      Math.round(Math.max(0, calmAtMs - queue.nowMs) + this.#boundMs),
    );
    let standing: Standing = "down";
    for (let sinceMs = queue.nowMs; queue.nowMs - sinceMs < STEADY_MS[standing];) {
      attend(world);
      world.run(queue.nowMs + STEP_MS);
      const seen = judge.observe(this.#look());
      if (seen !== standing) sinceMs = queue.nowMs;
      standing = seen;
    }
    world.note(`with the lasting fault: ${standing}`);
    return standing;
  }

  /** Invariant 2 has the exceptions for machines that a device has not really stopped. */
  #look(): ReturnType<User["look"]> {
    const { power } = this.#world;
    const view = this.#user.look();
    const connected = view.machines.filter(({ name }) => !power.isBlocked(name));
    const trusted = connected.filter(({ bootId }) => !power.liedAbout(bootId));
    // Such a machine still serves what runs nowhere else
    const machines = connected.map((machine) => {
      if (trusted.includes(machine)) return machine;
      const others = connected.slice(0, connected.indexOf(machine)).concat(trusted);
      const isSole = (id: string): boolean => !others.some(({ running }) => running.has(id));
      return { ...machine, running: new Set([...machine.running].filter(isSole)) };
    });
    return { ...view, machines };
  }

  /** False if a healthy majority can fence the node, and no option keeps a failed resource down. */
  get #mayNeedOperator(): boolean {
    const { names, watchdogs, power, nodes, options } = this.#world;
    if (names.length === 2 || FAULTS[this.#fault].needs === "fence-device") return true;
    if (watchdogs || power.plan.devices.some(({ unreachedFrom }) => unreachedFrom.size > 0))
      return true;
    const machines = [...nodes.values()];
    if (machines.some(({ listed }) => listed !== this.#world.initialNodes)) return true;
    return keepsFailures(options) || machines.some(({ bootId }) => power.liedAbout(bootId));
  }

  get #boundMs(): number {
    const { timing, pauseToleranceMs, watchdogModel, options } = this.#world;
    const bound = settlingBound({ fault: this.#fault, shape: shapeOf(this.#world) });
    const settings = { ...timing, pauseToleranceMs, watchdogTimeoutMs: watchdogModel.timeoutMs };
    return boundMs(bound, settings) + options.failureTimeoutMs + options.priorityFencingDelayMs;
  }
}

function shapeOf({ names, hasSbd, watchdogs }: World): ShapeId {
  if (names.length === 2) return hasSbd ? "two-sbd" : "two";
  return watchdogs ? "watchdog" : "three";
}
