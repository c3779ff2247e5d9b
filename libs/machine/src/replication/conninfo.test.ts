import { expect, test } from "vitest";
import { parseConninfo } from "./conninfo.ts";

test.each([
  ["", {}],
  ["host = a  user='b c'", { host: "a", user: "b c" }],
  [String.raw`password='x\' user=y' port=1`, { password: "x' user=y", port: "1" }],
  [
    "postgresql://r:p%40w@[::1]:5,b/db?sslmode=require",
    { user: "r", password: "p@w", host: "::1,b", sslmode: "require" },
  ],
  ["postgres:///db?host=%2Ftmp", { host: "/tmp" }],
])("parses %j", (text, want) => expect(parseConninfo(text)).toEqual(want));
