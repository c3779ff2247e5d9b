/** `npm run demo -- --console`, as its user sees it. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { dirname } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findNatsServer } from "@quorate/fixtures/nats-server";
import { installation } from "@quorate/fixtures/installation";
import { launchBrowser, newPage } from "./browser.ts";
import { reviewView } from "./review-view.ts";

test("the demo prints a link to a console in which a button cuts the power", async () => {
  const env = {
    ...process.env,
    PATH: `${dirname(await findNatsServer(installation.cacheDir))}:${process.env["PATH"]}`,
  };
  const demo = spawn(process.execPath, [installation.program("quorate"), "demo", "--console"], {
    env,
  });
  const exited = once(demo, "exit");
  onTestFinished(async () => {
    demo.kill("SIGTERM");
    await exited;
  });
  let output = "";
  for (const stream of [demo.stdout, demo.stderr]) stream.on("data", (text) => (output += text));
  await expect.poll(() => output, { timeout: 180_000 }).toMatch(/#\/login\/\S+\n/);
  const browser = await launchBrowser();
  onTestFinished(() => browser.close());
  const faults: string[] = [];
  const page = await newPage(browser, faults);
  await page.goto(/http:\S+/.exec(output)![0]);
  // The console must survive the loss of the node that it is connected to
  await page.getByRole("button", { name: "Cut power: node1" }).click();
  await page.getByText("Live from node2").waitFor();
  await page.getByRole("row", { name: /server0_daemon Running node5/ }).waitFor();
  await page.getByRole("link", { name: "Timeline" }).first().waitFor();
  faults.push(...(await reviewView(page, "demo")));
  await page.getByRole("button", { name: "Power on: node1" }).click();
  await page.getByText("5 of 5 votes").waitFor();
  expect(faults).toEqual([]);
});
