import { expect, test } from "vitest";
import { exitReason, agentErrorText, printable } from "./agent-stderr.ts";
import { meansActive, ocfCodeOfLsb, ocfExitName } from "./exit-code.ts";

test.each([
  [0, "ok"],
  [2, "invalid parameter"],
  [5, "not installed"],
  [6, "not configured"],
  [7, "not running"],
  [8, "promoted"],
  [191, "promoted (degraded)"],
  [77, "unknown (77)"],
])("code %i is called %s", (code, name) => expect(ocfExitName(code)).toBe(name));

test("running, promoted and degraded codes mean active", () => {
  expect([0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 190, 191].filter(meansActive)).toEqual([0, 8, 190, 191]);
});

test.each([
  {
    action: "status",
    codes: [0, 1, 2, 3, 4, 5, 99, 150, 151, 255],
    want: [0, 7, 7, 7, 1, 1, 1, 5, 4, 1],
  },
  { action: "start", codes: [0, 1, 2, 3, 4, 5, 6, 7, 150], want: [0, 1, 2, 3, 4, 5, 6, 7, 1] },
])("maps the init script codes of $action", ({ action, codes, want }) =>
  expect(codes.map((code) => ocfCodeOfLsb(action, code))).toEqual(want),
);

test.each([
  { stderr: "", want: "" },
  { stderr: "noise\nocf-exit-reason: no device \nmore", want: "no device" },
  { stderr: "ocf-exit-reason:first\nocf-exit-reason:last", want: "last" },
  { stderr: "said ocf-exit-reason:not at the start", want: "" },
  { stderr: `ocf-exit-reason:${"x".repeat(600)}`, want: "x".repeat(512) },
])(
  "takes the exit reason from the last line with the prefix: $want.length characters",
  ({ stderr, want }) => expect(exitReason(stderr)).toBe(want),
);

test.each([
  { stderr: "first\nlast\n\n", want: "last" },
  { stderr: "ocf-exit-reason:why\nlast", want: "why" },
  { stderr: "ocf-exit-reason:\n", want: "" },
  { stderr: "Dec  7 22:29:00 ERROR: no lock\n", want: "ERROR: no lock" },
  { stderr: "x".repeat(600), want: "x".repeat(512) },
])("falls back to the last stderr line: $want.length characters", ({ stderr, want }) => {
  expect(agentErrorText(stderr)).toBe(want);
});

test("strips terminal control sequences and keeps line breaks", () => {
  const reported = "\u001B[1;31mfailed\u001B[0m\r\na\tb\u0007\u009B2J\u202Egpj\nend";
  expect(printable(reported)).toBe("failed\na b  2J gpj\nend");
});
