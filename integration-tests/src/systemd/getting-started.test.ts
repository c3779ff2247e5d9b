/**
 * Runs docs/getting-started.md word for word on three fresh Debian machines. The machines are
 * plugged into an emulated APC PDU, which the cluster controls over SNMP.
 */
import type { EventPosition } from "@quorate/client";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { GuideStep } from "../testbed/guide-steps.ts";
import { HAS_MACHINES } from "./machines/systemd-machines.ts";
import type { ObservedCluster } from "./machines/observed-cluster.ts";
import {
  type PageReader,
  STEP_MS,
  WAIT_MS,
  makePageReader,
  nameOf,
  sectionsOf,
} from "./docs-page-runner.ts";
import { type PduRack, startPduRack } from "./pdu-rack.ts";

const STEPS = sectionsOf("docs/getting-started.md").flatMap(({ title, steps }) =>
  steps.map((step) => ({ step, name: `${title}: ${nameOf(step)}` })),
);

let cluster: ObservedCluster;
let rack: PduRack;
let reader: PageReader;
/** The last event before the power cut. */
let beforeCut: EventPosition;

describe.runIf(HAS_MACHINES)("the tutorial", { timeout: STEP_MS }, () => {
  beforeAll(async () => {
    rack = await startPduRack(3);
    ({ cluster } = rack);
    reader = makePageReader(cluster.machines);
  }, STEP_MS);
  afterAll(() => rack?.close());

  test.each(STEPS)("$name", ({ step }) => follow(step));

  test("the PDU power-cycled node2, and no other node", () => {
    expect(rack.switched).toEqual(["node2 off", "node2 on"]);
  });

  test("the web server moved once, and only after node2 was fenced", async () => {
    await cluster.settled();
    const history = (): readonly string[] =>
      cluster.events
        .find({ after: beforeCut })
        .filter(({ type }) => /^(node\.lost|fencing\.succeeded|resource\.)/.test(type))
        .map(({ type, node, resource }) => [type, node, resource ?? []].flat().join(" "));
    await expect
      .poll(history, { timeout: WAIT_MS })
      .toEqual([
        "node.lost node2",
        "fencing.succeeded node2",
        "resource.started node3 address",
        "resource.started node3 disk",
        "resource.started node3 server",
      ]);
  });
});

async function follow(step: GuideStep): Promise<void> {
  switch (step.kind) {
    case "command":
      return reader.run(step.on, step.command, step.want);
    case "crash":
      await cluster.settled();
      // Events arrive asynchronously, so wait for the last start event before marking the position
      // in the event log.
      await expect
        .poll(() => cluster.events.find({ type: "resource.started", resource: "server" }), {
          timeout: WAIT_MS,
        })
        .not.toEqual([]);
      beforeCut = cluster.events.mark();
      return rack.unplug(step.node);
    case "boot":
      return rack.plugIn(step.node);
    case "copy":
    case "file":
      throw new Error(`the tutorial has no step of the kind ${step.kind}`);
  }
}
