/** The routes that read the cluster. */
import { makeElement, parseXml } from "@quorate/cib";
import type { ListEventsRequest, QuorateClient } from "@quorate/client";
import { EVENT_SEVERITIES, QuorateError, parseNetwork } from "@quorate/core";
import { propertyRows } from "@quorate/operations";
import { Hono } from "hono/tiny";
import * as z from "zod/mini";
import { searchEvents } from "../event-reader.ts";
import { listIncidents, readIncident } from "../incident-reader.ts";
import { databaseRow, fileRow } from "../model/copy-rows.ts";
import { definitionOf } from "../model/resource-definition.ts";
import type { Reads } from "../model/responses.ts";
import { checked } from "./request-guards.ts";
import type { SessionEnv } from "./session-routes.ts";

const NAME = z.string().check(z.minLength(1), z.maxLength(255));
/** An event's position in the log. */
const POSITION = z.string().check(z.regex(/^\d{1,15}\.\d{1,9}$/));
const NOTHING = z.object({});
const RESOURCE = z.object({ resource: NAME });
const EVENT_FILTER = z.object({
  type: z.optional(z.string().check(z.regex(/^[\w.-]{1,64}\*?$/))),
  node: z.optional(NAME),
  resource: z.optional(NAME),
  severityMin: z.optional(z.enum(EVENT_SEVERITIES)),
  before: z.optional(POSITION),
  q: z.optional(NAME),
});
const LIMIT = z.object({ limit: z.coerce.number().check(z.int(), z.gte(1), z.lte(1_000)) });
const OPERATIONS_MAX = 40;

/** `configured` has the addresses from quorate.yaml, for a cluster that stores none. */
export function readRoutes(configured: Reads["addresses"]): Hono<SessionEnv> {
  const routes = new Hono<SessionEnv>();
  function add<Name extends keyof Reads, Query>(
    name: Name,
    schema: z.ZodMiniType<Query>,
    read: (client: QuorateClient, query: Query) => Promise<Reads[Name]>,
  ): void {
    routes.get(`/${name}`, async (c) =>
      c.json<object | null>(await read(c.var.client, checked(c.req.query(), schema))),
    );
  }
  add("readiness", NOTHING, (client) => client.readiness({ quick: true }));
  // The cluster keeps the results of these checks for the next read
  routes.post("/check", async (c) => {
    const { client } = c.var;
    const { isAdministrator: asksDevices } = await client.whoAmI();
    await Promise.all([client.readiness(), asksDevices && client.rehearseFencing()]);
    return c.json({ asksDevices });
  });
  add("budget", NOTHING, (client) => client.budget());
  add("run", NOTHING, (client) => client.getRun());
  add("incidents", NOTHING, listIncidents);
  add("incident", z.object({ id: POSITION }), (client, { id }) => readIncident(client, id));
  add("why", RESOURCE, async (client, query) => (await client.why(query)).lines);
  add("placement", RESOURCE, (client, query) => client.explain(query));
  add("operations", RESOURCE, (client, { resource }) =>
    client.resourceLog({ resource, limit: OPERATIONS_MAX }),
  );
  add("definition", RESOURCE, async (client, { resource }) =>
    definitionOf((await client.cibQuery("configuration")).xml, resource),
  );
  add("agents", z.object({ standard: NAME }), (client, { standard }) =>
    client.listAgents(standard),
  );
  add("agent", z.object({ name: NAME }), (client, { name }) => client.describeAgent(name));
  add("events", EVENT_FILTER, (client, { type, before, q, ...filter }) => {
    const [index, ordinal] = before?.split(".").map(Number) ?? [];
    const page = before === undefined ? undefined : { index, ordinal };
    const request = { ...filter, page, types: type ? [type] : [] } as ListEventsRequest;
    return q === undefined ? client.listEvents(request) : searchEvents(client, request, q);
  });
  add("versions", LIMIT, (client, query) => client.cibHistory(query));
  add("addresses", NOTHING, async (client) => {
    const stored = await client.getDocument("network");
    const network = stored && parseNetwork(stored.text);
    return network?.ok ? network.value.nodes : configured;
  });
  add("properties", NOTHING, async (client) => {
    const parsed = parseXml((await client.cibQuery("configuration")).xml);
    if (!parsed.ok) throw new QuorateError("QUORATE_WIRE_INVALID", "the node sent invalid XML");
    return propertyRows({ root: makeElement("cib", {}, [parsed.value]) }, { all: true });
  });
  add("recipients", NOTHING, (client) => client.listRecipients());
  add("databases", NOTHING, async (client) => (await client.databases()).map(databaseRow));
  add("files", NOTHING, async (client) => (await client.listFiles()).map(fileRow));
  return routes;
}
