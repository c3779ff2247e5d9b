/** Runs docs/two-nodes.md word for word on two fresh Debian machines and an emulated APC PDU. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { GuideStep } from "../../testbed/guide-steps.ts";
import {
  type PageReader,
  STEP_MS,
  WAIT_MS,
  makePageReader,
  nameOf,
  sectionsOf,
} from "../docs-page-runner.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { type PduRack, startPduRack } from "../pdu-rack.ts";

const INSTALL = sectionsOf("docs/install.md").filter(
  ({ title }) => title === "Install the Debian package",
);
const STEPS = [...INSTALL, ...sectionsOf("docs/two-nodes.md")].flatMap(({ title, steps }) =>
  steps.map((step) => ({ step, name: `${title}: ${nameOf(step)}` })),
);

let rack: PduRack;
let reader: PageReader;

describe.runIf(HAS_MACHINES)("the two-node how-to", { timeout: STEP_MS }, () => {
  beforeAll(async () => {
    rack = await startPduRack(2);
    reader = makePageReader(rack.cluster.machines);
  }, STEP_MS);
  afterAll(() => rack?.close());

  test.each(STEPS)("$name", ({ step }) => follow(step));

  test("the PDU power-cycled node2, and never node1", () => {
    expect(rack.switched).toEqual(["node2 off", "node2 on"]);
  });

  test("the address moved after the fencing, and again for the maintenance", async () => {
    const history = (): readonly string[] =>
      rack.cluster.events
        .find({})
        .filter(({ type, resource }) => type === "fencing.succeeded" || resource === "address")
        .filter(({ type }) => /^(fencing\.succeeded|resource\.(started|stopped))$/.test(type))
        .map(({ type, node }) => `${type} ${node}`);
    await expect
      .poll(history, { timeout: WAIT_MS })
      .toEqual([
        "resource.started node2",
        "fencing.succeeded node2",
        "resource.started node1",
        "resource.stopped node1",
        "resource.started node2",
      ]);
  });
});

function follow(step: GuideStep): Promise<void> {
  switch (step.kind) {
    case "command":
      return reader.run(step.on, step.command, step.want);
    case "crash":
      return rack.unplug(step.node);
    case "boot":
      return rack.plugIn(step.node);
    case "copy":
    case "file":
      throw new Error(`the how-to has no step of the kind ${step.kind}`);
  }
}
