/** Reads the tickets from the status section. Pure. */
import { type Cib, attribute, child, children, isTrue } from "@quorate/cib";

export interface Ticket {
  readonly id: string;
  readonly granted: boolean;
  readonly standby: boolean;
  readonly lastGrantedMs: number | null;
}

export function ticketsOf({ root }: Cib): readonly Ticket[] {
  const status = child(root, "status");
  const tickets = status === null ? null : child(status, "tickets");
  return (tickets === null ? [] : children(tickets, "ticket_state")).map((ticket) => {
    const last = Number(attribute(ticket, "last-granted"));
    return {
      id: attribute(ticket, "id") ?? "",
      granted: isTrue(attribute(ticket, "granted") ?? ""),
      standby: isTrue(attribute(ticket, "standby") ?? ""),
      lastGrantedMs: last > 0 ? last * 1_000 : null,
    };
  });
}
