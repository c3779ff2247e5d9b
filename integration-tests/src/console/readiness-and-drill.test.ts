/** The console's readiness, a drill, and a failover that leaves a resource down, on three nodes. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Readiness } from "@quorate/client";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { switchPower } from "../testbed/switch-power.ts";
import {
  STEP_TIMEOUT_MS,
  type TestCluster,
  startTestCluster,
  testAgents,
} from "../testbed/test-cluster.ts";
import { launchBrowser, newPage } from "./browser.ts";
import { type ConsoleProcess, startConsoleProcess } from "./console-process.ts";
import { reviewView } from "./review-view.ts";

const wait = { timeout: STEP_TIMEOUT_MS, interval: 200 };

let cluster: TestCluster;
let browser: Browser;
let page: Page;
let served: ConsoleProcess;
/** The DC serves the console, because a drill takes it down last. */
let dc: string;
const faults: string[] = [];

beforeAll(async () => {
  cluster = await startTestCluster({ nodes: 3, groups: 2 });
  dc = (await cluster.status()).dc!;
  served = await startConsoleProcess(cluster.machine(dc).place.dir, "127.0.0.1");
  browser = await launchBrowser();
  page = await newPage(browser, faults);
  await page.goto(await served.link());
});
afterAll(async () => {
  await browser?.close();
  await served?.kill();
  await cluster?.close();
});
afterEach(() => expect([...faults.splice(0), ...cluster.owners.conflicts()]).toEqual([]));

const review = async (name: string) => faults.push(...(await reviewView(page, name)));
const press = (name: string, on = page) => on.getByRole("button", { name, exact: true }).click();
const follow = (name: string) => page.getByRole("link", { name, exact: true }).first().click();
const heading = () => page.locator(".page > .heading");
const see = (text: string | RegExp, within = page.locator("body")) =>
  within.getByText(text).first().waitFor();
const row = (node: string) =>
  page.getByRole("row").filter({ has: page.getByRole("rowheader", { name: node }) });

async function quorate(...args: string[]) {
  const { code, stdout, stderr } = await cluster.cli(dc, ...args);
  expect(code, stderr).toBe(0);
  return stdout;
}

async function order(name: string, on = page) {
  await press(name, on);
  await on.getByText(`quorate drill ${name.toLowerCase()}`).first().waitFor();
  await press("Apply", on);
  await on.getByRole("dialog").waitFor({ state: "detached" });
}

async function pageOf(role: string) {
  await quorate("user", "add", role, "--role", role);
  const own = await newPage(browser, faults);
  await own.goto(await served.link("--user", role));
  await own.getByRole("link", { name: "Rolling work" }).click();
  await own.getByText("Nothing has run yet").waitFor();
  return own;
}

test("a drill is followed live, and paused, resumed and aborted by the roles that may", async () => {
  const [observer, operator] = [await pageOf("observer"), await pageOf("operator")];
  const orders = (on: Page) => on.locator(".page > .heading").getByRole("button").allInnerTexts();
  // The long settling time holds the drill after its first node
  const request = { kind: "drill", settleMs: 600_000, by: "test" } as const;
  const [first, second] = (await cluster.client(dc).startRun(request)).nodes.map(
    ({ node }) => node,
  );
  await follow("Show the progress");
  await see("Settling", row(first!));
  await see("Waiting", row(second!));
  await see("fencing it with");
  await review("drill");
  expect(await orders(operator)).toEqual(["Pause", "Abort"]);
  await observer.getByText("Settling", { exact: true }).waitFor();
  expect(await orders(observer)).toEqual([]);

  await order("Pause", operator);
  await see("paused by operator");
  await expect.poll(() => orders(operator), wait).toEqual(["Abort"]);
  await order("Resume");
  await see("Running", heading());
  await press("Abort");
  await review("drill-abort");
  await press("Cancel");
  await order("Abort");
  await see("Aborted", heading());
  await see("Not done", row(second!));
  expect(await cluster.client(dc).getRun()).toMatchObject({ state: "aborted", resumes: 1 });
  await Promise.all([observer.close(), operator.close()]);

  await cluster.settled();
  await follow("Readiness");
  await see(/^proven /, row(first!));
  expect(await row(second!).innerText()).not.toContain("proven");
});

test("the readiness is that of the command, and an incident confirms its prediction", async () => {
  const node = cluster.layout.nodes.find(({ name }) => name !== dc)!.name;
  const flag = join(cluster.layout.dir, "no-config");
  mkdirSync(join(testAgents(cluster.layout.dir), "test"), { recursive: true });
  const agent = `#!/bin/sh
state=$HA_RSCTMP/$OCF_RESOURCE_INSTANCE
case $1 in
meta-data) echo '<resource-agent name="Site"><actions><action name="validate-all"/></actions></resource-agent>' ;;
start|validate-all)
  if [ -e ${flag} ]; then echo "ocf-exit-reason:site.conf is missing" >&2; exit 5; fi
  [ $1 != start ] || : > "$state" ;;
stop) rm -f "$state" ;;
monitor) [ -e "$state" ] || exit 7 ;;
esac
`;
  writeFileSync(join(testAgents(cluster.layout.dir), "test", "Site"), agent, { mode: 0o755 });
  await quorate("configure", "primitive", "site", "ocf:test:Site");
  await quorate("resource", "move", "site", node, "--keep");
  await quorate("resource", "move", "server0", node, "--keep");
  await cluster.settled();
  await follow("Readiness");
  await press("Check now");
  await page.getByRole("button", { name: "Check now" }).waitFor();
  await see("Would work", heading());
  await see(/site → \w+ checked /, row(node));
  await review("readiness");

  writeFileSync(flag, "");
  await press("Check now");
  await see("Would fail", heading());
  await see(/^checked /, heading());
  const { stdout } = await cluster.cli(dc, "readiness", "--output-as", "json");
  const { nodes } = JSON.parse(stdout) as Readiness;
  expect(nodes.filter(({ verdict }) => verdict === "no")).toMatchObject([{ node }]);
  for (const { node: name, verdict, obstacles } of nodes) {
    await see(verdict === "yes" ? "Would work" : "Would fail", row(name));
    for (const { cause } of obstacles) await see(cause.replaceAll("`", ""), row(name));
  }
  await see("site.conf is missing", row(node));
  await review("readiness-fault");

  await switchPower(cluster, node, false);
  await follow("Incidents");
  await follow(`${node} was lost`);
  await see("group.failover-completed");
  await see("site is down", heading());
  await review("incident-down");
  await follow("Readiness");
  await see("Down already");
  await review("readiness-down");
});
