import { parseCib } from "@quorate/cib";
import { HEALTH_LEVEL, assert } from "@quorate/core";
import { ACCEPTED_DOCUMENT, covers, finding, parseAcceptances } from "@quorate/health";
import { type Command, applyCommand, createReplica } from "@quorate/replica";
import type { FinishUpgradeRequestProto } from "@quorate/wire";
import { expect, test } from "vitest";
import { finishUpgradeCall } from "./finish-upgrade-call.ts";

const CIB = `<cib admin_epoch="0" epoch="0" num_updates="0"><configuration>
  <crm_config><cluster_property_set id="o">
    <nvpair id="o1" name="stonith-enabled" value="false"/>
    <nvpair id="o2" name="maintenance-mode" value="true"/>
  </cluster_property_set></crm_config>
  <nodes/><resources><primitive id="db" class="ocf" provider="t" type="T"><meta_attributes id="m">
    <nvpair id="m1" name="is-managed" value="false"/>
  </meta_attributes></primitive></resources><constraints/></configuration><status/></cib>`;

async function finishFrom(level: number, xml: string) {
  const parsed = parseCib(xml);
  assert(parsed.ok, "the CIB is valid");
  const replica = createReplica(["a", "b", "c"], parsed.value.cib);
  replica.featureLevel = level;
  const submit = async (make: (requestId: string) => Command) =>
    applyCommand(replica, replica.applied + 1, make(`r${replica.applied}`));
  const parts = { engine: { replica }, requests: { submit }, clock: { wallMs: () => 1 } };
  const finish = finishUpgradeCall(parts as unknown as Parameters<typeof finishUpgradeCall>[0]);
  await finish({ by: "root" } as FinishUpgradeRequestProto);
  return parseAcceptances(replica.documents.get(ACCEPTED_DOCUMENT)?.text, 1);
}

test.each([
  { level: 1, accepted: ["db", "fencing-disabled", "maintenance"] },
  { level: HEALTH_LEVEL - 1, accepted: ["db", "fencing-disabled", "maintenance"] },
  { level: HEALTH_LEVEL, accepted: ["db"] },
  { level: HEALTH_LEVEL + 1, accepted: [] },
])("finishing an upgrade from level $level accepts $accepted", async ({ level, accepted }) => {
  const acceptances = await finishFrom(level, CIB);
  expect(acceptances.map(({ kind, subject }) => subject ?? kind).sort()).toEqual(accepted);
});

const WITH_DEVICES = `<cib admin_epoch="0" epoch="0" num_updates="0"><configuration>
  <crm_config><cluster_property_set id="o">
    <nvpair id="o1" name="stonith-watchdog-timeout" value="-1"/>
  </cluster_property_set></crm_config><nodes/><resources>${["a", "b", "c", "typo"]
    .map(
      (node) => `<primitive id="bmc-${node}" class="stonith" type="fence_ipmilan">
      <instance_attributes id="${node}-i"><nvpair id="${node}-ip" name="ip" value="${node}"/>
      <nvpair id="${node}-h" name="pcmk_host_list" value="${node}"/></instance_attributes></primitive>`,
    )
    .join("")}</resources><constraints/></configuration><status/></cib>`;

test.each([HEALTH_LEVEL - 1, 8])(
  "an upgrade from level %i accepts softdog, but no fault",
  async (level) => {
    const acceptances = await finishFrom(level, WITH_DEVICES);
    const facts = { nodes: "a", example: "a" };
    const found = [
      finding("power-loss/watchdog", facts),
      finding("power-loss", facts),
      finding("fence-device", { cause: "bmc-typo is never used" }),
    ];
    expect(found.map((one) => acceptances.some((it) => covers(it, one)))).toEqual([
      true,
      false,
      false,
    ]);
  },
);
