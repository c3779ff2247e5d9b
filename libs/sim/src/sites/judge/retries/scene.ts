/**
 * The truth about a site that the judges of retries see, and where its constraints let things run.
 */
import type { Requests } from "../requests.ts";
import type { Role } from "../rules.ts";
import type { Service } from "../wanted-services.ts";
import type { FailurePolicy } from "./failure-policies.ts";

export interface Scene {
  readonly nowMs: number;
  /** Since when no machine, daemon or request has changed, and no node has awaited its fencing. */
  readonly calmSinceMs: number;
  readonly requests: Requests;
  readonly policies: ReadonlyMap<string, FailurePolicy>;
  /** The machines that have power. */
  readonly nodes: readonly string[];
  /** Returns the nodes on which the service really works. */
  readonly hostsOf: (service: Service) => readonly string[];
  /** True if a copy runs that was started by hand, and that the cluster has not adopted. */
  readonly hasStray: boolean;
  /** True if a start or promotion of the primitive would fail on the node now. */
  readonly wouldFail: (id: string, node: string) => boolean;
}

/** A call that changes a copy, or a recurring monitor. */
export interface Attempt {
  readonly id: string;
  readonly node: string;
  readonly task: string;
}

export function isAllowed({ id, role }: Service, node: string, scene: Scene): boolean {
  const { allowed, rules } = scene.requests;
  const isOpen = scene.nodes.includes(node) && allowed.get(id)![role].includes(node);
  return isOpen && rules.primitives.get(id)!.isManaged;
}

/** True if the service may run on the node while everything else stays as it is. */
export function fits(service: Service, node: string, scene: Scene): boolean {
  const isServed = scene.requests.ties
    .filter(
      ({ dependent, dependentRole }) => dependent === service.id && dependentRole === service.role,
    )
    .every(({ kind, primaries: [id = ""], primaryRole: role }) => {
      const hosts = scene.hostsOf({ id, role });
      if (kind === "apart") return true;
      return kind === "with" ? hosts.includes(node) : hosts.length > 0;
    });
  return isServed && isAllowed(service, node, scene) && !hasRival(service.id, node, scene);
}

/** True if the node runs something that a constraint keeps apart from the primitive. */
export function hasRival(id: string, node: string, { requests, hostsOf }: Scene): boolean {
  return requests.ties
    .filter(({ kind }) => kind === "apart")
    .map(({ dependent, primaries }) => [dependent, ...primaries])
    .filter((pair) => pair.includes(id))
    .some((pair) => pair.some((one) => one !== id && hostsOf(started(one)).includes(node)));
}

/** Returns the service, and all that mandatory colocations keep on its node. */
export function companionsOf(id: string, { requests }: Scene): readonly Service[] {
  const found = new Map<string, Role>([[id, "started"]]);
  // The loop also visits the ids that it adds
  for (const one of found.keys())
    for (const { kind, dependent, primaries, primaryRole } of requests.ties) {
      if (kind !== "with") continue;
      if (dependent === one) found.getOrInsert(primaries[0]!, primaryRole);
      if (primaries.includes(one)) found.getOrInsert(dependent, "started");
    }
  return [...found].map(([one, role]) => ({ id: one, role }));
}

export function started(id: string): Service {
  return { id, role: "started" };
}

export function seconds(timeMs: number): string {
  return `${Math.round(timeMs / 1_000)} s`;
}
