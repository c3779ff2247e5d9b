/** Starts the whole service with a non-loopback control address and no TLS. */
import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  createRpcClient,
  parseConfig,
  silentLogger,
  systemClock,
  unaryCall,
} from "@quorate/runtime";
import { PolicyServiceClient } from "@quorate/wire";
import { afterEach, beforeEach, expect, test } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import { type PolicyEngine, createPolicyEngine } from "../service.ts";

let folder: string;
let engine: PolicyEngine;
let port: number;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), "quorate-exposed-"));
  [port = 0] = await freePorts(1);
  writeFileSync(join(folder, "key"), randomBytes(32).toString("hex"), { mode: 0o600 });
  const paths = `{ data: ${folder}, run: ${folder}, keyFile: ${folder}/key }`;
  // A loopback address in a form that the service does not recognize as loopback
  const rpc = `{ listen: "[::ffff:127.0.0.1]:${port}" }`;
  const text = `{ cluster: t, node: n1, nodes: [{ name: n1, address: 127.0.0.1 }], paths: ${paths}, rpc: ${rpc}, nats: { servers: ["nats://127.0.0.1:1"] } }`;
  const config = parseConfig({ file: "test.yaml", text, env: {} });
  engine = createPolicyEngine({ config, log: silentLogger, clock: systemClock });
  await engine.start();
});
afterEach(async () => {
  await engine.stopIntake();
  await engine.close();
  rmSync(folder, { recursive: true });
});

test("does not open the address without TLS, keeps running and warns in the status", async () => {
  const client = createRpcClient(PolicyServiceClient, `unix:${join(folder, "policy-engine.sock")}`);
  const { status } = await unaryCall(client, "status", {}, 60_000);
  client.close();
  expect(status?.warnings.join("\n")).toContain(`NOT OPEN on [::ffff:127.0.0.1]:${port}`);
  const outcome = await new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1", () => resolve("open"));
    socket.on("error", ({ code }: NodeJS.ErrnoException) => resolve(code));
    socket.on("connect", () => socket.destroy());
  });
  expect(outcome).toBe("ECONNREFUSED");
});
