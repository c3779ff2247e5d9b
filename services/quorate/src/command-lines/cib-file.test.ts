/**
 * Tests that the tools read and change the file named by `CIB_file`, without contacting a cluster.
 */
import {
  chmodSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { CliEnvironment } from "@quorate/cli";
import { runCrm } from "../compat/pacemaker/run-crm.ts";
import { afterEach, beforeEach, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCli } from "../run-cli.ts";

const CIB = `<?xml version="1.0"?>
<!-- kept by hand -->
<cib validate-with="pacemaker-3.2" crm_feature_set="3.16.1" admin_epoch="0" epoch="4" num_updates="2">
  <configuration>
    <crm_config/>
    <nodes><node id="1" uname="n1"/></nodes>
    <resources>
      <!-- the address that clients use -->
      <primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2"/>
    </resources>
    <constraints/>
  </configuration>
  <status/>
</cib>`;

let directory: string;
let file: string;
let out: string;
let errors: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-crm-"));
  file = join(directory, "cib.xml");
  writeFileSync(file, CIB);
  [out, errors] = ["", ""];
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

function run(args: readonly string[], path = file): Promise<number> {
  return runCrm(args, environmentFor(path), { version: "1" });
}

function environmentFor(path: string): CliEnvironment {
  return fakeCliEnvironment({
    env: { CIB_file: path },
    cwd: directory,
    user: "root@n1",
    write: (text) => void (out += text),
    writeError: (text) => void (errors += text),
  });
}

test("a change preserves mode, symlink, comments and schema, and leaves no temporary file", async () => {
  chmodSync(file, 0o664);
  const link = join(directory, "link.xml");
  symlinkSync(file, link);
  expect(await run(["crm_standby", "-v", "on"], link)).toBe(0);
  const text = readFileSync(file, "utf8");
  expect(statSync(file).mode & 0o777).toBe(0o664);
  expect(readdirSync(directory)).toStrictEqual(["cib.xml", "link.xml"]);
  expect(text).toContain('validate-with="pacemaker-3.2"');
  expect(text).toContain('name="standby" value="on"');
  expect(text).toMatch(/^<!-- kept by hand -->\n<cib/);
  expect(text).toMatch(/<!-- the address that clients use -->\n +<primitive id="ip"/);
  expect(await run(["crm_standby", "-G", "-q"])).toBe(0);
  expect(out).toBe("on\n");
});

test.each([
  { line: "cibadmin -C -o nodes -X <bad/>", exit: 78 },
  { line: "crm_resource -r ip -C", exit: 69 },
  { line: "stonith_admin -B n1", exit: 69 },
  { line: "crm_standby -v on -N n9", exit: 105 },
])("$line exits with $exit and leaves the file unchanged", async ({ line, exit }) => {
  expect(await run(line.split(" "))).toBe(exit);
  expect(errors).not.toBe("");
  expect(readFileSync(file, "utf8")).toBe(CIB);
});

test.each([
  { name: "does not exist", content: null, exit: 66, said: "there is no such file" },
  { name: "is not XML", content: "<cib", exit: 78, said: "cib.xml:1:" },
  { name: "is not a CIB", content: "<html/>", exit: 78, said: "<html>" },
  { name: "is compressed", content: "BZh91AY", exit: 65, said: "bunzip2" },
])("reports a file that $name", async ({ content, exit, said }) => {
  if (content === null) rmSync(file);
  else writeFileSync(file, content);
  expect(await run(["cibadmin", "-Q"])).toBe(exit);
  expect(errors).toContain(said);
});

test("translates Heartbeat 2 option names to their current names and sections", async () => {
  expect(await run(["crm_attribute", "-n", "stonith_enabled", "-v", "false"])).toBe(0);
  expect(await run(["crm_attribute", "-n", "default_resource_stickiness", "-v", "5"])).toBe(0);
  expect(errors).toContain("stonith_enabled has been renamed to stonith-enabled");
  const text = readFileSync(file, "utf8");
  expect(text).toMatch(
    /<crm_config>\s*<cluster_property_set[^]*name="stonith-enabled" value="false"/,
  );
  expect(text).toMatch(/<rsc_defaults>[^]*name="resource-stickiness" value="5"/);
  expect(await run(["crm_attribute", "-n", "expected-quorum-votes", "-v", "2"])).toBe(64);
});

test("stores a cluster option in the named set, as database agents do for their primary", async () => {
  const tool = ["crm_attribute", "-t", "crm_config", "-s", "redis_replication"];
  const primary = ["--name", "redis_REPL_INFO"];
  expect(await run([...tool, ...primary, "-v", "n1", "-q"])).toBe(0);
  expect(await run([...tool, ...primary, "-v", "n2", "-q"])).toBe(0);
  expect(readFileSync(file, "utf8")).toMatch(
    /<cluster_property_set id="redis_replication">\s*<nvpair [^>]*name="redis_REPL_INFO" value="n2"\/>\s*<\/cluster_property_set>/,
  );
  expect(await run([...tool, ...primary, "-G", "-q"])).toBe(0);
  expect(out).toBe("n2\n");
  expect(await run([...tool, "-n", "stonith-enabled", "-G"]), "it is in another set").toBe(105);
  expect(await run([...tool, ...primary, "-D"])).toBe(0);
  expect(await run([...tool, ...primary, "-G"])).toBe(105);
});

test("rejects a set name that belongs to another section", async () => {
  expect(await run(["crm_attribute", "-s", "ip", "-n", "x", "-v", "1"])).toBe(64);
  expect(errors).toContain("--set-name=ip");
  expect(readFileSync(file, "utf8")).toBe(CIB);
});

test("sets a promotion score in the file", async () => {
  expect(await run(["crm_attribute", "-N", "n1", "--promotion=ip", "-v", "10"])).toBe(0);
  expect(readFileSync(file, "utf8")).toMatch(
    /<transient_attributes[^]*name="master-ip" value="10"/,
  );
});

test("lists tickets but refuses to grant them", async () => {
  const ticket = `<rsc_ticket id="t" rsc="ip" ticket="siteA"/>`;
  expect(await run(["cibadmin", "-C", "-o", "constraints", "-X", ticket])).toBe(0);
  expect(await run(["crm_ticket"])).toBe(0);
  expect(out).toBe("siteA\trevoked\n");
  expect(await run(["crm_ticket", "-c", "-t", "siteA"])).toBe(0);
  expect(out).toContain(`ticket="siteA"`);
  expect(await run(["crm_ticket", "-l", "-t", "siteB"])).toBe(105);
  expect(await run(["crm_ticket", "-g", "-t", "siteA"])).toBe(64);
});

test("prints the transition summary with the scores, as azure-events expects", async () => {
  expect(await run(["crm_simulate", "-Ls"])).toBe(0);
  expect(out).toContain("\nTransition Summary:\n");
});

test("rejects an unsupported tool, and prints the version for cibadmin -!", async () => {
  expect(await run(["crm_uuid", "-r"])).toBe(64);
  expect(await run(["cibadmin", "-!"])).toBe(0);
  expect(out).toMatch(/^Pacemaker 2\.1\.5 \(Build: [^)]+\): \w/);
});

