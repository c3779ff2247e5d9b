import type { CibOperation } from "@quorate/cib";
import { expect, test } from "vitest";
import { asReadNow } from "./full-cib-replacement.ts";

const PRESENT = { version: { adminEpoch: 1, epoch: 4, numUpdates: 9 } };

const replace = (version: string): CibOperation => ({
  kind: "replace",
  section: "all",
  xml: `<cib ${version}><configuration/></cib>`,
  force: false,
});

test.each([
  { name: "only the status has changed since", epoch: 4, updates: 2, want: "9" },
  { name: "nothing has changed", epoch: 4, updates: 9, want: "9" },
  { name: "the configuration has changed", epoch: 3, updates: 2, want: "2" },
  { name: "it is newer", epoch: 5, updates: 0, want: "0" },
])("a document read earlier: $name", ({ epoch, updates, want }) => {
  const asked = replace(`admin_epoch="1" epoch="${epoch}" num_updates="${updates}"`);
  const output = asReadNow(asked, PRESENT);
  expect(output.kind === "replace" && /num_updates="(\d+)"/.exec(output.xml)?.[1]).toBe(want);
  expect(output === asked).toBe(want === String(updates));
});
