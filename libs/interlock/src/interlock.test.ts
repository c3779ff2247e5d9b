import { parseXml } from "@quorate/cib";
import { expect, test } from "vitest";
import { Interlock } from "./interlock.ts";
import { refusalText } from "./refusal.ts";

const pairs = (tag, values) =>
  `<${tag}>${Object.entries(values)
    .map(([name, value]) => `<nvpair name="${name}" value="${String(value)}"/>`)
    .join("")}</${tag}>`;
const primitive = (id, meta = {}) =>
  `<primitive id="${id}" class="ocf">${pairs("meta_attributes", meta)}</primitive>`;
const clone = (id, meta) =>
  `<clone id="${id}s">${pairs("meta_attributes", meta)}${primitive(id)}</clone>`;

const RESOURCES = [
  ...["vm", "a", "b", "either"].map((id) => primitive(id)),
  primitive("lax", { requires: "quorum" }),
  clone("db", { promotable: true, "clone-max": 2 }),
  clone("ip", { "globally-unique": true, "clone-max": 3, "clone-node-max": 2 }),
  `<group id="g">${["fs", "mid", "app"].map((id) => primitive(id)).join("")}</group>`,
].join("");
const CONSTRAINTS = `
  <rsc_order first="dbs" first-action="promote" then="g" then-action="start"/>
  <rsc_order first="vm" then="dbs" then-action="promote"/>
  <rsc_order first="ips" then="lax"/>
  <rsc_order>
    <resource_set sequential="false" require-all="false">
      <resource_ref id="a"/><resource_ref id="b"/>
    </resource_set>
    <resource_set><resource_ref id="either"/></resource_set>
  </rsc_order>`;

/** Parses `stop db@n1`. Every migration is from n1 to n2. */
function stepOf(text) {
  const [task, resource, node] = text.split(/[ @]/);
  return { task, resource, node, meta: { migrate_source: "n1", migrate_target: "n2" } };
}

/**
 * A copy is `db@n1`, with `*` if it is promoted, or with `/basis`. The nodes `lost` and `survivor`
 * are lost.
 */
function check(step, held, { ending = [], properties = {}, more = "", hasCrashed = false } = {}) {
  const copies = held.split(" ").map((text) => {
    const [resource, node, basis = "active"] = text.replace("*", "").split(/[@/]/);
    if (basis === "failed")
      return { resource, node, basis: "active", role: "started", hasFailed: true };
    return { resource, node, basis, role: text.includes("*") ? "promoted" : "started" };
  });
  const parsed = parseXml(`<configuration>
    <crm_config>${pairs("cluster_property_set", properties)}</crm_config>
    <resources>${RESOURCES}</resources><constraints>${CONSTRAINTS}${more}</constraints>
  </configuration>`);
  return new Interlock({
    configuration: parsed.value,
    copiesOf: (id) => copies.filter(({ resource }) => resource.split(":")[0] === id),
    ending: () => ending.map(stepOf),
    isLost: (node) => node === "lost" || node === "survivor",
    hasSurvivedFencing: (node) => node === "survivor",
    recoversCrash: () => hasCrashed,
  }).check(stepOf(step));
}

