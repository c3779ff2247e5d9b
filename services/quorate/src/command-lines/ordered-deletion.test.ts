import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { findResource, serializeCib } from "@quorate/cib";
import { type SimulatedCluster, startSimulatedCluster } from "@quorate/fixtures/simulated-cluster";
import { metaIntent } from "@quorate/operations";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";

const by = "test";
const SITE = `primitive disk ocf:test:Service
  primitive db ocf:test:Service op monitor interval=10s
  order first Mandatory: disk db
  location a disk 100: oak
  location b db 100: oak`;
const intents = [{ kind: "delete", ids: ["disk"] }];
const IN_ORDER = [/stop db/, /stop disk/, /start db/].map((one) => expect.stringMatching(one));
let cluster: SimulatedCluster;

beforeAll(async () => void (cluster = await startSimulatedCluster()));
afterAll(() => cluster.stop());

beforeEach(() => {
  Object.assign(cluster, { isBusy: false, role: "administrator", busyWith: () => [] });
  cluster.load(SITE);
});

const exists = (id: string): boolean => findResource(cluster.cib().root, id) !== null;
const isAnyDisabled = (): boolean => /value="Stopped"/i.test(serializeCib(cluster.cib()));

async function done(line: string): Promise<string> {
  const { code, text } = await cluster.run(line);
  expect({ code, text }).toMatchObject({ code: 0 });
  return text;
}

async function throughConsole(): Promise<void> {
  const action = { kind: "intents", intents } as const;
  const { fingerprint, steps } = await cluster.client.previewAction(action);
  expect(steps.map(({ text }) => text)).toEqual(IN_ORDER);
  await cluster.client.applyAction({ action, fingerprint, by });
}

const tiedBy = (statements: string): string =>
  SITE.replace("order first Mandatory: disk db", statements);

describe("a deletion", () => {
  test.each([
    { name: "the command", act: () => done("resource delete disk") },
    { name: "the command on a busy node", act: () => done("resource delete disk"), isBusy: true },
    { name: "crmsh", act: () => done("crm configure delete disk") },
    { name: "the API", act: () => cluster.client.perform({ intents, by }) },
    { name: "the console", act: throughConsole },
  ])(
    "$name stops a dependent for the deletion, and lets it return",
    async ({ act, isBusy = false }) => {
      cluster.isBusy = isBusy;
      await act();
      expect(cluster.steps().filter((step) => !step.includes("blocked"))).toEqual(IN_ORDER);
      expect(exists("disk")).toBe(false);
    },
  );

  test("a dry run shows the dependent's outage", async () => {
    expect(await done("resource delete disk --dry-run")).toMatch(/stop db[^]*start db/);
    expect(isAnyDisabled()).toBe(false);
  });

  test("a resource under an unmanaged dependent is kept, unless --no-stop is given", async () => {
    cluster.load(SITE.replace("order first Mandatory:", "group both"));
    await done("resource set-meta db is-managed false");
    expect((await cluster.run("resource delete disk")).text).toContain("cannot stop disk on oak");
    await done("resource delete disk --no-stop");
  });

  test("in maintenance, only a clone with running unique instances is kept", async () => {
    cluster.load(`primitive web ocf:test:Service
    primitive cache ocf:test:Service
    clone webs web meta globally-unique=true
    clone caches cache`);
    await done("property set maintenance-mode=true");
    await done("resource delete caches");
    expect(await cluster.run("resource delete webs")).toEqual({
      code: 107,
      text: expect.stringMatching(/unique instances of web run unmanaged/),
    });
    expect([exists("webs"), isAnyDisabled()]).toEqual([true, false]);
    await done("resource delete webs --no-stop");
  });

  test.each([
    "order first Mandatory: disk db",
    "order first Mandatory: db:stop disk:stop",
    "order first Mandatory: disk ( db )",
    "tag disks disk\norder first Mandatory: disks db",
    "group both disk db",
  ])("an unmanaged resource is kept while its orphan would stop under another: %s", async (tie) => {
    cluster.load(tiedBy(tie));
    await done("resource set-meta disk is-managed false");
    expect(await cluster.run("resource delete disk")).toEqual({
      code: 107,
      text: expect.stringMatching(/stopped at once,\s+under\s+db/),
    });
    expect([exists("disk"), isAnyDisabled()]).toEqual([true, false]);
    await done("resource delete disk db");
  });

  test.each([
    "order first Mandatory: db disk",
    "order first Optional: disk db",
    "order first Mandatory: disk db symmetrical=false",
    "order first Mandatory: ( disk db )",
    "group both disk db meta ordered=false",
  ])("an unmanaged resource is deleted at once after: %s", async (tie) => {
    cluster.load(tiedBy(tie));
    await done("resource set-meta disk is-managed false");
    cluster.busyWith = () => ["disk"];
    await done("resource delete disk");
  });

  test("an unmanaged resource is kept while its dependent may be starting", async () => {
    cluster.load(`${SITE}\nlocation never db rule -inf: defined #uname`);
    await done("resource set-meta disk is-managed false");
    expect((await cluster.run("resource delete disk")).code).toBe(107);
    await done("resource disable db");
    await done("resource delete disk");
  });

  test.each([
    "property set maintenance-mode=true",
    "node maintenance oak",
    "configure rsc_defaults is-managed=false",
    "property set stop-orphan-resources=false",
  ])("after %s, the deletion does not wait", async (line) => {
    await done(line);
    cluster.busyWith = () => ["disk"];
    await done("resource delete disk");
  });

  test("a deletion that is refused disables nothing", async () => {
    expect((await cluster.run("resource delete disk typo")).code).toBe(105);
    cluster.role = "operator";
    const request = { intents, refuses: "unchecked", by } as const;
    await expect(cluster.client.perform(request)).rejects.toMatchObject({
      code: "QUORATE_FORBIDDEN",
    });
    expect(isAnyDisabled()).toBe(false);
  });

  test("the member of a deleted clone stops everywhere, and then runs once", async () => {
    cluster.load("primitive web ocf:test:Service\nclone webs web");
    await done("resource delete webs");
    expect(cluster.steps().at(-1)).toMatch(/^start web/);
    expect(cluster.nodesOf("web")).toHaveLength(1);
  });

  test.each(["resource delete disk --no-stop", "pcs resource delete disk --no-stop"])(
    "%s leaves the dependent running",
    async (line) => {
      await done(line);
      expect(cluster.steps()).toEqual([expect.stringMatching(/stop disk/)]);
    },
  );

  test("the dry run of a pushed text shows the dependent's outage", async () => {
    const file = join(cluster.agents, "pushed.crm");
    const text = await done("configure show");
    writeFileSync(file, text.replaceAll(/^.*\bdisk\b.*\n/gm, ""));
    const steps = await done(`configure load push ${file} --dry-run`);
    expect(steps).toMatch(/stop disk/);
    expect(steps).toMatch(/stop db[^]*start db/);
  });
});

