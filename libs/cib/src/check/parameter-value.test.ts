import { expect, test } from "vitest";
import { expectedValue } from "./parameter-value.ts";

const select = { type: "select", options: ["onoff", "cycle"], default: "onoff" };
const of = (type: string, defaultValue: string | null = null) => ({ type, default: defaultValue });

test.each([
  [of("integer"), "12", null],
  [of("integer"), "-1", null],
  [of("integer"), " 5 ", null],
  [of("integer"), "many", "an integer"],
  [of("integer"), "5m", "an integer"],
  [of("integer", "1s"), "5m", null], // the agent's own default is not an integer either
  [of("boolean"), "YES", null],
  [of("boolean", "true"), "0", null],
  [of("boolean"), "maybe", "true or false"],
  [of("boolean", "/var/lib"), "maybe", null],
  [of("second"), "2.5", null],
  [of("second"), "20s", null],
  [of("second"), "soon", "a number of seconds"],
  [select, "cycle", null],
  [select, "OnOff", null],
  [select, "off", "one of onoff, cycle"],
  [of("string"), "anything", null],
  [of("integer"), "", null],
  [{ default: null }, "x", null],
  [of("constructor"), "x", null],
])("%o: %j", (parameter, value, expected) => {
  expect(expectedValue(parameter, value)).toBe(expected);
});
