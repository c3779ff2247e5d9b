import { expect, test } from "vitest";
import { NO_FILE, decideFile } from "./file-decision.ts";

const RECOVERED = { override: "now", cluster: "former", had: "old" };
const WROTE_OLD = { override: "now", had: "old" };
const INTERRUPTED = { override: "now", had: "older", writing: "old" };
const BEFORE_RESTORE = { override: "earlier", had: "old" };

test.each([
  { name: "a first push", record: undefined, found: NO_FILE, want: "write" },
  { name: "a stock file", record: undefined, found: "stock", want: "keepAndWrite" },
  { name: "an equal file", record: undefined, found: "new", want: "adopt" },
  { name: "an edit that was pushed", record: WROTE_OLD, found: "new", want: "adopt" },
  { name: "the node's own write", record: WROTE_OLD, found: "old", want: "write" },
  { name: "an edit", record: WROTE_OLD, found: "edit", want: "conflict" },
  { name: "a deletion", record: WROTE_OLD, found: NO_FILE, want: "conflict" },
  { name: "a crash before the rename", record: INTERRUPTED, found: "older", want: "write" },
  { name: "a crash after the rename", record: INTERRUPTED, found: "old", want: "write" },
  { name: "an edit after a crash", record: INTERRUPTED, found: "edit", want: "conflict" },
  { name: "a restored edit", record: BEFORE_RESTORE, found: "edit", want: "keepAndWrite" },
  { name: "a restored deletion", record: BEFORE_RESTORE, found: NO_FILE, want: "write" },
  { name: "a write before a recovery", record: RECOVERED, found: "old", want: "keepAndWrite" },
  { name: "an edit before a recovery", record: RECOVERED, found: "edit", want: "conflict" },
  { name: "a needless restore", record: { override: "", had: "new" }, found: "new", want: "adopt" },
  {
    name: "a current file",
    record: { override: "now", had: "new" },
    found: "new",
    want: "nothing",
  },
])("$name: $want", ({ record, found, want }) =>
  expect(decideFile({ wanted: "new", found }, { override: "now" }, record)).toBe(want),
);
