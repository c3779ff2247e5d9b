/** What the commands and the console say about live migrations that succeed, fail or are refused. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from "vitest";
import {
  STEP_TIMEOUT_MS,
  type TestCluster,
  startTestCluster,
  testAgents,
} from "../testbed/test-cluster.ts";
import { launchBrowser, newPage } from "./browser.ts";
import { startConsoleProcess } from "./console-process.ts";
import { reviewView } from "./review-view.ts";

const wait = { timeout: STEP_TIMEOUT_MS, interval: 300 };
/** An action waits while the file `hold-ACTION` exists, and fails if `fail-ACTION` does. */
const agent = (switches: string): string => `#!/bin/sh
state=$HA_RSCTMP/$OCF_RESOURCE_INSTANCE
while [ -e ${switches}/hold-$1 ]; do sleep 0.1; done
if [ -e ${switches}/fail-$1 ]; then echo "ocf-exit-reason:no bridge br0" >&2; exit 1; fi
case $1 in
  start|migrate_from) : > $state;;
  stop|migrate_to) rm -f $state;;
  monitor) [ -e $state ] || exit 7;;
  meta-data) echo '<resource-agent name="Guest"><version>1.1</version><parameters/><actions>'
    printf '<action name="%s" timeout="120s"/>' start stop migrate_to migrate_from validate-all
    echo '</actions></resource-agent>';;
esac
`;

let cluster: TestCluster;
let switches: string;

const set = (name: string): void => writeFileSync(join(switches, name), "");
const unset = (name: string): void => rmSync(join(switches, name));
const guest = async () => (await cluster.status("node3")).resources.find(({ id }) => id === "vm");

async function quorate(line: string, code = 0): Promise<string> {
  const result = await cluster.cli("node3", ...line.split(" "));
  expect(result.code, result.stdout + result.stderr).toBe(code);
  return (result.stdout + result.stderr).replaceAll(/\s+/g, " ");
}

beforeAll(async () => {
  cluster = await startTestCluster({ nodes: 3, groups: 1 });
  const provider = join(testAgents(cluster.layout.dir), "test");
  switches = join(provider, ".switches");
  mkdirSync(switches, { recursive: true });
  writeFileSync(join(provider, "Guest"), agent(switches), { mode: 0o755 });
  await quorate(
    "resource create vm ocf:test:Guest op monitor interval=1h " +
      "meta allow-migrate=true resource-stickiness=100 --force",
  );
});
afterAll(() => cluster?.close());
beforeEach(async () => {
  rmSync(switches, { recursive: true });
  mkdirSync(switches);
  await quorate("resource cleanup vm");
  await quorate("resource move vm node1");
});

test("each step of a migration shows its source and target, and raises no alarm", async () => {
  const served = await startConsoleProcess(cluster.machine("node1").place.dir, "127.0.0.1");
  onTestFinished(() => served.kill());
  const browser = await launchBrowser();
  onTestFinished(() => browser.close());
  const faults: string[] = [];
  const page = await newPage(browser, faults);
  await page.goto(await served.link());
  const steps = { migrate_to: "node1", migrate_from: "node2", stop: "node1" };
  for (const step of Object.keys(steps)) set(`hold-${step}`);
  await quorate("resource move vm node2 --no-wait");
  const migration = { source: "node1", target: "node2" };
  for (const [step, pendingNode] of Object.entries(steps)) {
    await expect.poll(guest, wait).toMatchObject({ pendingNode, migration });
    expect(await quorate("status -1")).toMatch(/^Health: OK.* Migrating node1 -> node2/);
    await page.getByText("from node1 to node2").first().waitFor();
    if (step !== "stop") faults.push(...(await reviewView(page, step)));
    if (step === "migrate_to")
      await page.getByRole("link", { name: "vm", exact: true }).first().click();
    unset(`hold-${step}`);
  }
  await quorate("wait healthy --stable 0");
  expect(await guest()).not.toHaveProperty("migration");
  expect(faults).toEqual([]);
});

test("a move back to the source waits for the migration in progress", async () => {
  set("hold-migrate_to");
  await quorate("resource move vm node2 --no-wait");
  await expect.poll(guest, wait).toHaveProperty("migration");
  expect(await quorate("resource move vm node1 --wait 1", 124)).toContain("Nothing was changed");
  const move = quorate("resource move vm node1");
  unset("hold-migrate_to");
  expect(await move).toMatch(/vm runs on node1, and stays there $/);
});

test("a target that fails its check is refused, and other moves warn", async () => {
  await quorate("readiness");
  set("fail-validate-all");
  expect(await quorate("resource move vm node2", 107)).toMatch(/node2 fails.*br0.*--force/);
  for (const line of [
    "resource move vm node2 --keep",
    "crm crm_resource -M -r vm -N node3",
    "pcs resource move-with-constraint vm node2",
    "resource move vm node3 --force",
  ]) {
    unset("fail-validate-all");
    await quorate("resource move vm node1");
    await quorate("readiness");
    set("fail-validate-all");
    await quorate("readiness", 2);
    expect(await quorate(line)).toMatch(/warning: node[23] fails its node check/);
  }
});

test.each([
  { step: "migrate_from", location: "vm was RESTARTED on" },
  { step: "migrate_to", location: "vm runs on node1, and was not restarted" },
])("a failed $step fails the move", async ({ step, location }) => {
  set(`fail-${step}`);
  const text = await quorate("resource move vm node2", 1);
  expect(text).toContain(`from node1 to node2 failed: no bridge br0 ${location}`);
  expect(await quorate("resource clear vm")).toContain("no move constraints");
});

test("a repeated move, a standby and a drill say why the guest stays behind", async () => {
  set("fail-migrate_to");
  await quorate("resource move vm node2", 1);
  expect(await quorate("resource move vm node2", 1)).toMatch(/does not try again yet.*br0/);
  await quorate("node standby node1");
  expect(await quorate("wait healthy --timeout 10s", 124)).toMatch(/br0.*resource cleanup vm/);
  await quorate("node online node1");
  await quorate("resource cleanup vm");
  expect(await quorate("drill start --yes --settle 1s", 1)).toMatch(/migrate_to of vm failed.*br0/);
  await quorate("drill abort");
});

test("a move says that an order has turned the migration into a restart", async () => {
  await quorate("resource create disk ocf:test:Guest --force");
  await quorate("configure colocation together inf: disk vm");
  await quorate("configure order first Mandatory: disk vm");
  await quorate("resource move vm node1");
  expect(await quorate("resource move vm node2")).toContain("warning: vm was RESTARTED on node2");
});
