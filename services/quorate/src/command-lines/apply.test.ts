import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type SimulatedCluster, startSimulatedCluster } from "@quorate/fixtures/simulated-cluster";
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";

const SERVICES = `primitive disk ocf:test:Service
primitive web ocf:test:Service params size=1 password=sesame
primitive ip ocf:test:Service
group shop disk web ip
primitive db ocf:test:Service
clone dbs db meta promotable=true
`;
const USERS = ["administrator", "operator", "observer"].map(
  (role) => `xml <acl_target id="${role}1"><role id="${role}"/></acl_target>\n`,
);
const SITE = SERVICES + USERS.join("");
const RESIZED = SITE.replace("size=1", "size=2");
const WITHOUT_WEB = SITE.replace(/primitive web.*\n/, "").replace("disk web", "disk");
const BAN = "location drbd-fence-by-handler-r0-dbs dbs rule $role=Promoted -inf: #uname ne ash";
let cluster: SimulatedCluster;

beforeAll(async () => void (cluster = await startSimulatedCluster()));
afterAll(() => cluster.stop());
beforeEach(() => {
  vi.restoreAllMocks();
  cluster.role = "administrator";
  cluster.load(SERVICES);
});

function withFile(text: string, line: string) {
  writeFileSync(join(cluster.agents, "..", "site.crm"), text);
  return cluster.run(line);
}
const apply = (text: string, ...options: string[]) =>
  withFile(text, ["apply site.crm", ...options].join(" "));
const shown = async () => (await cluster.run("configure show")).text;
const epoch = () => cluster.cib().version.epoch;

async function exits(code: number, running: ReturnType<typeof apply>): Promise<string> {
  const result = await running;
  expect(result.code, result.text).toBe(code);
  return result.text.replaceAll(/\s+/g, " ");
}
const done = (line: string) => exits(0, cluster.run(line));

async function refused(code: number, text: string, ...options: string[]): Promise<string> {
  const before = epoch();
  const printed = await exits(code, apply(text, ...options));
  expect(epoch()).toBe(before);
  return printed;
}

