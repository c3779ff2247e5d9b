/** A visitor types the first commands of the site's front page on a fresh machine. */
import { describe, expect, test } from "vitest";
import { FRONT_PAGE, collectFiles } from "../../../../scripts/release/site/pages.ts";
import { RELEASE_URL } from "../../release/test-release.ts";
import { STEP_MS } from "../docs-page-runner.ts";
import { HAS_FRESH_RACK, useFreshRack } from "./fresh-rack.ts";

// Skipped without root or the tools of a release
describe.runIf(HAS_FRESH_RACK)("the front page", { timeout: STEP_MS }, () => {
  const rack = useFreshRack(1);

  test("installs Quorate, and shows a failover", async () => {
    const page = String(collectFiles(RELEASE_URL).get(FRONT_PAGE));
    const [, commands] = /```\w*\n([^]*?)```/.exec(page)!;
    const printed = await rack().cluster.machine("node1").must(`set -e\n${commands}`, STEP_MS);
    expect(printed).toContain("now from node5");
  });
});
