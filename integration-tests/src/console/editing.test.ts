/** The console stores what was typed, and its previews say what will happen. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { installScriptedAgent } from "../testbed/scripted-agent.ts";
import { STEP_TIMEOUT_MS, type TestCluster, startTestCluster } from "../testbed/test-cluster.ts";
import { launchBrowser, newPage } from "./browser.ts";
import { type ConsoleProcess, startConsoleProcess } from "./console-process.ts";
import { pageSteps } from "./page-steps.ts";
import { reviewView } from "./review-view.ts";

const wait = { timeout: STEP_TIMEOUT_MS, interval: 200 };

let cluster: TestCluster;
let browser: Browser;
let page: Page;
let served: ConsoleProcess;
const faults: string[] = [];

beforeAll(async () => {
  cluster = await startTestCluster({
    nodes: 3,
    groups: 1,
    secure: true,
    properties: { "pause-tolerance": "10s" },
  });
  const { name } = installScriptedAgent(cluster.layout.dir);
  await quorate(`configure primitive db ${name} licence=OldPW op monitor interval=10s`);
  served = await startConsoleProcess(cluster.machine("node1").place.dir, "127.0.0.1");
  browser = await launchBrowser();
  page = await newPage(browser, faults);
  await page.goto(await served.link());
  await see("3 of 3 votes");
});
afterAll(async () => {
  await browser?.close();
  await served?.kill();
  await cluster?.close();
});
afterEach(() => expect([...faults.splice(0), ...cluster.owners.conflicts()]).toEqual([]));

const { press, follow, region, see, apply } = pageSteps(() => page);
const review = async (name: string) => faults.push(...(await reviewView(page, name)));
const dialog = () => page.getByRole("dialog");
const stored = async () => (await cluster.client("node1").cibQuery("configuration")).xml;

async function visit(path: string) {
  await page.goto(`${served.url}#/settings`);
  await page.goto(`${served.url}#/${path}`);
}

async function quorate(line: string, ...more: string[]) {
  const { code, stdout, stderr } = await cluster.cli("node1", ...line.split(" "), ...more);
  expect(code, stderr).toBe(0);
  return stdout;
}

test("a password that is typed into its field replaces the stored one", async () => {
  await visit("resources/db/edit");
  await page.getByLabel("licence").click();
  await page.keyboard.type("NewPW99");
  await press("Preview");
  await apply();
  expect(await stored()).toContain('value="NewPW99"');

  await follow("Edit");
  const field = page.getByLabel("licence");
  expect(await field.getAttribute("placeholder")).toBe("unchanged");
  await field.fill("x");
  await field.fill("");
  await page.getByLabel("config").fill("/a ");
  await see("Begins or ends with a blank");
  await review("edit-secret");
  await press("Preview");
  await apply();
  await see("/a␣");
  expect(await stored()).toContain('value="NewPW99"');

  await follow("Edit");
  await field.fill("********NewPW99");
  await press("Preview");
  await see("begins or ends with the mask", dialog());
  await press("Cancel");
  await press("Remove the stored licence");
  await press("Preview");
  await apply();
  expect(await stored()).not.toContain("licence");
});

test.each([
  ["operation/db-monitor-10s", "interval", "0.5min", "30s"],
  ["operation/db-monitor-10s", "timeout", "1m30s", "90s"],
  ["operation/db-monitor-10s", "timeout", "1.9min", "114s"],
  ["edit", "resource-stickiness", "1,000", "1000"],
  ["edit", "failure-timeout", "1 month", "90s"],
])("in the form %s, %s=%s is refused", async (form, name, typed, spelling) => {
  await visit(`resources/db/${form}`);
  await page.getByLabel(new RegExp(`^${name}( \\(required\\))?$`)).fill(typed);
  await press("Preview");
  await see("This action is not possible");
  const refusal = await dialog().getByRole("alert").innerText();
  expect(refusal).toContain(`${name}="${typed}"`);
  expect(refusal).toContain(`write it like ${spelling}`);
  expect(refusal).not.toContain("<");
  if (name === "interval") await review("refused-value");
  await press("Cancel");
});

test("removing the last monitor warns, and so does a stored value that is misread", async () => {
  await visit("resources/db");
  await press("Delete db-monitor-10s");
  await see("db: no monitor", dialog());
  await press("Cancel");
  await quorate("pcs resource meta db failure-timeout=1month");
  await see('failure-timeout="1month" of db counts as 60s', region("Problems"));
  await quorate("pcs resource meta db failure-timeout=");
});

test("a move to a node in standby gives the command's reason beforehand", async () => {
  await quorate("node standby node3");
  await visit("resources/db");
  await press("Move");
  await page.getByLabel("To node").selectOption("node3");
  await see(/Cannot move yet: .*standby/, dialog());
  await review("move-standby");
  await press("Cancel");
  await quorate("node online node3");
});

test("an Apply that was closed with Escape leaves the next form alone", async () => {
  const { promise: isTyping, resolve } = Promise.withResolvers<void>();
  await page.route("**/api/apply", (route) => isTyping.then(() => route.continue()), { times: 1 });
  await visit("resources/db/edit");
  await page.getByLabel("config").fill("/b");
  await press("Preview");
  await press("Apply");
  await page.keyboard.press("Escape");
  await page.goto(`${served.url}#/new-resource?standard=stonith&agent=stonith:redfish`);
  await page.getByLabel("Resource name").fill("half");
  resolve();
  await see("Applied: Change db");
  expect(await page.getByLabel("Resource name").inputValue()).toBe("half");
});

