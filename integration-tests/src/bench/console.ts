/**
 * `npm run bench -- console`: measures the web console in Chromium. Events go through a cluster of
 * five nodes. For the large configuration, one real policy-engine holds 64 nodes and 1,000
 * resources, but the other nodes are down and no resource runs. Exits with 1 if a goal is missed.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Page } from "playwright-core";
import { startSingleNodeCluster } from "@quorate/fixtures/single-node-cluster";
import { launchBrowser, newPage } from "../console/browser.ts";
import { type ConsoleProcess, startConsoleProcess } from "../console/console-process.ts";
import { type Cleanups, runCleanups } from "../testbed/cleanups.ts";
import { bundlePrograms } from "@quorate/fixtures/installation";
import { startTestCluster } from "../testbed/test-cluster.ts";
import { largeCib } from "./large-cib.ts";
import { printReport, say } from "./output.ts";
import { processorSecondsOf } from "./process-cpu.ts";
import { median, spreadText, table } from "./table.ts";

const EVENTS = 30;
const LOADS = 7;
const BROWSERS = 10;
const WATCH_SECONDS = 30;

const rows = [["", "median (range)", "goal"]];

function report(what: string, samples: readonly number[], unit: string, goal: number): void {
  const value = median(samples);
  const verdict = value > goal ? "MISSED" : "met";
  say(what);
  rows.push([`${what}, ${unit}`, spreadText(samples, 0), String(goal), verdict]);
  if (value > goal) process.exitCode = 1;
}

/** Returns the wall-clock time after the first frame that is painted while `condition` holds. */
async function paintedAt(page: Page, condition: string): Promise<number> {
  return page.evaluate<number>(`new Promise((resolve) => {
    const check = () =>
      (${condition}) ? setTimeout(() => resolve(Date.now())) : requestAnimationFrame(check);
    requestAnimationFrame(check);
  })`);
}

async function logIn(service: ConsoleProcess, cleanups: Cleanups): Promise<Page> {
  const page = await newPage(browser);
  cleanups.push(() => page.context().close());
  await page.goto(await service.link());
  await page.locator("table.resources").waitFor();
  return page;
}

/** Opens the remaining browsers, and returns the peak of the service's proportional set size. */
async function peakMemoryMb(service: ConsoleProcess, cleanups: Cleanups): Promise<number> {
  for (let open = 1; open < BROWSERS; open += 1) await logIn(service, cleanups);
  let peak = { rss: 0, pss: 0 };
  for (let seconds = 0; seconds < WATCH_SECONDS; seconds += 1) {
    const text = readFileSync(`/proc/${service.pid}/smaps_rollup`, "utf8");
    const [rss = 0, pss = 0] = [...text.matchAll(/^[RP]ss: +(\d+)/gm)].map(
      ([, kb]) => Number(kb) / 1_024,
    );
    if (pss > peak.pss) peak = { rss, pss };
    await sleep(1_000);
  }
  process.stdout.write(
    `(resident, with the pages shared with the node: ${Math.round(peak.rss)} MB)\n`,
  );
  return peak.pss;
}

async function benchFiveNodes(cleanups: Cleanups): Promise<void> {
  const dir = (process.env["QUORATE_TEST_DIR"] = mkdtempSync(join(tmpdir(), "quorate-bench-")));
  cleanups.push(() => rmSync(dir, { recursive: true }));
  const cluster = await startTestCluster({
    nodes: 5,
    groups: 4,
    logLevel: "info",
    properties: { "pause-tolerance": "10s" },
  });
  cleanups.push(() => cluster.close());
  const service = await startConsoleProcess(cluster.machine("node3").place.dir, "127.0.0.1");
  cleanups.push(() => service.kill());
  const page = await logIn(service, cleanups);
  const delays: number[] = [];
  while (delays.length < EVENTS) {
    const message = `alarm ${delays.length}.`;
    const painted = paintedAt(
      page,
      `document.querySelector("table.events")?.textContent.includes("${message}")`,
    );
    await sleep(200);
    const startMs = Date.now();
    await cluster
      .client("node2")
      .raiseAlarm({ type: "resource.alarm", severity: "warning", message, data: {} });
    delays.push((await painted) - startMs);
  }
  report("event, from its request on another node", delays, "ms", 200);
}

async function benchLargeCluster(cleanups: Cleanups): Promise<void> {
  const cib = largeCib({ nodes: 64, resources: 1_000, scenario: "fresh" })
    .replaceAll("node001", "n1")
    .replace("fence_dummy", "apc-pdu-snmp");
  const node = await startSingleNodeCluster({ cluster: "large", cib });
  cleanups.push(() => node.stop());
  const service = await startConsoleProcess(node.folder, "127.0.0.1");
  cleanups.push(() => service.kill());
  const page = await logIn(service, cleanups);
  await page.getByRole("button", { name: /^Show all \d+ rows/ }).click();
  await page.getByRole("button", { name: "Show problems first" }).waitFor();
  const fullList = page.url();
  const [nodes, rows] = await Promise.all(
    [".nodes li", ".resources tbody tr"].map((part) => page.locator(part).count()),
  );
  const loads: number[] = [];
  while (loads.length < LOADS) {
    await page.goto("about:blank");
    await sleep(1_000);
    const startMs = Date.now();
    await page.goto(fullList, { waitUntil: "commit" });
    loads.push((await paintedAt(page, `document.querySelector("table.resources")`)) - startMs);
  }
  report(`overview with ${nodes} nodes and ${rows} rows`, loads, "ms", 1_000);
  const pictures = process.env["QUORATE_TEST_SCREENSHOTS"];
  if (pictures)
    await page.screenshot({
      path: join(pictures, "large.png"),
      fullPage: true,
      clip: { x: 0, y: 0, width: 1_280, height: 1_600 },
    });
  report(
    `memory with ${BROWSERS} browsers (PSS)`,
    [await peakMemoryMb(service, cleanups)],
    "MB",
    80,
  );

  for (const context of browser.contexts()) await context.close();
  await sleep(WATCH_SECONDS * 1_000); // V8 collects its garbage once the work has ended
  const before = processorSecondsOf(service.pid);
  await sleep(WATCH_SECONDS * 1_000);
  const usedMs = Math.round(1_000 * (processorSecondsOf(service.pid) - before));
  // The kernel reports CPU time in ticks of 10 ms
  report(`CPU time in ${WATCH_SECONDS} s without a browser`, [usedMs], "ms", 10);
}

bundlePrograms();
say("this takes about 3 minutes");
const browser = await launchBrowser();
try {
  for (const bench of [benchFiveNodes, benchLargeCluster]) {
    const cleanups: Cleanups = [];
    await bench(cleanups).finally(() => runCleanups(cleanups));
  }
} finally {
  printReport(table(rows));
  await browser.close();
}
