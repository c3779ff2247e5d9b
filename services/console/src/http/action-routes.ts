/** The only routes that change the cluster: a previewed action, and an order for a rolling run. */
import type { Action } from "@quorate/client";
import { Hono } from "hono/tiny";
import * as z from "zod/mini";
import { readBody } from "./request-guards.ts";
import type { SessionEnv } from "./session-routes.ts";

const NAME = z.string().check(z.minLength(1), z.maxLength(255));
const COUNT = z.int().check(z.nonnegative());
const SETTINGS = z.record(NAME, z.string());
/** The policy-engine checks the kind, and which fields it needs. */
const ACTION = z.strictObject({
  kind: NAME,
  node: z.optional(NAME),
  resource: z.optional(NAME),
  lifetimeMs: z.optional(COUNT),
  agent: z.optional(NAME),
  parameters: z.optional(SETTINGS),
  meta: z.optional(SETTINGS),
  group: z.optional(NAME),
  version: z.optional(z.strictObject({ adminEpoch: COUNT, epoch: COUNT, numUpdates: COUNT })),
  withAccess: z.optional(z.boolean()),
  intents: z.optional(z.tuple([z.record(NAME, z.unknown())])),
}) as z.ZodMiniType<Action>;
const CONFIRMATION = z.strictObject({ action: ACTION, fingerprint: NAME });
const ORDER = z.strictObject({ control: z.enum(["pause", "resume", "abort"]) });

export function actionRoutes(): Hono<SessionEnv> {
  const routes = new Hono<SessionEnv>();
  routes.post("/preview", async (c) =>
    c.json(await c.var.client.previewAction(await readBody(c, ACTION))),
  );
  routes.post("/apply", async (c) => {
    // The policy-engine replaces `by` with the session's user
    const request = { ...(await readBody(c, CONFIRMATION)), by: "console" };
    return c.json(await c.var.client.applyAction(request));
  });
  routes.post("/run", async (c) =>
    c.json(await c.var.client.controlRun({ ...(await readBody(c, ORDER)), by: "console" })),
  );
  return routes;
}
