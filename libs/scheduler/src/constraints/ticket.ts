/**
 * Ticket constraints: resources that may run only while this site holds a ticket (see
 * libs/scheduler/rules/1-state.md D12; libs/scheduler/rules/2-assignment.md G3;
 * libs/scheduler/rules/3-actions.md O17).
 */
import type { XmlElement } from "@quorate/cib";
import { child, isTrue, parseWord } from "@quorate/cib";
import type { Cluster } from "../model/cluster.ts";
import { markForFencing } from "../model/cluster.ts";
import type { Resource } from "../model/working-types.ts";
import { leavesOf } from "../model/resource.ts";
import { parseRole } from "../model/role.ts";
import { ban, banEverywhere } from "../read/resources.ts";
import type { Role } from "../types.ts";
import { expandReference, findConstrained, readSetsOf } from "./constrained-resources.ts";

/** A ticket's state. A ticket that has no entry in the status section is not granted. */
interface Ticket {
  readonly id: string;
  readonly granted: boolean;
  /**
   * True if the ticket is about to be released, so the resources that need the ticket must not
   * start.
   */
  readonly standby: boolean;
}

type LossPolicy = "stop" | "demote" | "fence" | "freeze";

interface Dependency {
  readonly ticket: Ticket;
  /** The role that needs the ticket; `Unknown` means any role. */
  readonly role: Role;
  readonly policy: LossPolicy;
}

export function readTicket(cluster: Cluster, element: XmlElement): void {
  const { id = "", ticket: name, rsc, "rsc-role": constraintRole } = element.attributes;
  if (name === undefined) return;
  const ticket = findTicket(cluster, name);
  const sets = readSetsOf(cluster, element);
  const single =
    sets.length > 0 || rsc === undefined
      ? []
      : expandReference(cluster, rsc).ids.flatMap((one) => findConstrained(cluster, one) ?? []);
  const dependents = [
    ...sets.flatMap((set) =>
      set.resources.map((resource) => ({ resource, roleText: set.element.attributes["role"] })),
    ),
    ...single.map((resource) => ({ resource, roleText: constraintRole })),
  ];
  for (const { resource, roleText } of dependents) {
    const role = readRole(roleText);
    if (role === null)
      cluster.warnings.push(
        `Ticket constraint ${id}: the role ${roleText ?? ""} does not exist; the constraint is ignored`,
      );
    else depend(cluster, resource, { ticket, role, policy: lossPolicy(cluster, element, role) });
  }
}

function findTicket(cluster: Cluster, id: string): Ticket {
  const tickets = child(child(cluster.root, "status") ?? cluster.root, "tickets");
  const state = tickets?.children.find(
    (element) => element.name === "ticket_state" && element.attributes["id"] === id,
  );
  return {
    id,
    granted: isTrue(state?.attributes["granted"] ?? null),
    standby: isTrue(state?.attributes["standby"] ?? null),
  };
}

function readRole(text: string | undefined): Role | null {
  const role = text === undefined ? "Unknown" : parseRole(text);
  return role === "Started" ? "Unknown" : role;
}

/** Returns the loss policy. `fence` falls back to `stop` if fencing is disabled. */
function lossPolicy(cluster: Cluster, element: XmlElement, role: Role): LossPolicy {
  const given = parseWord(element.attributes["loss-policy"], ["stop", "demote", "fence", "freeze"]);
  if (given === "fence") return cluster.options.fencingEnabled ? "fence" : "stop";
  return given ?? (role === "Promoted" ? "demote" : "stop");
}

function depend(cluster: Cluster, resource: Resource, dependency: Dependency): void {
  const { ticket, role } = dependency;
  if (ticket.granted && !ticket.standby) return;
  if (role === "Promoted" && resource.clone !== null)
    cluster.promotionTickets.set(resource, ban("ticket", absence(ticket), ticket.id));
  for (const leaf of leavesOf(resource)) {
    if (ticket.granted || leaf.runningOn.length === 0) denyStart(cluster, leaf, dependency);
    else loseTicket(cluster, leaf, dependency);
  }
}

/**
 * Bans a resource that lacks its ticket from all nodes. If only the Promoted role needs the ticket
 * and loss-policy is not `stop`, the resource is not banned and may run unpromoted.
 */
function denyStart(cluster: Cluster, leaf: Resource, { ticket, role, policy }: Dependency): void {
  if (role !== "Promoted" || policy === "stop")
    banEverywhere(cluster, leaf, ban("ticket", absence(ticket), ticket.id));
}

function loseTicket(cluster: Cluster, leaf: Resource, { ticket, role, policy }: Dependency): void {
  const concerned = role === "Unknown" || role === leaf.role;
  const term = ban("ticket", absence(ticket), ticket.id);
  switch (policy) {
    case "stop":
      banEverywhere(cluster, leaf, term);
      return;
    case "demote":
      if (role !== "Promoted") banEverywhere(cluster, leaf, term);
      return;
    case "fence":
      if (!concerned) return;
      banEverywhere(cluster, leaf, term);
      for (const node of leaf.runningOn) markForFencing(node, "deadman ticket was lost");
      return;
    case "freeze":
      if (!concerned) return;
      leaf.managed = false;
      leaf.blocked = true;
      cluster.warnings.push(`${leaf.id} is frozen: ${absence(ticket)}, and loss-policy is freeze`);
      return;
  }
}

function absence(ticket: Ticket): string {
  return ticket.granted
    ? `ticket ${ticket.id} is in standby`
    : `ticket ${ticket.id} is not granted`;
}
