import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type TreeProcess, groupAlive, processTree } from "@quorate/runtime";
import { expect, onTestFinished, test, vi } from "vitest";
import type { Ended, SpawnRequest } from "./agent-run.ts";
import { hangSummary } from "./describe-hang.ts";
import { createOcfRunner } from "./ocf-agent.ts";

const TIMEOUT_MS = 400;
const CAN_MOUNT_FUSE =
  existsSync("/dev/fuse") && spawnSync("unshare", ["--mount", "true"]).status === 0;

/** Runs a monitor, and lets it time out once `program` sleeps. `$DIR` is an empty directory. */
async function timeOut(script: string, program: string, parameters = {}): Promise<Ended> {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  const dir = mkdtempSync(join(tmpdir(), "quorate-hang-"));
  onTestFinished(() => {
    vi.useRealTimers();
    rmSync(dir, { recursive: true });
  });
  for (const name of ["p", "empty"]) mkdirSync(join(dir, name));
  writeFileSync(join(dir, "p/t"), `#!/bin/sh\nexport DIR=${dir}/empty\n${script}`, { mode: 0o755 });
  const host = { node: "n1", ocfRoot: dir, stateDirectory: dir };
  const agent = { class: "ocf", provider: "p", type: "t" };
  const call = { resource: "db", task: "monitor", intervalMs: 0, timeoutMs: TIMEOUT_MS };
  const operation = { ...call, transitionKey: "k", agent, targetRc: 0, parameters, meta: {} };
  const request = { callId: 7, session: "s", operation, active: true } as SpawnRequest;
  const run = createOcfRunner({ directories: [dir], host })(request);
  const pid = (await run.pid)!;
  const isAsleep = ({ command, state }: TreeProcess) => command === program && state !== "R";
  while (!processTree(pid, 100).some(isAsleep)) await sleep(10);
  vi.advanceTimersByTime(TIMEOUT_MS);
  const ended = await run.ended;
  expect(groupAlive(pid)).toBe(false);
  return ended;
}

test("names the child process that an agent waits for, and lists all its processes", async () => {
  const { outcome, hang } = await timeOut(`sh -c 'sleep 731; true'; true`, "sleep");
  expect(outcome.status).toBe("timeout");
  expect(outcome.exitReason).toMatch(
    /^monitor timed out after 400 ms; hung for [\d.]+ s in `sleep 731` \(state [SDR]/,
  );
  expect(hang?.slice(0, 3)).toEqual([
    expect.stringMatching(/^\d+ \/bin\/sh .*\/p\/t monitor \(state /),
    expect.stringMatching(/^ {2}\d+ sh -c sleep 731; true \(state /),
    expect.stringMatching(/^ {4}\d+ sleep 731 \(state /),
  ]);
});

// Skipped without root and FUSE
test.runIf(CAN_MOUNT_FUSE)("names a process that is blocked on a hung mount", async () => {
  const options = "fd=3,rootmode=40000,user_id=0,group_id=0";
  const script = `unshare --mount sh -c 'exec 3<>/dev/fuse
mount -i -c -t fuse -o ${options} none $DIR; cat $DIR/x; true'`;
  const { outcome } = await timeOut(script, "cat");
  expect(outcome.exitReason).toMatch(/ in `cat \/\S+\/empty\/x` \(state [SDR]/);
});

test("masks secrets in command lines", async () => {
  const script = `if [ $1 = meta-data ]; then
  echo '<resource-agent><parameters><parameter name="animal" private="1"/>'
  echo '</parameters></resource-agent>'
  exit
fi
sh -c 'sleep 60; true' -p$OCF_RESKEY_passwd $OCF_RESKEY_animal --password=from-a-file; true`;
  const ended = await timeOut(script, "sleep", { passwd: "hunter-22", animal: "zebra-4711" });
  expect(ended.hang?.[1]).toContain("-p[redacted] [redacted] --password=********");
  expect(JSON.stringify(ended)).not.toMatch(/hunter|zebra|from-a-file/);
});

test("the summary prefers a blocked process, mentions high pressure, and is one short line", () => {
  const process = { pid: 1, state: "S", waitChannel: "", ageMs: 8_040, command: "agent" };
  const blocked = { state: "D", waitChannel: "nfs_wait", command: `cat\n${"x".repeat(500)}` };
  const processes = [
    { ...process, depth: 0 },
    { ...process, depth: 1 },
    { ...process, depth: 1, ...blocked },
  ];
  expect(hangSummary({ processes, pressure: { cpu: 3, io: 91.4 } }, {})).toBe(
    `hung for 8.0 s in \`cat ${"x".repeat(113)}...\` (state D in nfs_wait, I/O pressure 91 %)`,
  );
});
