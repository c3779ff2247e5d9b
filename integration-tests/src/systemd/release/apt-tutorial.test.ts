/** A new user follows docs/getting-started.md word for word, with a release's apt repository. */
import { describe, expect, test } from "vitest";
import { VERSION } from "../../release/test-release.ts";
import { STEP_MS, WAIT_MS } from "../docs-page-runner.ts";
import { followTutorial } from "../follow-tutorial.ts";
import { HAS_FRESH_RACK, useFreshRack } from "./fresh-rack.ts";
import { publishedSteps, repositorySteps } from "./published-steps.ts";

const STEPS = [...repositorySteps(), ...publishedSteps("docs/getting-started.md")];

// Skipped without root or the tools of a release
describe.runIf(HAS_FRESH_RACK)("the tutorial", { timeout: STEP_MS }, () => {
  const rack = useFreshRack(3);

  test("installs with the commands of docs/install.md", () => {
    const steps = ["Add the apt repository", "Install with apt"].flatMap((title) =>
      publishedSteps("docs/install.md", title),
    );
    expect(STEPS.slice(0, steps.length)).toEqual(steps);
  });

  followTutorial(STEPS, rack);

  test("nginx restarts in place after `kill -9` of its main process", async () => {
    const { cluster } = rack();
    const node = cluster.machine("node3");
    const after = cluster.events.mark();
    await node.must("kill -9 $(cat /run/nginx.pid)");
    const starts = () =>
      cluster.events
        .find({ after, type: "resource.started" })
        .map((event) => `${event.resource} on ${event.node}`);
    await expect.poll(starts, { timeout: WAIT_MS }).not.toEqual([]);
    await cluster.settled();
    expect(starts()).toEqual(["server on node3"]);
    expect(await node.must("curl -sS http://10.77.0.100/")).toBe("Hello from the cluster\n");
  });

  test("the machines run this version, and still have no Node.js, npm or git", async () => {
    for (const machine of rack().cluster.machines.values()) {
      expect(await machine.must("quorate --version")).toBe(`${VERSION}\n`);
      expect(await machine.must("! command -v node nodejs npm git")).toBe("");
    }
  });
});
