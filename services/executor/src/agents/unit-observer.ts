/** Collects the states and surviving processes of a unit and its related units. */
import { assert } from "@quorate/core";
import {
  type Observation,
  type ObservedUnit,
  type UnitProcesses,
  type UnitScope,
  type UnitStatus,
  scopeOf,
  survivorsOf,
  widenScope,
} from "@quorate/ocf";

type Statuses = ReadonlyMap<string, UnitStatus>;

export interface ObserverPorts {
  /** Queries systemd. Rejects unless it reports the state of every unit. */
  readonly show: (units: readonly string[]) => Promise<Statuses>;
  readonly isResource: (unit: string) => boolean;
  readonly processes: (status: UnitStatus) => Promise<UnitProcesses>;
}

/** This unit has a job while the machine shuts down. */
const SHUTDOWN = "shutdown.target";
/** This unit has a job while the node leaves, at shutdown or because Quorate is stopped. */
const LEAVE = "quorate-leave.service";
/** How often one observation queries systemd to follow the relations between units. */
const QUERIES_MAX = 5;

/**
 * Serves one operation. It remembers related units and main processes, because systemd may unload a
 * unit as soon as it has stopped.
 */
export class UnitObserver {
  readonly #ports: ObserverPorts;
  readonly #mains = new Map<string, UnitStatus["main"]>();
  readonly #seenActive = new Set<string>();
  #scope: UnitScope;

  constructor(unit: string, ports: ObserverPorts) {
    this.#ports = ports;
    this.#scope = scopeOf(unit);
  }

  /** Rejects if a state or a list of processes is unknown. */
  async observe(): Promise<Observation & { readonly isLeaving: boolean }> {
    for (let queries = 1; ; queries += 1) {
      const scope = this.#scope;
      const all = await this.#ports.show([...new Set([...scope.keys(), SHUTDOWN, LEAVE])]);
      const statuses = new Map([...all].filter(([unit]) => scope.has(unit)));
      this.#scope = widenScope(scope, statuses, this.#ports.isResource);
      const isComplete = this.#scope.size === scope.size;
      if (!isComplete && queries < QUERIES_MAX) continue;
      const [self, ...related] = await this.#withSurvivors(scope, statuses);
      assert(self !== undefined, "the scope contains the resource's unit");
      const isShuttingDown = typeof all.get(SHUTDOWN)?.job === "string";
      const isLeaving = isShuttingDown || typeof all.get(LEAVE)?.job === "string";
      return { self, related, isComplete, isShuttingDown, isLeaving };
    }
  }

  async #withSurvivors(scope: UnitScope, statuses: Statuses): Promise<readonly ObservedUnit[]> {
    const units: ObservedUnit[] = [];
    for (const [unit, relation] of scope) {
      const reported = statuses.get(unit);
      assert(reported !== undefined, "systemd has reported every unit in the scope");
      const status = { ...reported, main: reported.main ?? this.#mains.get(unit) ?? null };
      this.#mains.set(unit, status.main);
      if (status.activity !== "stopped") this.#seenActive.add(unit);
      const survivors =
        status.activity === "stopped" && relation !== "upholder"
          ? survivorsOf(status, await this.#ports.processes(status), this.#seenActive.has(unit))
          : [];
      units.push({ relation, status, survivors });
    }
    return units;
  }
}