describe("apply", () => {
  test("adds a resource once, with its advised monitor", async () => {
    const text = `${SITE}primitive mail ocf:test:Service`;
    expect(await refused(2, text, "--check")).toMatch(/primitive mail.*start mail/);
    await exits(0, apply(text));
    expect(await shown()).toContain("op monitor");
    expect(await refused(0, text)).toContain("No changes needed");
    await refused(0, text, "--check");
    await refused(0, await shown(), "--check");
  });

  test("restarts only with --allow-restart", async () => {
    expect(await refused(107, RESIZED)).toMatch(/restart web.*--allow-restart/);
    await refused(107, RESIZED, "--dry-run");
    await refused(0, RESIZED, "--dry-run --allow-restart");
    await exits(0, apply(RESIZED, "--allow-restart"));
    expect(cluster.steps().join()).toContain("restart web");
  });

  test("counts a restart that maintenance only defers", async () => {
    await done("property set maintenance-mode=true");
    expect(await refused(107, RESIZED)).toMatch(/restart web on \w+ when the maintenance ends/);
  });

  test("needs both flags for a middle member", async () => {
    expect(await refused(107, WITHOUT_WEB, "--allow-restart")).toMatch(/primitive web.*--prune/);
    expect(await refused(107, WITHOUT_WEB, "--prune")).toMatch(/would stop ip/);
    await exits(0, apply(WITHOUT_WEB, "--prune --allow-restart"));
    expect([cluster.nodesOf("web").length, cluster.nodesOf("ip").length]).toEqual([0, 1]);
    expect(await shown()).not.toContain("target-role");
  });

  test("keeps and lists the state of operators, which is no drift", async () => {
    await done("resource disable web");
    await done("configure node elm attributes standby=on rack=2");
    await done("configure location cli-prefer-shop shop inf: oak");
    await done(`configure ${BAN}`);
    const text = await refused(
      0,
      SITE.replace("sesame", "sesame meta target-role=Started"),
      "--check",
    );
    for (const one of [
      "target-role of web: Stopped",
      "standby of node elm",
      "rack of",
      "cli-prefer",
    ])
      expect(text).toContain(one);
  });

  test("compares a secret, and prints neither value", async () => {
    const text = await refused(
      2,
      SITE.replace("sesame", "barley"),
      "--check --allow-restart --output-as json",
    );
    expect(JSON.parse(text).differences).toEqual([expect.stringContaining("password")]);
    expect(text).not.toMatch(/sesame|barley/);
  });

  test("gives a caller who cannot read secrets no verdict", async () => {
    cluster.role = "observer";
    await refused(4, SITE, "--check");
  });

  test.each([
    { text: `${SITE}primitiv x`, want: /site.crm:10:1: .*primitiv/ },
    { text: `${SITE}group g nothing`, want: /site.crm:10:\d+: .*no resource nothing/ },
    { text: `${SITE}delete web`, want: /site.crm:10:\d+: expected a definition/ },
    { text: `${SITE}node fir`, want: /unknown node fir/ },
    { text: `${SITE}password=barley`, want: /^(?!.*barley).*site.crm:10/ },
    { text: "", want: /found no resource/ },
    { text: "<cib/>", want: /is XML/ },
  ])("refuses a wrong file: $want", async ({ text, want }) => {
    expect(await refused(65, text, "--prune --allow-restart")).toMatch(want);
  });

  test.each([
    { given: "resource unmanage web", text: WITHOUT_WEB, want: "while unmanaged" },
    {
      given: `configure ${BAN}`,
      text: SITE.replaceAll(/.* db .*\n/g, ""),
      want: "while DRBD bans",
    },
    {
      given: "resource disable shop",
      text: SITE.replace("shop", "mall"),
      want: "would lose target-role",
    },
    { given: "configure show", text: SERVICES, want: "no longer be an administrator" },
  ])("refuses despite both flags: $want", async ({ given, text, want }) => {
    await done(given);
    expect(await refused(107, text, "--prune --allow-restart")).toContain(want);
  });

  test("ends an omitted maintenance window, but only with --prune", async () => {
    await exits(0, apply(`${SITE}property rule date lt 2001-01-01 maintenance-mode=true`));
    expect(await refused(107, SITE)).toContain("under a rule");
    await exits(0, apply(SITE, "--prune"));
    expect(await shown()).not.toContain("2001");
  });

  test("predicts that the primitive of a removed clone stays with the primary's data", async () => {
    cluster.load(`${SERVICES}node oak attributes master-db=10`);
    const text = await exits(0, apply(SITE.replace(/clone.*\n/, ""), "--prune --allow-restart"));
    expect(text).toMatch(/start db on oak.*db prefers oak/);
    expect(cluster.nodesOf("db")).toEqual(["oak"]);
  });

  test("leaves no node unfenceable", async () => {
    const device = 'primitive pdu stonith:fence_apc params pcmk_host_list="ash elm oak"\n';
    cluster.load(`${SERVICES}${device}property stonith-enabled=true`);
    const text = await refused(107, SITE + device.replace(" oak", ""), "--allow-restart");
    expect(text).toContain("oak could no longer be fenced");
  });

  test("--if-version binds a reviewed plan", async () => {
    await refused(1, RESIZED, `--allow-restart --if-version 0.${epoch() + 1}`);
    await exits(0, apply(RESIZED, `--allow-restart --if-version 0.${epoch()}`));
  });

  test.each([
    { meanwhile: BAN, code: 0, want: /size=2[^]*drbd-fence/ },
    { meanwhile: "primitive mail ocf:test:Service", code: 107, want: /size=1[^]*mail/ },
  ])("loses no concurrent change: $meanwhile", async ({ meanwhile, code, want }) => {
    await done("property set batch-limit=5");
    const send = cluster.client.applyConfiguration.bind(cluster.client);
    vi.spyOn(cluster.client, "applyConfiguration").mockImplementation(async (request) => {
      if (request.dryRun !== true) await done(`configure ${meanwhile}`);
      return send(request);
    });
    await exits(code, apply(RESIZED, "--allow-restart --prune"));
    expect(await shown()).toMatch(want);
  });
});

