/** The tests that type the steps of docs/getting-started.md, and check its failover. */
import type { EventPosition } from "@quorate/client";
import { type MailSink, startMailSink } from "@quorate/fixtures/mail-sink";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { GuideStep } from "../testbed/guide-steps.ts";
import { WAIT_MS } from "./docs-page-runner.ts";
import { followPage } from "./follow-page.ts";
import { TEST_ADDRESS } from "./machines/network.ts";
import type { ObservedCluster } from "./machines/observed-cluster.ts";
import type { PduRack } from "./pdu-rack.ts";

const SMTP_PORT = 25;

let cluster: ObservedCluster;
let rack: PduRack;
let mailServer: MailSink;
/** The last event before the power cut. */
let beforeCut: EventPosition;

/** Registers the tests. An earlier `beforeAll` must start the rack. `successor` replaces node2. */
export function followTutorial(
  steps: readonly GuideStep[],
  startedRack: () => PduRack,
  successor = "node3",
): void {
  beforeAll(async () => {
    rack = startedRack();
    ({ cluster } = rack);
    mailServer = await startMailSink({ address: TEST_ADDRESS, port: SMTP_PORT });
    for (const machine of cluster.machines.values())
      await machine.must(`echo ${TEST_ADDRESS} mail.example.org >>/etc/hosts && sync /etc/hosts`);
  });
  afterAll(() => mailServer?.close());

  followPage(steps, { rack: startedRack, hasFencing: true, beforeCrash: markEvents });

  test("the test mail has arrived, and the console answers", async () => {
    expect(mailServer.mails().flatMap(({ to }) => to)).toContain("admins@example.org");
    await cluster.machine("node3").must("curl -fsSk https://10.77.0.1:7422/");
  });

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
        `resource.started ${successor} address`,
        `resource.started ${successor} disk`,
        `resource.started ${successor} server`,
      ]);
  });
}

/** Events arrive asynchronously, so this waits for the last start before it marks the position. */
async function markEvents(): Promise<void> {
  await cluster.settled();
  const lastStarts = (): readonly unknown[] =>
    cluster.events
      .find({ type: "resource.started", node: "node2" })
      .slice(-2)
      .map(({ resource }) => resource);
  await expect.poll(lastStarts, { timeout: WAIT_MS }).toEqual(["disk", "server"]);
  beforeCut = cluster.events.mark();
}
