/** Tests `crm` lines on a CIB file that the recording in scripts/crm-differential cannot judge. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { afterAll, expect, test } from "vitest";
import { runCli } from "../run-cli.ts";

const DUMMY = 'class="ocf" provider="pacemaker" type="Dummy"';
const KEY = "1:1:0:00000000-0000-0000-0000-000000000000";
const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9">
<configuration><crm_config/><nodes><node id="1" uname="ash"/></nodes>
  <resources>
    <primitive id="web" ${DUMMY}><meta_attributes id="common">
      <nvpair id="common-maintenance" name="maintenance" value="true"/></meta_attributes></primitive>
    <primitive id="mail" ${DUMMY}><meta_attributes id-ref="common"/></primitive>
    <group id="site"><primitive id="dns" ${DUMMY}/></group>
    <clone id="pings"><primitive id="ping" ${DUMMY}/></clone>
    <primitive id="pdu" class="stonith" type="fence_dummy"/>
  </resources>
  <constraints>
    <rsc_location id="cli-ban-ping-on-ash" rsc="ping" node="ash" score="-INFINITY"/>
  </constraints>
  <fencing-topology><fencing-level id="first" index="1" target="ash" devices="pdu"/></fencing-topology>
  <acls><acl_role id="reader"><acl_permission id="may" kind="read" reference="pdu"/></acl_role></acls>
</configuration>
<status><node_state id="1" uname="ash" in_ccm="true" crmd="online" join="member" expected="member">
  <lrm id="1"><lrm_resources><lrm_resource id="dns" ${DUMMY}>
    <lrm_rsc_op id="dns_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0"
      transition-key="${KEY}" transition-magic="0:0;${KEY}"/>
  </lrm_resource></lrm_resources></lrm></node_state></status></cib>`;

const directory = mkdtempSync(join(tmpdir(), "quorate-crm-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

async function run(line: string): Promise<{ exit: number; errors: string; xml: string }> {
  const file = join(directory, "cib.xml");
  writeFileSync(file, CIB);
  let errors = "";
  const writeError = (text: string): void => void (errors += text);
  const environment = fakeCliEnvironment({ env: { CIB_file: file }, writeError });
  const exit = await runCli(line.split(" "), environment, "1");
  return { exit, errors, xml: readFileSync(file, "utf8") };
}

test.each([
  ["crm configure delete web", "mail uses common through id-ref"],
  ["resource delete web", "mail uses common through id-ref"],
  ["pcs resource delete web", "mail uses common through id-ref"],
  ["crm crm_resource -D -r web -t primitive", "mail uses common through id-ref"],
  ["crm configure rename dns other", "dns runs on ash: stop it"],
  ["crm configure rename site other", "site runs on ash: stop it"],
  ["crm configure rename web", "rename takes the old and the new id"],
  ["crm configure rename web 1st", '"1st" is no valid id'],
  ["crm resource demote web", "web is not part of a promotable clone"],
])("%s is refused", async (line, reason) => {
  const { exit, errors, xml } = await run(line);
  expect(errors).toContain(reason);
  expect([exit === 0, xml]).toEqual([false, CIB]);
});

test("a shared set can be deleted together with its users", async () => {
  const { exit, xml } = await run("crm configure delete web mail");
  expect([exit, xml.includes("common")]).toEqual([0, false]);
});

test("a renamed fence device keeps its level and its access rule", async () => {
  const { exit, xml } = await run("crm configure rename pdu power");
  expect([exit, xml.match(/\w+="(?:pdu|power)"/g)]).toEqual([
    0,
    ['id="power"', 'devices="power"', 'reference="power"'],
  ]);
});

test("clear removes the ban that Pacemaker wrote for the member of a clone", async () => {
  const { exit, xml } = await run("crm resource clear ping");
  expect([exit, xml.includes("cli-ban")]).toEqual([0, false]);
});

test("manage warns that maintenance still applies", async () => {
  const { exit, errors } = await run("crm resource manage web");
  expect([exit, errors]).toEqual([0, expect.stringContaining("web still has maintenance=true")]);
});
