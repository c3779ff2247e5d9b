/** Tests keep-alive connections that the server closes just as they are reused. */
import { type Server, createServer } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import { afterEach, beforeEach, expect, test } from "vitest";
import { type HttpPoster, createHttpPoster } from "./http-post.ts";

let server: Server;
let poster: HttpPoster;
/** Requests on each connection. */
let requests: Map<Socket, number>;
let mayAnswer: (ofConnection: number) => boolean;

beforeEach(async () => {
  requests = new Map();
  poster = createHttpPoster({ env: {} });
  server = createServer((request, response) => {
    const count = (requests.get(request.socket) ?? 0) + 1;
    requests.set(request.socket, count);
    if (mayAnswer(count)) request.resume().on("end", () => response.writeHead(204).end());
    else request.socket.destroy();
  });
  await new Promise<void>((resolve) => void server.listen(0, "127.0.0.1", resolve));
});
afterEach(async () => {
  poster.close();
  server.closeAllConnections();
  await new Promise((resolve) => void server.close(resolve));
});

function post(): Promise<unknown> {
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  return poster.post({ url, headers: {}, body: "{}", signal: AbortSignal.timeout(60_000) });
}

test("retries transparently if a reused connection is closed", async () => {
  mayAnswer = (ofConnection) => ofConnection === 1;
  await Promise.all([post(), post()]); // opens two keep-alive connections
  for (let count = 0; count < 5; count += 1) expect(await post()).toMatchObject({ status: 204 });
  expect([...requests.values()].filter((count) => count > 1).length).toBeGreaterThan(1);
});

test("does not retry if a new connection is closed", async () => {
  mayAnswer = () => false;
  await expect(post()).rejects.toMatchObject({ code: "ECONNRESET" });
  expect([...requests.values()]).toEqual([1]);
});
