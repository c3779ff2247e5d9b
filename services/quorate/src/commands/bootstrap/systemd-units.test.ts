import { runProcess } from "@quorate/runtime";
import { expect, test } from "vitest";
import { type NodeLayout, startUnits } from "./systemd-units.ts";

test.each([
  {
    name: "it takes too long",
    call: { command: "/bin/sleep", args: ["600"], timeoutMs: 10 },
    want: /did not start: systemd was still starting them after 90 s.*systemctl list-jobs/,
  },
  {
    name: "it is not installed",
    call: { command: "/nowhere/systemctl", args: [], timeoutMs: 60_000 },
    want: /did not start: systemctl cannot be run: .*ENOENT/,
  },
  {
    name: "it fails silently",
    call: { command: "/bin/false", args: [], timeoutMs: 60_000 },
    want: /did not start: systemctl ended with exit code 1/,
  },
])("explains a failed start if systemctl prints nothing: $name", async ({ call, want }) => {
  const systemctl = () => runProcess({ ...call, env: {} }).result;
  await expect(startUnits({ witness: false }, systemctl, async () => false)).rejects.toThrow(want);
});

async function enabledBy(layout: NodeLayout, enabled = ""): Promise<string> {
  let words: readonly string[] = [];
  const systemctl = (...args: readonly string[]) => {
    words = args;
    return runProcess({ command: "/bin/true", args: [], env: {}, timeoutMs: 60_000 }).result;
  };
  await startUnits(layout, systemctl, async (unit) => unit === enabled);
  return words.slice(5).join(" ").replaceAll("quorate-", "");
}

test.each([
  { witness: false, want: "membership policy-engine executor fencing-gateway notifier leave" },
  { witness: true, want: "membership policy-engine" },
  { witness: false, singleProcess: true, want: "node leave" },
  { witness: true, singleProcess: true, want: "node" },
])("enables $want", async ({ want, ...layout }) => {
  expect(await enabledBy(layout)).toBe(want);
});

test("a repeated command never enables both layouts", async () => {
  expect(await enabledBy({ witness: false }, "quorate-node")).toBe("node leave");
  const single = { witness: false, singleProcess: true };
  await expect(enabledBy(single, "quorate-policy-engine")).rejects.toThrow(/separate services/);
});
