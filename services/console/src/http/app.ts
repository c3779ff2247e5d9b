/** Assembles the routes, in the order in which a request passes them. */
import { QuorateError } from "@quorate/core";
import type { Logger } from "@quorate/runtime";
import { Hono } from "hono/tiny";
import type { NodeAddress } from "../model/responses.ts";
import { actionRoutes } from "./action-routes.ts";
import { createClientPool } from "./client-pool.ts";
import { type PowerSwitch, demoRoutes } from "./demo-routes.ts";
import { errorResponse } from "./error-response.ts";
import { liveStream } from "./live-stream.ts";
import { readRoutes } from "./read-routes.ts";
import { limitBody, refuseCrossSite, securityHeaders } from "./request-guards.ts";
import { type SessionEnv, sessionRoutes } from "./session-routes.ts";
import { staticFiles } from "./static-files.ts";

export interface AppOptions {
  /** The address that browsers use. A proxy may forward its path prefix or remove it. */
  readonly url: string;
  /** Returns the path of a node's `control.sock`. */
  readonly socket: () => string;
  /** The nodes' addresses in quorate.yaml. */
  readonly addresses?: readonly NodeAddress[];
  /** Only the demo has a power switch. */
  readonly power?: PowerSwitch;
  readonly log: Logger;
}

/** `pages` is the directory of the built pages. */
export async function createApp(options: AppOptions, pages: string): Promise<Hono<SessionEnv>> {
  const { url, socket, power, log } = options;
  const { pathname: prefix, protocol } = new URL(url);
  const pool = createClientPool(socket);
  const isDemo = power !== undefined;
  const routes = new Hono<SessionEnv>();
  routes.route("/", await staticFiles(pages));
  routes.use("/api/*", refuseCrossSite, limitBody);
  routes.route("/api", sessionRoutes({ pool, isSecure: protocol === "https:", isDemo }));
  routes.get("/api/live", liveStream);
  routes.route("/api", readRoutes(options.addresses ?? []));
  routes.route("/api", actionRoutes());
  if (isDemo) routes.route("/api", demoRoutes(power));

  const app = new Hono<SessionEnv>().use(securityHeaders);
  if (prefix !== "/") app.get(prefix.slice(0, -1), (c) => c.redirect(prefix)).route(prefix, routes);
  app.route("/", routes);
  app.notFound((c) => errorResponse(c, new QuorateError("QUORATE_NOT_FOUND", "no such page"), log));
  return app.onError((error, c) => errorResponse(c, error, log));
}
