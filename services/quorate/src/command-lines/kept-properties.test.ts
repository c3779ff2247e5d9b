/** A replacement keeps the protected properties through every door, and a removal still works. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { clusterOption, epochText, serializeCib } from "@quorate/cib";
import { type SimulatedCluster, startSimulatedCluster } from "@quorate/fixtures/simulated-cluster";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";

const VALUES = {
  "pause-tolerance": "10s",
  "two-node": "false",
  "stonith-watchdog-timeout": "0",
  "enable-acl": "true",
  "cluster-name": "grove",
};
const KEPT = "kept enable-acl, pause-tolerance, two-node, stonith-watchdog-timeout, which the new";
const PAIRS = new RegExp(`<nvpair [^>]*name="(?:${Object.keys(VALUES).join("|")})"[^>]*>`, "g");
const OTHER = '<nvpair id="other" name="stonith-enabled" value="false"/>';
const SET = `<cluster_property_set id="cib-bootstrap-options">${OTHER}</cluster_property_set>`;
let cluster: SimulatedCluster;

beforeAll(async () => void (cluster = await startSimulatedCluster()));
afterAll(() => cluster.stop());
beforeEach(() => {
  const pairs = Object.entries(VALUES).map((pair) => pair.join("="));
  cluster.load(`primitive web ocf:test:Service\nproperty ${pairs.join(" ")} batch-limit=7`);
});

async function run(line: string, file?: string): Promise<string> {
  if (file !== undefined) writeFileSync(join(cluster.agents, "..", "site"), file);
  const { code, text } = await cluster.run(line);
  expect(code, text).toBe(0);
  return text.replaceAll(/\s+/g, " ");
}

const valueOf = (name: string): string | null => clusterOption(cluster.cib(), name);
const values = () => Object.fromEntries(Object.keys(VALUES).map((name) => [name, valueOf(name)]));
const document = (): string =>
  serializeCib(cluster.cib())
    .replaceAll(PAIRS, "")
    .replace(/<nvpair [^>]*name="batch-limit"[^>]*>/, "");
const statements = (): string => `primitive web ocf:test:Service
xml <acl_target id="administrator1"><role id="administrator"/></acl_target>`;

test.each([
  { line: "cib replace site", file: document },
  { line: "cib replace site --force", file: document },
  { line: "cib replace site --section crm_config", file: () => "<crm_config/>" },
  { line: "crm cibadmin --replace -x site", file: document },
  { line: "crm cibadmin --replace -o configuration -x site", file: document },
  { line: "crm cibadmin --replace -x site", file: () => SET },
  { line: "pcs cluster cib-push site", file: document },
  { line: "pcs cluster cib-push site --config", file: document },
  { line: "pcs cluster cib-push site scope=crm_config", file: document },
  { line: "configure load push site", file: statements },
  { line: "configure load replace site", file: statements },
])("$line keeps them, says so, and removes other properties", async ({ line, file }) => {
  expect(await run(line, file())).toContain(KEPT);
  expect(values()).toEqual(VALUES);
  expect(valueOf("batch-limit")).toBeNull();
});

test("a dry run says so too", async () => {
  const text = await run("cib replace site --dry-run", document());
  expect(text).toContain(KEPT);
  expect(valueOf("batch-limit")).toBe("7");
});

test("the API keeps them, unless the request is exact", async () => {
  const replace = (exact: boolean) =>
    cluster.client.cibApply(
      { kind: "replace", section: "all", xml: document(), force: true },
      "t",
      {
        exact,
      },
    );
  expect((await replace(false)).warnings).toEqual([expect.stringContaining(KEPT)]);
  expect(values()).toEqual(VALUES);
  await replace(true);
  expect(Object.values(values())).toEqual([null, null, null, null, null]);
});

test("a pair without a value does not count as the property", async () => {
  await run("cib replace site", serializeCib(cluster.cib()).replace(' value="10s"', ""));
  expect(valueOf("pause-tolerance")).toBe("10s");
});

test("a revert to a version without one keeps it", async () => {
  await run("property set two-node=");
  const version = epochText(cluster.cib().version);
  await run("property set two-node=false batch-limit=8");
  expect(await run(`cib revert ${version}`)).toContain("quorate property set two-node=");
  expect([valueOf("two-node"), valueOf("batch-limit")]).toEqual(["false", "7"]);
});

test("a revert gives no rights back unless asked, and its dry run says so", async () => {
  await run("configure xml <acl_target\tid='eve'><role\tid='administrator'/></acl_target>");
  const version = epochText(cluster.cib().version);
  await run("configure delete eve");
  await run("property set batch-limit=8");
  for (const flag of [" --dry-run", ""]) {
    const text = await run(`cib revert ${version}${flag}`);
    expect(text).toMatch(/this undoes 2 changes.*users and roles .* are not restored/);
  }
  expect([valueOf("batch-limit"), document().includes("eve")]).toEqual(["7", false]);
  await run(`cib revert ${version} --access`);
  expect(document()).toContain('"eve"');
});

test("a file's own values count, also under a newer name", async () => {
  const own = [
    '<nvpair id="p" name="pause-tolerance" value="0"/>',
    '<nvpair id="w" name="fencing-watchdog-timeout" value="0"/>',
    '<nvpair id="n" name="cluster-name" value="legacy"/>',
  ];
  const text = await run("crm cibadmin --replace -x site", SET.replace(OTHER, own.join("")));
  expect(text).toContain("kept enable-acl, two-node, which");
  expect(text).toContain("this changes cluster-name, which agents and rules read, to legacy");
  expect(values()).toEqual({
    ...VALUES,
    "pause-tolerance": "0",
    "stonith-watchdog-timeout": null,
    "cluster-name": "legacy",
  });
});

test.each([
  "property set pause-tolerance=",
  "pcs property unset pause-tolerance --force",
  "pcs property set pause-tolerance= --force",
  "crm crm_attribute -t crm_config -n pause-tolerance -D",
  "crm cibadmin --delete --xpath //nvpair[@name='pause-tolerance']",
])("%s removes it", async (line) => {
  for (const isBusy of [false, true]) {
    await run("property set pause-tolerance=10s");
    cluster.isBusy = isBusy;
    expect(await run(line).finally(() => (cluster.isBusy = false))).not.toContain("kept");
    expect(values()).toEqual({ ...VALUES, "pause-tolerance": null });
  }
});
