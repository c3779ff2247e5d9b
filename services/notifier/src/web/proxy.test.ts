/** Tests webhooks behind a proxy set by HTTPS_PROXY and related variables. */
import { type Server, createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { ClusterEvent } from "@quorate/core";
import { afterEach, beforeEach, expect, test } from "vitest";
import { type WebhookSink, startWebhookSink } from "@quorate/fixtures/webhook-sink";
import { createWebhookSink } from "./webhook-sink.ts";

let hook: WebhookSink;
let proxy: Server;
let proxied: string[];
beforeEach(async () => {
  hook = await startWebhookSink();
  proxied = [];
  proxy = createServer((request, response) => {
    proxied.push(request.url ?? "");
    response.writeHead(204).end();
  });
  // For an HTTPS tunnel, only the CONNECT request is checked.
  proxy.on("connect", (request, socket) => {
    proxied.push(request.url ?? "");
    socket.end("HTTP/1.1 502 Bad Gateway\r\n\r\n");
  });
  await new Promise<void>((resolve) => void proxy.listen(0, "127.0.0.1", resolve));
});
afterEach(async () => {
  await hook.close();
  proxy.closeAllConnections();
  await new Promise((resolve) => void proxy.close(resolve));
});

const event = { index: 7, ordinal: 0, type: "node.lost", severity: "error", atMs: 0 };
const delivery = {
  event: { ...event, node: null, resource: null, message: "", data: {} },
  id: "7.0",
};

test.each([
  { name: "HTTP_PROXY", env: (url: string) => ({ HTTP_PROXY: url }), by: "proxy" },
  { name: "no proxy", env: () => ({}), by: "hook" },
  {
    name: "NO_PROXY",
    env: (url: string) => ({ http_proxy: url, no_proxy: "example.org,127.0.0.1" }),
    by: "hook",
  },
  {
    name: "networks in NO_PROXY",
    env: (url: string) => ({ HTTP_PROXY: url, NO_PROXY: "fd00::/8, 127.0.0.0/8" }),
    by: "hook",
  },
  { name: "a per-sink proxy", env: () => ({}), own: true, by: "proxy" },
  { name: '"none"', env: (url: string) => ({ HTTP_PROXY: url }), own: false, by: "hook" },
  { name: "https", env: (url: string) => ({ HTTPS_PROXY: url }), secure: true, by: "tunnel" },
])("$name: the event goes to the $by", async ({ env, by, own, secure = false }) => {
  const address = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const url = secure ? "https://hooks.example.org/t0ken" : hook.url;
  const config = { name: "hook", kind: "webhook", match: ["*"], url, secretFile: null } as const;
  const sink = createWebhookSink({
    config: own === undefined ? config : { ...config, proxy: own ? address : "none" },
    cluster: "web",
    timeoutMs: 60_000,
    wallMs: () => 0,
    env: env(address),
  });
  const outcome = await sink.deliver(delivery as { event: ClusterEvent; id: string });
  await sink.close?.();
  expect(JSON.stringify(outcome)).not.toContain("t0ken");
  expect(outcome.kind).toBe(by === "tunnel" ? "failed" : "delivered");
  expect(proxied).toEqual({ proxy: [hook.url], tunnel: ["hooks.example.org:443"], hook: [] }[by]);
  expect(hook.events().length).toBe(by === "hook" ? 1 : 0);
});
