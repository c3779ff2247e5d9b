/**
 * `crm_ticket`: lists the tickets of a CIB. A live cluster does not support tickets; see
 * docs/limits.md.
 */
import { type Cib, attribute, child, children, makeElement, serializeXml } from "@quorate/cib";
import { CommandFailure, EXIT, fetchCib } from "@quorate/cli";
import { localTimeText } from "@quorate/terminal";
import { generalFlags } from "../common-flags.ts";
import { type Ticket, ticketStates, ticketsOf } from "../mon/tickets.ts";
import {
  type CrmTool,
  type GivenFlags,
  type ToolFlag,
  type Usage,
  differs,
  refused,
  works,
} from "../tool.ts";

const NOT_GRANTED =
  "tickets are not granted in a running cluster; crm_simulate -g, -r, -b and -e show what would happen";

const change = (spelling: string, about: string): ToolFlag => refused(spelling, about, NOT_GRANTED);

const FLAGS = {
  info: works("-l, --info", "list tickets and whether they are granted (default)"),
  details: differs(
    "-L, --details",
    "like --info, with the time of the last grant",
    "custom attributes are omitted",
  ),
  raw: works("-w, --raw", "list only the names"),
  xml: works("-q, --query-xml", "print the ticket states as XML"),
  constraints: works("-c, --constraints", "print the constraints that depend on the tickets"),
  ticket: works("-t, --ticket=ID", "select this ticket"),
  quiet: differs("-Q, --quiet", "print less", "it has no effect"),
  force: works("-f, --force", "allow dangerous commands (none are supported)"),
  grant: change("-g, --grant", "grant the ticket to this cluster"),
  revoke: change("-r, --revoke", "revoke the ticket from this cluster"),
  standby: change("-s, --standby", "put the ticket in standby"),
  activate: change("-a, --activate", "take the ticket out of standby"),
  get: refused(
    "-G, --get-attr=NAME",
    "print a ticket attribute",
    "--query-xml prints all attributes",
  ),
  set: change("-S, --set-attr=NAME", "set a ticket attribute"),
  delete: change("-D, --delete-attr=NAME", "delete a ticket attribute"),
  cleanup: change("-C, --cleanup", "clear the ticket's state"),
  value: change("-v, --attr-value=VALUE", "for --set-attr"),
  fallback: change("-d, --default=VALUE", "for --get-attr"),
  setName: change("-n, --set-name=ID", "id of the set of attributes"),
  pairId: change("-i, --nvpair=ID", "id of the nvpair"),
  ...generalFlags("-h, --help"),
} as const;

type Given = GivenFlags<keyof typeof FLAGS>;

const USAGE: Usage<keyof typeof FLAGS> = {
  commands: ["info", "details", "raw", "xml", "constraints"],
};

export const CRM_TICKET: CrmTool = {
  name: "crm_ticket",
  about: "Lists the tickets of a CIB.",
  flags: FLAGS,
  usage: USAGE,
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
      const found = ticketStates(cib).filter((one) => isMeant(attribute(one, "id")));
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

/** Lists all tickets. A ticket that appears only in a constraint counts as never granted. */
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