describe("with steps", () => {
  const CLONED = "primitive disk ocf:test:Service\nclone disks disk";

  test("a start or probe that only the DC knows of holds the deletion, within the bound", async () => {
    cluster.load(CLONED);
    await done("resource disable disk");
    cluster.busyWith = () => ["disk"];
    const { code, text } = await cluster.run("resource delete disks --wait 0");
    expect(text).toMatch(/nothing was deleted: after 0 s, disk has an unfinished action/);
    expect([code, exists("disks")]).toEqual([124, true]);
    cluster.busyWith = () => ["db"];
    await done("resource delete disks");
  });

  test("an enable during the wait cancels the deletion", async () => {
    cluster.load(CLONED);
    cluster.busyWith = () => ["disk"];
    const deleting = cluster.run("resource delete disks");
    await expect.poll(isAnyDisabled, { timeout: 30_000 }).toBe(true);
    await cluster.client.perform({
      intents: [metaIntent(["disk"], ["target-role", "Started"])],
      refuses: "unchecked",
      by,
    });
    expect(await deleting).toEqual({ code: 107, text: expect.stringContaining("enabled again") });
    expect(cluster.nodesOf("disk")).toEqual(["ash", "elm", "oak"]);
  });

  test("pcs deletes a stopped resource after its own actions, and waits for no others", async () => {
    await done("property set stop-orphan-resources=false");
    await done("resource disable db");
    const answers = [["db", "disk"], ["db", "disk"], ["disk"]];
    cluster.busyWith = () => answers.shift() ?? [];
    await done("pcs resource delete db");
    expect([exists("db"), answers]).toEqual([false, []]);

    await done("resource disable disk");
    const others = [["other"], ["other"]];
    cluster.busyWith = () => others.shift() ?? [];
    await done("pcs resource delete disk");
    expect([exists("disk"), others.length]).toEqual([false, 1]);
  });
});

describe("with one write", () => {
  test("a wait that runs out leaves nothing disabled", async () => {
    cluster.busyWith = () => ["disk"];
    const { code, text } = await cluster.run("resource delete disk --wait 0");
    expect(text).toMatch(/the deletion is stored, but after 0 s, the stop of disk on oak/);
    expect([code, exists("disk"), isAnyDisabled()]).toEqual([124, false, false]);
    expect(cluster.nodesOf("db")).toEqual(["oak"]);
  });

  test.each([
    "resource delete",
    "crm configure delete",
    "crm configure delete --force",
    "pcs resource delete",
  ])("%s waits for the DC", async (command) => {
    const { epoch } = cluster.cib().version;
    const answers = [["disk"], ["disk"]];
    cluster.busyWith = () => answers.shift() ?? [];
    await done(`${command} disk`);
    expect([cluster.cib().version.epoch, answers]).toEqual([epoch + 1, []]);
  });

  test("a resource is not renamed while its start may be running", async () => {
    await done("resource disable db");
    cluster.steps();
    cluster.busyWith = () => ["db"];
    expect(await cluster.run("configure rename db other")).toEqual({
      code: 107,
      text: expect.stringContaining("db has an unfinished action"),
    });
    const action = { kind: "intents", intents: [{ kind: "rename", id: "db", to: "other" }] };
    const { fingerprint } = await cluster.client.previewAction(action);
    await expect(cluster.client.applyAction({ action, fingerprint, by })).rejects.toThrow(
      "unfinished",
    );
    await done("configure rename first order-1");
    cluster.busyWith = () => ["disk"];
    await done("configure rename db other");
  });
});
