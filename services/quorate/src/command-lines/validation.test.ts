/** Tests the inputs, refusals and side effects of a change's validation. */
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { serializeCib } from "@quorate/cib";
import { HAS_SANDBOX } from "@quorate/fixtures/sandbox";
import { type SimulatedCluster, startSimulatedCluster } from "@quorate/fixtures/simulated-cluster";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";

let cluster: SimulatedCluster;
beforeAll(async () => void (cluster = await startSimulatedCluster()));
afterAll(() => cluster.stop());
beforeEach(() => cluster.load("primitive db ocf:test:Service"));

const ACTIONS = ["start", "stop", "promote", "demote", "validate-all"];

function install(type: string, validation: string): void {
  const actions = ACTIONS.map((name) => `<action name="${name}"/>`).join("");
  const text = `#!/bin/sh
reject() { echo "ocf-exit-reason:$1" >&2; exit 6; }
[ $1 != meta-data ] || exec echo '<resource-agent name="${type}">
  <parameters><parameter name="nic"/></parameters><actions>${actions}</actions></resource-agent>'
${validation}`;
  writeFileSync(join(cluster.agents, "test", type), text, { mode: 0o755 });
}

test("a dry run leaves no file behind", async () => {
  install("Writer", "touch $0.written; exit 0");
  expect(await cluster.run("resource create a ocf:test:Writer --dry-run")).toMatchObject({
    code: 0,
  });
  expect(existsSync(join(cluster.agents, "test/Writer.written"))).toBe(false);
});

test.runIf(HAS_SANDBOX)("only a real change validates outside the sandbox", async () => {
  install("Large", 'touch $0.written; reject "No space left on device"');
  const written = join(cluster.agents, "test/Large.written");
  const tried = await cluster.run("resource create a ocf:test:Large --dry-run");
  expect(tried.text).toContain("a: parameters not checked: validate-all");
  expect([tried.code, existsSync(written)]).toEqual([0, false]);
  expect((await cluster.run("resource create a ocf:test:Large")).text).toContain("refuses");
});

test.each([
  ["promotable", '[ "$OCF_RESKEY_CRM_meta_master_max" = 1 ]'],
  ["clone globally-unique=true", '[ "$OCF_RESKEY_CRM_meta_globally_unique" = true ]'],
])("the agent sees that its resource is a %s", async (clone, condition) => {
  install("Cloned", `${condition} || reject "needs a clone"`);
  expect((await cluster.run("resource create a ocf:test:Cloned")).text).toContain("needs a clone");
  expect(await cluster.run(`resource create a ocf:test:Cloned ${clone}`)).toMatchObject({
    code: 0,
  });
});

test.each([
  ["iface-vlan", "vlan77", "the interface vlan77 does not exist, but first may create it"],
  ["iface-vlan", "lo", "refuses these parameters"],
  ["Filesystem", "vlan77", "refuses these parameters"],
])("after %s, an address on %s: %s", async (type, nic, want) => {
  install(type, "");
  install("Address", 'reject "Invalid interface name [$OCF_RESKEY_nic]"');
  cluster.load(`primitive first ocf:test:${type}\ngroup net first`);
  const { code, text } = await cluster.run(
    `resource create a ocf:test:Address nic=${nic} --group net`,
  );
  expect(text).toContain(want);
  expect(code === 0).toBe(!want.startsWith("refuses"));
});

test.each([
  ["resource set-meta db maintenance ture", "ture", 'maintenance="ture": expected'],
  ["property set time-zone=BST", "BST", "time-zone=BST is read as Asia/Dhaka"],
])("%s needs --force, and then blocks no other change", async (line, value, message) => {
  const isStored = (): boolean => serializeCib(cluster.cib()).includes(`"${value}"`);
  const text = expect.stringContaining(message);
  expect((await cluster.run(line)).text).toEqual(text);
  expect(isStored()).toBe(false);
  expect(await cluster.run(`${line} --force`)).toEqual({ code: 0, text });
  expect(isStored()).toBe(true);
  expect(await cluster.run("resource update db size=2")).toMatchObject({ code: 0 });
  expect(await cluster.run("cib verify --live")).toEqual({ code: 0, text });
});

test.each([
  ["resource set-meta db maintenence true", "did you mean maintenance?"],
  ["crm resource meta db set maintenance ture", 'maintenance="ture": expected'],
])("%s warns", async (line, message) => {
  expect(await cluster.run(line)).toEqual({ code: 0, text: expect.stringContaining(message) });
});

test.each(["resource set-meta db owner sales", "property set time-zone=CET"])(
  "%s is no mistake",
  async (line) => {
    expect(await cluster.run(line)).toEqual({
      code: 0,
      text: expect.not.stringContaining("warning"),
    });
  },
);

test("an agent without metadata does not block an unrelated change", async () => {
  writeFileSync(join(cluster.agents, "test/Mute"), "#!/bin/sh\nexit 1", { mode: 0o755 });
  cluster.load("primitive db ocf:test:Service\nprimitive m ocf:test:Mute\nlocation l db 5: ash");
  expect(await cluster.run("constraint delete l")).toEqual({
    code: 0,
    text: expect.not.stringContaining("metadata"),
  });
  expect((await cluster.run("resource create n ocf:test:Mute")).code).not.toBe(0);
});
