/** A fence agent that disappears briefly, as during a package upgrade. */
import { chmodSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { DeviceResult, FenceAction } from "@quorate/fencing-gateway";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createFenceAgents } from "./fence-agent.ts";

let dir: string;
let agents: ReturnType<typeof createFenceAgents>;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-programs-"));
  agents = createFenceAgents({ directories: [dir] });
  writeAgent("exit 0");
});
afterEach(async () => {
  await agents.close();
  rmSync(dir, { recursive: true, force: true });
});

function writeAgent(text: string): void {
  writeFileSync(join(dir, "new"), `#!/bin/sh\n${text}\n`);
  chmodSync(join(dir, "new"), 0o755);
  renameSync(join(dir, "new"), join(dir, "fence_test"));
}

function run(action: FenceAction, timeoutMs = 100_000): Promise<DeviceResult> {
  const device = { id: "d", agent: "fence_test", parameters: {} };
  return agents.run({ device, action, actionName: action, target: null, plug: "1", timeoutMs });
}

const soon = (result: Promise<DeviceResult>): Promise<unknown> =>
  Promise.race([result, sleep(500, "it waits")]);

test.each([
  { name: "is gone", text: null },
  { name: "has no interpreter", text: "#!/nowhere/python3" },
  { name: "is empty", text: "" },
  { name: "misses a library", text: "#!/bin/sh\necho ModuleNotFoundError: fencing >&2; exit 1" },
])("waits instead of failing while an agent that worked before $name", async ({ text }) => {
  expect(await run("monitor")).toMatchObject({ kind: "done" });
  if (text === null) rmSync(join(dir, "fence_test"));
  else writeFileSync(join(dir, "fence_test"), text);
  const results = [run("monitor"), run("on")];
  expect(await soon(Promise.race(results))).toBe("it waits");
  writeAgent("exit 0");
  for (const result of results) expect(await result).toMatchObject({ kind: "done" });
});

test("fails at once for an agent that never worked, and after half the timeout for one that stays missing", async () => {
  rmSync(join(dir, "fence_test"));
  const missing = { kind: "failed", detail: `no fence agent fence_test in ${dir}` };
  expect(
    await Promise.race([run("monitor", 600_000), sleep(20_000, "it waits", { ref: false })]),
  ).toEqual(missing);
  writeAgent("exit 0");
  await run("monitor");
  rmSync(join(dir, "fence_test"));
  const startedMs = performance.now();
  expect(await run("monitor", 2_000)).toEqual(missing);
  expect(performance.now() - startedMs).toBeGreaterThan(900);
});
