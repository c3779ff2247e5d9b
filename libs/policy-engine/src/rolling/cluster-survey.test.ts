import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { surveyCluster } from "./cluster-survey.ts";

const AGENT = 'class="ocf" provider="heartbeat" type="Dummy"';

function stateOf(node: string, rc: number): string {
  const key = `1:1:7:00000000-0000-0000-0000-000000000000`;
  return `<node_state id="${node}" uname="${node}" in_ccm="true" crmd="online" join="member"
    expected="member"><lrm id="${node}"><lrm_resources><lrm_resource id="a" ${AGENT}>
      <lrm_rsc_op id="a_last_0" operation_key="a_monitor_0" operation="monitor" call-id="1"
        transition-key="${key}" rc-code="${rc}" op-status="0" interval="0"/>
    </lrm_resource></lrm_resources></lrm></node_state>`;
}

/** The probe of a clone has failed on n2, and has returned `rc` on n1. */
function failureOnN2(rc: number) {
  const xml = `<cib admin_epoch="0" epoch="1" num_updates="0" have-quorum="1"><configuration>
    <crm_config/><nodes><node id="n1" uname="n1"/><node id="n2" uname="n2"/></nodes>
    <resources><clone id="c"><primitive id="a" ${AGENT}/></clone></resources><constraints/>
    </configuration><status>${stateOf("n1", rc)}${stateOf("n2", 1)}</status></cib>`;
  const { failures } = surveyCluster(parseCib(xml).value.cib, 1_700_000_000_000);
  return failures.find(({ node }) => node === "n2")!;
}

test("a failure keeps its key when a drain renumbers the instances of a clone", () => {
  const [before, after] = [failureOnN2(0), failureOnN2(7)];
  expect([before.resource, after.resource]).toEqual(["a:1", "a:0"]);
  expect(after.key).toBe(before.key);
});
