/** Native commands refuse to give two resources one disk, and the other syntaxes warn. */
import { cpSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { emptyCib, epochText, parseCib } from "@quorate/cib";
import { type SimulatedCluster, startSimulatedCluster } from "@quorate/fixtures/simulated-cluster";
import { changeConflicts } from "@quorate/health";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";

const DEPLOY = join(import.meta.dirname, "../../../../deploy");
const AGENT = "ocf:quorate:Filesystem";
const disk = (id: string, lun: number): string =>
  `primitive ${id} ${AGENT} params device=/dev/lun${lun} directory=/srv/${id} fstype=ext4\n`;
const USERS = ["administrator", "operator", "observer"]
  .map((role) => `xml <acl_target id="${role}1"><role id="${role}"/></acl_target>\n`)
  .join("");
// The first resource is part of every review, so the disks come after it
const site = (...disks: string[]): string => `primitive web ocf:test:Service\n${disks.join("")}`;
const SITE = site(disk("one", 1), disk("two", 2));
const SLIP = site(disk("one", 2), disk("two", 2));
const SWAP = site(disk("one", 2), disk("two", 1));
const THIRD = `${AGENT} device=/dev/lun2 directory=/srv/three fstype=ext4`;
const BOTH = "one and two would both mount /dev/lun2";
let cluster: SimulatedCluster;

beforeAll(async () => {
  cluster = await startSimulatedCluster();
  mkdirSync(join(cluster.agents, "quorate"));
  for (const path of ["lib", "quorate/Filesystem"])
    cpSync(join(DEPLOY, "ocf", path), join(cluster.agents, path), { recursive: true });
});
afterAll(() => cluster.stop());
beforeEach(() => {
  Object.assign(cluster, { isBusy: false, role: "administrator" });
  cluster.load(SITE);
});

const epoch = (): number => cluster.cib().version.epoch;
const save = (name: string, text: string): void =>
  writeFileSync(join(cluster.agents, "..", name), text);

async function exits(code: number, line: string): Promise<string> {
  const result = await cluster.run(line);
  expect(result.code, result.text).toBe(code);
  return result.text;
}

async function refused(code: number, line: string): Promise<string> {
  const before = epoch();
  const text = await exits(code, line);
  expect(epoch()).toBe(before);
  return text;
}

async function warns(line: string, text = BOTH): Promise<void> {
  const before = epoch();
  const lines = (await exits(0, line)).split("\n").filter((one) => one.includes(text));
  expect(lines).toEqual([expect.stringContaining("warning: ")]);
  expect(epoch()).toBeGreaterThan(before);
}

describe.each(["node", "command"])("if the %s plans", (host) => {
  beforeEach(() => void (cluster.isBusy = host === "command"));

  test.each([
    ["resource update one device=/dev/lun2", BOTH],
    [`resource create three ${THIRD}`, "three and two would both mount /dev/lun2"],
    ["resource clone one", "every instance of one-clone would mount /dev/lun1"],
  ])("%s needs --force", async (line, text) => {
    expect(await refused(65, line)).toContain(`error: ${text}`);
    await refused(65, `${line} --dry-run`);
    await warns(`${line} --force`, text);
  });

  test.each(["resource enable three", "resource set-meta three target-role Started"])(
    "a disabled resource gets a warning, and %s needs --force",
    async (line) => {
      await warns(`resource create three ${THIRD} --disabled`, "Keep one of them disabled");
      expect(await refused(65, line)).toMatch(/error: three and two would both .*--force/s);
      await refused(65, `${line} --dry-run`);
      await warns(`${line} --force`, "three and two would both mount");
    },
  );

  test("the advised command lets the change pass", async () => {
    const line = "resource update one device=/dev/lun2";
    const [, advice] = /`quorate (.*)`/.exec(await refused(65, line))!;
    await exits(0, advice!);
    cluster.steps();
    await warns(line, "Keep one of them disabled");
  });
});

test("a resource that is disabled but still runs keeps its disk", async () => {
  await exits(0, "resource unmanage two");
  await exits(0, "resource disable two");
  expect(await refused(65, "resource update one device=/dev/lun2")).toContain(
    "one could mount /dev/lun2 before two has unmounted it",
  );
});

test("an existing pair can be changed, restarted and corrected", async () => {
  cluster.load(SLIP);
  await warns("resource restart one");
  for (const words of ["options=noatime", "device=/dev/lun1"])
    expect(await exits(0, `resource update one ${words}`)).not.toContain("destroy");
});

test("a change of a template or of the defaults reaches an unchanged resource", async () => {
  const template = disk("common", 1).replace("primitive", "rsc_template");
  cluster.load(site(template, "primitive one @common\n", disk("two", 2)));
  await exits(0, "resource disable web");
  await warns("configure set common.device /dev/lun2");
  cluster.load(`${SLIP}rsc_defaults target-role=Stopped`);
  await exits(0, "resource disable web");
  await warns("configure rsc_defaults target-role=Started");
});

test("an operator is refused too, in the API's actions as well", async () => {
  await exits(0, `resource create three ${THIRD} --disabled`);
  cluster.role = "operator";
  await refused(65, "resource enable three");
  const action = { kind: "enable", resource: "three" } as const;
  await expect(cluster.client.previewAction(action)).rejects.toThrow("would both mount");
  const { warnings } = await cluster.client.previewAction({ ...action, force: true });
  expect(warnings.join()).toContain("would both mount");
});

test.each(["resource update one device=/dev/lun2", "resource enable three"])(
  "the refusal of %s is readable as JSON and in 80 columns",
  async (line) => {
    await exits(0, `resource create three ${THIRD} --disabled`);
    let output = "";
    const write = (text: string): void => void (output += text);
    await cluster.run(`${line} --output-as json`, { write });
    expect(JSON.parse(output).errors).toEqual([expect.stringContaining("would both mount")]);
    const { text } = await cluster.run(line, { isTerminal: true, terminalColumns: () => 80 });
    const lines = text.split("\n").filter((one) => !one.startsWith("quorate: "));
    expect(lines.filter((one) => one.length > 80)).toEqual([]);
  },
);

describe("apply", () => {
  const APPLY = "apply site.crm --allow-restart";

  test("needs --force for a slip", async () => {
    save("site.crm", SLIP + USERS);
    expect(await refused(107, APPLY)).toMatch(new RegExp(`${BOTH}.*--force`));
    await refused(107, `${APPLY} --dry-run`);
    await refused(2, `${APPLY} --check`);
    await warns(`${APPLY} --force`);
  });

  test("swaps two disks only after the advised stops", async () => {
    save("site.crm", SWAP + USERS);
    const text = await refused(107, APPLY);
    expect(text).toContain("one could mount /dev/lun2 before two has unmounted it");
    expect(text).toContain("two could mount /dev/lun1 before one has unmounted it");
    for (const [, advice] of text.matchAll(/run `quorate (.*?)`/g)) await exits(0, advice!);
    cluster.steps();
    expect(await exits(0, APPLY)).not.toContain("destroy");
    for (const id of ["one", "two"]) await exits(0, `resource enable ${id}`);
    expect(cluster.nodesOf("one")).toHaveLength(1);
  });

  test("gives the disk of a deleted resource to a new one, but not to an existing one", async () => {
    save("site.crm", site(disk("one", 2)) + USERS);
    expect(await refused(107, `${APPLY} --prune`)).toContain("before two has unmounted it");
    save("site.crm", site(disk("one", 1), disk("renamed", 2)) + USERS);
    expect(await exits(0, `${APPLY} --prune`)).not.toContain("destroy");
  });
});

describe("these warn and succeed:", () => {
  const slipped = async (): Promise<string> =>
    (await exits(0, "cib query")).replace("/dev/lun1", "/dev/lun2");

  test.each([
    "pcs resource update one device=/dev/lun2",
    "crm resource param one set device /dev/lun2",
    "crm crm_resource -r one -p device -v /dev/lun2",
    "configure load update site.crm",
    "crm configure load update site.crm",
    "cib replace site.xml",
    "crm cibadmin --replace --xml-file site.xml",
  ])("%s", async (line) => {
    save("site.crm", SLIP);
    save("site.xml", await slipped());
    await warns(line);
  });

  test.each([
    "pcs resource enable one",
    "crm resource start one",
    "crm crm_resource -r one --meta -p target-role -v Started",
    "crm crm_resource -r one --meta -d target-role",
  ])("%s", async (line) => {
    await exits(0, "resource update one device=/dev/lun2 meta target-role=Stopped");
    await warns(line);
  });

  test("restore", async () => {
    save("site.xml", await slipped());
    await warns("restore site.xml --force");
  });

  test("cib revert", async () => {
    await exits(0, "resource update one device=/dev/lun2 --force");
    const version = epochText(cluster.cib().version);
    await exits(0, "resource update one device=/dev/lun1");
    await warns(`cib revert ${version}`);
  });

  test("crm_shadow --commit", async () => {
    const env = { CIB_shadow_dir: join(cluster.agents, "..") };
    expect((await cluster.run("crm crm_shadow --create slip --batch", { env })).code).toBe(0);
    save("shadow.slip", await slipped());
    expect(await cluster.run("crm crm_shadow --commit slip --force", { env })).toEqual({
      code: 0,
      text: expect.stringContaining(`warning: ${BOTH}`),
    });
  });

  test("a swap", async () => {
    save("site.crm", SWAP);
    await warns("configure load update site.crm", "before two has unmounted it");
  });
});

test.each(readdirSync(join(DEPLOY, "examples")).filter((name) => /\.(?:crm|xml)$/.test(name)))(
  "the example %s mounts no disk twice",
  (name) => {
    const text = readFileSync(join(DEPLOY, "examples", name), "utf8");
    const parsed = parseCib(text);
    if (!parsed.ok) cluster.load(text);
    const after = (parsed.ok ? parsed.value.cib : cluster.cib()).root;
    expect(changeConflicts({ before: emptyCib().root, after }, 0)).toEqual([]);
  },
);
