/**
 * Tests the script fs-instance-alarm.pl end to end, through the CLI to a gRPC server. The script is
 * named in the 2007 PVFS2 failover document (see docs/reference/glossary.md).
 */
import { execFile } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { rpcHandler, serveRpc, silentLogger } from "@quorate/runtime";
import { PolicyServiceService, type RaiseAlarmRequestProto } from "@quorate/wire";
import { afterEach, beforeEach, expect, test } from "vitest";

const NAME = "fs-instance-alarm.pl";
const SHIPPED = join(import.meta.dirname, "../../../deploy/power", NAME);

let dir: string;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-alarm-"));
  for (const directory of ["bin", "deploy/power"])
    mkdirSync(join(dir, directory), { recursive: true });
  cpSync(SHIPPED, join(dir, "deploy/power", NAME));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

/** Installs a shell script as the `quorate` command. */
function install(script: string): void {
  writeFileSync(join(dir, "bin/quorate"), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
}

function alarm(...args: string[]): Promise<{ code: number; stderr: string }> {
  const env = { PATH: process.env["PATH"], QUORATE_SOCKET: join(dir, "policy-engine.sock") };
  return new Promise((resolve) => {
    execFile(join(dir, "deploy/power", NAME), args, { env }, (error, _, stderr) => {
      resolve({ code: Number(error?.code ?? 0), stderr });
    });
  });
}

test("raises an event about the named node", { timeout: 60_000 }, async () => {
  const asked: RaiseAlarmRequestProto[] = [];
  const raiseAlarm = rpcHandler((request: RaiseAlarmRequestProto) => {
    asked.push(request);
    return {};
  });
  const services = [{ definition: PolicyServiceService, implementation: { raiseAlarm } }];
  const addresses = [`unix:${join(dir, "policy-engine.sock")}`];
  const rpc = await serveRpc({ addresses, services, log: silentLogger });
  const node = `${process.execPath} --conditions=@quorate/source --disable-warning=ExperimentalWarning`;
  install(`exec ${node} ${join(import.meta.dirname, "main.ts")} "$@"`);
  const message = '--server0 "from" node1 is starting on failover ce $HOME';
  const place = ["--fs-name", "pvfs2-ha", "--ce=node1", "--type", "PVFS2_HA"];
  const ended = await alarm(...place, "--msg", message);
  await rpc.close(0);
  expect(ended).toStrictEqual({ code: 0, stderr: "" });
  const data = new Map([
    ["fs-name", "pvfs2-ha"],
    ["ce", "node1"],
    ["type", "PVFS2_HA"],
  ]);
  expect(asked).toMatchObject([{ type: "resource.alarm", node: "node1", message, data }]);
});

test.each([
  {
    name: "retries until the cluster accepts the alarm",
    codes: [106, 0],
    wait: "60",
    code: 0,
    says: /^no alarm yet, trying for \d+ s: because of 106\n$/,
  },
  {
    name: "fails with the reason after the timeout",
    codes: [102],
    wait: "0",
    code: 102,
    says: /^no alarm was raised: because of 102\n$/,
  },
  {
    name: "does not retry a usage error",
    codes: [64],
    wait: "60",
    code: 64,
    says: /^no alarm was raised: because of 64\n$/,
  },
])("$name", async ({ codes, wait, code, says }) => {
  const left = join(dir, "left");
  writeFileSync(left, codes.map((each) => `${each}\n`).join(""));
  install(`read -r code <${left}; sed -i 1d ${left}; echo "because of $code"; exit "$code"`);
  const ended = await alarm("--msg", "m", "--wait", wait);
  expect(ended).toStrictEqual({ code, stderr: expect.stringMatching(says) });
  expect(readFileSync(left, "utf8")).toBe("");
});

test.each([
  { name: "a missing message", args: ["--ce", "node1"], says: "--msg is missing" },
  { name: "an option without its value", args: ["--msg"], says: "--msg needs a value" },
  { name: "an unknown option", args: ["--mail", "a"], says: "there is no option --mail" },
  { name: "a positional argument", args: ["m"], says: "not an option: m" },
  { name: "an invalid --wait value", args: ["--msg", "m", "--wait", "1h"], says: "needs a number" },
])("rejects $name", async ({ args, says }) => {
  const { code, stderr } = await alarm(...args);
  expect({ code, stderr }).toStrictEqual({ code: 64, stderr: expect.stringContaining(says) });
  expect(stderr).toContain("usage: ");
});
