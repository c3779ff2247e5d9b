/** Logging in and out. Every route that is added after these needs a session. */
import type { QuorateClient } from "@quorate/client";
import { CONSOLES_DOCUMENT, isQuorateError, parseConsoleUrls } from "@quorate/core";
import type { HttpBindings } from "@hono/node-server";
import type { Context } from "hono";
import { getCookie } from "hono/cookie";
import { HTTPException } from "hono/http-exception";
import { Hono } from "hono/tiny";
import * as z from "zod/mini";
import type { SessionInfo } from "../model/responses.ts";
import type { ClientPool } from "./client-pool.ts";
import { readBody } from "./request-guards.ts";

export interface SessionEnv {
  Bindings: HttpBindings;
  Variables: { client: QuorateClient; spareTicket: string };
}

interface Options {
  readonly pool: ClientPool;
  readonly isSecure: boolean;
  readonly isDemo: boolean;
}

const COOKIE = "quorate-session";
/** The session's secret, and its spare ticket. */
const COOKIE_VALUE = /^([\w-]{32})\.([\w-]{32})$/;
const LOGIN = z.strictObject({ ticket: z.string().check(z.maxLength(100)) });

export function sessionRoutes({ pool, isSecure, isDemo }: Options): Hono<SessionEnv> {
  const routes = new Hono<SessionEnv>();

  /** Without a Path, the browser limits the cookie to `api` under the prefix that it used. */
  function setCookie(c: Context, value: string, seconds: number): void {
    const flags = `Max-Age=${seconds}; HttpOnly; SameSite=Strict${isSecure ? "; Secure" : ""}`;
    c.header("set-cookie", `${COOKIE}=${value}; ${flags}`);
  }

  routes.post("/login", async (c) => {
    const { ticket } = await readBody(c, LOGIN);
    const session = await pool.use("", (client) => client.openSession(ticket));
    const seconds = Math.ceil((session.expiresAtMs - Date.now()) / 1_000);
    setCookie(c, `${session.secret}.${session.spareTicket}`, seconds);
    return c.json({});
  });
  routes.use(async (c, next) => {
    const [, secret, spareTicket] = COOKIE_VALUE.exec(getCookie(c, COOKIE) ?? "") ?? [];
    if (secret === undefined || spareTicket === undefined) throw notLoggedIn();
    c.set("spareTicket", spareTicket);
    await pool.use(secret, (client) => {
      c.set("client", client);
      return next();
    });
  });
  routes.get("/session", async (c) => {
    const { client, spareTicket } = c.var;
    const [identity, consoles] = await Promise.all([
      client.whoAmI({ withAbilities: true }),
      client.getDocument(CONSOLES_DOCUMENT),
    ]).catch((error: unknown) => {
      throw isQuorateError(error) && error.code === "QUORATE_FORBIDDEN" ? notLoggedIn() : error;
    });
    const { user, roles, methods, isAdministrator, abilities = {} } = identity;
    const info: SessionInfo = {
      user: user ?? "",
      roles: isAdministrator ? ["administrator"] : roles,
      abilities,
      methods,
      isAdministrator,
      consoles: [...parseConsoleUrls(consoles?.text ?? null)].map(([node, url]) => ({ node, url })),
      spareTicket,
      isDemo,
    };
    return c.json(info);
  });
  routes.post("/logout", async (c) => {
    setCookie(c, "", 0);
    await c.var.client.closeSessions();
    return c.json({});
  });
  return routes;
}

function notLoggedIn(): HTTPException {
  return new HTTPException(401, { message: "not logged in: run `quorate console login`" });
}
