/** Turns the steps of a docs page into tests, on machines that are plugged into a PDU. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, test } from "vitest";
import { type GuideStep, machinesOf } from "../testbed/guide-steps.ts";
import { type PageReader, makePageReader, nameOf } from "./docs-page-runner.ts";
import type { PduRack } from "./pdu-rack.ts";

export interface PageOptions {
  /** An earlier `beforeAll` must start the rack. */
  readonly rack: () => PduRack;
  /** If false, a machine boots without waiting for its fencing. */
  readonly hasFencing: boolean;
  readonly beforeCrash?: () => Promise<void>;
}

/** Registers a test for each step, and prints how long they took together. */
export function followPage(
  steps: readonly GuideStep[],
  { rack, hasFencing, beforeCrash }: PageOptions,
): void {
  let reader: PageReader;
  let elapsedMs = 0;
  beforeAll(() => {
    reader = makePageReader(rack().cluster.machines);
  });
  afterAll(() => {
    const commands = steps.filter(({ kind }) => kind === "command").length;
    process.stdout.write(`${commands} commands in ${Math.round(elapsedMs / 1_000)} s\n`);
  });
  for (const step of steps) {
    test(nameOf(step), async () => {
      const startMs = performance.now();
      await follow(step);
      elapsedMs += performance.now() - startMs;
    });
  }

  async function follow(step: GuideStep): Promise<void> {
    const { cluster } = rack();
    switch (step.kind) {
      case "command":
        return reader.run(step.on, step.command, step.want);
      case "crash":
        await beforeCrash?.();
        return hasFencing ? rack().unplug(step.node) : cluster.machine(step.node).powerCut();
      case "boot":
        return hasFencing ? rack().plugIn(step.node) : cluster.machine(step.node).powerOn();
      case "file":
        for (const { root } of machinesOf(step, cluster.machines.values()))
          writeFileSync(join(root, step.path), step.text);
        return;
      case "copy":
        throw new Error(`this page may have no step of the kind ${step.kind}`);
    }
  }
}
