/** A new user follows docs/quick-start.md, and then the tutorial on the same machines. */
import { describe, expect, test } from "vitest";
import type { GuideStep } from "../../testbed/guide-steps.ts";
import { STEP_MS } from "../docs-page-runner.ts";
import { followPage } from "../follow-page.ts";
import { followTutorial } from "../follow-tutorial.ts";
import { HAS_FRESH_RACK, useFreshRack } from "./fresh-rack.ts";
import { publishedSteps, repositorySteps, tutorialSteps } from "./published-steps.ts";

/** The tutorial tells this reader to "skip steps 1, 2 and 4". */
const SKIPPED = [1, 2, 4];

// Skipped without root or the tools of a release
describe.runIf(HAS_FRESH_RACK)("the quick start", { timeout: STEP_MS }, () => {
  const rack = useFreshRack(3);

  followPage([...repositorySteps(), ...publishedSteps("docs/quick-start.md")], {
    rack,
    hasFencing: false,
  });

  test("the web server stays on node2, and `health` still warns", async () => {
    const { cluster } = rack();
    await cluster.settled();
    const node = cluster.machine("node2");
    await node.must("systemctl is-active nginx");
    expect(await node.run("quorate health")).toMatchObject({
      code: 1,
      stdout: expect.stringContaining("FENCING IS DISABLED"),
    });
  });

  describe("and then the tutorial", () => {
    const steps = tutorialSteps((number) => !SKIPPED.includes(number));
    followTutorial(steps.map(withNode1AsSuccessor), rack, "node1");
  });
});

/** Here the group is older than the fence device, so it is placed first, and node1 wins the tie. */
function withNode1AsSuccessor(step: GuideStep): GuideStep {
  if (step.kind !== "command") return step;
  const want = step.want
    .replaceAll(/(Started|runs on|->) node3/g, "$1 node1")
    .replace(/because node3 runs .*/, "because ...");
  return { ...step, want };
}
