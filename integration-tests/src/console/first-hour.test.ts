/** What the console and the commands show of settings, a failed start, and the removal of the DC. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  STEP_TIMEOUT_MS,
  type TestCluster,
  startTestCluster,
  testAgents,
} from "../testbed/test-cluster.ts";
import { launchBrowser, newPage } from "./browser.ts";
import { startConsoleProcess } from "./console-process.ts";
import { reviewView } from "./review-view.ts";

const wait = { timeout: STEP_TIMEOUT_MS, interval: 500 };
const BIND = "nginx: [emerg] bind() to 0.0.0.0:80 failed (98: Address already in use)";
/** Its start prints one line, as `ocf_run` does with all the output of a program. */
const AGENT = `#!/bin/sh
case $1 in
  start) echo "ERROR: ${`${BIND} `.repeat(10)}nginx: [emerg] still could not bind()" >&2; exit 1;;
  monitor) exit 7;;
  meta-data) echo '<resource-agent name="Web"><parameters/><actions/></resource-agent>';;
esac
`;

let cluster: TestCluster;
beforeAll(async () => {
  const properties = { "two-node": "true" };
  cluster = await startTestCluster({ nodes: 3, groups: 1, properties, cliTimeoutMs: 150_000 });
});
afterAll(() => cluster?.close());

async function quorate(line: string, node = "node1"): Promise<string> {
  const { code, stdout, stderr } = await cluster.cli(node, ...line.split(" "));
  expect(code, stdout + stderr).toBe(0);
  return stdout;
}

describe("the console", () => {
  const faults: string[] = [];
  let page: Page;
  const text = (): Promise<string> => page.locator("main").innerText();
  const follow = (name: string): Promise<void> =>
    page.getByRole("link", { name, exact: true }).first().click();

  beforeAll(async () => {
    const provider = join(testAgents(cluster.layout.dir), "test");
    mkdirSync(provider, { recursive: true });
    writeFileSync(join(provider, "Web"), AGENT, { mode: 0o755 });
    await quorate("resource create web ocf:test:Web --force");
    const served = await startConsoleProcess(cluster.machine("node1").place.dir, "127.0.0.1");
    const browser = await launchBrowser();
    page = await newPage(browser, faults);
    await page.goto(await served.link());
    return async () => {
      await browser.close();
      await served.kill();
    };
  });

  test("shows the first line of a long error, and links to the rest", async () => {
    await expect.poll(text, wait).toContain("no node can run it");
    expect(await text()).toContain(BIND);
    expect(await text()).not.toContain(`${BIND} nginx`);
    faults.push(...(await reviewView(page, "long-error")));
    await follow("quorate resource log web");
    await expect.poll(text, wait).toContain("still could not bind()");
    expect([...faults, ...(await reviewView(page, "resource-log"))]).toEqual([]);
  });

  test("shows a node's address, version and own problems", async () => {
    await follow("Overview");
    await follow("node2");
    await expect.poll(text, wait).toContain(cluster.layout.nodes[1]!.address);
    expect(await text()).toMatch(/Version\s+\d+\.\d+\.\d+/i);
    const problems = (await page.locator(".problems").allInnerTexts()).join("\n");
    expect(problems).toContain("cleanup web --node node2");
    expect(problems).not.toContain("--node node3");
    expect([...faults, ...(await reviewView(page, "node-problems"))]).toEqual([]);
  });

  test("follows the properties and the recipients, and shows no URL", async () => {
    await follow("Settings");
    await expect.poll(text, wait).toContain("No recipients");
    const file = join(cluster.layout.dir, "chat.yaml");
    const chat = { name: "chat", kind: "webhook", url: "http://127.0.0.1:9/private-path" };
    writeFileSync(file, JSON.stringify({ ...chat, match: ["node.lost", "cib.*"] }));
    await quorate(`notify add ${file}`);
    await quorate("property set stonith-timeout=91s");
    await expect.poll(text, wait).toMatch(/chat.*node\.lost.*stonith-timeout\s+91s/s);
    expect(await text()).not.toMatch(/private-path|batch-limit/);
    expect([...faults, ...(await reviewView(page, "settings"))]).toEqual([]);
    await page.getByRole("button", { name: "Show defaults" }).click();
    await expect.poll(text, wait).toMatch(/batch-limit\s+0\s+default/);
  });
});

test("the DC's fencing ends with its successor's result, and its removal leaves two", async () => {
  const dc = (await cluster.status()).dc!;
  const other = dc === "node1" ? "node2" : "node1";
  expect(await quorate(`fence node ${dc} --off`, other)).toContain(`${dc} was fenced: off`);
  const history = await cluster.client(other).fenceHistory({ node: dc });
  expect(history.map(({ outcome }) => outcome)).toEqual(["succeeded", "unknown"]);
  expect(await quorate(`node remove ${dc}`, other)).toContain("Two-node mode is on");
});
