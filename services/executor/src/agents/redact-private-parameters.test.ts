import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createOcfRunner } from "./ocf-agent.ts";

let dir;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-private-"));
  mkdirSync(join(dir, "test"));
});
afterEach(() => rmSync(dir, { recursive: true }));

const metadata = (flag) =>
  `<resource-agent name="A"><parameters><parameter name="licence" ${flag}/></parameters></resource-agent>`;

/** Returns a function that runs `start` of an agent that prints its parameters. */
function agent(onMetaData, code) {
  const script = `#!/bin/sh
echo "$1" >>${dir}/calls
if [ "$1" = meta-data ]; then ${onMetaData}; exit; fi
echo "ocf-exit-reason:$OCF_RESKEY_licence at $OCF_RESKEY_dsn" >&2
exit ${code}`;
  writeFileSync(join(dir, "test", "A"), script, { mode: 0o755 });
  const host = { node: "n1", ocfRoot: dir, stateDirectory: dir };
  const run = createOcfRunner({ directories: [dir], host });
  const operation = {
    resource: "a",
    agent: { class: "ocf", provider: "test", type: "A" },
    task: "start",
    intervalMs: 0,
    timeoutMs: 60_000,
    parameters: { licence: "ABCD-1234", dsn: "db://app:tiger@host" },
    meta: {},
  };
  return () => run({ operation, session: "s", callId: 1, active: false }).ended;
}

const calls = () => readFileSync(join(dir, "calls"), "utf8").trim().split("\n");

test.each([0, 1])(
  "a private value and a URL's password are hidden after exit code %i",
  async (code) => {
    const start = agent(`echo '${metadata('private="1"')}'`, code);
    for (const { outcome, stderr } of [await start(), await start()]) {
      expect(outcome.exitReason).toMatch(/^\[redacted\] at (db:\/\/app:)?\[redacted\]/);
      expect(stderr).not.toMatch(/ABCD|tiger/);
    }
  },
);

test("all values are hidden if an agent with private parameters gives no metadata", async () => {
  const { outcome } = await agent(`: 'private="1"'`, 1)();
  expect(outcome.exitReason).toBe("[redacted] at [redacted]");
});

test("a successful agent without private parameters is not asked for its metadata", async () => {
  const { outcome } = await agent(`echo '${metadata("")}'`, 0)();
  expect(outcome.exitReason).toBe("ABCD-1234 at db://app:[redacted]@host");
  expect(calls()).toEqual(["start"]);
});

test("all values are hidden if the request for metadata is killed", async () => {
  const start = agent("kill -9 $$", 1);
  for (const { outcome } of [await start(), await start()])
    expect(outcome.exitReason).toBe("[redacted] at [redacted]");
  expect(calls().filter((call) => call === "meta-data")).toHaveLength(2);
});
