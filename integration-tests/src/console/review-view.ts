/**
 * Checks a view in both themes and at two widths. If QUORATE_TEST_SCREENSHOTS names a directory,
 * a picture of each variant is saved there.
 */
import { join } from "node:path";
import axe from "axe-core";
import type { Page } from "playwright-core";
import { WIDE } from "./browser.ts";

const SIZES = { narrow: { width: 375, height: 740 }, wide: WIDE };

/** Returns axe-core's findings of any impact, and a finding if the page scrolls sideways. */
export async function reviewView(page: Page, name: string): Promise<readonly string[]> {
  const findings: string[] = [];
  const directory = process.env["QUORATE_TEST_SCREENSHOTS"];
  await page.locator(".loading").first().waitFor({ state: "detached" });
  if (await page.evaluate("window.axe === undefined")) await page.evaluate(axe.source);
  const fullPage = (await page.locator("dialog").count()) === 0;
  for (const [size, viewport] of Object.entries(SIZES)) {
    await page.setViewportSize(viewport);
    for (const colorScheme of ["dark", "light"] as const) {
      const variant = `${name}-${size}-${colorScheme}`;
      await page.emulateMedia({ colorScheme });
      const violations = await page.evaluate<axe.Result[]>(
        "axe.run({ resultTypes: ['violations'] }).then((result) => result.violations)",
      );
      findings.push(...violations.map(({ id, nodes }) => `${variant}: ${id}: ${nodes[0]?.html}`));
      if (await page.evaluate("document.documentElement.scrollWidth > innerWidth"))
        findings.push(`${variant}: the page is wider than the screen`);
      if (directory)
        await page.screenshot({
          path: join(directory, `${variant}.png`),
          fullPage,
          caret: "initial",
        });
    }
  }
  return findings;
}
