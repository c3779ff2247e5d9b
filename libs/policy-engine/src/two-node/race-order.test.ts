/** Tests the order of levels in a race, after the first level's SSH host key has changed. */
import { parseCib } from "@quorate/cib";
import { FEATURE_LEVEL, LOWEST_LEVEL } from "@quorate/core";
import { fenceDevices, formatHostKeys, hostKeyAddress } from "@quorate/fencing-gateway";
import { type Replica, createReplica } from "@quorate/replica";
import { expect, test } from "vitest";
import { raceRole } from "./fence-race.ts";
import { peerFencePlan } from "./peer-fencing.ts";

function device(id: string, type: string, parameters: Record<string, string>): string {
  const pairs = Object.entries({ ...parameters, pcmk_host_map: "a:1;b:2" }).map(
    ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
  );
  return `<primitive id="${id}" class="stonith" type="${type}">
    <instance_attributes id="${id}-i">${pairs.join("")}</instance_attributes></primitive>`;
}

function withChangedKey(featureLevel: number): Replica {
  const levels = ["a", "b"].map(
    (node) => `<fencing-level id="${node}1" target="${node}" index="1" devices="ssh"/>
      <fencing-level id="${node}2" target="${node}" index="2" devices="snmp"/>`,
  );
  const parsed = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config/><nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes><resources>
    ${device("ssh", "apc-pdu-ssh", { ip: "192.0.2.1", pcmk_delay_base: "a:0s;b:10s" })}
    ${device("snmp", "fence_apc_snmp", { ip: "192.0.2.2" })}</resources><constraints/>
    <fencing-topology>${levels.join("")}</fencing-topology></configuration><status/></cib>`);
  if (!parsed.ok) throw new Error("the document is invalid");
  const replica = { ...createReplica(["a", "b"], parsed.value.cib), featureLevel };
  const address = hostKeyAddress(fenceDevices(replica.cib.root)[0]!)!;
  const key = { trusted: `SHA256:${"a".repeat(43)}`, offered: `SHA256:${"b".repeat(43)}` };
  const text = formatHostKeys(new Map([[address, { ...key, revision: 2 }]]));
  replica.documents.set("host-keys", { version: 1, text });
  return replica;
}

test.each([
  { level: LOWEST_LEVEL, order: "ssh,snmp", delayMs: 10_000 },
  { level: FEATURE_LEVEL, order: "snmp,ssh", delayMs: 0 },
])("at feature level $level the order is $order", ({ level, order, delayMs }) => {
  const replica = withChangedKey(level);
  const devices = peerFencePlan(replica, "b", []).flat(2);
  const { deviceDelaysMs } = raceRole(replica, { node: "a", peer: "b" });
  expect([devices.map(({ id }) => id).join(), deviceDelaysMs[0]]).toEqual([order, delayMs]);
});
