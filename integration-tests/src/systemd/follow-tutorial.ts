/** The tests that type the steps of docs/getting-started.md, and check its failover. */
import type { EventPosition } from "@quorate/client";
import { beforeAll, expect, test } from "vitest";
import type { GuideStep } from "../testbed/guide-steps.ts";
import { type PageReader, WAIT_MS, makePageReader, nameOf } from "./docs-page-runner.ts";
import type { ObservedCluster } from "./machines/observed-cluster.ts";
import type { PduRack } from "./pdu-rack.ts";

let cluster: ObservedCluster;
let rack: PduRack;
let reader: PageReader;
/** The last event before the power cut. */
let beforeCut: EventPosition;

/** Registers the tests. An earlier `beforeAll` must start the rack. */
export function followTutorial(steps: readonly GuideStep[], startedRack: () => PduRack): void {
  beforeAll(() => {
    rack = startedRack();
    ({ cluster } = rack);
    reader = makePageReader(cluster.machines);
  });

  for (const step of steps) test(nameOf(step), () => follow(step));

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
}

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
