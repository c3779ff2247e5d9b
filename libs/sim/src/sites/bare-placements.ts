/** Asks the bare scheduler, without the planner's rules, where it would run a service. */
import type { Cib } from "@quorate/cib";
import { assumptionsOf, inputWithoutQuorum } from "@quorate/policy-engine";
import { type Replica, configuredId } from "@quorate/replica";
import { type Amendment, type Decision, schedule } from "@quorate/scheduler";
import type { Service } from "./judge/wanted-services.ts";

const KNOWN = new WeakMap<Cib, Map<string, readonly string[]>>();

/** See `Sample.bareNodes`. */
export function bareNodes(service: Service, replica: Replica, wallMs: number): readonly string[] {
  const names = [...replica.nodes.keys()];
  if (names.some((node) => !replica.ledger.covered.has(node))) return [];
  if (!KNOWN.has(replica.cib)) KNOWN.set(replica.cib, new Map());
  const [known, key] = [KNOWN.get(replica.cib)!, `${service.id} ${service.role}`];
  // This input has no unconfirmed holders, which would excuse an outage
  if (!known.has(key))
    known.set(key, askScheduler(service, inputWithoutQuorum(replica), names, wallMs));
  return known.get(key)!;
}

function askScheduler(
  service: Service,
  cib: Cib,
  names: readonly string[],
  wallMs: number,
): readonly string[] {
  const assumed = assumptionsOf(cib);
  const chosen = gainingNodes(service, schedule(cib, wallMs, "none", { amendments: assumed }));
  if (chosen.length === 0) return [];
  const kind = service.role === "started" ? "ban" : "ban-promotion";
  const isPossible = (node: string): boolean => {
    const bans = names
      .filter((other) => other !== node)
      .map((other): Amendment => ({ kind, resource: service.id, node: other, reason: "" }));
    const amendments = [...assumed, ...bans];
    return gainingNodes(service, schedule(cib, wallMs, "none", { amendments })).includes(node);
  };
  return names.filter((node) => chosen.includes(node) || isPossible(node));
}

function gainingNodes({ id, role }: Service, { graph }: Decision): readonly string[] {
  return graph.actions.flatMap(({ kind, task, resource, node }) => {
    if (kind !== "rsc" || configuredId(resource ?? "") !== id) return [];
    return task === (role === "started" ? "start" : "promote") ? node! : [];
  });
}
