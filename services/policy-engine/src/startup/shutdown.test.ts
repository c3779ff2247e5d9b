import { expect, test } from "vitest";
import { Shutdown } from "./shutdown.ts";

test("steps run once, in the listed order, and a failure does not keep the store open", async () => {
  const shutdown = new Shutdown();
  const done: string[] = [];
  for (const step of ["database", "policy loop", "scheduler", "leadership"] as const)
    shutdown.on(step, () => void done.push(step));
  shutdown.on("bus connection", () => Promise.reject(new Error("broken")));
  await shutdown.stopIntake();
  await shutdown.stopIntake();
  await expect(shutdown.close()).rejects.toThrow("broken");
  expect(done).toEqual(["leadership", "policy loop", "scheduler", "database"]);
});
