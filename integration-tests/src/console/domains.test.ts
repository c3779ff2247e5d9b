/** The console groups nodes by failure domain, and shows what the loss of each would do. */
import { expect, onTestFinished, test } from "vitest";
import { STEP_TIMEOUT_MS, startTestCluster } from "../testbed/test-cluster.ts";
import { launchBrowser, newPage } from "./browser.ts";
import { startConsoleProcess } from "./console-process.ts";
import { reviewView } from "./review-view.ts";

test("the view follows the labels", { timeout: 8 * STEP_TIMEOUT_MS }, async () => {
  const cluster = await startTestCluster({ nodes: 3, groups: 2 });
  onTestFinished(() => cluster.close());
  const served = await startConsoleProcess(cluster.machine("node1").place.dir, "127.0.0.1");
  onTestFinished(() => served.kill());
  const browser = await launchBrowser();
  onTestFinished(() => browser.close());
  const faults: string[] = [];
  const page = await newPage(browser, faults);
  await page.goto(await served.link());

  const quorate = async (line: string): Promise<void> => {
    const { code, stdout, stderr } = await cluster.cli("node1", ...line.split(" "));
    expect(code, stdout + stderr).toBe(0);
  };
  const groups = page.getByRole("region", { name: "Nodes" }).getByRole("group");
  const group = (name: string) => page.getByRole("group", { name });
  const nodesIn = (name: string) => group(name).getByRole("link").allInnerTexts();
  const row = (name: string) =>
    page.getByRole("row").filter({ has: page.getByRole("rowheader", { name }) });

  await page.getByText("Would work").waitFor();
  expect(await groups.count()).toBe(0);
  await quorate("resource set-meta pdu powered-by-target true");
  await page.getByText("Not after a power loss", { exact: true }).waitFor();
  await quorate("resource set-meta pdu powered-by-target false");

  await quorate("pcs node attribute node1 failure-domains=room-a,rack-1");
  await quorate("pcs node attribute node2 failure-domains=room-a");
  await group("room-a").getByText("Would fail").waitFor();
  await group("rack-1").getByText("Unknown").waitFor();
  await row("rack-1").getByText("the location of node3 is not declared").waitFor();
  expect(await nodesIn("room-a")).toEqual(["node1", "node2"]);
  expect(await nodesIn("rack-1")).toEqual(["node1"]);
  expect(await nodesIn("In no domain")).toEqual(["node3"]);

  await quorate("pcs node attribute node3 failure-domains=room-b");
  await quorate("resource set-meta pdu failure-domains none");
  await group("room-b").getByText("Would work").waitFor();
  expect(await groups.getByRole("heading").allInnerTexts()).toEqual(["rack-1", "room-a", "room-b"]);
  faults.push(...(await reviewView(page, "domains")));

  await page.getByRole("link", { name: "What each loss would do" }).click();
  expect(await row("rack-1").innerText()).toMatch(/Would work[^]*server0 → node\d[^]*In at most/);
  expect(await row("room-a").innerText()).toMatch(
    /Lost: node1, node2[^]*would stay down[^]*only 1 of 3 votes[^]*Fix/,
  );
  await page.getByText("Not checked: networks").waitFor();
  faults.push(...(await reviewView(page, "domain-losses")));

  await page.goBack();
  await group("room-b").getByText("Would work").waitFor();
  await served.kill();
  await group("room-b").locator(".heading").getByText("Unknown").waitFor();
  expect(faults).toEqual([]);
});
