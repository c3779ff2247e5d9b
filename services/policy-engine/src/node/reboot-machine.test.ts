import { expect, test } from "vitest";
import { rebootMachine } from "./reboot-machine.ts";

const FAILED = "this machine was NOT rebooted";

test.each([
  { name: "done", reboot: () => Promise.resolve(), want: [] },
  { name: "refused", reboot: () => Promise.reject(new Error("not allowed")), want: [FAILED] },
  { name: "no way to do it", reboot: undefined, want: [FAILED] },
])("logs an error if self-fencing fails: $name", async ({ reboot, want }) => {
  const said: string[] = [];
  const log = { error: (_: unknown, message?: string) => void said.push(message ?? "") };
  await rebootMachine({ reboot, why: "no quorum", log: log as never });
  expect(said).toEqual(want);
});
