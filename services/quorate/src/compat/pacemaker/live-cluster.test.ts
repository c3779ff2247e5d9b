/**
 * Runs full command lines against a fake cluster with a real CIB, and checks the requests and the
 * output.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Cib, applyOperation, parseCib, serializeCib } from "@quorate/cib";
import type { EventStream, QuorateClient } from "@quorate/client";
import type { CliEnvironment } from "@quorate/cli";
import { QuorateError } from "@quorate/core";
import type { ClusterStatus, FenceRecord } from "@quorate/wire";
import { beforeEach, describe, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { fakeClusterStatus } from "@quorate/fixtures/cluster-status";
import { runCrm } from "./run-crm.ts";

const SAMPLE_CIB = readFileSync(
  join(import.meta.dirname, "../../../testdata/cib-with-failures.xml"),
  "utf8",
);
const NOW = Date.UTC(2025, 11, 20, 4);

const fenced: FenceRecord = {
  fenceId: "f1",
  target: "n4",
  action: "reboot",
  gateway: "n1",
  device: "bmc",
  outcome: "succeeded",
  reason: "lost",
  detail: "",
  startedAtMs: NOW - 5_000,
  endedAtMs: NOW - 1_000,
};

let cib: Cib;
let calls: string[];
let out: string;
let errors: string;
let broken: QuorateError | null;
let answer: string | null;
/**
 * If not null, the fake cluster reports this fence action instead of the requested action, as if
 * such a fencing had already been in progress.
 */
let done: "reboot" | null;

function status(): ClusterStatus {
  const node = (name: string, online: boolean): ClusterStatus["nodes"][number] => ({
    name,
    online,
    standby: false,
    standbyOnFail: false,
    maintenance: false,
    pending: false,
    unclean: false,
    shutdown: false,
    state: online ? "online" : "OFFLINE",
    bootId: null,
    links: [],
    resourceCount: 0,
    attributes: {},
  });
  return fakeClusterStatus({
    cluster: "storage",
    node: "n1",
    atMs: NOW,
    dc: "n1",
    votes: { present: 3, expected: 5, needed: 3 },
    cibVersion: cib.version,
    lastChange: { atMs: NOW - 60_000, by: "root@n2" },
    nodes: [
      node("n1", true),
      node("n2", true),
      node("n3", false),
      node("n4", false),
      // n5 has just died and is not yet declared lost.
      { ...node("n5", true), links: [{ name: "nats", up: false, silentMs: 400 }] },
    ],
    failCounts: [
      { node: "n1", resource: "disk", count: 1, migrationThreshold: 3, lastFailureMs: null },
    ],
    fencingHistory: [fenced],
    warnings: ["A disk is nearly full"],
  });
}

function said<T>(call: string, value: T): T {
  calls.push(call);
  if (broken !== null) throw broken;
  return value;
}

/** A fake client with only the methods that the tools call. */
const client = {
  status: async () => said("status", status()),
  cibQuery: async () =>
    said("query", { xml: serializeCib(cib), version: cib.version, dc: "n1", haveQuorum: true }),
  async cibApply(operation, by) {
    said(`${operation.kind} ${operation.section} by ${by}`, null);
    const changed = applyOperation(cib, operation);
    if (!changed.ok)
      throw new QuorateError(changed.error.code, changed.error.issues[0]?.message ?? "");
    cib = changed.value;
    return { version: cib.version };
  },
  fenceNode: async ({ node, action, by, unlessFenced }) => {
    const reported = [
      by === "root@n1" ? "" : ` by ${by}`,
      unlessFenced === true ? " unless fenced" : "",
    ];
    return said(`${action} ${node}${reported.join("")}`, {
      outcome: "succeeded",
      detail: "",
      action: done ?? action,
    });
  },
  confirmFence: async ({ node }) => said(`confirm ${node}`, undefined),
  changeNode: async ({ change, node }) => said(`${change} ${node}`, undefined),
  cleanup: async ({ resource, node = "everywhere" }) =>
    said(`cleanup ${resource} ${node}`, undefined),
  setAttribute: async ({ node, name, value }) =>
    said(`attribute ${node} ${name}=${value}`, undefined),
  fenceHistory: async () => said("history", [fenced]),
  rehearseFencing: async ({ device = null } = {}) =>
    said(`rehearse ${device}`, [
      { node: "n4", device, gateway: "n1", isProven: false, detail: "no answer" },
    ]),
  why: async ({ resource }) =>
    said(`why ${resource}`, { lines: [`${resource} runs on n1`], json: null }),
  followEvents: (): EventStream => ({ close() {}, ended: Promise.resolve() }),
  close() {},
} as Partial<QuorateClient> as QuorateClient;

