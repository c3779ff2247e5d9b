import { parseCib } from "@quorate/cib";
import { HEALTH_LEVEL, LOWEST_LEVEL, assert } from "@quorate/core";
import { ACCEPTED_DOCUMENT, covers, finding, parseAcceptances } from "@quorate/health";
import { STORAGE_DOCUMENT, judgeStorage, storageRecords } from "@quorate/pvfs2";
import { applyCommand, createReplica } from "@quorate/replica";
import { expect, test } from "vitest";
import { migrateInPlace, nextMigrationStep } from "./migration-steps.ts";

const CIB = `<cib admin_epoch="0" epoch="0" num_updates="0"><configuration>
  <crm_config><cluster_property_set id="o">
    <nvpair id="o1" name="stonith-enabled" value="false"/>
    <nvpair id="o2" name="maintenance-mode" value="true"/>
  </cluster_property_set></crm_config>
  <nodes/><resources><primitive id="db" class="ocf" provider="t" type="T"><meta_attributes id="m">
    <nvpair id="m1" name="is-managed" value="false"/>
  </meta_attributes></primitive></resources><constraints/></configuration><status/></cib>`;

function replicaAt(featureLevel: number, xml: string) {
  const parsed = parseCib(xml);
  assert(parsed.ok, "the CIB is valid");
  return Object.assign(createReplica(["a", "b", "c"], parsed.value.cib), { featureLevel });
}

function acceptedFrom(level: number, xml: string) {
  const replica = replicaAt(level, xml);
  expect([migrateInPlace(replica, 1), replica.featureLevel]).toEqual([null, LOWEST_LEVEL]);
  return parseAcceptances(replica.documents.get(ACCEPTED_DOCUMENT)?.text, 1);
}

test.each([
  { level: 1, accepted: ["db", "fencing-disabled", "maintenance"] },
  { level: HEALTH_LEVEL - 1, accepted: ["db", "fencing-disabled", "maintenance"] },
  { level: HEALTH_LEVEL, accepted: ["db"] },
  { level: HEALTH_LEVEL + 1, accepted: [] },
])("a migration from level $level accepts $accepted", ({ level, accepted }) => {
  const acceptances = acceptedFrom(level, CIB);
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
  "a migration from level %i accepts softdog, but no fault",
  (level) => {
    const acceptances = acceptedFrom(level, WITH_DEVICES);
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

const WITH_SERVER = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
  <crm_config/><nodes/><resources><primitive id="old" class="ocf" provider="quorate" type="PVFS2">
    <instance_attributes id="i"><nvpair id="ip" name="ip" value="192.0.2.1"/></instance_attributes>
  </primitive></resources><constraints/></configuration><status/></cib>`;

const verdictOn = ({ documents, cib }, resource: string) => {
  const records = storageRecords(documents.get(STORAGE_DOCUMENT)?.text, cib);
  return judgeStorage(records, { resource, metaId: "", dataId: "" }, cib).value;
};

test.each([
  { level: 1, want: "existing" },
  { level: 6, want: "existing" },
  { level: 7, want: "new" },
])("a PVFS2 server without a record at level $level is $want", ({ level, want }) => {
  const replica = replicaAt(level, WITH_SERVER);
  migrateInPlace(replica, 1);
  expect([verdictOn(replica, "old"), verdictOn(replica, "added")]).toEqual([want, "new"]);
});

test("a server is recorded before any level from which it would count as new", () => {
  const replica = replicaAt(1, WITH_SERVER);
  const states = [];
  for (let step; (step = nextMigrationStep(replica, 1)) !== null;) {
    applyCommand(replica, replica.applied + 1, step);
    states.push(`${replica.featureLevel} ${verdictOn(replica, "old")}`);
  }
  expect([...new Set(states)]).toEqual(["4 new", "4 existing", "9 existing"]);
});