describe("the state of agents", () => {
  const UNDOINGS = {
    push: (saved) => withFile(saved.text, "configure load push site.crm"),
    update: (saved) => withFile(saved.text, "configure load update site.crm"),
    script: (saved) => withFile(`${saved.text}delete ip`, "configure load update site.crm"),
    apply: (saved) => apply(saved.text, "--allow-restart"),
    restore: (saved) => withFile(saved.xml, "restore --force site.crm"),
    revert: (saved) => cluster.run(`cib revert ${saved.epoch}`),
  };
  const save = async () => ({
    text: await shown(),
    xml: (await cluster.run("configure show xml")).text,
    epoch: epoch(),
  });

  test.each(Object.keys(UNDOINGS))("survives %s, and so does its absence", async (how) => {
    await done("configure node ash attributes master-db=1001");
    await done(`configure ${BAN.replace("r0", "lifted")}`);
    const saved = await save();
    await done("resource update web size=11");
    await done("configure delete drbd-fence-by-handler-lifted-dbs");
    await done(`configure ${BAN}`);
    await done("configure node ash attributes master-db=-1");
    await done("configure property redis_replication: db_REPL_INFO=elm");
    await done("configure property db_record: db_SYNC_STATE=newer");
    expect(await exits(0, UNDOINGS[how](saved))).toContain("left as it is");
    const text = await shown();
    for (const one of ["size=1 ", "handler-r0", "master-db=-1", "db_REPL_INFO=elm", "STATE=newer"])
      expect(text).toContain(one);
    expect(text).not.toContain("lifted");
  });

  test("is not among the changes of a revert's dry run", async () => {
    await done("resource update web size=3");
    const saved = await save();
    await done(`configure ${BAN}`);
    expect(await done(`cib revert ${saved.epoch} --dry-run`)).not.toMatch(/would change .*drbd/);
  });

  test("follows a renamed clone", async () => {
    await done(`configure ${BAN}`);
    await exits(
      0,
      UNDOINGS.push({ text: `${SITE.replace("dbs", "mirror")}property enable-acl=true` }),
    );
    expect(await shown()).toContain("drbd-fence-by-handler-r0-mirror mirror");
  });

  test("comes from the backup for a resource that the cluster lacks", async () => {
    await done(`configure ${BAN}`);
    const saved = await save();
    cluster.load("primitive ip ocf:test:Service");
    expect(await exits(0, UNDOINGS.restore(saved))).toContain("may be out of date");
    expect(await shown()).toContain("drbd-fence");
  });

  test("is replaced by XML, with a warning", async () => {
    await done(`configure ${BAN}`);
    const text = await done("crm cibadmin --replace --scope constraints --xml-text <constraints/>");
    expect(text).toContain("a stale copy may be promoted");
    expect(await shown()).not.toContain("drbd-fence");
  });
});

describe("a second load", () => {
  const update = (text: string) => exits(0, withFile(text, "configure load update site.crm"));

  test("keeps the added monitor after a new default, or without the agent", async () => {
    await update("primitive mail ocf:test:Service");
    await update("primitive mail ocf:test:Service\nop_defaults timeout=60s");
    expect(await done("configure show mail")).toMatch(/op monitor interval=10s $/);
    await exits(0, cluster.run("configure load update site.crm", { agentDirectories: [] }));
    expect(await done("configure show mail")).toContain("op monitor");
  });

  test("writes an advised timeout that the default no longer covers", async () => {
    const mail = "primitive mail ocf:test:Service op monitor interval=5s";
    await update(`${mail}\nop_defaults timeout=60s`);
    await update(`${mail}\nop_defaults timeout=5s`);
    expect(await done("configure show mail")).toContain("timeout=20s");
  });

  test("keeps the monitor of a primary", async () => {
    const db = "primitive db ocf:test:Service op monitor interval=5s";
    await update(`${db} op monitor interval=6s role=Promoted`);
    await update(db);
    expect(await done("configure show db")).toContain("role=Promoted");
  });

  test("replaces the maintenance windows that have piled up", async () => {
    const window = (year: number) =>
      `rule date in start=${year}-01-01 end=${year}-01-02 maintenance-mode=true`;
    await update(`property cib-bootstrap-options-rule: ${window(2001)}
      property cib-bootstrap-options-rule-1: ${window(2001)}`);
    await update(`property ${window(2002)}`);
    expect((await shown()).match(/start="?\d+/g)).toEqual([expect.stringContaining("2002")]);
  });
});
