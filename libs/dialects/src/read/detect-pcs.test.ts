import { expect, test } from "vitest";
import { readArguments, readStatements } from "./read-statements.ts";

test.each([
  {
    name: "copied with comments",
    text: "# two nodes\n\npcs property set a=b\npcs status\n",
    at: "3:1",
  },
  {
    name: "with a prompt",
    text: "[root@n1 ~]# pcs resource create ip IPaddr2 \\\n  ip=1.2.3.4",
    at: "1:14",
  },
  {
    name: "among crmsh statements",
    text: "property a=b\n$ sudo pcs cluster start --all",
    at: "2:8",
  },
  { name: "with root's prompt only", text: "# first\n# pcs resource create a b", at: "2:3" },
])("pcs commands give a single error that suggests quorate pcs: $name", ({ text, at }) => {
  const { statements, issues } = readStatements(text);
  expect(statements).toEqual([]);
  expect(issues.map(({ place }) => `${place?.line}:${place?.column}`)).toEqual([at]);
  expect(issues[0]?.message).toContain("`quorate pcs ...`");
});

test("detects pcs in arguments, but allows a resource named pcs", () => {
  expect(readArguments(["pcs", "resource", "create"]).issues).toHaveLength(1);
  const text = "# pcs had it before\nprimitive pcs Dummy\ngroup g \\\n  pcs a";
  expect(readStatements(text)).toMatchObject({ issues: [], statements: [{}, {}] });
});
