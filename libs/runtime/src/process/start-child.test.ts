import { expect, test } from "vitest";
import { startChild } from "./start-child.ts";

test("a child that is killed by its pid before it has started is not started again", async () => {
  const child = startChild({ command: "/bin/sleep", args: ["5"], env: {} });
  const pid = child.pid();
  process.kill(pid, "SIGKILL");
  expect(await child.exited).toMatchObject({ signal: "SIGKILL" });
  expect(child.pid()).toBe(pid);
});