test.each([
  ["start vm@n1", "vm@n1", "allowed"],
  ["start vm@n1", "vm@n2", "copies"],
  ["start vm@n1", "vm@n2/granted", "copies"],
  ["start vm@n1", "vm@n2/unprobed", "copies"],
  ["start db@n1", "db@n1 db@n1/unprobed", "copies"],
  ["start vm@n1", "vm@n2/uncovered", "copies"],
  ["start vm@n1", "vm:0@n1", "copies"],
  ["start vm@n1", "vm@lost", "copies"],
  ["start lax@n1", "lax@lost", "allowed"],
  ["start lax@n1", "lax@n2", "copies"],
  ["migrate_to vm@n1", "vm@n1", "allowed"],
  ["migrate_from vm@n2", "vm@n1 vm@n2", "allowed"],
  ["migrate_to vm@n1", "vm@n1 vm@n3", "copies"],
  ["migrate_from vm@n2", "vm@n1 vm@n2/granted", "copies"],
  ["start vm@n2", "vm@n1 vm@n2", "copies"],
  ["start db@n1", "db@n2* db@n2/granted", "allowed"],
  ["start db@n1", "db@n2 db@n3", "copies"],
  ["promote db@n1", "db@n1 db@n2 db@n3", "allowed"],
  ["promote db@n1", "db@n1 db@n2*", "copies"],
  ["promote vm@n1", "vm@n1", "copies"],
  ["start ip:0@n1", "ip:1@n1 ip:2@n2", "allowed"],
  ["start ip:0@n1", "ip:0@n2", "copies"],
  ["start ip@n1", "ip@n2", "copies"],
  ["start ip:0@n1", "ip:1@n1 ip:2@n1", "copies"],
  ["stop fs@n1", "fs@n1 app@n1", "users"],
  ["stop fs@n1", "fs@n1 app@n1/granted", "users"],
  ["stop fs@n1", "fs@n1 app@n2", "allowed"],
  ["stop app@n1", "fs@n1 app@n1", "allowed"],
  ["demote db@n1", "db@n1* fs@n1", "users"],
  ["stop db@n1", "db@n1* fs@n1", "users"],
  ["stop db@n1", "db@n1 fs@n1", "allowed"],
  ["stop vm@n1", "vm@n1 db@n1*", "users"],
  ["stop vm@n1", "vm@n1 db@n1", "allowed"],
  ["stop ip:0@n1", "ip:0@n1 ip:1@n1 lax@n1", "allowed"],
  ["stop ip:0@n1", "ip:0@n1 ip:1@n2 lax@n1", "users"],
  ["stop a@n1", "a@n1 b@n2 either@n1", "allowed"],
  ["stop a@n1", "a@n1 b@lost either@n1", "users"],
])("%s beside %s: %s", (step, held, want) => {
  expect(check(step, held)?.rule ?? "allowed").toBe(want);
});

const colocation = (rsc, other, score = "INFINITY") =>
  `<rsc_colocation rsc="${rsc}" with-rsc="${other}" score="${score}"/>`;

test.each([
  ["only ordered", "", "allowed"],
  ["colocated by preference", colocation("g", "dbs", "500"), "allowed"],
  ["colocated", colocation("g", "dbs"), "users"],
  ["colocated in reverse", colocation("dbs", "app"), "users"],
  ["colocated through another resource", colocation("a", "dbs") + colocation("a", "g"), "users"],
])("the demotion of a crashed primary under a user that is %s", (_, more, want) => {
  const refusal = check("demote db@n1", "db@n1* fs@n1", { more, hasCrashed: true });
  expect(refusal?.rule ?? "allowed").toBe(want);
});

test("a user that is only ordered holds the demotion of a crashed copy that is being promoted", () => {
  const copies = "db@n1* db@n1/granted* fs@n1";
  expect(check("demote db@n1", copies, { hasCrashed: true }).rule).toBe("users");
});

test("a later member of its group holds the stop of a crashed copy", () => {
  expect(check("stop fs@n1", "fs@n1 app@n1", { hasCrashed: true }).rule).toBe("users");
});

test("with fencing disabled, a lost node holds nothing", () => {
  expect(check("start vm@n1", "vm@lost", { properties: { "stonith-enabled": false } })).toBeNull();
});

test("a failed copy is no alternative", () => {
  expect(check("stop a@n1", "a@n1 b@n1 either@n1")).toBeNull();
  expect(check("stop a@n1", "a@n1 b@n1/failed either@n1").rule).toBe("users");
});

test("two alternatives cannot stop at the same time", () => {
  expect(check("stop a@n1", "a@n1 b@n1 either@n1", { ending: ["stop b@n1"] }).rule).toBe("users");
});

test("a user does not start while its device is being demoted", () => {
  expect(check("start fs@n1", "db@n1*", { ending: ["demote db@n1"] }).rule).toBe("users");
});

test("a refusal names the holders", () => {
  expect(refusalText(check("start vm@n1", "vm@n2/granted"))).toBe(
    "the start of vm on n1 is held: a start of vm may have begun on n2",
  );
});

test("a node that has survived its fencing leaves no room in a clone", () => {
  expect(check("start db@n1", "db@lost/uncovered")).toBeNull();
  expect(check("start db@n1", "db@survivor/uncovered")).toMatchObject({
    rule: "copies",
    holders: [{ node: "survivor" }],
  });
  expect(check("start lax@n1", "lax@survivor/uncovered")).toBeNull();
});
