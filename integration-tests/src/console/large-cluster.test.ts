/** The console's overview of a running cluster that is large enough to be summarised. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { STEP_TIMEOUT_MS, startTestCluster, testAgents } from "../testbed/test-cluster.ts";
import { launchBrowser, newPage } from "./browser.ts";
import { startConsoleProcess } from "./console-process.ts";
import { reviewView } from "./review-view.ts";

const AGENT = `#!/bin/sh
state=$HA_RSCTMP/$OCF_RESOURCE_INSTANCE
case $1 in
  start) [ $OCF_RESOURCE_INSTANCE != ost57 ] && : > $state;;
  stop) rm -f $state;;
  monitor) [ -e $state ] || exit 7;;
  meta-data) echo '<resource-agent name="Target"><parameters/><actions/></resource-agent>';;
esac
`;
const SITE = Array.from({ length: 60 }, (_, at) => [
  `primitive pool${at} ocf:test:Target`,
  `primitive ost${at} ocf:test:Target`,
  `group shelf${at} pool${at} ost${at} meta resource-stickiness=1`,
]);

test("a failed target comes first", { timeout: 10 * STEP_TIMEOUT_MS }, async () => {
  const cluster = await startTestCluster({
    nodes: 3,
    groups: 1,
    properties: { "pause-tolerance": "10s" },
  });
  onTestFinished(() => cluster.close());
  const agents = join(testAgents(cluster.layout.dir), "test");
  mkdirSync(agents, { recursive: true });
  writeFileSync(join(agents, "Target"), AGENT, { mode: 0o755 });
  const file = join(cluster.layout.dir, "site.crm");
  writeFileSync(file, SITE.flat().join("\n"));
  const loaded = await cluster.cli("node1", "configure", "load", "update", file);
  expect(loaded.stderr + loaded.stdout).not.toContain("error");
  const served = await startConsoleProcess(cluster.machine("node1").place.dir, "127.0.0.1");
  onTestFinished(() => served.kill());
  const browser = await launchBrowser();
  onTestFinished(() => browser.close());
  const faults: string[] = [];
  const page = await newPage(browser, faults);
  await page.goto(await served.link());

  await page.getByRole("region", { name: "Problems" }).getByText("Critical").first().waitFor();
  await page
    .getByRole("region", { name: "Resource summary" })
    .getByText(/^1 stopped/)
    .waitFor();
  const names = page.locator(".resources tbody th");
  const rows = () => expect.poll(() => names.count(), { timeout: STEP_TIMEOUT_MS });
  await names.nth(2).getByText("ost57").waitFor();
  await rows().toBe(20);
  faults.push(...(await reviewView(page, "large-cluster")));

  await page.getByRole("searchbox").fill("shelf59");
  await rows().toBe(3);
  await page.getByRole("searchbox").fill("shelf");
  await page.getByRole("button", { name: "Show all 180 rows" }).click();
  await rows().toBe(180);
  expect(await names.first().textContent()).toBe("shelf0");
  expect(faults).toEqual([]);
});
