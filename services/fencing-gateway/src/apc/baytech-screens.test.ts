import { expect, test } from "vitest";
import { readBaytechOutlets } from "./baytech-screens.ts";
import { statusResult } from "./outlet-rows.ts";

test.each([
  { name: "its own cell", screen: " 1)...a : On    2)...b : Off", want: "on" },
  { name: "a locked outlet", screen: " 1)...a : Off Locked    2)...b : On", want: "off" },
  { name: "a locked neighbour", screen: "1  a  1  Off\r\n2  b  2  On  Locked", want: "off" },
  { name: "an unknown state", screen: " 1)...a : Reboot    2)...b : Off", want: "unknown" },
  { name: "a lost state", screen: " 1)...a      2)...b : Off", want: "unknown" },
  { name: "a neighbour's garbled number", screen: " 1)...a : On   2?...b : Off", want: "unknown" },
  { name: "a name with a state", screen: " 1)...a: Off : On", want: "unknown" },
  { name: "a name with a row", screen: " 1)...a: Off 2).. : On   2)...b : On", want: "unknown" },
  { name: "an error", screen: " 1)...a : Off\r\nInput error", want: "unknown" },
  { name: "an unknown layout", screen: "1 | a | On | 2 | b | Off", want: "unknown" },
  { name: "a table of another shape", screen: "1  a  On   2  b  2  Off", want: "unknown" },
  { name: "a dropped command", screen: "", want: "unknown" },
  { name: "outlet 11 only", screen: "11)...a : Off", want: "failed" },
])("the state of outlet 1 with $name is $want", ({ screen, want }) => {
  const list = readBaytechOutlets(`status\r\n${screen}\r\nRPC-28>`);
  const result = statusResult(list, [{ kind: "number", switch: 1, outlet: 1 }]);
  expect(result.kind === "done" ? result.detail : result.kind).toBe(want);
});
