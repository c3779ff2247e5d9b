/** Seeded sequences of administration and failures, on a configuration with one of everything. */
import { Prng } from "@quorate/core";
import {
  NODES,
  type Node,
  type Scenario,
  type Step,
  command,
  configure,
  crash,
  loseNode,
  order,
  scenario,
  startNode,
  stopNode,
  together,
} from "../scenario.ts";
import {
  cleanup,
  placed,
  preference,
  primitive,
  promotable,
  setMeta,
  setParameter,
  setTransient,
  standby,
} from "./phrases.ts";

const STEPS = 6;
const SITE = configure(
  primitive("@a"),
  primitive("@b", { meta: "migration-threshold=2" }),
  "group @g @a @b meta resource-stickiness=20",
  preference("@g"),
  placed("@vm", { meta: "allow-migrate=true" }),
  promotable("@db"),
);
const PRIMITIVES = ["@a", "@b", "@vm"];
const MOVABLE = ["@g", "@vm"];
const TOP = [...MOVABLE, "@db-clone"];

/** Draws steps, and remembers enough to undo earlier ones and to keep quorum. */
class Administrator {
  readonly #prng: Prng;
  readonly #undos: Step[] = [];
  #isNodeDown = false;
  #hasLostNode = false;

  constructor(seed: number) {
    this.#prng = new Prng(seed);
  }

  next(): Step {
    const undo = this.#prng.below(3) === 0 ? this.#undos.shift() : undefined;
    if (undo?.acts[0]?.kind === "node") this.#isNodeDown = false;
    return undo ?? this.#pick(this.#choices())();
  }

  #choices(): readonly (() => Step)[] {
    const [id, movable, top] = [this.#pick(PRIMITIVES), this.#pick(MOVABLE), this.#pick(TOP)];
    const node = this.#pick<Node>(this.#isNodeDown ? ["node2", "node3"] : NODES);
    const value = String(this.#prng.below(1_000));
    const toggle = (name: string, on: string, off: string) => () =>
      this.#undoable(setMeta(top, name, on), setMeta(top, name, off));
    return [
      () => crash(id),
      () => crash(id),
      () => crash("@db", node),
      () => together(order(id, "start", { exit: 1, node }), crash(id)),
      () => cleanup(top),
      () => setParameter(id, this.#pick(["fixed", "tunable"]), value),
      () => setTransient(node, "master-@db", value),
      () => this.#undoable(standby(node), standby(node, "off")),
      () =>
        this.#undoable(
          command(`crm_resource -r ${movable} --ban --node ${node}`),
          command(`crm_resource -r ${movable} --clear`),
        ),
      toggle("target-role", "Stopped", "Started"),
      toggle("maintenance", "true", "false"),
      ...(this.#hasLostNode ? [] : [() => this.#takeNodeDown()]),
    ];
  }

  #takeNodeDown(): Step {
    [this.#isNodeDown, this.#hasLostNode] = [true, true];
    const step = this.#prng.below(2) === 0 ? stopNode("node1") : loseNode("node1");
    return this.#undoable(step, startNode("node1"));
  }

  #undoable(step: Step, undo: Step): Step {
    this.#undos.push(undo);
    return step;
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[this.#prng.below(choices.length)]!;
  }
}

export function randomScenario(seed: number): Scenario {
  const administrator = new Administrator(seed);
  const steps = Array.from({ length: STEPS }, () => administrator.next());
  return scenario(`random-${seed}`, [SITE, ...steps], { dependent: [["a", "b"]] });
}
