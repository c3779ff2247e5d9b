import { type Cib, parseCib, serializeCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { applyCommand, createReplica, transientAttribute } from "@quorate/replica";
import { isPrivateNote, privateName, withoutPrivateAttributes } from "./private-attributes.ts";

function cibWith(...names: readonly string[]): Cib {
  const parsed = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>`);
  if (!parsed.ok) throw new Error("the test CIB is invalid");
  const replica = createReplica(["a", "b"], parsed.value.cib);
  const members = ["a", "b"].map((node) => ({ node, bootId: node }));
  applyCommand(replica, 1, { kind: "view", atMs: 0, dc: "a", members, gone: [] });
  for (const [index, name] of names.entries()) {
    const about = { requestId: name, node: "a", name, value: "1#500" };
    applyCommand(replica, index + 2, { kind: "attribute", atMs: 0, ...about });
  }
  return replica.cib;
}

test("a private attribute is replicated but hidden from clients", () => {
  const cib = cibWith("load", privateName("lsn"));
  expect(transientAttribute(cib, "a", privateName("lsn"))).toBe("1#500");
  const seen = withoutPrivateAttributes(cib);
  expect(transientAttribute(seen, "a", "load")).toBe("1#500");
  expect(serializeCib(seen)).not.toContain("lsn");
  expect(seen.version).toEqual(cib.version);
});

test("a CIB without private attributes is returned unchanged", () => {
  const cib = cibWith("load");
  expect(withoutPrivateAttributes(cib)).toBe(cib);
});

test("a private attribute does not trigger the scheduler", () => {
  const about = { kind: "attribute", atMs: 0, requestId: "1", node: "a", value: "1" } as const;
  expect(isPrivateNote({ ...about, name: privateName("lsn") })).toBe(true);
  expect(isPrivateNote({ ...about, name: "lsn" })).toBe(false);
});
