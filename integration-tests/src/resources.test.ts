/** Tests resource handling while all nodes are up: failures, standby and configuration changes. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { inflateSync } from "node:zlib";
import { UNVERIFIED_ATTRIBUTE, parseCib } from "@quorate/cib";
import { QuorateError } from "@quorate/core";
import { outlineOf, schedule } from "@quorate/scheduler";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { type Server, serversOf } from "./testbed/double-active-resource-detector.ts";
import { KIND, type TestCluster, measured, startTestCluster } from "./testbed/test-cluster.ts";

let cluster: TestCluster;
beforeAll(async () => {
  // Use Debian's unmodified agents here; the other tests use Quorate's agents
  cluster = await startTestCluster({
    nodes: 3,
    groups: 2,
    serverMonitorSeconds: 1,
    agents: "heartbeat",
  });
});
afterAll(() => cluster?.close());
afterEach(() => expect([...cluster.owners.conflicts(), ...cluster.events.problems()]).toEqual([]));

function serverOf(group: number): Server {
  const servers = serversOf(cluster).filter((server) => server.group === group);
  expect(servers).toHaveLength(1);
  return servers[0]!;
}

test("a CIB with stray end tags is refused by line and column, and changes nothing on any node", async () => {
  const nodes = [...cluster.machines.keys()];
  const configurations = async (): Promise<unknown[]> =>
    Promise.all(
      nodes.map(async (node) => {
        const { version, xml } = await cluster.client(node).cibQuery("configuration");
        // Leave out num_updates, because every status change increments it
        return { adminEpoch: version.adminEpoch, epoch: version.epoch, xml };
      }),
    );
  const before = await configurations();
  const lines = readFileSync(join(cluster.layout.dir, "cib.xml"), "utf8").split("\n");
  const at = lines.findIndex((line) => line.includes("</primitive>"));
  lines.splice(at + 1, 0, "        </primitive>");
  const refusal = await cluster
    .client("node2")
    .cibApply({ kind: "replace", section: "all", xml: lines.join("\n"), force: true }, "test")
    .catch((error: unknown) => error);
  expect(refusal).toBeInstanceOf(QuorateError);
  expect((refusal as QuorateError).code).toBe("QUORATE_CIB_INVALID");
  expect((refusal as QuorateError).message).toContain(`${at + 2}:9 `); // line and column
  expect(await configurations()).toEqual(before);
});

test.each([
  {
    args: [
      "cib",
      "create",
      "--section",
      "resources",
      "--xml-text",
      `<primitive id="x" class="ocf" provider="heartbeat" type="Dummy" colour="red"/>`,
    ],
    code: 65,
    name: "QUORATE_CIB_INVALID",
  },
  {
    args: ["cib", "create", "--section", "resources", "--xml-text", `<group id="server0"/>`],
    code: 108,
    name: "QUORATE_EXISTS",
  },
  {
    args: [
      "cib",
      "replace",
      "--xml-text",
      `<cib admin_epoch="0" epoch="0" num_updates="0" validate-with="pacemaker-3.0"><configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>`,
    ],
    code: 1,
    name: "QUORATE_CIB_STALE",
  },
  { args: ["cib", "query", "--section", "alerts"], code: 105, name: "QUORATE_NOT_FOUND" },
  { args: ["resource", "cleanup", "nosuch"], code: 105, name: "QUORATE_NOT_FOUND" },
])(
  "a refused command prints a readable error: $args.0 $args.1, $name",
  async ({ args, code, name }) => {
    const refused = await cluster.cli("node2", ...args);
    expect(refused.stderr).toMatch(new RegExp(`^quorate: [^]+\\n.{20,}\\n\\(${name}\\)\\n$`));
    expect(refused.stderr).not.toMatch(/^ +at /m);
    expect(refused).toMatchObject({ code, stdout: "" });
  },
);

test("a CIB fragment in Heartbeat 2.0 syntax can be created and deleted", async () => {
  const xml = `<cluster_property_set id="old"><attributes><nvpair id="old-1" name="startup_fencing" value="true"/></attributes></cluster_property_set>`;
  expect(
    await cluster.cli("node1", "cib", "create", "--section", "crm_config", "--xml-text", xml),
  ).toMatchObject({
    code: 0,
    stderr: expect.stringContaining("startup_fencing was renamed to startup-fencing"),
  });
  expect((await cluster.client("node1").cibQuery("crm_config")).xml).toContain(
    `name="startup-fencing"`,
  );
  expect(
    await cluster.cli("node1", "cib", "delete", "--section", "crm_config", "--xml-text", xml),
  ).toMatchObject({ code: 0 });
});

test("a server that dies is detected by its monitor and restarted on the same node", async () => {
  const before = serverOf(1);
  const mark = cluster.events.mark();
  const killedMs = Date.now();
  process.kill(before.pid, "SIGKILL");
  const [failed] = await cluster.until("the failure to be noticed", async () =>
    nonEmpty(
      cluster.events.find({ type: "resource.failed", resource: "server1_daemon", after: mark }),
    ),
  );
  measured(
    "from the death of a server to its notice (monitored each second)",
    failed!.atMs - killedMs,
  );
  expect(failed).toMatchObject({ node: before.node, data: { task: "monitor", rc: "7" } });
  await cluster.settled();
  measured("... and until it runs again", Date.now() - killedMs);
  const after = serverOf(1);
  expect(after.node).toBe(before.node);
  expect(after.pid).not.toBe(before.pid);
  expect(
    cluster.events
      .find({ type: "resource.stopped", after: mark })
      .filter(({ resource }) => resource !== "server1_daemon"),
    "only what failed is stopped",
  ).toEqual([]);
});

test("a server that hangs counts as failed, although its process exists", async () => {
  const before = serverOf(0);
  const mark = cluster.events.mark();
  process.kill(before.pid, "SIGUSR1"); // the server now accepts connections but never answers
  const [failed] = await cluster.until("the failure to be noticed", async () =>
    nonEmpty(
      cluster.events.find({ type: "resource.failed", resource: "server0_daemon", after: mark }),
    ),
  );
  expect(failed!.data).toMatchObject({ task: "monitor", rc: "1" });
  expect(failed!.message).toContain("does not answer");
  await cluster.until("another server in its place", async () =>
    serversOf(cluster).some(({ group, pid }) => group === 0 && pid !== before.pid),
  );
  await cluster.settled();
  expect(serverOf(0).node).toBe(before.node);
});

test("standby moves a group in order, and after online it stays if stickiness outweighs preference", async () => {
  expect(await cluster.nodeOf(1)).toBe("node2");
  const mark = cluster.events.mark();
  const startedMs = Date.now();
  expect(await cluster.cli("node1", "node", "standby", "node2")).toMatchObject({ code: 0 });
  await cluster.until(
    "server1 to leave node2",
    async () => !["node2", null].includes(await cluster.nodeOf(1)),
  );
  measured("from standby to the group running elsewhere", Date.now() - startedMs);
  const target = await cluster.nodeOf(1);
  const moves = cluster.events
    .find({ resource: "server1_*", after: mark })
    .filter(({ type }) => ["resource.started", "resource.stopped"].includes(type));
  expect(moves.map(({ type, resource, node }) => `${type} ${resource} ${node}`)).toEqual([
    "resource.stopped server1_daemon node2",
    "resource.stopped server1_fs node2",
    "resource.stopped server1_address node2",
    `resource.started server1_address ${target}`,
    `resource.started server1_fs ${target}`,
    `resource.started server1_daemon ${target}`,
  ]);
  expect(cluster.events.find({ type: "fencing.started", after: mark })).toEqual([]);
  expect((await cluster.status()).nodes.find(({ name }) => name === "node2")).toMatchObject({
    standby: true,
    online: true,
    resourceCount: 0,
  });
  expect(await cluster.cli("node1", "node", "online", "node2")).toMatchObject({ code: 0 });
  await cluster.settled();
  expect(await cluster.nodeOf(1), "stickiness 200 outweighs the preference of 100 for node2").toBe(
    target,
  );
});

test("cleanup only clears a group's failures: the group keeps running on its node", async () => {
  const failures = async (): Promise<unknown[]> => {
    const { failCounts, failedOperations } = await cluster.status();
    return [...failCounts, ...failedOperations].filter(({ resource }) =>
      resource.startsWith("server1_"),
    );
  };
  expect(await failures()).not.toEqual([]);
  const before = serverOf(1);
  expect(before.node, "not the node that it would be placed on if it ran nowhere").not.toBe(
    "node2",
  );
  const mark = cluster.events.mark();
  const done = await cluster.cli("node3", "resource", "cleanup", "server1");
  expect(done, done.stderr).toMatchObject({ code: 0 });
  await cluster.until("the clean-up", async () =>
    nonEmpty(cluster.events.find({ type: "resource.cleaned-up", after: mark })),
  );
  // A probe that finds a copy aborts its transition, so none may ever complete
  await cluster.until("the probes after it, and the monitors", async () => {
    const { xml } = await cluster.client("node3").cibQuery("status", { latest: true });
    const monitors = new Set(xml.match(/ id="server1_[a-z]+_monitor_[1-9]/g));
    return !xml.includes(UNVERIFIED_ATTRIBUTE) && monitors.size === 3;
  });
  expect(await cluster.cli("node3", "wait", "healthy")).toMatchObject({ code: 0 });
  await cluster.settled();
  expect(await failures()).toEqual([]);
  expect(serverOf(1)).toEqual(before);
  const changes = cluster.events
    .find({ resource: "server1_*", after: mark })
    .filter(({ type }) => ["resource.started", "resource.stopped"].includes(type));
  expect(changes.map(({ type, resource, node }) => `${type} ${resource} ${node}`)).toEqual([]);
});

test("a group goes back to the node it prefers when it is not sticky", async () => {
  const xml = `<meta_attributes id="rsc-defaults"><nvpair id="rsc-defaults-stickiness" name="resource-stickiness" value="0"/></meta_attributes>`;
  await cluster
    .client("node1")
    .cibApply({ kind: "modify", section: "rsc_defaults", xml, allowCreate: false }, "test");
  await cluster.until(
    "server1 to be back on node2",
    async () => (await cluster.nodeOf(1)) === "node2",
  );
});

// Skipped without root and private namespaces
const withNetwork = test.runIf(KIND === "namespaces");

withNetwork("clients learn the new MAC address as soon as an address moves", async () => {
  const address = cluster.layout.virtualAddresses[1]!;
  const from = (await cluster.nodeOf(1))!;
  const cardOf = (place: string): string => {
    // Send a packet to the address, so that the kernel resolves its MAC address
    execFileSync("bash", ["-c", `echo >/dev/udp/${place}/9`]);
    return knownCard(place);
  };
  await cluster.until("the card that has the address", async () => cardOf(address) !== "");
  const before = knownCard(address);
  const mark = cluster.events.mark();
  expect(await cluster.cli("node1", "node", "standby", from)).toMatchObject({ code: 0 });
  const started = { type: "resource.started", resource: "server1_address", after: mark };
  await cluster.until("the address to move", async () => nonEmpty(cluster.events.find(started)));
  const startedMs = performance.now();
  await cluster.until("the announcement", async () => knownCard(address) !== before);
  measured("from the start of an address to clients that know it", performance.now() - startedMs);
  const to = await cluster.until("server1 elsewhere", async () => {
    const node = await cluster.nodeOf(1);
    return node === from ? null : node;
  });
  expect(knownCard(address)).toBe(cardOf(cluster.machine(to).place.address));
  expect(await cluster.cli("node1", "node", "online", from)).toMatchObject({ code: 0 });
  await cluster.settled();
});

/** Returns the MAC address in this client's neighbour table, without sending a request. */
function knownCard(address: string): string {
  const entry = execFileSync("ip", ["neigh", "show", address], { encoding: "utf8" });
  return /lladdr ([0-9a-f:]+)/.exec(entry)?.[1] ?? "";
}

