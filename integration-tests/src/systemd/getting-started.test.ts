/**
 * Runs docs/getting-started.md word for word on three fresh Debian machines, as a reader without a
 * repository does. The machines are plugged into an emulated APC PDU, which the cluster controls
 * over SNMP. release/apt-tutorial.test.ts uses the repository.
 */
import { afterAll, beforeAll, describe } from "vitest";
import { STEP_MS, sectionsOf } from "./docs-page-runner.ts";
import { followTutorial } from "./follow-tutorial.ts";
import { HAS_MACHINES } from "./machines/systemd-machines.ts";
import { type PduRack, startPduRack } from "./pdu-rack.ts";

/** The tutorial tells this reader to "replace the first command". */
const REPOSITORY_STEPS = 1;
const FROM_FILE = sectionsOf("docs/install.md").find(
  ({ title }) => title === "Install the Debian package",
);
const TUTORIAL = sectionsOf("docs/getting-started.md").flatMap(({ steps }) => steps);

let rack: PduRack;

describe.runIf(HAS_MACHINES)("the tutorial", { timeout: STEP_MS }, () => {
  beforeAll(async () => {
    rack = await startPduRack(3);
  }, STEP_MS);
  afterAll(() => rack?.close());

  followTutorial([...FROM_FILE!.steps, ...TUTORIAL.slice(REPOSITORY_STEPS)], () => rack);
});
