import { startSingleNodeCluster } from "@quorate/fixtures/single-node-cluster";
import { expect, onTestFinished, test } from "vitest";
import { createOutboxClient } from "./outbox-client.ts";

const CIB = `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0">
  <configuration><crm_config/><nodes/><resources/><constraints/>
  <rsc_defaults><meta_attributes id="shared"/></rsc_defaults></configuration><status/></cib>`;

test("reads the whole configuration only for an alert with a reference", async () => {
  const cluster = await startSingleNodeCluster({ cluster: "grove", cib: CIB });
  onTestFinished(() => cluster.stop());
  const outbox = createOutboxClient(cluster.folder);
  onTestFinished(() => outbox.close());
  const sections = async () => (await outbox.configuration()).children.map(({ name }) => name);
  expect(await sections()).toEqual(["nodes", "alerts"]);
  const xml = '<alert id="a" path="/bin/true"><meta_attributes id-ref="shared"/></alert>';
  await cluster.client.cibApply({ kind: "create", section: "alerts", xml, parentId: null }, "root");
  expect(await sections()).toContain("rsc_defaults");
});
