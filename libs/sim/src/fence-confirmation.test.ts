/** `quorate fence confirm` ends the attempt in progress, so the repaired node gets no command. */
import { expect, test } from "vitest";
import { confirmDuringAttempt } from "./directed/confirmation-scenarios.ts";

// directed-mutations.test.ts has the attempts that repeat a failed command
test.each([
  { name: "three nodes", options: {} },
  { name: "two-node mode", options: { nodes: 2, twoNodes: true } },
])("$name: a confirmation cancels an attempt that waits for its delay", ({ options }) => {
  expect(() => confirmDuringAttempt("delay", options)).not.toThrow();
});
