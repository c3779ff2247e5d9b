/** `crm_ticket`: the tickets of a CIB. A running cluster has none: see docs/limits.md. */
import { type Cib, attribute, child, children, makeElement, serializeXml } from "@quorate/cib";
import { CommandFailure, EXIT, fetchCib } from "@quorate/cli";
import { localTimeText } from "@quorate/terminal";
import { generalFlags } from "../common-flags.ts";
import { type Ticket, ticketsOf } from "../mon/tickets.ts";
import { type CrmTool, type GivenFlags, type ToolFlag, differs, refused, works } from "../tool.ts";

const NOT_GRANTED =
  "tickets are not granted in a running cluster; crm_simulate -g, -r, -b and -e show what would happen";

const change = (spelling: string, about: string): ToolFlag => refused(spelling, about, NOT_GRANTED);

const FLAGS = {
  info: works("-l, --info", "each ticket, and whether it is granted (default)"),
  details: differs("-L, --details", "the same with the time", "attributes of its own are left out"),
  raw: works("-w, --raw", "the names alone"),
  xml: works("-q, --query-xml", "the XML of their states"),
  constraints: works("-c, --constraints", "the constraints that depend on them"),
  ticket: works("-t, --ticket=ID", "of this ticket"),
  quiet: differs("-Q, --quiet", "print less", "there is nothing to leave out"),
  force: works("-f, --force", "for commands that are dangerous: there is none"),
  grant: change("-g, --grant", "grant it to this cluster"),
  revoke: change("-r, --revoke", "take it from this cluster"),
  standby: change("-s, --standby", "let go of what depends on it"),
  activate: change("-a, --activate", "end that"),
  get: refused("-G, --get-attr=NAME", "print an attribute of it", "--query-xml prints all"),
  set: change("-S, --set-attr=NAME", "set an attribute of it"),
  delete: change("-D, --delete-attr=NAME", "delete an attribute of it"),
  cleanup: change("-C, --cleanup", "forget its state"),
  value: change("-v, --attr-value=VALUE", "for --set-attr"),
  fallback: change("-d, --default=VALUE", "for --get-attr"),
  setName: change("-n, --set-name=ID", "id of the set of attributes"),
  pairId: change("-i, --nvpair=ID", "id of the pair"),
  ...generalFlags("-h, --help"),
} as const;

type Given = GivenFlags<keyof typeof FLAGS>;

export const CRM_TICKET: CrmTool = {
  name: "crm_ticket",
  about: "Tells the tickets of a CIB.",
  flags: FLAGS,
  async run(given: Given, { cli }) {
    const cib = await fetchCib(await cli.client());
    const name = given.value("ticket");
    const isMeant = (id: string | null): boolean => name === null || id === name;
    if (given.has("constraints")) {
      const found = constraintsOf(cib).filter((one) => isMeant(attribute(one, "ticket")));
      cli.environment.write(serializeXml(makeElement("constraints", {}, found), { indent: true }));
      return EXIT.ok;
    }
    if (given.has("xml")) {
      const found = statesOf(cib).filter((one) => isMeant(attribute(one, "id")));
      cli.environment.write(serializeXml(makeElement("tickets", {}, found), { indent: true }));
      return EXIT.ok;
    }
    const tickets = knownTickets(cib).filter(({ id }) => isMeant(id));
    if (name !== null && tickets.length === 0) {
      throw new CommandFailure(EXIT.notFound, `there is no ticket ${name}`);
    }
    for (const ticket of tickets) {
      cli.printLine(given.has("raw") ? ticket.id : lineOf(ticket, given.has("details")));
    }
    return EXIT.ok;
  },
};

function constraintsOf({ root }: Cib): readonly ReturnType<typeof makeElement>[] {
  const constraints = child(child(root, "configuration") ?? root, "constraints");
  return constraints === null ? [] : children(constraints, "rsc_ticket");
}

function statesOf({ root }: Cib): readonly ReturnType<typeof makeElement>[] {
  const tickets = child(child(root, "status") ?? root, "tickets");
  return tickets === null ? [] : children(tickets, "ticket_state");
}

/** One that only a constraint names was never granted. */
function knownTickets(cib: Cib): readonly Ticket[] {
  const granted = ticketsOf(cib);
  const names = new Set(constraintsOf(cib).flatMap((one) => attribute(one, "ticket") ?? []));
  const others = [...names].filter((id) => !granted.some((ticket) => ticket.id === id));
  const never = { granted: false, standby: false, lastGrantedMs: null };
  return [...granted, ...others.map((id) => ({ id, ...never }))];
}

function lineOf({ id, granted, standby, lastGrantedMs }: Ticket, isDetailed: boolean): string {
  const state = `${granted ? "granted" : "revoked"}${standby ? " [standby]" : ""}`;
  const last =
    isDetailed && lastGrantedMs !== null ? ` last-granted='${localTimeText(lastGrantedMs)}'` : "";
  return `${id}\t${state}${last}`;
}