test("rejects a value without a parameter name", async () => {
  expect(await run(["crm_resource", "-r", "ip", "-v", "started"])).toBe(64);
  expect(readFileSync(file, "utf8")).toBe(CIB);
});

test.each([
  { line: "resource disable ip", want: 'name="target-role" value="Stopped"' },
  { line: "crm resource stop ip", want: 'name="target-role" value="Stopped"' },
  { line: "crm node standby n1", want: 'name="standby" value="on"' },
  { line: "crm configure clone c ip", want: '<clone id="c">' },
])("quorate $line also honors CIB_file", async ({ line, want }) => {
  expect(await runCli(line.split(" "), environmentFor(file), "1")).toBe(0);
  expect(readFileSync(file, "utf8")).toContain(want);
});

test("cibadmin --upgrade needs --force and upgrades the file to the newest schema", async () => {
  expect(await run(["cibadmin", "--upgrade"])).toBe(107);
  expect(readFileSync(file, "utf8")).toBe(CIB);
  expect(await run(["cibadmin", "--upgrade", "--force"])).toBe(0);
  expect(readFileSync(file, "utf8")).toContain('validate-with="pacemaker-3.9"');
  expect(readFileSync(file, "utf8")).toContain("<!-- kept by hand -->");
});

test("a file of Pacemaker 3 keeps its schema, and gets no options", async () => {
  writeFileSync(file, CIB.replace("pacemaker-3.2", "pacemaker-4.0"));
  expect(await runCli(["resource", "disable", "ip"], environmentFor(file), "1")).toBe(0);
  expect(readFileSync(file, "utf8")).toMatch(/"pacemaker-4\.0".*<crm_config\/>.*"Stopped"/s);
});

