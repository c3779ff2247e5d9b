/** A new user follows docs/getting-started.md word for word, with a release's apt repository. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RELEASE_URL, VERSION, testRelease } from "../../release/test-release.ts";
import { type WebServer, serveFolder } from "../../release/web-server.ts";
import { STEP_MS } from "../docs-page-runner.ts";
import { followTutorial } from "../follow-tutorial.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { type PduRack, startPduRack } from "../pdu-rack.ts";
import { freshImage } from "./fresh-image.ts";
import { publishedSteps } from "./published-steps.ts";

const { folder = "" } = testRelease() ?? {};
const STEPS = publishedSteps("docs/getting-started.md");

let rack: PduRack;
let server: WebServer;

// Skipped without root or the tools of a release
describe.runIf(HAS_MACHINES && folder !== "")("the tutorial", { timeout: STEP_MS }, () => {
  beforeAll(async () => {
    rack = await startPduRack(3, { quorate: "none", base: freshImage("apt") });
    server = await serveFolder(folder, RELEASE_URL);
  }, STEP_MS);
  afterAll(async () => {
    server?.close();
    await rack?.close();
  });

  test("installs with the commands of docs/install.md", () => {
    const steps = ["Add the apt repository", "Install with apt"].flatMap((title) =>
      publishedSteps("docs/install.md", title),
    );
    expect(STEPS.slice(0, steps.length)).toEqual(steps);
  });

  followTutorial(STEPS, () => rack);

  test("the machines run this version, and still have no Node.js, npm or git", async () => {
    for (const machine of rack.cluster.machines.values()) {
      expect(await machine.must("quorate --version")).toBe(`${VERSION}\n`);
      expect(await machine.must("! command -v node nodejs npm git")).toBe("");
    }
  });
});
