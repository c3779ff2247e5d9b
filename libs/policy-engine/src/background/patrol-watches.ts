/** Tells the patrol when the unit, mount or address of a resource appears. Source: ADR 0036. */
import type { ResourceId } from "@quorate/core";
import { type Appearances, type Operation, appearancesOf } from "@quorate/executor";

/** Replaces the previous watch. */
export type WatchAppearances = (wanted: Appearances, onAppeared: (name: string) => void) => void;

export class PatrolWatches {
  readonly #watch: WatchAppearances;
  readonly #onSign: (resource: ResourceId) => void;
  #resourcesOf = new Map<string, ResourceId[]>();
  #wantedText = JSON.stringify(merged([]));

  constructor(watch: WatchAppearances, onSign: (resource: ResourceId) => void) {
    this.#watch = watch;
    this.#onSign = onSign;
  }

  update(probes: Iterable<Operation>): void {
    this.#resourcesOf = new Map();
    const all = Array.from(probes, (probe) => {
      const own = appearancesOf(probe);
      for (const name of Object.values(own).flat())
        this.#resourcesOf.set(name, [...(this.#resourcesOf.get(name) ?? []), probe.resource]);
      return own;
    });
    const wanted = merged(all);
    const text = JSON.stringify(wanted);
    if (text === this.#wantedText) return;
    this.#wantedText = text;
    this.#watch(wanted, (name) => {
      for (const resource of this.#resourcesOf.get(name) ?? []) this.#onSign(resource);
    });
  }
}

function merged(all: readonly Appearances[]): Appearances {
  const namesOf = (kind: keyof Appearances): string[] => [
    ...new Set(all.flatMap((one) => one[kind])),
  ];
  return {
    units: namesOf("units"),
    directories: namesOf("directories"),
    addresses: namesOf("addresses"),
  };
}
