import { expect, test } from "vitest";
import { parseControl, parsePercent, parseRewind } from "./program-output.ts";

const DIVERGED = "pg_rewind: servers diverged at WAL location 0/3000060 on timeline 1\n";
const WRITES = `${DIVERGED}pg_rewind: need to copy 52 MB (total source directory size is 75 MB)\n`;
const NO_WAL = "pg_rewind: error: could not find previous WAL record at 0/2000100\n";
const NO_CONNECTION = 'pg_rewind: error: connection to server at "db", port 5432 failed: x\n';
const CONTROL = `Database system identifier:           7
Database cluster state:               shut down
Latest checkpoint's TimeLineID:       2
wal_log_hints setting:                off
Bytes per WAL segment:                16777216
Data page checksum version:           1`;

test.each([
  { name: "success", code: 0, output: WRITES, want: "rewound" },
  { name: "no difference", code: 0, output: "pg_rewind: no rewind required\n", want: "untouched" },
  { name: "missing WAL", code: 1, output: DIVERGED + NO_WAL, want: "untouched" },
  { name: "no connection", code: 1, output: NO_CONNECTION, want: "untouched" },
  { name: "an error while writing", code: 1, output: WRITES + NO_CONNECTION, want: undefined },
  { name: "a kill", code: 137, output: DIVERGED, want: undefined },
  { name: "unknown messages", code: 0, output: "pg_rewind: Done!\n", want: undefined },
])("pg_rewind: $name", ({ code, output, want }) => {
  expect(parseRewind(code, output)?.kind).toBe(want);
});

test("a control file with a wrong checksum is unreadable", () => {
  expect(parseControl(CONTROL)).toMatchObject({ system: "7", isShutDown: true, logsHints: true });
  expect(parseControl(`WARNING: Calculated CRC checksum does not match\n${CONTROL}`)).toBeNull();
});

test.each([
  ["0/3000060", true],
  ["0/0", false],
])("a standby that was stopped at %s has recorded all its changes: %s", (position, isShutDown) => {
  const text = `${CONTROL.replace("shut down", "shut down in recovery")}
Minimum recovery ending location:     ${position}`;
  expect(parseControl(text)).toMatchObject({ isShutDown });
});

test("the last line of progress counts", () => {
  expect(parsePercent("  10/100 kB (10%) copied\n  57/100 kB (57%), 0/1 tablespace\n")).toBe(57);
});
