/** The demo's power switch. quorate-console has no setting that adds these routes. */
import { QuorateError } from "@quorate/core";
import { Hono } from "hono/tiny";
import * as z from "zod/mini";
import { readBody } from "./request-guards.ts";
import type { SessionEnv } from "./session-routes.ts";

export type PowerSwitch = (node: string, isOn: boolean) => Promise<void>;

const POWER = z.strictObject({ node: z.string(), isOn: z.boolean() });

export function demoRoutes(power: PowerSwitch): Hono<SessionEnv> {
  return new Hono<SessionEnv>().post("/demo/power", async (c) => {
    const { node, isOn } = await readBody(c, POWER);
    if (!(await c.var.client.whoAmI()).isAdministrator)
      throw new QuorateError("QUORATE_FORBIDDEN", "only administrators may switch the power");
    await power(node, isOn);
    return c.json({});
  });
}
