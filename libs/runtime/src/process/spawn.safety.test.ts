import { expect, onTestFinished, test, vi } from "vitest";
import { runProcess } from "./spawn.ts";

test("a process that survives SIGKILL in uninterruptible sleep is still reported as timed out", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const kill = process.kill.bind(process);
  const deaf = vi
    .spyOn(process, "kill")
    .mockImplementation((pid, signal) => (signal === "SIGKILL" ? true : kill(pid, signal)));
  const run = runProcess({ command: "/bin/sleep", args: ["600"], env: {}, timeoutMs: 100 });
  onTestFinished(() => {
    deaf.mockRestore();
    run.kill();
  });
  await vi.advanceTimersByTimeAsync(8_000);
  expect(await run.result).toMatchObject({ code: null, timedOut: true });
});
