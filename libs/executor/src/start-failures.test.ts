import { expect, test } from "vitest";
import { type StartFailure, startFailureOf } from "./start-failures.ts";
import type { OperationResult } from "./types.ts";

test.each<[Partial<OperationResult>, StartFailure]>([
  [{ exitReason: "the port is busy" }, "ordinary"],
  [{ rc: 5 }, "ordinary"],
  [{ status: "lost" }, "ordinary"],
  [{ rc: 5, cause: "disk" }, "disk"],
  [{ cause: "timeout" }, "timeout"],
  [{ status: "timeout", cause: "disk" }, "timeout"],
  [{ status: "timeout", cause: "refusal" }, "refusal"],
  [{ rc: 6, cause: "disk" }, "refusal"],
  // As an executor of 0.8.0 has reported them
  [{ exitReason: "fsck cannot repair /dev/sdb: exit code 4" }, "refusal"],
  [{ exitReason: "Couldn't successfully fsck filesystem for /dev/sdb" }, "refusal"],
  [{ exitReason: "Attach the right disk, or run `quorate resource accept-disk fs`" }, "refusal"],
  [{ exitReason: "unmount it, then run `quorate resource cleanup fs`" }, "refusal"],
])("%j is %s", (fields, want) => {
  const result = { status: "done", rc: 1, exitReason: "", ...fields };
  expect(startFailureOf(result as OperationResult)).toBe(want);
});
