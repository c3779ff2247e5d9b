/** The same slip gives the same finding through every door, and `apply` tells the truth. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { clusterValue, effectiveMeta } from "@quorate/cib";
import { type SimulatedCluster, startSimulatedCluster } from "@quorate/fixtures/simulated-cluster";
import { fencingSetupFindings } from "@quorate/health";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";

const SERVICES = `primitive web ocf:test:Service params size=1 password=sesame
primitive front ocf:test:IPaddr2 params ip=192.0.2.80
primitive back ocf:test:IPaddr2 params ip=192.0.2.81
primitive disk ocf:test:Filesystem params device=/dev/null
`;
const USERS = ["administrator", "operator", "observer"].map(
  (role) => `xml <acl_target id="${role}1"><role id="${role}"/></acl_target>\n`,
);
const SITE = `${SERVICES}${USERS.join("")}property enable-acl=true stonith-enabled=false\n`;
const BY_AGENT = { env: { OCF_RESOURCE_INSTANCE: "web" } };
let cluster: SimulatedCluster;

beforeAll(async () => {
  cluster = await startSimulatedCluster();
  for (const [type, name] of Object.entries({ IPaddr2: "ip", Filesystem: "device" })) {
    const parameters = `<parameters><parameter name="${name}" required="1"/></parameters>`;
    const actions = '<actions><action name="monitor" interval="10s" timeout="20s"/></actions>';
    const script = `#!/bin/sh\necho '<resource-agent name="${type}">${parameters}${actions}</resource-agent>'`;
    writeFileSync(join(cluster.agents, "test", type), script, { mode: 0o755 });
  }
});
afterAll(() => cluster.stop());
beforeEach(() => {
  cluster.devices = {};
  cluster.load(SERVICES);
});

async function run(line: string, file?: string, overrides?: typeof BY_AGENT) {
  if (file !== undefined) writeFileSync(join(cluster.agents, "..", "site.crm"), file);
  const { code, text } = await cluster.run(line, overrides);
  return { code, text: text.replaceAll(/\s+/g, " ") };
}
async function exits(code: number, ...call: Parameters<typeof run>): Promise<string> {
  const result = await run(...call);
  expect(result.code, result.text).toBe(code);
  return result.text;
}
const shown = () => exits(0, "configure show");
const withParameter = (id: string, pair: string): string =>
  SITE.replace(new RegExp(`(primitive ${id} \\S+ params) \\S+`), `$1 ${pair}`);

describe.each([
  { id: "web", pair: "szie=2", want: /has no parameter szie; did you mean size/ },
  { id: "front", pair: "ip=192.0.2.2", want: /192.0.2.2 is the address of the node elm/ },
  { id: "back", pair: "ip=192.0.2.80", want: /front and back would both hold 192.0.2.80/ },
  { id: "disk", pair: "device=/dev/nul", want: /dev.nul does not exist on ash, elm, oak/ },
])("$id with $pair", ({ id, pair, want }) => {
  const file = withParameter(id, pair);

  test.each([
    `resource update ${id} ${pair}`,
    `resource update ${id} ${pair} --dry-run`,
    "apply site.crm --allow-restart",
  ])("is refused by %s, unless forced", async (line) => {
    const before = await shown();
    const { code, text } = await run(line, file);
    expect(text).toMatch(want);
    expect([code === 0, await shown()]).toEqual([false, before]);
    expect(await exits(0, `${line} --force`)).toMatch(want);
  });

  test.each([
    "configure load update site.crm",
    "crm configure load update site.crm",
    `pcs resource update ${id} ${pair} --force`,
  ])("gets a warning from %s", async (line) => {
    expect(await exits(0, line, file)).toMatch(want);
    expect(await shown()).toContain(pair);
  });

  const [name, value] = pair.split("=") as [string, string];
  const parameters = { [name]: value };
  const by = "test";
  const settings = {
    kind: "set",
    resources: [id],
    set: "instance_attributes",
    settings: parameters,
  };
  const calls: Record<string, (force: boolean) => Promise<{ warnings: readonly string[] }>> = {
    ApplyConfiguration: (force) =>
      cluster.client.applyConfiguration({ text: file, allowRestart: true, force, by }),
    Perform: (force) =>
      cluster.client.perform({ intents: [settings], refuses: force ? "nothing" : "mistakes", by }),
    "the console's PreviewAction": (force) =>
      cluster.client.previewAction({ kind: "update", resource: id, parameters, force }),
  };

  test.each(Object.keys(calls))("is refused by %s, unless forced", async (call) => {
    const before = await shown();
    await expect(calls[call]!(false)).rejects.toThrow(want);
    expect(await shown()).toBe(before);
    expect((await calls[call]!(true)).warnings.join()).toMatch(want);
  });

  test("gets a warning from UpdateResource", async () => {
    const { warnings } = await cluster.client.updateResource({ resource: id, parameters, by });
    expect(warnings.join()).toMatch(want);
  });

  test("gets a warning from cib replace", async () => {
    const xml = (await cluster.run("cib query --section resources")).text.replace(
      new RegExp(`(<primitive id="${id}".*?<nvpair [^>]*?name=)"[^"]*" value="[^"]*"`, "s"),
      `$1"${name}" value="${value}"`,
    );
    expect(await exits(0, "cib replace site.crm --section resources", xml)).toMatch(want);
  });
});

describe.each(["resource update disk device=/dev/new", "apply site.crm --allow-restart"])(
  "a new device in %s",
  (line) => {
    const file = withParameter("disk", "device=/dev/new");

    test("gets a warning if another node has it", async () => {
      cluster.devices = { oak: ["/dev/new"] };
      expect(await exits(0, line, file)).toMatch(/dev.new does not exist on ash, elm\./);
    });

    test("is not refused while a node does not answer", async () => {
      cluster.devices = { oak: null };
      expect(await exits(0, line, file)).toMatch(/dev.new was not checked on oak/);
    });

    test("is refused if only a banned node has it", async () => {
      cluster.devices = { oak: ["/dev/new"] };
      await exits(0, "resource ban disk oak");
      expect((await run(line, file)).text).toMatch(/does not exist on ash, elm\..*--force/);
    });
  },
);

describe("apply", () => {
  test.each([
    ["a misspelt option", `property symetric-cluster=true\n${SITE}`, /site.crm:1:\d+: .*symmetric/],
    ["an empty value", withParameter("front", "ip="), /site.crm:2:\d+: front: .*ip=""/],
    [
      "a rejected value",
      `primitive new ocf:test:Service params ip=1.2.3.4444\n${SITE}`,
      /site.crm:1:\d+: new: .*no address/,
    ],
  ])("refuses %s, with its line", async (_, file, want) => {
    expect(await exits(107, "apply site.crm --allow-restart", file)).toMatch(want);
  });

  test.each([
    ["an option without effect", "property cluster-delay=60s", /cluster-delay has no effect/],
    ["a site's own option", "property rack-plan=2", /unknown cluster option rack-plan/],
    ["an unknown node", "location home web 100: aspen", /node "aspen" is not known/],
    [
      "a disabled resource",
      "primitive new ocf:test:Service params szie=1 meta target-role=Stopped",
      /szie/,
    ],
  ])("only warns of %s", async (_, line, want) => {
    expect(await exits(0, "apply site.crm", SITE + line)).toMatch(want);
  });

  test("says that it could not check a resource with a secret", async () => {
    const file = withParameter("web", "ip=1.2.3.4444");
    expect(await exits(0, "apply site.crm --allow-restart", file)).toMatch(/web: .*not checked/);
  });

  test("calls no agent for an unchanged file", async () => {
    const [agent, calls] = [join(cluster.agents, "test", "Counted"), join(cluster.agents, "calls")];
    const script = readFileSync(join(cluster.agents, "test", "Service"), "utf8");
    writeFileSync(agent, script.replace("\n", `\necho $1 >>${calls}\n`), { mode: 0o755 });
    await exits(0, "apply site.crm", `${SITE}primitive new ocf:test:Counted params size=1`);
    expect(readFileSync(calls, "utf8")).toContain("meta-data");
    writeFileSync(calls, "");
    expect(await exits(0, "apply site.crm")).toContain("No changes needed");
    expect(readFileSync(calls, "utf8")).toBe("");
  });

  test("is not blocked by an earlier mistake", async () => {
    const file = withParameter("web", "szie=2");
    await exits(0, "apply site.crm --allow-restart --force", file);
    await exits(0, "apply site.crm", `${file}primitive new ocf:test:Service`);
  });

  test.each([1, 2, 5, 6])("predicts the start after exit code %i and a correction", async (rc) => {
    cluster.failStarts("web", rc);
    expect(cluster.nodesOf("web")).toEqual([]);
    expect(await exits(0, "apply site.crm", withParameter("web", "size=2"))).toMatch(/start web/);
  });

  test("keeps what an agent has written, unless the file names it", async () => {
    await exits(0, "apply site.crm --exact", SITE);
    await exits(0, "crm crm_resource -r web -z -p cpu -v 3", undefined, BY_AGENT);
    await exits(0, "crm crm_attribute -N ash -n load -v 5", undefined, BY_AGENT);
    await exits(0, "crm crm_attribute -N ash -n #health-azure -v red");
    expect(await exits(0, "apply site.crm --check --exact", SITE)).toMatch(
      /written by agents: .*cpu in utilization of web/,
    );
    await exits(0, "apply site.crm --exact --allow-restart", withParameter("web", "size=2"));
    expect(await shown()).toMatch(/(?=.*load=5)(?=.*#health-azure"?=red)(?=.*cpu=3)/);
    await exits(
      0,
      "apply site.crm --allow-restart",
      SITE.replace("sesame", "sesame utilization cpu=4"),
    );
    expect((await shown()).match(/cpu=\d/g)).toEqual(["cpu=4"]);
  });

  test("treats the same value as drift if a person has written it", async () => {
    await exits(0, "crm crm_resource -r web -z -p cpu -v 3");
    await exits(2, "apply site.crm --check", SITE);
  });

  test("shows an omitted setting with its value, and resets it with --exact", async () => {
    await exits(0, "property set startup-fencing=false symmetric-cluster=true");
    await exits(0, "crm crm_attribute -N ash -n rack -v 2");
    await exits(0, "pcs resource op add web monitor interval=300s timeout=20s --force");
    await exits(0, "resource disable back");
    const text = await exits(0, "apply site.crm --check", SITE);
    expect(text).toMatch(/(?=.*startup-fencing of the cluster: false)(?=.*rack of node ash: 2)/);
    expect(await exits(2, "apply site.crm --check --exact")).not.toMatch(
      /Differences.*symmetric.*Kept/,
    );
    await exits(0, "apply site.crm --exact");
    await exits(0, "apply site.crm --check --exact");
    expect(await shown()).toContain("target-role=Stopped");
    expect(await shown()).not.toMatch(/startup-fencing|rack|300s/);
  });

  test("restores with --exact a monitor that was removed by hand", async () => {
    await exits(0, "apply site.crm --exact", SITE);
    await exits(0, "pcs resource op remove web monitor");
    expect(await exits(2, "apply site.crm --check --exact")).toMatch(/primitive web: op monitor/);
  });

  test("asks for a setting that --exact must not reset", async () => {
    await exits(0, "apply site.crm --exact", SITE);
    await exits(0, "property set pause-tolerance=9s");
    await exits(2, "apply site.crm --check --exact");
    expect(await exits(107, "apply site.crm --exact")).toMatch(/pause-tolerance=9s. Add that/);
    await exits(0, "apply site.crm --exact", `${SITE}property pause-tolerance=9s`);
  });
});

describe("a secret that is only stars", () => {
  test.each([
    "apply site.crm",
    "configure load update site.crm",
    "resource update web password=******",
    "pcs resource update web password=******",
    "crm crm_resource -r web -p password -v ******",
  ])("keeps the stored one in %s", async (line) => {
    await exits(0, line, SITE.replace("sesame", "******"));
    expect(await shown()).toContain("password=sesame");
  });

  test("is refused if there is none", async () => {
    const file = `${SITE}primitive new ocf:test:Service params password=******`;
    expect(await exits(65, "apply site.crm", file)).toMatch(/Give the real value/);
  });
});

describe("a value that another set has too", () => {
  test("is written where it takes effect", async () => {
    await exits(0, "configure rsc_defaults first: resource-stickiness=1");
    await exits(0, "configure rsc_defaults second: resource-stickiness=10");
    await exits(0, "configure rsc_defaults resource-stickiness=1000");
    expect(effectiveMeta(cluster.cib(), "web", "resource-stickiness")).toBe("1000");
  });

  test("is compared by its effect", async () => {
    const file = `${SITE}property site-options: startup-fencing=true`;
    await exits(0, "apply site.crm", file);
    await exits(0, "crm crm_attribute -s cib-bootstrap-options -n startup-fencing -v false");
    await exits(2, "apply site.crm --check");
    await exits(0, "apply site.crm");
    expect(clusterValue(cluster.cib(), "startup-fencing")).toBe(true);
  });
});

test("a fence device warns of an unknown node and a missing secret", async () => {
  const line = "fence create pdu apc-pdu-snmp ip=192.0.2.9 community=secret:no-such-file";
  const text = await exits(0, `${line} pcmk_host_map=ash:1;elmm:2 --force`);
  expect(text).toMatch(/(?=.*no node elmm; did you mean elm)(?=.*no secret no-such-file)/);
});

test.each([
  "fence create pdu apc-pdu-snmp",
  "fence create pdu apc-pdu-hybrid snmp_version=2c ssh_user=apc ssh_pass=x",
  "pcs stonith create pdu apc-pdu-snmp",
])("a device for SNMP v1 or v2c needs a community: %s", async (start) => {
  const line = `${start} ip=192.0.2.9 pcmk_host_map=ash:1`;
  const { code, text } = await run(line);
  expect([code === 0, text]).toEqual([false, expect.stringContaining("pdu has no community")]);
  expect(await exits(0, `${line} community=x`)).not.toContain("no community");
});

test("a loaded device without a community is reported, and blocks no other change", async () => {
  const device = "primitive pdu stonith:apc-pdu-snmp params ip=192.0.2.9 pcmk_host_map=ash:1";
  expect(await exits(0, `crm configure ${device}`)).toContain("pdu has no community");
  await exits(0, "resource update pdu pcmk_host_map=ash:2");
  await exits(0, "pcs stonith update pdu pcmk_host_map=ash:3");
  await exits(0, "property set stonith-enabled=true --force");
  const setup = {
    cib: cluster.cib(),
    members: [],
    witnesses: [],
    gaps: new Map(),
    shortLeases: [],
  };
  const found = [...fencingSetupFindings({ ...setup, isAnyResourceActive: () => true })];
  expect(found.map(({ text }) => text).join()).toContain("pdu has no community");
});

test("a device for SNMPv3 needs no community", async () => {
  const line = "fence create pdu apc-pdu-hybrid ip=192.0.2.9 snmp_user=apc pcmk_host_map=ash:1";
  expect(await exits(0, line)).not.toContain("no community");
});

test("pcs says that a duplicate constraint already exists", async () => {
  await exits(0, "pcs constraint order start disk then start web");
  expect(await exits(1, "pcs constraint order start disk then start web")).toContain(
    "already exists",
  );
});
