import { configurationOf, parseXml } from "@quorate/cib";
import { assert } from "@quorate/core";
import { expect, test } from "vitest";
import { DiskRule, type Mount } from "./disk-rule.ts";
import { refusalText } from "./refusal.ts";

const primitive = (id: string, inner = ""): string =>
  `<primitive id="${id}" class="ocf" provider="quorate" type="Filesystem">${inner}</primitive>`;
const UNFENCED = `<meta_attributes id="m"><nvpair id="r" name="requires" value="quorum"/></meta_attributes>`;
const parsed = parseXml(`<cib><configuration><resources>
  ${["a", "b", "old1", "old2"].map((id) => primitive(id)).join("")}${primitive("unfenced", UNFENCED)}
  <clone id="clone">${primitive("c")}</clone></resources></configuration></cib>`);
assert(parsed.ok, "the CIB is valid");

const rule = new DiskRule({
  configuration: configurationOf(parsed.value),
  isLost: (node) => node === "lost",
  predatesRule: (id) => id.startsWith("old"),
});

/** Reads `RESOURCE NODE FIELD...`. The UUID is x, unless the first field names another. */
function mount(text: string): Mount {
  const [resource = "", node = "", ...fields] = text.split(" ");
  const uuid = fields[0]?.startsWith("uuid=") === true ? [] : ["uuid=x"];
  return { resource, node, disk: [...uuid, ...fields].join(" ") };
}

test.each([
  ["another file system", "a n1 uuid=y", "b n2", "compatible"],
  ["two resources", "a n1", "b n2", "conflicting"],
  ["two resources on one node", "a n1", "b n1", "conflicting"],
  ["a deleted resource", "a n1", "gone n2", "conflicting"],
  ["one resource that moves", "a n1", "a n2", "compatible"],
  ["a cluster file system", "a n1 clustered=yes", "b n2 clustered=yes", "compatible"],
  ["fsck of a cluster file system", "c n1", "c n2 clustered=yes", "conflicting"],
  ["subvolumes on one node", "a n1 subvolume=/a", "b n1 subvolume=/b", "compatible"],
  ["subvolumes on two nodes", "a n1 subvolume=/a", "b n2 subvolume=/b", "conflicting"],
  ["one subvolume twice", "a n1 subvolume=/a", "b n1 subvolume=/a", "conflicting"],
  ["the nodes' own disks", "c n1 per-node=yes", "c n2 per-node=yes", "compatible"],
  ["a clone on one LUN", "c n1 wwid=1 per-node=yes", "c n2 wwid=1 per-node=yes", "conflicting"],
  ["own disks of two resources", "c n1 per-node=yes", "b n2 per-node=yes", "conflicting"],
  ["a declared copy", "a n1 copies=yes", "b n2", "compatible"],
  ["an undeclared copy", "a n1 wwid=1", "b n2 wwid=2", "conflicting"],
  ["a declared copy that is none", "a n1 wwid=1 copies=yes", "b n2 wwid=1", "conflicting"],
  ["a pair from before the upgrade", "old1 n1", "old2 n2", "tolerated"],
  ["such a pair on one LUN", "old1 n1 wwid=1", "old2 n2 wwid=1", "conflicting"],
  ["an old and a new resource", "old1 n1", "b n2", "conflicting"],
])("%s", (_, one, other, want) => {
  const [a, b] = [mount(one), mount(other)];
  expect([rule.relationOf(a, b), rule.relationOf(b, a)]).toEqual([want, want]);
  expect(rule.check(a, [{ ...b, basis: "active" }]) !== null).toBe(want === "conflicting");
});

test("a lost node holds its disk, unless its resource needs no fencing", () => {
  const check = (holder: string) =>
    rule.check(mount("a n1"), [{ ...mount(holder), basis: "active" }]);
  expect(refusalText(check("b lost")!)).toBe(
    "the start of a on n1 is held: b has the same file system (UUID x) mounted on lost",
  );
  expect(check("unfenced lost")).toBeNull();
});
