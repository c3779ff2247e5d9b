/** What the DC's looks and the patrol share. Source: docs/adr/0052-looks.md. */
import { configurationOf } from "@quorate/cib";
import type { NodeName, Steps, WallMs } from "@quorate/core";
import { type Definition, type Operation, isSameDefinition } from "@quorate/executor";
import { OCF_EXIT, meansActive } from "@quorate/ocf";
import { type Replica, allHolders, configuredId, holderDefinition } from "@quorate/replica";
import { probesOnInSteps } from "@quorate/scheduler";
import { operationOf } from "../io/action-to-operation.ts";
import { configuredDefinition } from "./configured-definition.ts";

/** The parameters whose number tells two resources apart. */
const NUMBERED = /port|id$|lun|num|minor|index|instance/i;

/**
 * Returns the probe of each resource that `resource-discovery` and `enable-startup-probes` permit
 * on the node. It reads the whole configuration. Each look needs a transition key of its own.
 */
export function* probesForInSteps(
  { cib }: Pick<Replica, "cib">,
  node: NodeName,
  wallMs: WallMs,
): Steps<readonly Operation[]> {
  const probes = yield* probesOnInSteps(cib, wallMs, node);
  return probes.map((probe) => operationOf(probe, { transition: 0, session: "look" }));
}

/**
 * True if the answer to a probe shows a copy on the node. It does not if the agent may have seen
 * another resource that runs there.
 */
export function showsCopy(
  replica: Pick<Replica, "cib" | "nodes" | "ledger" | "notes">,
  node: NodeName,
  probe: Definition & Pick<Operation, "resource">,
  rc: number | null,
): boolean {
  return rc !== null && meansCopy(rc) && !hasTwin(replica, node, probe);
}

/** True if the agent reports an active copy, a failed primary, or a disk in use. */
export function meansCopy(rc: number): boolean {
  return meansActive(rc) || rc === OCF_EXIT.promotedFailed || rc === OCF_EXIT.possiblyRunning;
}

/** If no parameter names anything, an OCF agent may go by the resource's id, as Dummy does. */
function hasTwin(
  replica: Pick<Replica, "cib" | "nodes" | "ledger" | "notes">,
  node: NodeName,
  probe: Definition & Pick<Operation, "resource">,
): boolean {
  if (probe.agent.class === "ocf" && !Object.values(probe.parameters).some(mayBeName)) return false;
  const configuration = configurationOf(replica.cib.root);
  return allHolders(replica.ledger)
    .filter((holder) => holder.node === node && holder.resource !== probe.resource)
    // A copy that is still starting has no noted definition
    .flatMap(
      (holder) =>
        holderDefinition(replica, holder) ??
        configuredDefinition(configuration, configuredId(holder.resource)) ??
        [],
    )
    .some((held) => isSameDefinition(identityOf(held), identityOf(probe)));
}

/** True if a parameter's value may name a device, address or service. */
export function mayBeName(value: string): boolean {
  return !/^(\d*|true|false|yes|no|on|off)$/i.test(value);
}

/** Only an OCF agent has parameters. The other classes may all name one unit. */
function identityOf(definition: Definition): Definition {
  if (definition.agent.class === "ocf") {
    const identifying = Object.entries(definition.parameters).filter(
      ([name, value]) => mayBeName(value) || NUMBERED.test(name),
    );
    return { agent: definition.agent, parameters: Object.fromEntries(identifying) };
  }
  const type = definition.agent.type.replace(/\.service$/, "");
  return { agent: { class: "service", provider: null, type }, parameters: {} };
}
