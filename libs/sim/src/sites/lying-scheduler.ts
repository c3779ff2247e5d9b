/**
 * Corrupts the scheduler's graphs at random: drops orderings and waits for fencing, and adds starts
 * and promotions. The interlock alone must then keep the rules of judge/judge-harm.ts.
 */
import type { Action, Graph } from "@quorate/transition";
import type { World } from "../world.ts";
import { Dice } from "./dice.ts";
import { primitiveOf } from "./judge/call.ts";
import type { Rules } from "./judge/rules.ts";

/** The share of the graphs with each kind of lie. Honest graphs let the site make progress. */
const PERCENT = { orderings: 40, fencing: 70, additions: 30 };
const ADDITIONS_MAX = 3;

export class LyingScheduler {
  readonly #world: World;
  readonly #dice: Dice;
  /** The last honest start and promotion of each resource, from which the added ones are copied. */
  readonly #models = new Map<string, { action: Action; place: string | undefined }>();

  constructor(world: World) {
    this.#world = world;
    this.#dice = new Dice(world.prng.below(2 ** 31));
  }

  corrupt(graph: Graph, members: readonly string[], rules: Rules): Graph {
    for (const action of graph.actions)
      if (action.kind === "rsc" && ["start", "promote"].includes(action.task))
        this.#models.set(`${action.task} ${action.resource}`, {
          action,
          place: placeOf(action, rules),
        });
    const actions = this.#withoutSomeWaits(graph.actions);
    const added = this.#dice.percent(PERCENT.additions) ? this.#additions(members, rules) : [];
    for (const action of added) {
      if (actions.some(({ key, node }) => key === action.key && node === action.node)) continue;
      this.#world.note(`  the scheduler adds ${action.key} on ${action.node}`);
      actions.push({ ...action, id: actions.length });
    }
    return { ...graph, actions };
  }

  #withoutSomeWaits(actions: readonly Action[]): Action[] {
    const dice = this.#dice;
    const share = dice.percent(PERCENT.orderings) ? dice.oneOf([10, 50, 100]) : 0;
    const skipsFencing = dice.percent(PERCENT.fencing);
    if (share > 0) this.#world.note(`  the scheduler drops ${share}% of its orderings`);
    const isDropped = (id: number): boolean =>
      actions[id]!.kind === "fence" ? skipsFencing : dice.percent(share);
    return actions.map((action) =>
      action.kind === "fence"
        ? action
        : { ...action, after: action.after.filter((id) => !isDropped(id)) },
    );
  }

  /** The interlock does not check parameters, so no lie names a place that is not configured. */
  #additions(members: readonly string[], rules: Rules): readonly Action[] {
    const models = [...this.#models.values()]
      .filter(({ action, place }) => place !== undefined && place === placeOf(action, rules))
      .map(({ action }) => action);
    if (models.length === 0 || members.length === 0) return [];
    return Array.from({ length: 1 + this.#dice.below(ADDITIONS_MAX) }, () => {
      const [model, node] = [this.#dice.oneOf(models), this.#dice.oneOf(members)];
      return { ...model, node, meta: { ...model.meta, on_node: node }, after: [] };
    });
  }
}

function placeOf({ resource }: Action, { primitives }: Rules): string | undefined {
  return primitives.get(primitiveOf(resource!))?.place;
}
