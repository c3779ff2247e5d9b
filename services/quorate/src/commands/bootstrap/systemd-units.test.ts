import { runProcess } from "@quorate/runtime";
import { expect, test } from "vitest";
import { startUnits } from "./systemd-units.ts";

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
  await expect(startUnits({ witness: false }, systemctl)).rejects.toThrow(want);
});
