/** Tests a CIB whose resource parameters do not fit into a single bus message. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  type TestCluster,
  measured,
  startTestCluster,
  testAgents,
} from "./testbed/test-cluster.ts";

const RESOURCES = 50;
const PARAMETER_LENGTH = 30_000;
const PER_CHANGE = 20;
const STEP_TIMEOUT_MS = 300_000;

/** An agent that keeps its state in a file, which a reboot removes. */
const AGENT = `#!/bin/sh
state=$HA_RSCTMP/$OCF_RESOURCE_INSTANCE
case $1 in
start) : > "$state" ;;
stop) rm -f "$state" ;;
monitor) [ -e "$state" ] || exit 7 ;;
esac
`;

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startTestCluster({ nodes: 3, groups: 1 });
  const provider = join(testAgents(cluster.layout.dir), "test");
  mkdirSync(provider, { recursive: true });
  writeFileSync(join(provider, "Plain"), AGENT, { mode: 0o755 });
});
afterAll(() => cluster?.close());

function primitive(number: number): string {
  const id = `r${number}`;
  const value = String(number).padEnd(PARAMETER_LENGTH, "x");
  return `<primitive id="${id}" class="ocf" provider="test" type="Plain">
    <instance_attributes id="${id}-i"><nvpair id="${id}-p" name="text" value="${value}"/></instance_attributes>
    <operations><op id="${id}-m" name="monitor" interval="600s"/></operations></primitive>`;
}

/** Returns the nodes that run the resources, or null while any resource is not running. */
async function places(): Promise<ReadonlySet<string> | null> {
  const { resources } = await cluster.status();
  const plain = resources.filter(({ id }) => /^r\d+$/.test(id));
  const run = plain.filter(
    ({ role, failed, nodes }) => role === "Started" && !failed && nodes.length === 1,
  );
  return run.length === RESOURCES ? new Set(run.flatMap(({ nodes }) => nodes)) : null;
}

test(
  "when the DC is lost, only the DC is fenced, and all its resources run elsewhere",
  async () => {
    const client = cluster.client("node1");
    for (let first = 0; first < RESOURCES; first += PER_CHANGE) {
      const some = Array.from({ length: Math.min(PER_CHANGE, RESOURCES - first) }, (_, index) =>
        primitive(first + index),
      );
      const xml = `<resources>${some.join("")}</resources>`;
      await client.cibApply(
        { kind: "modify", section: "resources", xml, allowCreate: true },
        "test",
      );
    }
    const startedMs = Date.now();
    expect((await cluster.until("all resources to run", places, STEP_TIMEOUT_MS)).size).toBe(3);
    measured(`until ${RESOURCES} resources run`, Date.now() - startedMs);

    const mark = cluster.events.mark();
    const dc = (await cluster.status()).dc!;
    const lostMs = Date.now();
    await cluster.crash(dc);
    const left = [...cluster.machines.keys()].filter((node) => node !== dc);
    const recovered = await cluster.until(
      "all resources to run on the others",
      async () => {
        const now = await places();
        return now !== null && !now.has(dc) ? now : null;
      },
      STEP_TIMEOUT_MS,
    );
    measured("since the loss of the DC: all resources run", Date.now() - lostMs);
    expect([...recovered].toSorted()).toEqual(left);
    const lost = cluster.events.find({ type: "node.lost", after: mark }).map(({ node }) => node);
    const fenced = cluster.events
      .find({ type: "fencing.succeeded", after: mark })
      .map(({ node }) => node);
    expect({ lost, fenced }).toEqual({ lost: [dc], fenced: [dc] });
  },
  3 * STEP_TIMEOUT_MS,
);
