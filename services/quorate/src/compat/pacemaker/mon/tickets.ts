/** Reads the tickets from the status section. Pure. */
import { type Cib, type XmlElement, attribute, child, children, isTrue } from "@quorate/cib";

export interface Ticket {
  readonly id: string;
  readonly granted: boolean;
  readonly standby: boolean;
  readonly lastGrantedMs: number | null;
}

export function ticketStates({ root }: Cib): readonly XmlElement[] {
  const tickets = child(child(root, "status") ?? root, "tickets");
  return tickets === null ? [] : children(tickets, "ticket_state");
}

export function ticketsOf(cib: Cib): readonly Ticket[] {
  return ticketStates(cib).map((ticket) => {
    const last = Number(attribute(ticket, "last-granted"));
    return {
      id: attribute(ticket, "id") ?? "",
      granted: isTrue(attribute(ticket, "granted") ?? ""),
      standby: isTrue(attribute(ticket, "standby") ?? ""),
      lastGrantedMs: last > 0 ? last * 1_000 : null,
    };
  });
}
