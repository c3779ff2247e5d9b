/** A tool does what its whole command line says, or nothing. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeEach, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCrm } from "./run-crm.ts";

const CIB = `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration>
  <crm_config/><nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
  <resources><primitive id="web" class="ocf" provider="p" type="Web" description="old"/>
    <primitive id="db" class="ocf" provider="p" type="Db"/></resources>
  <constraints><rsc_location id="here" rsc="db" node="n1" score="5"/></constraints>
</configuration><status/></cib>`;

const directory = mkdtempSync(join(tmpdir(), "quorate-flags-"));
const file = join(directory, "cib.xml");
beforeEach(() => writeFileSync(file, CIB));
afterAll(() => rmSync(directory, { recursive: true }));

async function run(line: string): Promise<{ exit: number; said: string; cib: string }> {
  let said = "";
  const write = (text: string): void => void (said += text);
  const env = { CIB_file: file, CIB_shadow_dir: directory };
  const environment = fakeCliEnvironment({ env, cwd: directory, write, writeError: write });
  const words = [...line.matchAll(/'([^']*)'|\S+/g)].map(([word, quoted]) => quoted ?? word);
  const exit = await runCrm(words, environment, { version: "1" });
  return { exit, said, cib: readFileSync(file, "utf8") };
}

test.each([
  ["cibadmin -E -f -o constraints", "--scope applies only to"],
  ["cibadmin -Q -E -f", "--query and --erase exclude each other"],
  ["cibadmin -D -A //primitive -e", "--node-path applies only to --query"],
  ["cibadmin -D -A //primitive -X <x/>", "not both"],
  ["cibadmin -R -X <constraints/> -x cib.xml", "exclude each other"],
  ["cibadmin -R -A //constraints -x cib.xml", "the XML is a different element"],
  ["crm_resource -r web -r db -m -p priority -v 1", "--resource is given twice"],
  ["crm_resource -r web -m -p target-role -v Stopped -N n1", "--node applies only to"],
  ["crm_resource -r web -m -p target-role -v Stopped -u PT1H", "--lifetime applies only to"],
  ["crm_resource -r web -m -D -t primitive", "--meta applies only to"],
  ["crm_resource -r web -m -z -p cpu -v 1", "exclude each other"],
  ["crm_resource -r web -p a -v --help", "Missing argument for -v"],
  ["crm_resource -r web -p a -v 1 --output-as=json", "expected text or xml"],
  ["crm_resource -r web", "--resource applies only to"],
  ["crm_attribute -t crm_config -N n1 -n maintenance-mode -v true", "--node applies only to"],
  ["crm_attribute -t nodes -l reboot -N n1 -n a -v 1", "--lifetime=reboot applies only to"],
  ["crm_attribute -z -l reboot -N n1 -n cpu -v 1", "--utilization applies only to"],
  ["crm_attribute -n a -v 1 -G", "exclude each other"],
  ["crm_attribute -n a -P b -D", "exclude each other"],
  ["crm_standby -N n1 -v on -G", "exclude each other"],
  ["crm_failcount -r web -N n1 -G -D", "exclude each other"],
  ["crm_node -l -R n2 --force", "exclude each other"],
  ["crm_shadow --diff --commit copy --force", "exclude each other"],
  ["crm_verify -L -x other.xml", "exclude each other"],
  ["crm_simulate -S -L -x other.xml", "exclude each other"],
  ["crm_diff -o cib.xml -n cib.xml -p patch.xml", "exclude each other"],
  ["stonith_admin -F n1 -F n2", "--fence is given twice"],
  ["stonith_admin -C n1 --tolerance 5s", "--tolerance applies only to"],
  ["stonith_admin -B n1 --tag --help", "Missing argument for --tag"],
  ["stonith_admin -H n1 --output-as=xml", "prints only text"],
])("%s is refused", async (line, why) => {
  expect(await run(line)).toEqual({ exit: 64, said: expect.stringContaining(why), cib: CIB });
});

test.each([
  "cibadmin -E -f --help",
  "crm_resource -r web -D -t primitive -h",
  "stonith_admin -C n1 --help",
  `cibadmin -D -o tags -X '<primitive id="web"/>'`,
  `cibadmin -D -o constraints -A //*[@id="web"]`,
])("%s changes nothing", async (line) => {
  expect(await run(line)).toMatchObject({ exit: 0, cib: CIB });
});

test("cibadmin --replace --xpath replaces the element instead of merging into it", async () => {
  const xml = `<primitive class="ocf" provider="p" type="New"/>`;
  const { cib } = await run(`cibadmin -R -A //primitive[@id="web"] -X '${xml}'`);
  expect(cib).toContain('type="New"');
  expect(cib).not.toContain("description");
});

test.each(["crm_resource -B -r web -N n1", "crm_attribute -n batch-limit -v 3"])(
  "%s answers in XML if asked to",
  async (line) => {
    const { said, cib } = await run(`${line} --output-as=xml`);
    expect(said).toMatch(/^<pacemaker-result .*\n {2}<status code="0" message="OK"\/>\n/);
    expect(cib).not.toBe(CIB);
  },
);
