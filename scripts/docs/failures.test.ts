/** `npm test` repeats at its end why a step failed. */
import { expect, test } from "vitest";
import { whyItFailed } from "../test/failures.mjs";

const RED = "\u001b[31m";
const PLAIN = "\u001b[39m";

test("failed tests are found among the lines of other packages, with colours", () => {
  const lines = [
    "@quorate/a:test:  ✓ src/a.test.ts",
    `@quorate/b:test: ${RED}⎯⎯⎯⎯⎯⎯⎯${PLAIN}${RED} Failed Tests 1 ${PLAIN}${RED}⎯⎯⎯⎯⎯⎯⎯${PLAIN}`,
    `@quorate/b:test: ${RED} FAIL ${PLAIN} src/b.test.ts > counts`,
    "@quorate/a:test:  Test Files  1 passed (1)",
    "@quorate/b:test: AssertionError: expected 1 to be 2",
    `@quorate/b:test: ${RED} Test Files ${PLAIN} 1 failed (1)`,
    ...Array.from({ length: 200 }, (_, at) => `@quorate/c:test:  ✓ src/${at}.test.ts`),
  ];
  expect(whyItFailed(lines.join("\n")).split("\n")).toEqual([
    "@quorate/b:test: ⎯⎯⎯⎯⎯⎯⎯ Failed Tests 1 ⎯⎯⎯⎯⎯⎯⎯",
    "@quorate/b:test:  FAIL  src/b.test.ts > counts",
    "@quorate/b:test: AssertionError: expected 1 to be 2",
  ]);
});

test("of any other step the last lines are told", () => {
  const lines = Array.from({ length: 200 }, (_, at) => `line ${at}`);
  expect(whyItFailed(lines.join("\n"))).toBe(lines.slice(-80).join("\n"));
});
