/**
 * Tests that every command that accepts a configuration reports misspelled agents and parameters.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCli } from "../../run-cli.ts";

const CIB = `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="4" num_updates="0">
  <configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="n1"/></nodes>
    <resources>
      <primitive id="old" class="ocf" provider="shop" type="Till"><instance_attributes id="oi">
        <nvpair id="oi1" name="drawr" value="1"/></instance_attributes></primitive>
    </resources><constraints/>
  </configuration><status/>
</cib>`;
const META_DATA = `<resource-agent name="Shelf"><parameters>
  <parameter name="board" required="1"><content type="string"/></parameter>
  <parameter name="height"><content type="string"/></parameter></parameters>
  <actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/>
  <action name="monitor" timeout="20s" interval="10s"/></actions></resource-agent>`;

let directory = "";
let errors = "";
const cibFile = (): string => join(directory, "cib.xml");

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-misspelt-"));
  writeFileSync(cibFile(), CIB);
  writeFileSync(join(directory, "asked"), "");
  mkdirSync(join(directory, "agents/shop"), { recursive: true });
  for (const name of ["Shelf", "Till"]) {
    const script = `#!/bin/sh
[ "$1" = meta-data ] && [ "$OCF_RESOURCE_TYPE" = ${name} ] || exit 1
echo ${name} >> '${directory}/asked'
cat <<'END'\n${META_DATA}\nEND\n`;
    writeFileSync(join(directory, "agents/shop", name), script, { mode: 0o755 });
  }
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

/** Runs a command against the CIB file instead of a cluster. */
async function quorate(
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<number> {
  errors = "";
  const environment = fakeCliEnvironment({
    agentDirectories: [join(directory, "agents")],
    env: { CIB_file: cibFile(), ...env },
    cwd: directory,
    writeError: (text: string) => void (errors += text),
  });
  return runCli(args, environment, "1.2.3");
}

const primitive = (type: string, parameter: string): string =>
  `<primitive id="rack" class="ocf" provider="shop" type="${type}"><instance_attributes id="ri">
    <nvpair id="ri1" name="${parameter}" value="7"/></instance_attributes></primitive>`;
const asked = (): string => readFileSync(join(directory, "asked"), "utf8");

const BOARD = "rack: ocf:shop:Shelf has no parameter baord; did you mean board?";
const AGENT = "rack: ocf:shop:Shlef is not installed on this machine; did you mean ocf:shop:Shelf?";
const MISSING = "rack: ocf:shop:Shelf needs the parameter board";

test.each([
  { words: "Shelf params baord=7", want: BOARD },
  { words: "Shlef params board=7 op monitor interval=9s", want: AGENT },
  { words: "Shelf params height=7", want: MISSING },
])("configure: $want", async ({ words, want }) => {
  const statement = `primitive rack ocf:shop:${words}`.split(" ");
  expect(await quorate(["configure", ...statement])).toBe(0);
  expect(errors).toBe(`the statement: warning: ${want}\n`);
  expect(asked(), "only the agent of the new resource is asked").not.toContain("Till");
  expect(readFileSync(cibFile(), "utf8")).toContain(`id="rack"`);
});

const CREATE = ["cib", "create", "--section", "resources", "--xml-text"];

test.each([
  { name: "cib create", args: CREATE },
  { name: "cibadmin --create", args: ["crm", "cibadmin", "-C", "-o", "resources", "-X"] },
])("$name warns but still applies the change", async ({ args }) => {
  expect(await quorate([...args, primitive("Shelf", "baord")])).toBe(0);
  expect(errors).toBe(`--xml-text:2:5: warning: ${BOARD}\n`);
  expect(asked()).toBe("Shelf\n");
  expect(readFileSync(cibFile(), "utf8")).toContain(`id="rack"`);
});

test("cib replace does not repeat warnings about existing problems", async () => {
  const text = CIB.replace("<resources>", `<resources>${primitive("Shlef", "board")}`);
  writeFileSync(join(directory, "new.xml"), text.replace(`value="1"/>`, `value="2"/>`));
  expect(await quorate(["cib", "replace", "new.xml"])).toBe(0);
  expect(errors).toBe(`new.xml:5:16: warning: ${AGENT}\n`);
});

test("crm_resource warns and pcs refuses when they set an unknown parameter", async () => {
  expect(await quorate([...CREATE, primitive("Shelf", "board")])).toBe(0);
  expect(await quorate("crm crm_resource -r rack -p hieght -v 2".split(" "))).toBe(0);
  const said = "rack: ocf:shop:Shelf has no parameter hieght; did you mean height?";
  expect(errors).toBe(`crm_resource: warning: ${said}\n`);
  expect(await quorate("pcs resource update rack heigt=2".split(" "))).toBe(1);
  expect(await quorate("pcs resource update rack heigt=2 --force".split(" "))).toBe(0);
  expect(errors).toContain("has no parameter heigt; did you mean height?");
  expect(errors, "existing problems are not repeated").not.toContain("hieght");
});

test("skips the check when an agent makes the change", async () => {
  const env = { OCF_RESOURCE_INSTANCE: "old" };
  expect(await quorate([...CREATE, primitive("Shelf", "baord")], env)).toBe(0);
  expect(errors).toBe("");
});

test("cib verify checks all resources against their agents and still exits with 0", async () => {
  expect(await quorate(["cib", "verify", "cib.xml"])).toBe(0);
  expect(errors).toMatch(/^cib\.xml:7:\d+: warning: old: ocf:shop:Till has no parameter drawr\n/);
  expect(errors).toContain("old: ocf:shop:Till needs the parameter board");
});
