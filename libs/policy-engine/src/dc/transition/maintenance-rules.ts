/**
 * Notices the end of a maintenance that a rule decides, such as a weekly window. The log shows no
 * change then, so only the DC can make the probes due. An instance lasts for one leadership term.
 */
import { type Cib, configurationOf } from "@quorate/cib";
import type { NodeName, ResourceId, WallMs } from "@quorate/core";
import { type Rechecks, maintenanceSettings } from "@quorate/replica";
import { readState } from "@quorate/scheduler";
import { withRechecks } from "../../snapshot/with-rechecks.ts";

interface Unmanaged {
  readonly primitives: ReadonlySet<ResourceId>;
  readonly nodes: ReadonlySet<NodeName>;
}

export class MaintenanceRules {
  readonly #rechecks: Rechecks = { primitives: new Map(), nodes: new Map() };
  /** Null before the term's first decision. */
  #unmanaged: Unmanaged | null = null;

  /** Call before every scheduler run. `transition` is the last one that has begun. */
  withDueProbes(input: Cib, transition: number, wallMs: WallMs): Cib {
    const settings = maintenanceSettings(configurationOf(input.root));
    if (!settings.hasRules) {
      this.#unmanaged = { primitives: new Set(), nodes: new Set() };
      return withRechecks(input, this.#rechecks);
    }
    const { resources, nodes } = readState(input, wallMs);
    const unmanaged = {
      primitives: new Set(resources.filter((one) => !one.managed).map(({ configId }) => configId)),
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
        if (!unmanaged[kind].has(name)) this.#rechecks[kind].set(name, transition);
    this.#unmanaged = unmanaged;
    return withRechecks(input, this.#rechecks);
  }
}
