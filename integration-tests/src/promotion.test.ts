/** Tests that the cluster follows the promotion scores and node attributes that agents set. */
import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { installation } from "@quorate/fixtures/installation";
import {
  STEP_TIMEOUT_MS,
  type TestCluster,
  measured,
  startTestCluster,
  testAgents,
} from "./testbed/test-cluster.ts";

/** An agent that calls Pacemaker's tools in the same way as Debian's database agents. */
const AGENT = `#!/bin/sh
state=/run/$OCF_RESOURCE_INSTANCE # gone after a boot
master="$HA_SBIN_DIR/crm_master -l reboot"
case $1 in
  start) echo unpromoted > $state; $master -v 5;;
  promote)
    crm_mon -1 --output-as=xml | grep -q "<node name=\\"$(crm_node -n)\\" .*online=\\"true\\"" || exit 1
    echo promoted > $state; $master -v 10;;
  demote) echo unpromoted > $state; $master -v 5;;
  stop) rm -f $state; $master -D; exit 0;;
  monitor) [ -e $state ] || exit 7; grep -q unpromoted $state && exit 0; exit 8;;
  notify) echo "$OCF_RESKEY_CRM_meta_notify_type-$OCF_RESKEY_CRM_meta_notify_operation:" \\
    "$OCF_RESKEY_CRM_meta_notify_promote_uname of" \\
    "$OCF_RESKEY_CRM_meta_promoted_max" >> $HA_RSCTMP/told;;
  *) exit 3;;
esac
`;
const DATABASE = `<clone id="db-clone">
  <meta_attributes id="db-m">
    <nvpair id="db-m1" name="promotable" value="true"/><nvpair id="db-m2" name="notify" value="true"/>
  </meta_attributes>
  <primitive id="db" class="ocf" provider="test" type="Database"><operations>
    <op id="db-o1" name="monitor" interval="10s" role="Promoted"/>
    <op id="db-o2" name="monitor" interval="11s" role="Unpromoted"/>
  </operations></primitive>
</clone>`;

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startTestCluster({ nodes: 3, groups: 1 });
  const provider = join(testAgents(cluster.layout.dir), "test");
  mkdirSync(provider, { recursive: true });
  writeFileSync(join(provider, "Database"), AGENT, { mode: 0o755 });
});
afterAll(() => cluster?.close());
afterEach(() => expect([...cluster.owners.conflicts(), ...cluster.events.problems()]).toEqual([]));

async function create(section: string, xml: string): Promise<void> {
  const args = ["cib", "create", "--section", section, "--xml-text", xml];
  expect(await cluster.cli("node1", ...args)).toMatchObject({ code: 0 });
}

/** Returns the nodes with a promoted instance, or null until every online node runs an instance. */
async function promoted(): Promise<readonly string[] | null> {
  const { resources, nodes } = await cluster.status();
  const instances = resources.find(({ id }) => id === "db-clone")?.children ?? [];
  const running = instances.filter(({ role }) => role === "Promoted" || role === "Unpromoted");
  if (running.length !== nodes.filter(({ online }) => online).length) return null;
  return running.filter(({ role }) => role === "Promoted").flatMap((one) => one.nodes);
}

const onePromoted = async (): Promise<string | null> => {
  const nodes = await promoted();
  return nodes?.length === 1 ? nodes[0]! : null;
};

test("the instance with the highest score is promoted, and every instance is notified", async () => {
  await create("resources", DATABASE);
  const node = await cluster.until("an instance to be promoted", onePromoted, STEP_TIMEOUT_MS);
  await cluster.until("the instances to be told", async () =>
    [...cluster.machines.values()].every(({ place }) =>
      readFileSync(join(place.dir, "run", "agents", "told"), "utf8").includes(
        `post-promote: ${node} of 1`,
      ),
    ),
  );
});

test("when the promoted node dies, another instance is promoted after the fencing", async () => {
  const node = (await onePromoted())!;
  const mark = cluster.events.mark();
  const lostMs = Date.now();
  await cluster.crash(node);
  const another = async (): Promise<string | null> => {
    const now = await onePromoted();
    return now === node ? null : now;
  };
  const next = await cluster.until("another one to be promoted", another, STEP_TIMEOUT_MS);
  measured(`from the death of ${node} to the promotion on ${next}`, Date.now() - lostMs);
  const [fenced] = cluster.events.find({ type: "fencing.succeeded", node, after: mark });
  const [first] = cluster.events.find({ type: "resource.promoted", after: mark });
  expect(first?.node).toBe(next);
  expect(first!.index).toBeGreaterThan(fenced!.index);
  await cluster.powerOn(node);
  await cluster.settled();
});

/** Sets the `pingd` attribute of a node, as a `ping` agent would. */
async function measure(node: string, reached: number): Promise<void> {
  const { dir } = cluster.machine(node).place;
  const tool = join(installation.root, "deploy", "ocf", "tools", "attrd_updater");
  const env = {
    PATH: process.env["PATH"],
    QUORATE_ATTRIBUTES: join(dir, "run", "attributes.sock"),
  };
  const args = ["-n", "pingd", "-U", String(reached), "-d", "3s"];
  await promisify(execFile)(tool, args, { env });
}

test("a group leaves a node that loses connectivity, but stays if all nodes lose it", async () => {
  const nodes = [...cluster.machines.keys()];
  for (const node of nodes) await measure(node, 1);
  await create(
    "constraints",
    `<rsc_location id="reach" rsc="server0"><rule id="reach-r" score="1000">
      <expression id="reach-e" attribute="pingd" operation="gt" value="0" type="integer"/>
    </rule></rsc_location>`,
  );
  const home = (await cluster.nodeOf(0))!;
  let mark = cluster.events.mark();
  await Promise.all(nodes.map((node) => measure(node, 0)));
  const seen = await cluster.until("the values to be stored", async () => {
    const { xml } = await cluster.client("node1").cibQuery("status");
    return [...xml.matchAll(/name="pingd" value="0"/g)].length === nodes.length;
  });
  expect(seen).toBe(true);
  await Promise.all(nodes.map((node) => measure(node, 1)));
  await new Promise((resolve) => setTimeout(resolve, 4_000));
  expect(cluster.events.find({ type: "resource.stopped", after: mark })).toEqual([]);
  mark = cluster.events.mark();
  await measure(home, 0);
  await cluster.until(
    "the group to move",
    async () => ![home, null].includes(await cluster.nodeOf(0)),
  );
  expect(cluster.events.find({ type: "fencing.started", after: mark })).toEqual([]);
});
