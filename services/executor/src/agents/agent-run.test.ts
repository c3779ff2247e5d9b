import type { Operation } from "@quorate/executor";
import type { RunResult } from "@quorate/runtime";
import { expect, test } from "vitest";
import { outcomeOf } from "./agent-run.ts";

const BIND = "[emerg] bind() to 0.0.0.0:80 failed (98: Address already in use)";
const MORE = " ... (see `quorate resource log web`)";
const REMEDY = `${"The disk is in use. ".repeat(20)}Unmount it`;

test.each([
  {
    name: "is the first of the lines that ocf_run has joined",
    stderr: `Jan  3 10:00:00 ERROR: ${`nginx: ${BIND} `.repeat(10)}`,
    want: `ERROR: nginx: ${BIND}${MORE}`,
  },
  {
    name: "is the first of the lines that begin with a date",
    stderr: `2027/01/03 10:00:00 ${BIND} `.repeat(5),
    want: `2027/01/03 10:00:00 ${BIND}${MORE}`,
  },
  {
    name: "skips warnings before the error",
    stderr: `ERROR: ${"nginx: [warn] duplicate name ".repeat(30)}nginx: ${BIND}`,
    want: `ERROR: nginx: ${BIND}${MORE}`,
  },
  {
    name: "cuts other long output at a word",
    stderr: "word ".repeat(99),
    want: `${"word ".repeat(48).trim()}${MORE}`,
  },
  { name: "keeps short output", stderr: "mount: a mount: b", want: "mount: a mount: b" },
  {
    name: "keeps a reason that the agent states",
    stderr: `ocf-exit-reason:${REMEDY}`,
    want: REMEDY,
  },
])("the exit reason $name", ({ stderr, want }) => {
  const result = { spawnError: null, timedOut: false, code: 1, stderr } as RunResult;
  const operation = { resource: "web:0", task: "start", targetRc: 0, parameters: {} } as Operation;
  expect(outcomeOf(result, operation, (code) => code).exitReason).toBe(want);
});