test("a built-in fence device has its fields, and Group offers the groups", async () => {
  await visit("new-resource?standard=stonith&agent=stonith:redfish");
  for (const name of ["ip", "username", "ssl_fingerprint", "pcmk_host_list"])
    await page.getByLabel(name, { exact: true }).waitFor();
  expect(await page.getByLabel("password", { exact: true }).getAttribute("type")).toBe("password");
  expect(await page.locator("datalist option").first().getAttribute("value")).toBe("server0");
  await review("new-device");
});

test("a revert counts the changes that it undoes, and keeps users unless asked", async () => {
  await quorate("user add eve --role administrator");
  await quorate("user remove eve");
  await quorate("property set batch-limit=7");
  await visit("changes");
  await see("batch-limit");
  await page
    .getByRole("button", { name: /^Revert/ })
    .nth(1)
    .click();
  await see("this undoes 2 changes", dialog());
  await review("revert");
  await page.getByRole("checkbox").check();
  await see(/\beve\b/, dialog());
  await page.getByRole("checkbox").uncheck();
  await see("are not restored", dialog());
  await apply();
  expect(await stored()).not.toMatch(/"eve"|batch-limit/);
});

test("an operator is not offered to disable a fence device", async () => {
  await quorate("user add olga --role operator");
  const own = await newPage(browser, faults);
  await own.goto(await served.link("--user", "olga"));
  await own.getByRole("link", { name: "fencing", exact: true }).click();
  await own.getByRole("button", { name: "Clean up" }).waitFor();
  expect(await own.getByRole("button", { name: "Disable" }).count()).toBe(0);
  await own.close();
});

test("a login returns to the page that was asked for", async () => {
  const own = await newPage(browser, faults);
  await own.goto(`${served.url}#/nodes/node2`);
  await own.getByText("Log in from a terminal").waitFor();
  const tab = await own.context().newPage();
  await tab.goto(await served.link());
  await tab.getByRole("heading", { name: "node2" }).waitFor();
  await own.context().close();
});

test("an alarm shows its resource and data, is folded, and is found by its text", async () => {
  const message = `The array is degraded. ${"Slot 7 has failed. ".repeat(40)}Call the vendor`;
  await quorate("alarm --resource db --data shelf=B2 --message", message);
  await visit("events");
  await page.getByLabel("Search events").fill("b2 VENDOR");
  await page.keyboard.press("Enter");
  await expect.poll(() => page.locator("tbody tr").count(), wait).toBe(1);
  await see("shelf=B2");
  await page.getByRole("row").getByRole("link", { name: "db" }).waitFor();
  expect(await page.locator("tbody").innerText()).not.toContain("vendor");
  expect(await page.locator("tbody time").innerText()).toMatch(/:\d\d UTC\S*$/);
  await review("alarm");
});

test("a shared file that differs is listed", async () => {
  const path = join(cluster.layout.dir, "shared.conf");
  writeFileSync(path, "a\n");
  await quorate("file push", path);
  writeFileSync(path, "b\n");
  await visit("settings");
  await see(/changed on node\d/, region("Shared files"));
  await review("shared-files");
  await quorate("file forget", path);
});

test("Check now asks the fence devices", async () => {
  await visit("readiness");
  await see("Would work");
  cluster.pdu.setFault("all", "hang");
  await press("Check now");
  await see(/^(Would fail|Unknown)/, page.locator(".page > .heading"));
  await review("silent-device");
  cluster.pdu.setFault("all", "none");
  await press("Check now");
  await see("Would work", page.locator(".page > .heading"));
});

test("deleting a fence device's clone previews each stop, and raises no alarm", async () => {
  await cluster.settled();
  await visit("resources/fencing");
  await press("Delete");
  await see("What the cluster would do");
  const steps = await dialog().locator(".planned").innerText();
  for (const node of ["node1", "node2", "node3"]) expect(steps).toContain(`pdu on ${node}`);
  await apply();
  await quorate("crm crm_resource --wait");
  expect(await quorate("events")).not.toContain("outside the cluster");
});