test("stores and reads an attribute with lifetime reboot", async () => {
  expect(await run(["crm_attribute", "-N", "n1", "-l", "reboot", "-n", "load", "-v", "3"])).toBe(0);
  expect(await run(["crm_attribute", "-N", "n1", "-l", "reboot", "-n", "load", "-q"])).toBe(0);
  expect(out).toBe("3\n");
});

test("--scope uses only that section of a whole document", async () => {
  const option = '<nvpair id="o1" name="stonith-enabled" value="false"/>';
  const options = `<crm_config><cluster_property_set id="o">${option}</cluster_property_set></crm_config>`;
  const other = CIB.replace("IPaddr2", "IPaddr").replace("<crm_config/>", options);
  writeFileSync(join(directory, "other.xml"), other.replace('epoch="4"', 'epoch="9"'));
  expect(await run("cibadmin -R -o resources -x other.xml".split(" "))).toBe(0);
  const text = readFileSync(file, "utf8");
  expect(text).toContain('type="IPaddr"');
  expect(text).toContain(' epoch="5"');
  expect(text).not.toContain("stonith-enabled");
  expect(await run("cibadmin -M -o crm_config -x other.xml".split(" "))).toBe(0);
  expect(readFileSync(file, "utf8")).toContain("stonith-enabled");
});

test.each([
  { path: "//node_state[@id='2']//lrm_resource[@id='ip']", name: "lrm_resource" },
  { path: "//resource_set[@id='s2']/resource_ref[@id='ip']", name: "resource_ref" },
])("deletes only the element at $path", async ({ path, name }) => {
  const state = (id: number): string =>
    `<node_state id="${id}" uname="n${id}"><lrm id="${id}"><lrm_resources>` +
    `<lrm_resource id="ip" class="ocf" provider="heartbeat" type="IPaddr2"/>` +
    `</lrm_resources></lrm></node_state>`;
  const set = (id: number): string =>
    `<rsc_colocation id="c${id}" score="1"><resource_set id="s${id}">` +
    `<resource_ref id="ip"/><resource_ref id="db"/></resource_set></rsc_colocation>`;
  const database = `<primitive id="db" class="ocf" provider="heartbeat" type="Dummy"/></resources>`;
  const text = CIB.replace("<status/>", `<status>${state(1)}${state(2)}</status>`)
    .replace("<constraints/>", `<constraints>${set(1)}${set(2)}</constraints>`)
    .replace("</resources>", database);
  writeFileSync(file, text);
  expect(await run(["cibadmin", "-D", "--xpath", path]), errors).toBe(0);
  expect(await run(["cibadmin", "-Q", "-e", "--xpath", `//${name}[@id='ip']`])).toBe(0);
  expect(out.trim().split("\n")).toHaveLength(1);
  expect(out).toMatch(/id='(?:1|s1)'/);
});

test("a rejected move leaves the existing ban in place", async () => {
  expect(await run("crm_resource -r ip --ban -N n1".split(" "))).toBe(0);
  const before = readFileSync(file, "utf8");
  expect(await run("crm_resource -r ip --move -N n1 -u tomorrow".split(" "))).toBe(64);
  expect(readFileSync(file, "utf8")).toBe(before);
});

test("crm_mon says that a group is not managed, though its members are", async () => {
  const meta = (id: string, managed: boolean): string =>
    `<meta_attributes id="${id}-m"><nvpair id="${id}-n" name="is-managed" value="${managed}"/></meta_attributes>`;
  const members = `${meta("web", false)}<primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2">${meta("ip", true)}</primitive>`;
  writeFileSync(file, CIB.replace(/<primitive.*\/>/, `<group id="web">${members}</group>`));
  expect(await run(["crm_mon", "-1", "-r"])).toBe(0);
  expect(out).toContain("Resource Group: web (unmanaged):");
});

test("crm_mon creates a world-readable HTML page and preserves an existing page's mode", async () => {
  const mode = (name: string): number => statSync(join(directory, name)).mode & 0o777;
  expect(await run(["crm_mon", "--as-html=page.html"])).toBe(0);
  expect(mode("page.html")).toBe(0o644 & ~process.umask());
  chmodSync(join(directory, "page.html"), 0o664);
  expect(await run(["crm_mon", "--as-html=page.html"])).toBe(0);
  expect(mode("page.html")).toBe(0o664);
});
