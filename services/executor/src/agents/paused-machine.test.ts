/**
 * Tests operations during a pause of the whole machine. Each agent stops the test process with
 * SIGSTOP for longer than the operation's timeout, then resumes it and finishes.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { Operation, RunOutcome } from "@quorate/executor";
import {
  createProcessStarter,
  rpcHandler,
  serveRpc,
  serviceAddress,
  silentLogger,
} from "@quorate/runtime";
import {
  type FenceRequestProto,
  type FenceResponseProto,
  FencingGatewayServiceService,
  fenceReplyToProto,
  fenceRequestFromProto,
} from "@quorate/wire";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { type AgentRunner, processRun } from "./agent-run.ts";
import { createFenceDeviceRunner } from "./fence-device-agent.ts";
import { createInitRunners } from "./init-agent.ts";
import { spawnWithRetry } from "./spawn-with-retry.ts";

const TIMEOUT_MS = 2_000;
/**
 * A shell command that pauses the test process for longer than both the operation's timeout and the
 * fence device's gRPC deadline.
 */
const PAUSE = `kill -STOP ${process.pid}; sleep 4.5; kill -CONT ${process.pid}; sleep 0.1`;

const directory = mkdtempSync(join(tmpdir(), "quorate-paused-"));
afterAll(() => rmSync(directory, { recursive: true }));

function install(name: string, text: string): string {
  const file = join(directory, name);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  return file;
}

async function monitor(runner: AgentRunner, agent: Operation["agent"]): Promise<RunOutcome> {
  const operation: Operation = {
    transitionKey: "k",
    resource: "r",
    agent,
    task: "monitor",
    intervalMs: 10_000,
    timeoutMs: TIMEOUT_MS,
    targetRc: 0,
    parameters: {},
    meta: {},
  };
  const authority = { term: 1, view: 1 };
  const run = runner({
    kind: "spawn",
    callId: 1,
    session: "s",
    authority,
    operation,
    active: true,
  });
  return (await run.ended).outcome;
}

test.each([
  { name: "succeeds", rest: "exit 0", want: { status: "done", rc: 0 } },
  { name: "still times out if it hangs", rest: "sleep 600", want: { status: "timeout" } },
])("an agent started through the helper $name after a pause", async ({ rest, want }) => {
  const starter = createProcessStarter(silentLogger);
  onTestFinished(() => starter.close());
  const command = install("agent", `${PAUSE}; ${rest}`);
  const options = { command, args: [], env: { PATH: "/usr/bin:/bin" }, timeoutMs: TIMEOUT_MS };
  const runner: AgentRunner = (request) =>
    processRun(spawnWithRetry(options, starter.run), request);
  const agent = { class: "ocf", provider: "test", type: "agent" } as const;
  expect(await monitor(runner, agent)).toMatchObject(want);
});

test("queries a systemd unit again if it was changing state during the pause", async () => {
  const answer = `[ -e $0.asked ] && exec echo active; touch $0.asked; ${PAUSE}; echo activating`;
  const { systemd } = createInitRunners({ systemctl: install("systemctl", answer) });
  const outcome = await monitor(systemd, { class: "systemd", provider: null, type: "web" });
  expect(outcome).toMatchObject({ status: "done", rc: 0 });
});

test("checks a fence device again if the check timed out during the pause", async () => {
  const ids: string[] = [];
  const fence = rpcHandler<FenceRequestProto, FenceResponseProto>(async (message) => {
    const { fenceId } = fenceRequestFromProto(message);
    ids.push(fenceId);
    if (ids.length === 1) await once(spawn("sh", ["-c", PAUSE]), "exit");
    const outcome = ids.length === 1 ? "unknown" : "succeeded";
    const rest = { device: null, detail: "", powered: null, targets: [], elapsedMs: 1 };
    return fenceReplyToProto({ fenceId, outcome, ...rest });
  }, silentLogger);
  const gateway = await serveRpc({
    addresses: [serviceAddress(directory, "fencing-gateway")],
    services: [
      { definition: { fence: FencingGatewayServiceService.fence }, implementation: { fence } },
    ],
    log: silentLogger,
  });
  const devices = createFenceDeviceRunner({ run: directory, node: "n1" });
  onTestFinished(async () => {
    devices.close();
    await gateway.close(0);
  });
  const agent = { class: "stonith", provider: null, type: "apc-pdu-snmp" } as const;
  expect(await monitor(devices.runner, agent)).toMatchObject({ status: "done", rc: 0 });
  expect(new Set(ids).size).toBe(2);
});