beforeEach(() => {
  const loaded = parseCib(SAMPLE_CIB);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error));
  cib = loaded.value.cib;
  [calls, out, errors, broken, answer, done] = [[], "", "", null, null, null];
});

function run(args: readonly string[], more: Partial<CliEnvironment> = {}): Promise<number> {
  const environment = fakeCliEnvironment({
    cwd: "/",
    user: "root@n1",
    write: (text: string) => void (out += text),
    writeError: (text: string) => void (errors += text),
    wallMs: () => NOW,
    askLine: async () => answer,
    connect: async () => client,
    ...more,
  });
  return runCrm(args, environment, { version: "1.2.3" });
}

const changes = (): string[] =>
  calls.filter((call) => !["status", "query", "history"].includes(call));

describe("each tool sends the same request as the equivalent quorate command", () => {
  test.each([
    { line: "crm_standby -v on", want: ["modify nodes by root@n1"] },
    { line: "crm_standby -N n2 -v off -l reboot", want: ["attribute n2 standby=off"] },
    { line: "crm_attribute -N n2 -n x -v 1 -l reboot", want: ["attribute n2 x=1"] },
    {
      line: "crm_attribute -t status -N n1 -P ^fail-count- -v 5",
      want: [
        "attribute n1 fail-count-disk#monitor_10000=5",
        "attribute n1 fail-count-share#start_0=5",
      ],
    },
    { line: "crm_standby -D -N n2", want: ["delete nodes by root@n1"] },
    {
      line: "crm_resource -r files -p target_role -v stopped",
      want: ["modify resources by root@n1"],
    },
    { line: "crm_resource -C", want: ["cleanup disk everywhere"] },
    { line: "crm_resource -C -r files -N n1", want: ["cleanup files n1"] },
    { line: "crm_resource -M -r web -N n5", want: ["replace constraints by root@n1"] },
    { line: "crm_resource -U -r web", want: ["delete constraints by root@n1"] },
    { line: "crm_resource -Y -r web", want: ["why web"] },
    { line: "crm_failcount -D -r disk -N n1", want: ["cleanup disk n1"] },
    { line: "crm_attribute -n cluster-delay -v 5min", want: ["modify crm_config by root@n1"] },
    {
      line: "crm_attribute -t rsc_defaults -n resource-stickiness -v 200",
      want: ["modify rsc_defaults by root@n1"],
    },
    {
      line: "cibadmin -D -o constraints -X <rsc_location_id='web-avoids-n2'/>",
      want: ["delete configuration by root@n1"],
    },
    { line: "stonith_admin --reboot n4", want: ["reboot n4"] },
    { line: "stonith_admin -F n4", want: ["off n4"] },
    {
      line: "stonith_admin --tolerance 5s --tag drbd --fence n4",
      want: ["off n4 by root@n1 (drbd) unless fenced"],
    },
    {
      line: "stonith_admin --confirm=n4 --yes-i-have-checked-that-it-is-off",
      want: ["confirm n4"],
    },
    { line: "crm_node -R n3 -f", want: ["remove n3"] },
  ])("$line: $want", async ({ line, want }) => {
    expect(await run(line.split(" ").map((word) => word.replace("_id=", " id=")))).toBe(0);
    expect(changes()).toStrictEqual(want);
  });
});

describe("dangerous commands are guarded", () => {
  test.each([
    { line: "cibadmin -E", exit: 107, said: "removes the whole configuration" },
    { line: "cibadmin -d -A //nvpair", exit: 107, said: "removes everything that matches" },
    { line: "crm_node -R n3", exit: 107, said: "permanently removes n3 from the cluster" },
    { line: "stonith_admin -C n4", exit: 107, said: "nothing was confirmed" },
    { line: "crm_resource -D -r bmc -t primitive", exit: 78, said: "share-with-web" },
    { line: "crm_resource -r files -p target-role -v Stoped", exit: 64, said: "no role Stoped" },
    { line: "crm_standby -v maybe", exit: 64, said: "on or off" },
    { line: "crm_mon --daemonize", exit: 64, said: "needs --output-to" },
    { line: "crm_resource --restart -r web", exit: 64, said: "--restart is not supported" },
    { line: "crm_resource -L -W", exit: 64, said: "exclude each other" },
    { line: "crm_foo", exit: 64, said: "no tool crm_foo" },
  ])("$line: exit $exit", async ({ line, exit, said: message }) => {
    expect(await run(line.split(" "))).toBe(exit);
    expect(errors).toContain(message);
    expect(changes()).toStrictEqual([]);
  });

  test("confirming a fencing requires typing the node's name", async () => {
    answer = "n3";
    expect(await run(["stonith_admin", "-C", "n4"])).toBe(107);
    answer = "n4";
    expect(await run(["stonith_admin", "-C", "n4"])).toBe(0);
    expect(changes()).toStrictEqual(["confirm n4"]);
  });

  test.each(["CIB_server", "CIB_port"])(
    "rejects %s, which refers to another cluster's CIB",
    async (name) => {
      expect(await run(["crm_standby", "-v", "on"], { env: { [name]: "test" } })).toBe(64);
      expect(errors).toContain(`${name} is set, but not supported`);
      expect(calls).toStrictEqual([]);
    },
  );
});

