/**
 * Relays the status and new events as server-sent events. Each browser has its own gRPC streams,
 * which the policy-engine ends when the session or its rights end.
 */
import { RESPONSE_ALREADY_SENT } from "@hono/node-server/utils/response";
import type { Context } from "hono";
import { overviewOf } from "../model/overview.ts";
import { SECURITY_HEADERS } from "./request-guards.ts";
import type { SessionEnv } from "./session-routes.ts";

/** A browser that falls this far behind is disconnected. It reconnects and reloads its data. */
const BACKLOG_BYTES_MAX = 2 * 1_048_576;
const HEADERS = {
  ...SECURITY_HEADERS,
  "content-type": "text/event-stream",
  "x-accel-buffering": "no", // nginx would otherwise hold the events back
};

/** Resolves when the stream has ended, so that the session's client stays open until then. */
export async function liveStream(c: Context<SessionEnv>): Promise<Response> {
  const [{ client }, { outgoing }] = [c.var, c.env];
  const { promise: ended, resolve: end } = Promise.withResolvers<Error | void>();
  const send = (type: "overview" | "event", data: unknown): void => {
    if (!outgoing.headersSent) outgoing.writeHead(200, HEADERS);
    if (outgoing.writableLength > BACKLOG_BYTES_MAX) outgoing.destroy();
    else outgoing.write(`event: ${type}\ndata: ${JSON.stringify(data)}\n\n`);
  };
  const onEvent = (event: unknown): void => send("event", event);
  const streams = [
    client.followEvents({ from: "now", live: true, onEvent, onError: end }),
    client.watchStatus({
      onStatus: (status) => send("overview", overviewOf(status)),
      onError: end,
    }),
  ];
  if (outgoing.destroyed) end();
  else outgoing.once("close", () => end());
  const error = await ended;
  for (const stream of streams) stream.close();
  if (error !== undefined && !outgoing.headersSent) throw error;
  outgoing.end();
  return RESPONSE_ALREADY_SENT;
}
