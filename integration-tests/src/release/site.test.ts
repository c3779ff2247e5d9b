/** Tests the manual of a release in Chromium. The server publishes it below a path. */
import { existsSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { installation } from "@quorate/fixtures/installation";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { launchBrowser, newPage } from "../console/browser.ts";
import { ip } from "../testbed/bridge.ts";
import { RELEASE_URL, testRelease } from "./test-release.ts";
import { type WebServer, serveFolder } from "./web-server.ts";

const { folder = "" } = testRelease() ?? {};
const faults: string[] = [];
let server: WebServer;
let browser: Browser;
let page: Page;

// Skipped without the tools of a release
describe.runIf(folder !== "")("the site", { timeout: 15 * 60_000 }, () => {
  beforeAll(async () => {
    if (process.env["QUORATE_TEST_KIND"] === "namespaces") await ip("link", "set", "lo", "up");
    server = await serveFolder(folder, "http://127.0.0.1:0/another/path");
    browser = await launchBrowser();
    page = await newPage(browser, faults);
    page.on("response", (response) => {
      if (!response.ok()) faults.push(`${response.status()} ${response.url()}`);
    });
  });
  afterAll(async () => {
    await browser?.close();
    server?.close();
  });

  test("has every page of the manual", () => {
    const pages = globSync("docs/**/*.md", { cwd: installation.root });
    const isBuilt = (path: string) =>
      existsSync(join(folder, "manual", path.replace(/md$/, "html")));
    expect(pages).toContain("docs/install.md");
    expect(pages.filter((path) => !isBuilt(path))).toEqual([]);
  });

  test("has no broken link, anchor or image, and no text that was taken for a tag", async () => {
    const targets = new Set(
      globSync("**/*", { cwd: folder, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map((entry) => join(entry.parentPath, entry.name).replace(folder, server.url)),
    );
    const links = new Map<string, string>();
    const files = globSync("manual/**/*.html", { cwd: folder });
    for (const file of files) {
      await page.goto(`${server.url}/${file}`);
      const found = await page.evaluate(() => ({
        ids: [...document.querySelectorAll("[id]")].map(({ id }) => id),
        links: [...document.links].map(({ href }) => decodeURI(href)),
        broken: [...document.querySelectorAll("main *")]
          .filter((one) => one instanceof HTMLUnknownElement || one.naturalWidth === 0)
          .map((one) => one.outerHTML.slice(0, 80)),
      }));
      expect.soft(found.broken, file).toEqual([]);
      for (const id of found.ids) targets.add(`${server.url}/${file}#${id}`);
      for (const link of found.links) links.set(link, file);
    }
    const own = [...links].filter(([link]) => link.startsWith(new URL(server.url).origin));
    process.stdout.write(`${files.length} pages, ${own.length} distinct links\n`);
    expect(own.length).toBeGreaterThan(files.length);
    expect(own.filter(([link]) => !targets.has(link))).toEqual([]);
  });

  test.each(["index", "docs/install", "docs/recipes/rhel-and-suse"])(
    "%s has the publisher's address",
    (name) => {
      const html = readFileSync(join(folder, `manual/${name}.html`), "utf8");
      expect(html).toContain(RELEASE_URL);
      expect(html).not.toMatch(/example\.org|no public repository|in a clone/);
    },
  );

  test.each(["", "manual/docs/recipes/nfs.html"])('finds "fenced" from /%s', async (start) => {
    await page.goto(`${server.url}/${start}`);
    await page.waitForURL(/manual/);
    await page.getByRole("button", { name: "Toggle Searchbar" }).click();
    await page.getByRole("searchbox").pressSequentially("fenced");
    await page.getByText(/^\d+ search results for 'fenced'/).waitFor();
    await page.locator("#mdbook-searchresults a", { hasText: "fenced" }).first().click();
    await page.waitForURL(/highlight=fenced/);
    expect(await page.locator("main mark").first().innerText()).toMatch(/fenced/i);
  });

  test.each(["split brain", "virtual IP", "floating IP", "keepalived", "Proxmox", "uninstall"])(
    'finds an answer for "%s"',
    async (words) => {
      await page.goto(`${server.url}/manual/index.html?search=${encodeURIComponent(words)}`);
      const first = page.locator("#mdbook-searchresults a").first();
      expect(await first.getAttribute("href")).toMatch(
        /\/(faq|concepts|haproxy|quick-start)\.html/,
      );
    },
  );

  test("has loaded nothing from another host, missed no file, and thrown no error", () => {
    expect(faults).toEqual([]);
  });
});
