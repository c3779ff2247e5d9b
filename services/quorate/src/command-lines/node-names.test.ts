/** Node names are looked up without regard to case. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { afterAll, expect, test } from "vitest";
import { runCli } from "../run-cli.ts";

const cwd = mkdtempSync(join(tmpdir(), "quorate-names-"));
const file = join(cwd, "cib.xml");
afterAll(() => rmSync(cwd, { recursive: true }));

const UP = 'in_ccm="true" crmd="online" join="member" expected="member"';

/** Runs a command on a new CIB with these nodes. */
async function run(line: string, nodes = ["ASH01", "elm"]) {
  const each = (element: string): string =>
    nodes.map((name, at) => `<${element} id="${at + 1}" uname="${name}"/>`).join("");
  writeFileSync(
    file,
    `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1">
      <configuration><crm_config/><nodes>${each("node")}</nodes><resources>
      <primitive id="db" class="ocf" provider="test" type="Service"/>
      <primitive id="pdu" class="stonith" type="fence_test"/></resources><constraints/>
      </configuration><status>${each(`node_state ${UP}`)}</status></cib>`,
  );
  let text = "";
  const write = (part: string): void => void (text += part);
  const options = { env: { CIB_file: file }, cwd, write, writeError: write, wallMs: () => 0 };
  const code = await runCli(line.split(" "), fakeCliEnvironment(options), "1");
  return { code, text, cib: readFileSync(file, "utf8") };
}

test.each([
  "node standby NODE",
  "resource ban db NODE",
  "constraint location db prefers NODE",
  "configure node NODE attributes rack=1",
  "why db -x cib.xml --node NODE",
  "simulate -x cib.xml --node-fail NODE",
  "crm crm_attribute -N NODE -n rack -v 1",
  "crm crm_standby -N NODE -v on",
  "crm crm_failcount -N NODE -r db -G",
  "crm crm_resource -r db --ban -N NODE",
  "crm crm_mon -1 --node NODE",
  "crm crm_simulate -x cib.xml -R -u NODE",
  "crm node show NODE",
  "pcs node standby NODE",
  "pcs node attribute NODE rack=1",
  "pcs resource ban db NODE",
  "pcs constraint location db avoids NODE",
  "pcs stonith level add 1 NODE pdu",
])("%s", async (line) => {
  const exact = await run(line.replace("NODE", "ASH01"));
  expect(exact.code, exact.text).toBe(0);
  expect(await run(line.replace("NODE", "ash01"))).toEqual(exact);
});

test.each(["node standby", "crm crm_standby -v on -N", "pcs node standby"])(
  "%s prefers an exact match, and refuses an ambiguous name",
  async (command) => {
    const nodes = ["ASH", "Ash"];
    expect((await run(`${command} Ash`, nodes)).cib).toMatch(/"Ash">\s*<instance_attributes/);
    const { code, text, cib } = await run(`${command} ash`, nodes);
    expect(text).toContain("ash is ambiguous: write ASH or Ash");
    expect([code === 0, cib.includes("standby")]).toEqual([false, false]);
  },
);
