/**
 * Runs docs/getting-started.md word for word on three fresh Debian machines. The machines are
 * plugged into an emulated APC PDU, which the cluster controls over SNMP.
 */
import type { EventPosition } from "@quorate/client";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type PduEmulator, startPduEmulator } from "../../peers/pdu-emulator.ts";
import type { GuideStep } from "../testbed/guide-steps.ts";
import { HAS_MACHINES, makeSystemdMachines } from "./machines/systemd-machines.ts";
import { TEST_ADDRESS } from "./machines/network.ts";
import { type ObservedCluster, observe } from "./machines/observed-cluster.ts";
import {
  type PageReader,
  STEP_MS,
  WAIT_MS,
  makePageReader,
  nameOf,
  sectionsOf,
} from "./docs-page-runner.ts";

const NODES = ["node1", "node2", "node3"];
const SNMP_PORT = 161;
const STEPS = sectionsOf("docs/getting-started.md").flatMap(({ title, steps }) =>
  steps.map((step) => ({ step, name: `${title}: ${nameOf(step)}` })),
);

let cluster: ObservedCluster;
let pdu: PduEmulator;
let reader: PageReader;
/** Every change of an outlet, in order, such as `node2 off`. */
const switched: string[] = [];
/**
 * The machines whose power cord is pulled. Switching the outlet on does not boot such a machine.
 */
const unplugged = new Set<string>();
/** The last event before the power cut. */
let beforeCut: EventPosition;

describe.runIf(HAS_MACHINES)("the tutorial", { timeout: STEP_MS }, () => {
  beforeAll(async () => {
    cluster = observe(
      await makeSystemdMachines({ machines: NODES.length, quorate: "Debian package" }),
    );
    reader = makePageReader(cluster.machines);
    pdu = await startPduEmulator({
      address: TEST_ADDRESS,
      port: SNMP_PORT,
      outlets: NODES.map((name, index) => ({ number: index + 1, name })),
      onSwitch: ({ outlet, powered }) => switchOutlet(outlet.name, powered),
    });
    await Promise.all(NODES.map((name) => cluster.machine(name).powerOn()));
  }, STEP_MS);
  afterAll(async () => {
    await pdu?.close();
    await cluster?.close();
  });

  test.each(STEPS)("$name", ({ step }) => follow(step));

  test("the PDU power-cycled node2, and no other node", () => {
    expect(switched).toEqual(["node2 off", "node2 on"]);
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
      unplugged.add(step.node);
      return cluster.machine(step.node).powerCut();
    case "boot":
      // The PDU switches the outlet on again some seconds after the fencing.
      await expect.poll(() => switched, { timeout: WAIT_MS }).toContain(`${step.node} on`);
      unplugged.delete(step.node);
      return cluster.machine(step.node).powerOn();
    case "copy":
    case "file":
      throw new Error(`the tutorial has no step of the kind ${step.kind}`);
  }
}

async function switchOutlet(node: string, powered: boolean): Promise<void> {
  switched.push(`${node} ${powered ? "on" : "off"}`);
  const machine = cluster.machine(node);
  if (!powered) await machine.powerCut();
  // Like a real PDU, do not wait for the machine to boot. If the boot fails, the next command on
  // that machine fails.
  else if (!unplugged.has(node)) void machine.powerOn().catch(() => undefined);
}
