import { parseCib } from "@quorate/cib";
import { allFenceDevices, fencePlan, plugIdentity } from "@quorate/fencing-gateway";
import { FEATURE_LEVEL } from "@quorate/core";
import { createReplica } from "@quorate/replica";
import { expect, test } from "vitest";
import { planQuery } from "./fence-planning.ts";

function replicaWith({ id = "d", type, ...parameters }: Record<string, string>) {
  const pairs = Object.entries(parameters).map(
    ([name, value]) => `<nvpair id="${name}" name="${name}" value="${value}"/>`,
  );
  const device = `<primitive id="${id}" class="stonith" type="${type}"><instance_attributes id="p">${pairs.join("")}</instance_attributes></primitive>`;
  const nodes = `<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>`;
  const xml = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/>${nodes}<resources>${device}</resources><constraints/></configuration><status/></cib>`;
  return { ...createReplica(["n1", "n2"], parseCib(xml).value.cib), featureLevel: FEATURE_LEVEL };
}

const PDU = { type: "apc-pdu-snmp", ip: "192.0.2.1", pcmk_host_map: "n1:1;n2:2" };
const BMC = { type: "fence_ipmilan", ip: "192.0.2.1", pcmk_host_list: "n1" };

test.each([
  ["nothing", PDU, {}, false],
  ["the password", BMC, { password: "new" }, false],
  ["a timeout", PDU, { pcmk_off_timeout: "90s" }, false],
  ["the device's id", BMC, { id: "other" }, false],
  ["the agent", BMC, { type: "redfish" }, false],
  ["another node's plug", PDU, { pcmk_host_map: "n1:1;n2:3" }, false],
  ["the node's plug", PDU, { pcmk_host_map: "n1:2;n2:1" }, true],
  ["the switch, which 0.8.0 did not store", PDU, { switch: "2" }, false],
  ["one switch for another", { ...PDU, switch: "2" }, { switch: "3" }, true],
  ["the switch of a name", { ...PDU, pcmk_host_map: "n1:db", switch: "3" }, { switch: "2" }, true],
  ["the switch to its default", PDU, { switch: "1" }, false],
  ["an overridden switch", { ...PDU, pcmk_host_map: "n1=2:1" }, { switch: "3" }, false],
  ["the spelling", { ...PDU, switch: "2" }, { switch: "", pcmk_host_map: "n1=2:1" }, false],
  ["the address", BMC, { ip: "192.0.2.2" }, true],
])("only a new plug or address ends a quarantine: a change of %s", (_, device, change, ends) => {
  const [drilled] = allFenceDevices(replicaWith(device).cib.root);
  const changed = replicaWith({ ...device, ...change });
  expect(fencePlan(planQuery(changed, "n1"))).toHaveLength(1);
  const entry = { node: "n1", device: "d", plug: plugIdentity(drilled!, "n1"), cause: "a swap" };
  const replica = { ...changed, drills: { ...changed.drills, quarantine: [entry] } };
  expect(fencePlan(planQuery(replica, "n1"))).toHaveLength(ends ? 1 : 0);
});

test("a plug without a switch keeps the identity that 0.8.0 stored", () => {
  const [device] = allFenceDevices(replicaWith({ ...PDU, pcmk_host_map: "n1:1,5" }).cib.root);
  expect(plugIdentity(device!, "n1")).toBe("192.0.2.1   1,5");
});
