import { QuorateError } from "@quorate/core";
import { expect, test } from "vitest";
import { ChangeRefused } from "./change-refused.ts";
import { changeFailureOf } from "./failure-details.ts";
import { readIntents } from "./intent-json.ts";
import { orRefusal } from "./refusal.ts";

const unknown = orRefusal(() => readIntents(`[{"kind":"of a later release"}]`));

test.each([
  { want: "beyond-node", error: unknown.ok ? null : unknown.error },
  { want: "invalid", error: new ChangeRefused([], false).toRemote() },
  { want: "forcible", error: new ChangeRefused([], true).toRemote() },
])("$want is known by its details", ({ want, error }) => {
  const { code, message, details } = error!;
  expect(changeFailureOf(new QuorateError(code, "any wording", { details }))).toBe(want);
  expect(changeFailureOf(new QuorateError(code, message))).toBeNull();
});
