/** The console while three of five nodes are off, afterwards, and when its own node is lost. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { switchPower } from "../testbed/switch-power.ts";
import { STEP_TIMEOUT_MS, type TestCluster, startTestCluster } from "../testbed/test-cluster.ts";
import { launchBrowser, newPage } from "./browser.ts";
import { type ConsoleProcess, startConsoleProcess } from "./console-process.ts";
import { pageSteps } from "./page-steps.ts";
import { reviewView } from "./review-view.ts";

const GROUPS = [0, 1, 2, 3];
const CUT = ["node3", "node4", "node5"];
const wait = { timeout: STEP_TIMEOUT_MS, interval: 200 };

let cluster: TestCluster;
let browser: Browser;
let page: Page;
let cutMs: number;
const consoles = new Map<string, ConsoleProcess>();
const faults: string[] = [];

beforeAll(async () => {
  cluster = await startTestCluster({ nodes: 5, groups: GROUPS.length });
  for (const at of [1, 2, 3, 5]) {
    const { dir } = cluster.machine(`node${at}`).place;
    consoles.set(`node${at}`, await startConsoleProcess(dir, `127.0.0.${at}`));
  }
  browser = await launchBrowser();
  page = await newPage(browser, faults);
  await page.goto(await consoles.get("node1")!.link());
  await see("5 of 5 votes");
});
afterAll(async () => {
  await browser?.close();
  await Promise.all(consoles.values().map((one) => one.kill()));
  await cluster?.close();
});
afterEach(() => expect([...faults.splice(0), ...cluster.owners.conflicts()]).toEqual([]));

const { follow, region, see } = pageSteps(() => page);
const review = async (name: string) => faults.push(...(await reviewView(page, name)));
const banner = () => page.getByRole("alert").first();
const offered = () => banner().getByRole("link").allInnerTexts();

test("without quorum, the overview shows nothing as running that does not run", async () => {
  cutMs = Date.now();
  await Promise.all(CUT.map((node) => switchPower(cluster, node, false)));
  await see("node1 has no quorum");
  const running = async () => {
    const sinceMs = Date.now();
    await sleep(1_000);
    return GROUPS.filter((group) => cluster.owners.heldSince(group, sinceMs).size > 0);
  };
  await expect.poll(running, wait).toEqual([]);
  const shown = () =>
    region("Resources")
      .getByRole("row")
      .filter({ hasText: "server" })
      .locator(".badge")
      .allInnerTexts();
  await expect.poll(async () => [...new Set(await shown())], wait).toEqual(["Unknown"]);
  await see(/Services are down.*server0, server1, server2, server3/, region("Problems"));
  await review("overview-without-quorum");
  const { stdout } = await cluster.cli("node1", "status", "-1");
  expect(stdout).toContain("Services are down");
  expect(stdout).not.toMatch(/server\d.*Started/);
});

test("the banner offers first the nodes that may have quorum", async () => {
  expect(await offered()).toEqual(["node3", "node5", "node2"]);
});

test("the outage is one incident, with its real start and every service", async () => {
  await sleep(Math.max(0, cutMs + 20_000 - Date.now()));
  await cluster.powerOn("node3", "node4");
  for (const group of GROUPS)
    await expect.poll(() => cluster.nodeOf(group), wait).toMatch(/node[1-4]/);
  await follow("Incidents");
  await see("Services were down");
  const rows = page.locator("tbody tr");
  await expect.poll(() => rows.allInnerTexts(), wait).toEqual([expect.stringMatching(/node5/)]);
  const text = await rows.innerText();
  expect(text).toMatch(/node1, node2 had no quorum, and .*node5 w\w+ lost/);
  for (const group of GROUPS) expect(text).toContain(`server${group}`);
  const beganMs = Date.parse((await rows.locator("time").getAttribute("datetime"))!);
  expect(Math.abs(beganMs - cutMs)).toBeLessThan(6_000);
  await rows.getByRole("link").first().click();
  await see("Without quorum");
  await review("quorum-incident");
});

test("the loss of the page's node is seen on a scrolled page", async () => {
  await page.goto(`${consoles.get("node1")!.url}#/?q=server`);
  await see("Running", region("Resources").locator("tbody"));
  await page.setViewportSize({ width: 375, height: 600 });
  await page.evaluate("scrollTo(0, document.body.scrollHeight)");
  await Promise.all([switchPower(cluster, "node1", false), consoles.get("node1")!.kill()]);
  await see("No connection to node1");
  expect(await page.evaluate("scrollY")).toBeGreaterThan(500);
  expect((await banner().boundingBox())!.y).toBeGreaterThanOrEqual(0);
  expect(await page.title()).toMatch(/^No connection to node1 · Overview/);
  const filter = "getComputedStyle(document.querySelector('.resources').closest('.page')).filter";
  expect(await page.evaluate(filter)).toBe("grayscale(1)");
  await review("node-lost");
});

test("the banner leaves out a node that is off, and opens the same page", async () => {
  expect(await offered()).toEqual(["node2", "node3"]);
  const opened = page.context().waitForEvent("page");
  await banner().getByRole("link", { name: "node2" }).click();
  const other = await opened;
  await other.getByText("Live from node2").waitFor();
  expect(other.url()).toBe(`${consoles.get("node2")!.url}#/?q=server`);
  await see("No connection to node1");
});
