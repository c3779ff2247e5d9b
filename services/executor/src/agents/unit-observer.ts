/** Collects the states and surviving processes of a unit and its related units. */
import { assert } from "@quorate/core";
import {
  LEAVE_UNIT,
  type Observation,
  type ObservedUnit,
  SHUTDOWN_TARGET,
  type UnitProcesses,
  type UnitScope,
  type UnitStatus,
  scopeOf,
  stopOrderOf,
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

/** The node is leaving while one of these units has a job. */
const LEAVING = [SHUTDOWN_TARGET, LEAVE_UNIT];
/** How often one observation queries systemd to follow the relations between units. */
const QUERIES_MAX = 5;
/** The same for their order. A unit with a longer chain counts as stopped after the leave. */
const ORDER_QUERIES_MAX = 10;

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
      const all = await this.#ports.show([...new Set([...scope.keys(), ...LEAVING])]);
      const statuses = new Map([...all].filter(([unit]) => scope.has(unit)));
      this.#scope = widenScope(scope, statuses, this.#ports.isResource);
      const isComplete = this.#scope.size === scope.size;
      if (!isComplete && queries < QUERIES_MAX) continue;
      const [self, ...related] = await this.#withSurvivors(scope, statuses);
      assert(self !== undefined, "the scope contains the resource's unit");
      const isLeaving = LEAVING.some((unit) => typeof all.get(unit)?.job === "string");
      const stoppedAfterLeave = await this.#afterLeave(isLeaving ? [self, ...related] : [], all);
      return { self, related, isComplete, stoppedAfterLeave, isLeaving };
    }
  }

  async #afterLeave(units: readonly ObservedUnit[], all: Statuses): Promise<ReadonlySet<string>> {
    const known = new Map(all);
    for (let queries = 0; ; queries += 1) {
      const orders = units.map(({ status }) => ({ id: status.id, ...stopOrderOf(status, known) }));
      const unknown = orders.flatMap((order) => (order.kind === "unknown" ? order.units : []));
      if (unknown.length === 0 || queries === ORDER_QUERIES_MAX)
        return new Set(orders.filter(({ kind }) => kind !== "free").map(({ id }) => id));
      for (const [unit, status] of await this.#ports.show([...new Set(unknown)]))
        known.set(unit, status);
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