function nonEmpty<T>(items: readonly T[]): readonly T[] | null {
  return items.length === 0 ? null : items;
}

test("a resource that cannot run is reported by every node, by one event and to Nagios", async () => {
  const mark = cluster.events.mark();
  // An IPaddr2 resource without an `ip` parameter cannot run on any node
  const xml = `<primitive id="broken" class="ocf" provider="heartbeat" type="IPaddr2"/>`;
  expect(
    await cluster.cli("node1", "cib", "create", "--section", "resources", "--xml-text", xml),
  ).toMatchObject({ code: 0 });
  const nodes = [...cluster.machines.keys()];
  await cluster.until("every node to say so", async () => {
    const all = await Promise.all(nodes.map((node) => cluster.status(node)));
    return all.every(({ warnings }) =>
      warnings.some((text) => text.startsWith("broken should be running but is stopped: ")),
    );
  });
  const nagios = await Promise.all(nodes.map((node) => cluster.cli(node, "crm", "crm_mon", "-s")));
  for (const reported of nagios)
    expect(reported).toMatchObject({
      code: 2,
      stdout: expect.stringMatching(/^CLUSTER CRIT: broken should be running but is stopped: /),
    });
  expect(
    await cluster.cli(
      "node1",
      "cib",
      "delete",
      "--section",
      "resources",
      "--xml-text",
      `<primitive id="broken"/>`,
    ),
  ).toMatchObject({ code: 0 });
  const reported = (): string[] =>
    cluster.events
      .find({ resource: "broken", after: mark })
      .flatMap(({ type }) => (type.startsWith("cluster.") ? [type] : []));
  await cluster.until("the end to be told", async () => reported().length > 1);
  expect(reported()).toEqual(["cluster.problem", "cluster.problem-ended"]);
});

test("the DC stores every decision with its input, and replaying it gives the same result", async () => {
  await cluster.settled();
  const { dc } = await cluster.client("node1").listDecisions();
  if (dc === null) throw new Error("a settled cluster has a DC");
  const client = cluster.client(dc);
  const { decisions, node } = await client.listDecisions();
  expect(node).toBe(dc);
  expect(decisions.filter(({ transition }) => transition !== null).length).toBeGreaterThan(0);
  for (const { id, atMs, transition, trigger } of decisions) {
    expect(trigger).not.toBe("");
    const { document } = await client.getDecision(id);
    const { cib, outline } = JSON.parse(inflateSync(document).toString()) as {
      cib: string;
      outline: unknown;
    };
    const loaded = parseCib(cib);
    expect(
      loaded.ok && outlineOf(schedule(loaded.value.cib, atMs)),
      `decision ${id}, transition ${transition ?? "none"}`,
    ).toStrictEqual(outline);
  }
});
