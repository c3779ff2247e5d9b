/**
 * Notices the end of a maintenance that a rule decides, such as a weekly window. The log shows no
 * change then, so only the DC can make the probes due. An instance lasts for one leadership term.
 */
import { configurationOf } from "@quorate/cib";
import type { NodeName, ResourceId, WallMs } from "@quorate/core";
import { type Rechecks, type Replica, maintenanceSettings } from "@quorate/replica";
import { plannedState } from "../../planning/plan-transition.ts";
import { schedulerInput } from "../../snapshot/scheduler-input.ts";

interface Unmanaged {
  readonly primitives: ReadonlySet<ResourceId>;
  readonly nodes: ReadonlySet<NodeName>;
}

export class MaintenanceRules {
  readonly #rechecks: Omit<Rechecks, "departures"> = { primitives: new Map(), nodes: new Map() };
  /** Null before the term's first decision. */
  #unmanaged: Unmanaged | null = null;

  /** Call before every scheduler run. Adds the ends that rules caused to the ledger's note. */
  rechecks(replica: Replica, wallMs: WallMs): Rechecks {
    this.#update(replica, wallMs);
    const merged = (kind: keyof Unmanaged): Map<string, number> => {
      const all = new Map(replica.notes.rechecks[kind]);
      for (const [name, last] of this.#rechecks[kind])
        all.set(name, Math.max(last, all.get(name) ?? 0));
      return all;
    };
    return { ...replica.notes.rechecks, primitives: merged("primitives"), nodes: merged("nodes") };
  }

  #update(replica: Replica, wallMs: WallMs): void {
    const settings = maintenanceSettings(configurationOf(replica.cib.root));
    if (!settings.hasRules) {
      this.#unmanaged = { primitives: new Set(), nodes: new Set() };
      return;
    }
    const { resources, nodes } = plannedState(schedulerInput(replica), wallMs);
    const unmanaged = {
      primitives: new Set(
        resources.filter(({ managed }) => !managed).map(({ configId }) => configId),
      ),
      nodes: new Set(nodes.filter(({ maintenance }) => maintenance).map(({ name }) => name)),
    };
    // A window may have ended just before this term began
    const before = this.#unmanaged ?? {
      primitives: new Set([
        ...settings.primitives.keys(),
        ...resources.flatMap(({ configId, runningOn }) =>
          runningOn.some((node) => settings.nodes.has(node)) ? configId : [],
        ),
      ]),
      nodes: new Set(settings.nodes.keys()),
    };
    for (const kind of ["primitives", "nodes"] as const)
      for (const name of before[kind])
        if (!unmanaged[kind].has(name)) this.#rechecks[kind].set(name, replica.transition);
    this.#unmanaged = unmanaged;
  }
}
