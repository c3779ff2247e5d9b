import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { patchOfOperation } from "./prepare-patch.ts";

const TWO_NODE = `<cluster_property_set id="cib-bootstrap-options">
  <nvpair id="t" name="two-node" value="true"/></cluster_property_set>`;
const CYCLING = `<primitive id="ipmi" class="stonith" type="fence_ipmilan">
  <instance_attributes id="i"><nvpair id="c" name="quorate_cycle" value="true"/>
  </instance_attributes></primitive>`;

const document = (properties: string, resources: string): string =>
  `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration>
  <crm_config>${properties}</crm_config><nodes><node id="a" uname="a"/><node id="b" uname="b"/></nodes>
  <resources>${resources}</resources><constraints/></configuration><status/></cib>`;

test("a replacement is refused if a property that it keeps makes it invalid", () => {
  const live = parseCib(document(TWO_NODE, ""));
  if (!live.ok) throw new Error("the CIB is invalid");
  const replace = (keepsProperties: boolean) =>
    patchOfOperation(live.value.cib, {
      operation: { kind: "replace", section: "all", xml: document("", CYCLING), force: false },
      caller: { kind: "local" },
      privateNames: new Map(),
      keepsProperties,
    });
  expect(replace(false)?.patch.ok).toBe(true);
  expect(() => replace(true)).toThrow("quorate_cycle=true in two-node mode");
});