test("crm_verify without arguments checks the live CIB, as in Heartbeat 2", async () => {
  const exit = await run(["crm_verify", "-L"]);
  const checked = errors;
  errors = "";
  expect(await run(["crm_verify"])).toBe(exit);
  expect(errors).toBe(checked);
  expect(checked).toContain("live CIB");
  expect(calls).toStrictEqual(["query", "status", "query", "status"]);
});

describe("output", () => {
  test.each([
    { line: "crm_node -n", want: "n1\n" },
    { line: "crm_node -i", want: "1\n" },
    { line: "crm_node -p", want: "n1 n2 n5\n" },
    { line: "crm_node -q", want: "1\n" },
    { line: "crm_node -l", want: "1 n1 member\n2 n2 member\n3 n3 lost\n4 n4 lost\n5 n5 member\n" },
    { line: "crm_mon -s", want: "CLUSTER WARN: offline node: n3 offline node: n4\n", exit: 1 },
    { line: "crm_standby -G -N n2", want: "scope=nodes  name=standby value=on\n" },
    { line: "stonith_admin -L", want: "bmc\n1 fence device found\n" },
    { line: "stonith_admin -q -H *", want: `${(NOW - 1_000) / 1_000}\n` },
    { line: "stonith_admin -Q bmc", want: "bmc CANNOT fence n4: no answer\n", exit: 1 },
    { line: "crm_mon --version", want: "Quorate 1.2.3\n" },
    { line: "crmadmin -D", want: "Designated Controller is: n1\n" },
    { line: "crmadmin -t 200ms -S n2", want: "Controller on n2 in state S_NOT_DC: ok\n" },
    { line: "crmadmin -S n1", want: "Controller on n1 in state S_IDLE: ok\n" },
    { line: "crmadmin -S n4", want: "", exit: 124 },
    { line: "crmadmin -S n5", want: "", exit: 124 },
    { line: "crmadmin -S n9", want: "", exit: 105 },
    {
      line: "pacemakerd -$",
      want: "Pacemaker 2.1.5\nQuorate 1.2.3, whose tools work as those of that version\n",
    },
  ])("$line", async ({ line, want, exit = 0 }) => {
    expect(await run(line.split(" "))).toBe(exit);
    expect(out).toBe(want);
  });

  test("--tolerance accepts a fencing that was already in progress", async () => {
    done = "reboot";
    expect(await run(["stonith_admin", "--fence", "n4"])).toBe(1);
    expect(await run(["stonith_admin", "--fence", "n4", "--tolerance", "5s"])).toBe(0);
    expect(await run(["stonith_admin", "--fence", "n4", "--tolerance", "soon"])).toBe(64);
  });

  test("crm_mon shows live-only details such as warnings and fencing history", async () => {
    expect(await run(["crm_mon", "-1"])).toBe(0);
    expect(out).toMatch(
      /Stack: NATS\n.*Current DC: n1 \(version feature-level-9\) - partition with quorum/,
    );
    expect(out).toContain("by root on n2");
    expect(out).toContain("*** A disk is nearly full");
    expect(out).not.toContain("Fencing History");
    await run(["crm_mon", "-1", "-m"]);
    expect(out).toContain("Fencing History:\n  * reboot of n4 successful");
  });

  test("crm_mon --output-as=json prints the data of quorate status", async () => {
    await run(["crm_mon", "--output-as=json"]);
    expect(JSON.parse(out)).toMatchObject({ cluster: "storage", dc: "n1", votes: { needed: 3 } });
  });
});

test("crm_mon runs on a terminal until Ctrl-C, then restores the screen", async () => {
  let interrupt = (): void => {};
  const onInterrupt = (handler: () => void) => {
    interrupt = handler;
    return () => {};
  };
  const write = (text: string): void => {
    out += text;
    if (text.includes("Cluster Summary")) interrupt();
  };
  expect(await run(["crm_mon", "-n"], { isTerminal: true, onInterrupt, write })).toBe(0);
  expect(out.startsWith("\u001B[?1049h")).toBe(true);
  expect(out).toContain("Node n1: online:");
  expect(out.endsWith("\u001B[?1049l")).toBe(true);
});

