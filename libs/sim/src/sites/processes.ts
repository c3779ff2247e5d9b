/**
 * The copies that really run. A copy lives at the place that its parameter `path` has named, like a
 * mount on its directory, and is out of reach under any other `path`.
 */
import type { BootId } from "@quorate/core";
import type { Machine } from "../machine.ts";
import type { Role, Tie } from "./judge/rules.ts";

export interface Process {
  readonly resource: string;
  place: string;
  /** Its ties to the resources on its node that it keeps busy. */
  uses: readonly Tie[];
  /** After a failed start, monitors fail until the stop. */
  isBroken: boolean;
}

export class Processes {
  /** By boot and resource. An entry counts only while the resource is active. */
  readonly #processes = new Map<BootId, Map<string, readonly Process[]>>();

  /** Includes processes that have crashed, or lost their power. */
  get all(): readonly Process[] {
    return [...this.#processes.values()].flatMap((ofBoot) => [...ofBoot.values()].flat());
  }

  of(node: Machine, resource: string): readonly Process[] {
    return node.active.has(resource) ? (this.#on(node).get(resource) ?? []) : [];
  }

  at(node: Machine, resource: string, place: string): Process | undefined {
    return this.of(node, resource).find((one) => one.place === place);
  }

  launch(node: Machine, resource: string, place: string): void {
    const others = this.of(node, resource).filter((one) => one.place !== place);
    this.#on(node).set(resource, [...others, { resource, place, uses: [], isBroken: false }]);
    node.agents.active.add(resource);
  }

  end(node: Machine, resource: string, place: string): void {
    const others = this.of(node, resource).filter((one) => one.place !== place);
    this.#on(node).set(resource, others);
    if (others.length === 0) node.agents.lose(resource);
  }

  /** Makes the resource use those of its foundations that run on its node. */
  beginUse(node: Machine, resource: string, foundations: readonly Tie[]): void {
    for (const process of this.of(node, resource))
      process.uses = foundations.filter(({ primaries, primaryRole }) =>
        hasRole(node, primaries[0]!, primaryRole),
      );
  }

  isUsed(node: Machine, resource: string, role: Role): boolean {
    if (!hasRole(node, resource, role)) return false;
    return [...this.#on(node)].some(([id, processes]) =>
      processes
        .flatMap(({ uses }) => uses)
        .some(
          ({ primaries, primaryRole, dependentRole }) =>
            primaries[0] === resource && primaryRole === role && hasRole(node, id, dependentRole),
        ),
    );
  }

  #on({ bootId }: Machine): Map<string, readonly Process[]> {
    if (!this.#processes.has(bootId)) this.#processes.set(bootId, new Map());
    return this.#processes.get(bootId)!;
  }
}

function hasRole({ agents }: Machine, resource: string, role: Role): boolean {
  return (role === "started" ? agents.active : agents.promoted).has(resource);
}
