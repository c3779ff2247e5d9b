/** Debian's Chromium, for the tests and the benchmark of the web console. */
import { type Browser, type Page, chromium } from "playwright-core";
import { findChromium } from "./find-chromium.ts";

export const WIDE = { width: 1_280, height: 800 } as const;
const WAIT_MS = 90_000;
const LOOPBACK = "127.";

/** `hosts` is the beginning of the addresses that it may reach. */
export async function launchBrowser(hosts: string = LOOPBACK): Promise<Browser> {
  const executablePath = await findChromium();
  if (executablePath === null) throw new Error("Chromium is needed: apt install chromium");
  // No name resolves, so the browser cannot contact its maker's services
  const args = [
    "--disable-gpu",
    "--disable-quic",
    `--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE ${hosts}*`,
  ];
  return chromium.launch({ executablePath, args });
}

/**
 * Opens a page with its own cookies. Script errors, violations of the content security policy and
 * requests to other hosts are added to `faults`.
 */
export async function newPage(
  browser: Browser,
  faults: string[] = [],
  hosts: string = LOOPBACK,
): Promise<Page> {
  const context = await browser.newContext({ viewport: WIDE, ignoreHTTPSErrors: true });
  context.setDefaultTimeout(WAIT_MS);
  const page = await context.newPage();
  page.on("pageerror", (error) => faults.push(error.stack ?? error.message));
  page.on("console", (message) => {
    if (/Content Security Policy|Trusted/.test(message.text())) faults.push(message.text());
  });
  page.on("request", (request) => {
    if (!new URL(request.url()).hostname.startsWith(hosts)) faults.push(request.url());
  });
  return page;
}
