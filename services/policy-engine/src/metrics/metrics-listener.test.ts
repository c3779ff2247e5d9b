import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { silentLogger } from "@quorate/runtime";
import { expect, test } from "vitest";
import { openMetricsListener } from "./metrics-listener.ts";

test("caches the response for a second, and serves only GET /metrics", async () => {
  let rendered = 0;
  const listener = await openMetricsListener({
    address: "127.0.0.1:0",
    render: async () => `a ${(rendered += 1)}\n`,
    log: silentLogger,
  });
  const at = `http://127.0.0.1:${listener.port}`;
  const answers = await Promise.all([fetch(`${at}/metrics`), fetch(`${at}/metrics?x=1`)]);
  expect(await Promise.all(answers.map((one) => one.text()))).toEqual(["a 1\n", "a 1\n"]);
  expect(answers[0]?.headers.get("content-type")).toBe("text/plain; version=0.0.4; charset=utf-8");
  expect((await fetch(`${at}/`)).status).toBe(404);
  expect((await fetch(`${at}/metrics`, { method: "POST" })).status).toBe(405);
  await listener.close();
  await expect(fetch(`${at}/metrics`)).rejects.toThrow();
});

test("does not cache a failed response", async () => {
  const results = [Promise.reject(new Error("broken")), Promise.resolve("well\n")];
  results[0]?.catch(() => {});
  const listener = await openMetricsListener({
    address: "127.0.0.1:0",
    render: () => results.shift()!,
    log: silentLogger,
  });
  const at = `http://127.0.0.1:${listener.port}/metrics`;
  expect((await fetch(at)).status).toBe(500);
  expect(await (await fetch(at)).text()).toBe("well\n");
  await listener.close();
});

test("starts even if the address is in use", async () => {
  const other = createServer();
  await new Promise<void>((resolve) => other.listen(0, "127.0.0.1", resolve));
  const { port } = other.address() as AddressInfo;
  const address = `127.0.0.1:${port}`;
  const listener = await openMetricsListener({
    address,
    render: async () => "",
    log: silentLogger,
  });
  expect(listener.port).toBeNull();
  await listener.close();
  other.close();
});