describe("when the cluster does not respond", () => {
  test("prints quorate's error, or a CRIT line for Nagios", async () => {
    broken = new QuorateError("QUORATE_DISCONNECTED", "no connection");
    expect(await run(["crm_mon", "-1"])).toBe(102);
    expect(errors).toMatch(/^crm_mon: no connection\nIs quorate-policy-engine running/);
    expect(await run(["crm_mon", "-s"])).toBe(2);
    expect(out).toBe("CLUSTER CRIT: Connection to cluster failed: no connection\n");
  });

  test("cibadmin honours its timeout", async () => {
    const silent = { ...client, cibQuery: () => new Promise<never>(() => {}) };
    const connect = async (): Promise<QuorateClient> => silent;
    expect(await run(["cibadmin", "-Q", "-t", "0.01"], { connect })).toBe(124);
  });
});

test("refuses to delete a resource's history on a single node and suggests --refresh", async () => {
  const path = "//node_state[@uname='n1']//lrm_resource[@id='ping']";
  expect(await run(["cibadmin", "-D", "--xpath", path])).toBe(64);
  expect(errors).toContain("crm_resource --refresh");
  expect(calls).toEqual(["query"]);
});

test("setting a group's target-role overrides a member's own target-role", async () => {
  await run(["crm_resource", "-r", "disk", "-m", "-p", "target-role", "-v", "Started"]);
  out = "";
  await run(["crm_resource", "-r", "files", "-m", "-p", "target-role", "-v", "Stopped"]);
  expect(out.split("\n")).toHaveLength(3);
  expect(serializeCib(cib).match(/name="target-role" value="Started"/)).toBeNull();
  expect(await run(["crm_resource", "-r", "files", "-m", "-d", "target-role"])).toBe(0);
});

test("a patch does not overwrite a concurrent change", async () => {
  const patch =
    '<diff format="2"><change operation="delete" path="/cib/configuration/constraints"/></diff>';
  const connect = async (): Promise<QuorateClient> => ({
    ...client,
    async cibApply(operation, by) {
      const xml =
        '<cluster_property_set id="cib-bootstrap-options"><nvpair id="new" name="cluster-delay" value="5s"/></cluster_property_set>';
      await client.cibApply({ kind: "modify", section: "crm_config", xml, allowCreate: true }, "b");
      return client.cibApply(operation, by);
    },
  });
  expect(await run(["cibadmin", "-P", "-X", patch], { connect })).not.toBe(0);
  expect(serializeCib(cib)).toContain('id="new"');
  expect(await run(["cibadmin", "-P", "-X", patch]), errors).toBe(0);
  expect(serializeCib(cib)).not.toContain("<rsc_location");
});

test("crm_resource --fail sends the request as an attribute of this node", async () => {
  expect(await run(["crm_resource", "--fail", "-r", "web"])).toBe(0);
  expect(changes()).toEqual(["attribute n1 #fail-resource=web"]);
});

describe("the stand-ins of Corosync's tools show a degraded cluster", () => {
  const links = (...up: readonly boolean[]): ClusterStatus["nodes"][number]["links"] =>
    ["nats", "lan"].map((name, at) => ({ name, up: up[at] === true, silentMs: 0 }));
  const degraded = (more: Partial<ClusterStatus>): Partial<CliEnvironment> => {
    const states = [[], links(true, false), links(false, false)];
    const nodes = states.map((own, at) => ({ ...status().nodes[at]!, links: own }));
    const changed = { ...client, status: async () => ({ ...status(), nodes, ...more }) };
    return { connect: async () => ({ ...changed, getDocument: async () => null }) };
  };

  test("corosync-quorumtool exits with 2 without quorum", async () => {
    const votes = { present: 2, expected: 5, needed: 3 };
    expect(await run(["corosync-quorumtool", "-s"], degraded({ haveQuorum: false, votes }))).toBe(
      2,
    );
    expect(out).toMatch(/^Nodes: +2$[^]*^Quorate: +No$/m);
    expect(out).toMatch(/^Total votes: +2\nQuorum: +3 Activity blocked$/m);
    expect(out).toMatch(/ 1 +1 n1 \(local\)\n +2 +1 n2\n$/);
  });

  test("corosync-cfgtool shows each link that is down", async () => {
    expect(await run(["corosync-cfgtool", "-sb"], degraded({}))).toBe(0);
    expect(out).toMatch(
      /LINK ID 0 udp\n.*\n\tstatus\t= n11\nLINK ID 1 tcp\n.*\n\tstatus\t= n31\n$/,
    );
  });

  test.each(["corosync-quorumtool", "corosync-cfgtool"])("%s exits with 1 alone", async (tool) => {
    broken = new QuorateError("QUORATE_DISCONNECTED", "no connection");
    expect([await run([tool, "-s"]), out]).toEqual([1, ""]);
  });

  test("a change of the votes is refused", async () => {
    expect([await run(["corosync-quorumtool", "-e", "1"]), calls]).toEqual([64, []]);
  });
});
