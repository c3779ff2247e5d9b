import { emptyCib, serializeXml } from "@quorate/cib";
import { readStatements } from "./index.ts";
import { expect, test } from "vitest";
import { changeConfiguration, changesBetween } from "@quorate/operations";

function after(root = emptyCib().root, text = ""): typeof root {
  const changed = changeConfiguration(root, readStatements(text).statements, "update");
  if (!changed.ok) throw new Error(serializeXml(root));
  return changed.value;
}

test("reports a primitive moved into a clone as moved, not removed", () => {
  const before = after(undefined, "primitive web apache");
  expect(changesBetween(before, after(before, "clone c web"))).toEqual([
    "clone c: added",
    "primitive web: now in clone c",
  ]);
});

test("treats an option set by a rule as distinct from the unconditional option", () => {
  const before = after(undefined, "property stonith-enabled=true");
  const text = "property rule date spec years=2014 stonith-enabled=false";
  expect(changesBetween(before, after(before, text))).toEqual([
    `option stonith-enabled (by its rule): not set becomes "false"`,
  ]);
});

test("lists a new group member by id, without its contents", () => {
  const before = after(undefined, "primitive web apache\ngroup site web");
  const text = "primitive vip IPaddr2 op start timeout=20s\ngroup site web vip";
  expect(changesBetween(before, after(before, text))).toEqual(["group site: vip"]);
});
