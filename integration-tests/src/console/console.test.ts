/** The web console in Chromium, on a cluster of five nodes. The tests build on each other. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { connectToCluster } from "@quorate/client";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect, test, vi } from "vitest";
import { type ScriptedAgent, installScriptedAgent } from "../testbed/scripted-agent.ts";
import { switchPower } from "../testbed/switch-power.ts";
import { STEP_TIMEOUT_MS, type TestCluster, startTestCluster } from "../testbed/test-cluster.ts";
import { logInAs } from "../testbed/workstation.ts";
import { launchBrowser, newPage } from "./browser.ts";
import { type ConsoleProcess, startConsoleProcess } from "./console-process.ts";
import { pageSteps } from "./page-steps.ts";
import { startPrefixProxy } from "./prefix-proxy.ts";
import { reviewView } from "./review-view.ts";

const MARKUP = "<img src=x onerror=alert(1)><b>bold</b>";
const LICENCE = "licence-4711";
const wait = { timeout: STEP_TIMEOUT_MS, interval: 200 };

let cluster: TestCluster;
let agent: ScriptedAgent;
let browser: Browser;
let page: Page;
let first: ConsoleProcess;
let second: ConsoleProcess;
let loads = 0;
const faults: string[] = [];

beforeAll(async () => {
  const properties = { "pause-tolerance": "10s" };
  cluster = await startTestCluster({ nodes: 5, groups: 3, properties });
  agent = installScriptedAgent(cluster.layout.dir);
  first = await startConsoleProcess(cluster.machine("node1").place.dir, "127.0.0.1");
  second = await startConsoleProcess(cluster.machine("node5").place.dir, "127.0.0.5");
  browser = await launchBrowser();
  page = await newPage(browser, faults);
  page.on("load", () => (loads += 1));
});
afterAll(async () => {
  await browser?.close();
  await Promise.all([first?.kill(), second?.kill()]);
  await cluster?.close();
});
afterEach(() => expect([...faults.splice(0), ...cluster.owners.conflicts()]).toEqual([]));

const review = async (name: string) => faults.push(...(await reviewView(page, name)));
const { press, follow, region, see, apply } = pageSteps(() => page);
const visit = (path: string) => page.goto(`${first.url}#/${path}`);
const tile = (node: string) => region("Nodes").getByRole("listitem").filter({ hasText: node });

async function quorate(...args: string[]) {
  const { code, stdout, stderr } = await cluster.cli("node5", ...args);
  expect(code, stderr).toBe(0);
  return stdout;
}

test("nothing is shown before the login, and a link works once", async () => {
  await visit("");
  await see("quorate console login");
  await review("login");
  const link = await first.link();
  await page.goto(link);
  await see("5 of 5 votes");
  expect(page.url()).toBe(`${first.url}#/`);
  await see("Would work");
  await review("overview");
  await follow("Incidents");
  await see("No incidents");
  await review("no-incidents");

  const other = await newPage(browser, faults);
  await other.goto(link);
  await other.getByText("expired or was already used").waitFor();
  await other.close();
});

// Skipped without root
test.runIf(process.getuid?.() === 0)("the service gives up root", () => {
  expect(readFileSync(`/proc/${first.pid}/status`, "utf8")).toMatch(/^Uid:(\t65534){4}$/m);
});

test("filters are kept in the URL", async () => {
  await visit("");
  await page.getByRole("searchbox").fill("daemon");
  await page.getByLabel("Node", { exact: true }).selectOption("node2");
  expect(page.url()).toBe(`${first.url}#/?q=daemon&node=node2`);
  await page.reload();
  const names = () => region("Resources").getByRole("rowheader").allInnerTexts();
  await expect.poll(names, wait).toEqual(["server1_daemon"]);
});

test("a power loss appears step by step, and its timeline agrees with `quorate events`", async () => {
  await visit("");
  const loadsBefore = loads;
  // A power switch that takes a moment to answer, as real ones do
  cluster.pdu.setFault("all", "none", 150);
  await switchPower(cluster, "node2", false);
  for (const type of [
    "node.suspect",
    "node.lost",
    "fencing.started",
    "fencing.succeeded",
    "group.failover-completed",
  ])
    await see(type, region("Latest events"));
  await see("Offline", tile("node2"));
  await cluster.settled();
  cluster.pdu.setFault("all", "none");
  const target = (await cluster.nodeOf(1))!;
  await see(target, region("Resources").getByRole("row").filter({ hasText: "server1_daemon" }));
  const top = async (name: string) => (await region(name).boundingBox())!.y;
  expect(await top("Resources")).toBeLessThan(await top("Latest events"));
  await review("after-failover");
  await follow("Timeline");
  await see("Failed over");
  await see("of a budget of");
  await review("timeline");
  expect(loads).toBe(loadsBefore);

  const id = page.url().split("/").at(-1)!;
  const listed = await quorate("events", "--incident", id, "--output-as", "json");
  const events = listed
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line))
    .map(({ id: own, type, data }) => ({
      ...data,
      position: own.split("-")[0],
      type: type.replace("org.quorate.", ""),
      data: data.facts,
    }));
  const timed = events.filter(({ type }) =>
    /^(node.lost|fencing.succeeded|resource.started)$/.test(type),
  );
  expect(timed).toHaveLength(5);
  const { silentMs } = events.find(({ type }) => type === "group.failover-completed").data;
  for (const { position, node, resource, data } of timed) {
    const step = page.getByLabel(`Steps on ${node}`).locator(`[data-event="${position}"]`);
    expect(await step.innerText()).toContain(resource ?? data.device ?? "Silent");
    const [amount, unit] = (await step.locator(".duration").innerText()).split(" ");
    const shownMs = Number(amount) * (unit === "s" ? 1_000 : 1);
    // The page shows three digits
    expect(shownMs / Number(data.execMs ?? data.elapsedMs ?? silentMs)).toBeCloseTo(1, 1.8);
  }
  await see("Suspected", page.getByLabel("Steps on node2"));
  const cause = await region("Cause").innerText();
  for (const line of (await cluster.client("node1").why({ resource: "server1" })).lines)
    if (!line.includes(" ago")) expect(cause).toContain(line.trim());
  await cluster.powerOn("node2");
  await cluster.settled();
});

test("an action shows its effect first, and is refused if the preview is out of date", async () => {
  await visit("nodes/node3");
  await see("Would work");
  await review("node");
  await page.getByRole("button", { name: "Standby" }).press("Enter");
  await see("stop server2 on node3, start it on");
  await see("quorate node standby node3");
  await review("preview");
  await quorate("property", "set", "batch-limit=20");
  await press("Apply");
  await see("The preview is out of date");
  expect((await cluster.status()).nodes.some(({ standby }) => standby)).toBe(false);
  await press("Preview again");
  const [, predicted] = /start it on (\w+)/.exec(await page.getByText("stop server2").innerText())!;
  await apply();
  await expect.poll(() => cluster.nodeOf(2), wait).toBe(predicted);
  expect(await page.evaluate("document.activeElement.textContent")).toMatch(/standby/i);
  await cluster.settled();
  await press("End standby");
  await apply();
  await cluster.settled();

  await visit("resources/server2");
  await press("Move");
  await page.getByLabel("To node").selectOption("node3");
  await see("cli-prefer-server2");
  await review("move");
  await apply();
  await expect.poll(() => cluster.nodeOf(2), wait).toBe("node3");
  await cluster.settled();
  await review("group");
});

test("a resource is created and edited in a form, and the edit is reverted", async () => {
  await visit("new-resource");
  await page.getByLabel("Agent").selectOption("ocf:heartbeat:IPaddr2");
  await see("cidr_netmask");
  await review("new-resource");
  await page.getByLabel("Agent").selectOption(agent.name);
  await page.getByLabel("licence").fill(LICENCE);
  await page.getByLabel("Resource name").fill("db");
  await page.getByLabel("config").fill("/a");
  await press("Preview");
  await see("start db on");
  expect(await page.getByRole("dialog").innerText()).not.toContain(LICENCE);
  await apply();
  await quorate("wait", "resource", "db");
  await follow("Edit");
  expect(await page.getByLabel("licence").inputValue()).toBe("");
  await page.getByLabel("config").fill("/b");
  await review("edit-resource");
  await press("Preview");
  await see("restart db on");
  await apply();
  expect(await quorate("configure", "show", "db")).toContain("config=/b");
  await expect.poll(() => quorate("events"), wait).toMatch(/(resource\.started.* db [^]*){2}/);

  await follow("Changes");
  await see("root@node1");
  await review("changes");
  expect(await page.content()).not.toContain(LICENCE);
  await page
    .getByRole("button", { name: /^Revert/ })
    .first()
    .click();
  await apply();
  const { xml } = await cluster.client("node1").cibQuery("resources");
  for (const value of ["/a", LICENCE]) expect(xml).toContain(`value="${value}"`);
});

test("operations and constraints are added, changed and deleted, and then the resource", async () => {
  await quorate("configure", "primitive", "cache", agent.name);
  await quorate("wait", "resource", "cache");
  const shown = () => quorate("configure", "show");
  const row = (section: string, text: string) =>
    region(section).getByRole("row").filter({ hasText: text });
  await visit("resources/cache");
  await follow("New operation");
  await page.getByLabel("interval").fill("soon");
  await press("Preview");
  await see("This action is not possible");
  await press("Cancel");
  await page.getByLabel("interval").fill("17s");
  await review("new-operation");
  await press("Preview");
  await see("quorate resource op add cache monitor interval=17s");
  await apply();
  await row("Configured operations", "17s").getByRole("link").click();
  await page.getByLabel("timeout").fill("43s");
  await press("Preview");
  await see(/quorate resource op update \S+ timeout=43s/);
  await apply();
  expect(await shown()).toContain("timeout=43s");

  await follow("New constraint");
  await page.getByLabel("Type").selectOption("colocation");
  await page.getByLabel("Other resource").selectOption("db");
  await review("new-constraint");
  await press("Preview");
  await see("quorate constraint colocation cache with db INFINITY");
  await apply();
  await cluster.settled();
  await row("Constraints", "cache with db").getByRole("link").click();
  await page.getByLabel("score").fill("-INFINITY");
  await press("Preview");
  await see(/stop cache on \w+, start it on/);
  await review("edit-constraint");
  await apply();
  await see("cache apart from db");
  await cluster.settled();
  await review("configured");
  await row("Constraints", "cache apart from db").getByRole("button").click();
  await see("quorate constraint delete");
  await apply();
  await see("No constraint names cache");
  await cluster.settled();
  await row("Configured operations", "43s").getByRole("button").click();
  await apply();
  expect(await shown()).not.toContain("timeout=43s");

  await cluster.settled();
  await press("Delete");
  await see("stop cache on");
  await see("quorate resource delete cache");
  await review("delete");
  await apply();
  await see("server0", region("Resources"));
  await expect.poll(() => quorate("events"), wait).toMatch(/resource\.stopped.* cache /);
  await region("Resources").getByText("cache").waitFor({ state: "detached" });
  expect(await shown()).not.toContain("cache");
});

test("an operator's preview does not predict a restart of resources with secrets", async () => {
  const { home } = await logInAs(cluster, "olga", "operator");
  vi.stubEnv("XDG_CONFIG_HOME", join(home, ".config"));
  const client = await connectToCluster().finally(() => vi.unstubAllEnvs());
  const steps = async () =>
    (await client.previewAction({ kind: "disable", resource: "server0" })).steps.map(
      ({ text }) => text,
    );
  try {
    await expect.poll(steps, wait).toEqual(["stop server0 on node1"]);
  } finally {
    client.close();
  }
});

test("an operator is offered only what operators may do", async () => {
  const own = await newPage(browser, faults);
  await own.goto(await first.link("--user", "olga"));
  await own.getByRole("button", { name: "Start maintenance" }).waitFor();
  expect(await own.getByRole("link", { name: "New resource" }).count()).toBe(0);
  await own.getByRole("link", { name: "db", exact: true }).click();
  await own.getByText("********").waitFor();
  const offers = own.locator("main").locator("button, a.button").filter({ hasNotText: "Copy" });
  expect(await offers.allInnerTexts()).toEqual(["Move", "Ban", "Disable", "Clean up", "Refresh"]);
  await own.getByRole("link", { name: "Changes" }).click();
  await own.getByText("root@node1").first().waitFor();
  expect(await offers.allInnerTexts()).toEqual([]);
  await own.close();
});

test("a hang shows its evidence, and markup from users and agents stays text", async () => {
  await quorate(
    "configure",
    "primitive",
    "app",
    agent.name,
    "op",
    "monitor",
    "interval=1s",
    "timeout=3s",
  );
  const xml = `<primitive id="app" description="${MARKUP.replaceAll("<", "&lt;")}"/>`;
  await cluster
    .client("node1")
    .cibApply({ kind: "modify", section: "resources", xml, allowCreate: false }, MARKUP);
  await quorate("wait", "resource", "app");
  await visit("resources/app");
  await see(MARKUP);
  agent.onNextMonitor("app", `echo '${MARKUP}'; sleep 731`);
  await see("sleep 731", page.getByRole("figure", { name: "Processes at the timeout" }));
  await see(MARKUP, page.getByRole("figure", { name: "Standard output" }));
  expect(await region("Placement").getByRole("rowheader").count()).toBe(5);
  expect(await page.locator("img, b").count()).toBe(0);
  await see("it runs there", region("Placement"));
  await review("resource");
  await follow("Events");
  await see(MARKUP);
  expect(await page.locator("img, b").count()).toBe(0);
  await page.getByLabel("Severity").selectOption("warning");
  await review("events");

  await follow("Incidents");
  await see("Restarted");
  await follow("Overview");
  await see("quorate resource cleanup app", region("Notes"));
  await press("Clean up");
  await apply();
  await expect.poll(async () => (await cluster.status()).failCounts, wait).toEqual([]);
});

test("an observer behind a proxy cannot act, and loses the page when removed", async () => {
  await quorate("user", "add", "otto", "--role", "observer");
  const ca = readFileSync(join(cluster.machine("node5").place.dir, "data/console/tls/ca.pem"));
  const proxy = await startPrefixProxy({ prefix: "/ha/web/", target: first.url, ca });
  const own = await newPage(browser, faults);
  try {
    await own.goto((await first.link("--user", "otto")).replace(first.url, proxy.url));
    await own.getByRole("link", { name: "db", exact: true }).click();
    await own.getByText("********").waitFor();
    const offers = own.getByRole("button").filter({ hasNotText: "Copy" });
    expect(await offers.allInnerTexts()).toEqual(["Log out", "Refresh"]);
    expect(await own.context().cookies()).toMatchObject([{ path: "/ha/web/api", httpOnly: true }]);
    await own.goto(`${proxy.url}#/resources/db/edit`);
    await own.getByText("otto (observer) may not make this change").waitFor();
    await quorate("user", "remove", "otto");
    await own.getByText("Your session has ended").waitFor();
  } finally {
    await own.close();
    proxy.close();
  }
});

test("failed fencing shows each attempt, and can be confirmed by hand", async () => {
  await visit("");
  cluster.pdu.setFault("all", "refuse");
  await cluster.crash("node3");
  await see("Suspect", tile("node3"));
  await see("Unclean", tile("node3"));
  await see("fencing.failed", region("Latest events"));
  await review("problems");
  await follow("Timeline");
  await see("(attempt 2)");
  await follow("Overview");
  await press("Confirm power off");
  await see("start server2 on");
  expect(await page.getByRole("button", { name: "Apply" }).isDisabled()).toBe(true);
  await page.getByRole("checkbox").check();
  await review("confirm");
  await apply();
  cluster.pdu.setFault("all", "none");
  await see("Offline", tile("node3"));
  await expect.poll(() => cluster.nodeOf(2), wait).toMatch(/node[1245]/);
  await follow("Incidents");
  await see("node2 was lost");
  await review("incidents");
  await follow("node3 was lost");
  await see("Confirmed off by root@node1");
  await review("timeline-attempts");
});

test("the login continues on another node after the console's node is lost", async () => {
  await visit("");
  await Promise.all([switchPower(cluster, "node1", false), first.kill()]);
  await see("No connection to node1");
  await see("server0", region("Resources"));
  await review("disconnected");
  await expect.poll(() => cluster.nodeOf(0), wait).toMatch(/node[245]/);
  const opened = page.context().waitForEvent("page");
  await page.getByRole("alert").getByRole("link", { name: "node5" }).click();
  page = await opened;
  await see("Live from node5");
  await follow("Incidents");
  await follow("node1 was lost");
  await see("Silent, then declared lost");
  await review("timeline-dc");
});

test("a node without quorum says so, shows its last state, and still accepts a login", async () => {
  await follow("Overview");
  await cluster.crash("node2");
  await see("node5 has no quorum");
  await see("server0", region("Resources"));
  expect(await page.getByRole("alert").getByRole("link", { name: "node1" }).count()).toBe(0);
  expect(await page.getByRole("button", { name: "Start maintenance" }).isDisabled()).toBe(true);
  await review("no-quorum");
  const other = await newPage(browser, faults);
  await other.goto(await second.link());
  await other.getByText("node5 has no quorum").waitFor();
  await other.getByRole("button", { name: "Log out" }).click();
  await other.getByText("Log in from a terminal").waitFor();
});
