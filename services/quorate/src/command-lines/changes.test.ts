/** Tests commands that change a running cluster, mainly `resource move` and `--dry-run`. */
import {
  type Cib,
  applyOperation,
  moveConstraint,
  movesInForce,
  parseCib,
  serializeCib,
  serializeXml,
} from "@quorate/cib";
import type { QuorateClient } from "@quorate/client";
import { QuorateError } from "@quorate/core";
import { type PretendedResult, injectOperation, schedule, simulateGraph } from "@quorate/scheduler";
import { runCrm } from "../compat/pacemaker/run-crm.ts";
import type { ClusterStatus } from "@quorate/wire";
import { beforeEach, describe, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCli } from "../run-cli.ts";

/** 14:05 local time. */
const NOW = new Date(2026, 5, 1, 14, 5).getTime();
const HOUR = 3_600_000;

interface Given {
  readonly stickiness?: number;
  /** The score of server0's preference for node1. */
  readonly home?: number;
  /** Additional constraints, as XML. */
  readonly constraints?: string;
  readonly options?: string;
  /** Meta attributes of the group server0. */
  readonly meta?: string;
  /** Attributes of node3. */
  readonly node3?: string;
}

const pair = (id: string, name: string, value: string): string =>
  `<nvpair id="${id}" name="${name}" value="${value}"/>`;
const dummy = (id: string): string =>
  `<primitive id="${id}" class="ocf" provider="heartbeat" type="Dummy"/>`;

function load({ stickiness = 100, home, constraints = "", options, meta, node3 }: Given): Cib {
  const up = 'in_ccm="true" crmd="online" join="member" expected="member"';
  const prefers = `<rsc_location id="home" rsc="server0" node="node1" score="${home}"/>`;
  const device = `<primitive id="pdu" class="stonith" type="fence_apc_snmp">
    <instance_attributes id="pdu-i">${pair("pdu-l", "pcmk_host_list", "node1 node2 node3")}</instance_attributes></primitive>`;
  const loaded =
    parseCib(`<cib validate-with="pacemaker-3.9" crm_feature_set="3.16.1" admin_epoch="0" epoch="1" num_updates="7" have-quorum="1">
    <configuration>
      <crm_config><cluster_property_set id="o">${options ?? ""}</cluster_property_set></crm_config>
      <nodes><node id="1" uname="node1"/><node id="2" uname="node2"/><node id="3" uname="node3">
        <instance_attributes id="n3">${node3 ?? ""}</instance_attributes></node></nodes>
      <resources>${device}
        <group id="server0"><meta_attributes id="m0">${meta ?? ""}</meta_attributes>${dummy("ip0")}${dummy("fs0")}</group>
        ${dummy("mail")}
      </resources>
      <constraints>${home === undefined ? "" : prefers}${constraints}
        <rsc_location id="mail-home" rsc="mail" node="node2" score="INFINITY"/></constraints>
      <rsc_defaults><meta_attributes id="d">${pair("d1", "resource-stickiness", String(stickiness))}</meta_attributes></rsc_defaults>
    </configuration>
    <status>${[1, 2, 3].map((id) => `<node_state id="${id}" uname="node${id}" ${up}/>`).join("")}</status></cib>`);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error.issues));
  return loaded.value.cib;
}

let cib: Cib;
/** The change requests that the fake cluster received. */
let calls: string[];
let out: string;
let errors: string;
/** While true, the fake cluster runs no transitions. */
let isStuck: boolean;
let failures: PretendedResult[];
let interrupt: () => void;
let onPoll: () => void;

/** Simulates one transition of the fake cluster, unless `isStuck` is true. */
function work(): void {
  if (isStuck) return;
  cib = simulateGraph(cib, schedule(cib, NOW), NOW, failures).after;
}

/**
 * Sets up a fake cluster with all enabled resources started. If the group server0 is enabled, it
 * runs on node1.
 */
function begin(given: Given = {}): void {
  const held = '<rsc_location id="first" rsc="server0" node="node1" score="INFINITY"/>';
  cib = load({ ...given, constraints: `${held}${given.constraints ?? ""}` });
  for (let round = 0; round < 3; round++) work();
  change({ kind: "delete", section: "constraints", xml: '<rsc_location id="first"/>' });
}

function change(operation: Parameters<typeof applyOperation>[1]): void {
  const changed = applyOperation(cib, operation);
  if (!changed.ok) throw new QuorateError(changed.error.code, "refused");
  cib = changed.value;
}

const client = {
  async status() {
    const nodes = ["node1", "node2", "node3"].map((name) => {
      return { name, attributes: {}, links: [], state: "online", online: true };
    });
    const options = { stonithEnabled: true, maintenanceMode: false };
    const none = { resources: [], failedOperations: [], failCounts: [], warnings: [] };
    const health = { problems: [], conditions: [], notes: [] };
    const fencing = { fencingHistory: [], pendingFencing: [], pendingNodes: [] };
    const votes = { present: 3, expected: 3, needed: 2 };
    const rest = { votes, options, atMs: NOW, view: null, lastChange: null, cluster: "c" };
    return {
      ...none,
      ...health,
      ...fencing,
      ...rest,
      nodes,
      cibVersion: cib.version,
    } as object as ClusterStatus;
  },
  async cibQuery() {
    onPoll();
    if (calls.length > 0) work();
    return { xml: serializeCib(cib), version: cib.version, dc: "node1", haveQuorum: true };
  },
  cibCheck: async () => {},
  async cibApply(operation) {
    calls.push(`${operation.kind} ${operation.section}`);
    change(operation);
    return { version: cib.version };
  },
  async cleanup() {
    calls.push("cleanup");
  },
  async setAttribute() {
    calls.push("attribute");
  },
  async fenceNode() {
    calls.push("fence");
    return { outcome: "succeeded", detail: "" };
  },
  async confirmFence() {
    calls.push("confirm");
  },
  close() {},
} as Partial<QuorateClient> as QuorateClient;

const environment = fakeCliEnvironment({
  cwd: "/",
  user: "root@node1",
  write: (text: string) => void (out += text),
  writeError: (text: string) => void (errors += text),
  wallMs: () => NOW,
  onInterrupt(handler: () => void) {
    interrupt = handler;
    return () => {};
  },
  connect: async () => client,
});

const run = (line: string): Promise<number> => runCli(line.split(" "), environment, "1.2.3");

beforeEach(() => {
  [calls, out, errors, isStuck, failures] = [[], "", "", false, []];
  [interrupt, onPoll] = [() => {}, () => {}];
  begin();
});

const placeOf = (id: string): string =>
  schedule(cib, NOW)
    .state.resources.find((one) => one.id === id)
    ?.runningOn.join() ?? "";
/** Lists the remaining move constraints, each with the hours until it expires. */
const left = (): readonly string[] =>
  movesInForce(cib.root).map(
    ({ id, endMs }) => `${id} ${endMs === null ? "" : (endMs - NOW) / HOUR}`,
  );

const STANDBY = pair("n3-s", "standby", "on");
const AVOIDS_2 = '<rsc_location id="not2" rsc="server0" node="node2" score="-INFINITY"/>';
const OPT_IN = pair("o1", "symmetric-cluster", "false");
const BAN_3 =
  '<rsc_location id="cli-ban-server0-on-node3" rsc="server0" node="node3" score="-INFINITY"/>';
const failedStart = { resource: "fs0", task: "start", intervalMs: 0, node: "node3", rc: 1 };

const OVER = {
  resource: "mail",
  node: "node1",
  kind: "ban",
  role: "Started",
  endMs: NOW - HOUR,
} as const;

interface MoveCase {
  readonly name: string;
  readonly line: string;
  readonly given?: Given;
  readonly fails?: readonly PretendedResult[];
  readonly exit?: number;
  readonly at: string;
  readonly left: readonly string[];
  readonly said: string;
}

describe("resource move", () => {
  test.each<MoveCase>([
    {
      name: "removes the constraint if stickiness holds the resource",
      line: "server0 node3",
      at: "node3",
      left: [],
      said: "server0 runs on node3, and stays there",
    },
    {
      name: "leaves no constraint when moving to the current node",
      line: "server0 node1",
      at: "node1",
      left: [],
      said: "server0 runs on node1, and stays there",
    },
    {
      name: "leaves no constraint when moving off the current node",
      line: "server0",
      given: { constraints: AVOIDS_2 },
      at: "node3",
      left: [],
      said: "server0 runs on node3, and stays there",
    },
    {
      name: "keeps the constraint for an hour if the resource would move back",
      line: "server0 node3",
      given: { home: 500 },
      at: "node3",
      left: ["cli-prefer-server0 1"],
      said: "would move straight back to node1.\nIt is kept on node3 until 15:05. To end that sooner:\n  quorate resource clear server0",
    },
    {
      name: "keeps a ban for the given lifetime",
      line: "server0 --lifetime 8h",
      given: { home: 500, constraints: AVOIDS_2 },
      at: "node3",
      left: ["cli-ban-server0-on-node1 8"],
      said: "It is kept away from node1 until 22:05",
    },
    {
      name: "takes a lifetime as crm_resource does",
      line: "server0 node3 --lifetime P1DT30M",
      given: { home: 500 },
      at: "node3",
      left: ["cli-prefer-server0 24.5"],
      said: "until Tue Jun 2 14:35",
    },
    {
      name: "makes the constraint permanent if the resource would stop without it",
      line: "server0 node3",
      given: { options: OPT_IN },
      at: "node3",
      left: ["cli-prefer-server0 "],
      said: "No node may run it without the move constraint, so the constraint is kept",
    },
    {
      name: "removes an older ban on the target node",
      line: "server0 node3",
      given: { constraints: BAN_3 },
      at: "node3",
      left: [],
      said: "stays there",
    },
    {
      name: "removes an expired move constraint",
      line: "server0 node3",
      given: { constraints: serializeXml(moveConstraint({ ...OVER, resource: "server0" })) },
      at: "node3",
      left: [],
      said: "stays there",
    },
    {
      name: "keeps the constraint but fails if the node cannot run the resource yet",
      line: "server0 node3",
      given: { node3: STANDBY },
      exit: 1,
      at: "node1",
      left: ["cli-prefer-server0 1"],
      said: "it is in standby. Use --no-wait to treat this as success\n(QUORATE_FAILED)",
    },
    {
      name: "--no-wait succeeds if the node cannot run the resource yet",
      line: "server0 node3 --no-wait",
      given: { node3: STANDBY },
      at: "node1",
      left: ["cli-prefer-server0 1"],
      said: "it is in standby.\nFor details: quorate why server0 --node node3\nIt is kept",
    },
    {
      name: "changes nothing if no other node can run the resource",
      line: "server0",
      given: { node3: STANDBY, constraints: AVOIDS_2 },
      exit: 1,
      at: "node1",
      left: [],
      said: "Nothing was changed",
    },
    {
      name: "is undone if the start fails",
      line: "server0 node3",
      given: { home: 50 },
      fails: [failedStart],
      exit: 1,
      at: "node1",
      left: [],
      said: "The move constraint was removed",
    },
    {
      name: "does not wait for a disabled resource",
      line: "server0 node3",
      given: { meta: pair("m1", "target-role", "Stopped") },
      at: "",
      left: ["cli-prefer-server0 1"],
      said: "If you enable it before 15:05, it will move to node3:\n  quorate resource enable server0",
    },
    {
      name: "--keep leaves the constraint and does not wait",
      line: "server0 node3 --keep",
      at: "node3",
      left: ["cli-prefer-server0 "],
      said: "server0 now prefers node3. To undo: quorate resource clear server0",
    },
    {
      name: "--keep with a lifetime",
      line: "server0 --keep --lifetime 30min",
      at: "node2",
      left: ["cli-ban-server0-on-node1 0.5"],
      said: "server0 now avoids node1 until 14:35",
    },
    {
      name: "--wait 0 reports the remaining constraint",
      line: "server0 node3 --wait 0",
      at: "node3",
      left: ["cli-prefer-server0 1"],
      said: "Not waiting for server0: it will move to node3.\nIt is kept on node3 until 15:05",
    },
    {
      name: "rejects an unknown node",
      line: "server0 node9",
      exit: 105,
      at: "node1",
      left: [],
      said: "no node node9",
    },
    {
      name: "rejects an unknown resource",
      line: "server9 node3",
      exit: 105,
      at: "node1",
      left: [],
      said: "no resource server9",
    },
    {
      name: "rejects an invalid lifetime",
      line: "server0 node3 --lifetime soon",
      exit: 64,
      at: "node1",
      left: [],
      said: "expected a duration such as 8h",
    },
  ])("$name", async ({ line, given = {}, fails = [], exit = 0, at, left: kept, said }) => {
    begin(given);
    failures = [...fails];
    expect(await run(`resource move ${line}`), errors).toBe(exit);
    expect(out + errors).toContain(said);
    expect(left()).toStrictEqual(kept);
    work(); // the cluster keeps working after the command exits
    expect(placeOf("fs0")).toBe(at);
    const clear = await run("resource clear server0");
    expect([clear, left().filter((one) => one.includes("server0"))]).toStrictEqual([0, []]);
  });

  test("moves the promoted instance of a promotable clone", async () => {
    const meta = `<meta_attributes id="dbs-m">${pair("dbs-p", "promotable", "true")}</meta_attributes>`;
    const home = '<rsc_location id="db-home" rsc="dbs" role="Promoted" node="node1" score="100"/>';
    change({
      kind: "create",
      section: "resources",
      xml: `<clone id="dbs">${meta}${dummy("db")}</clone>`,
      parentId: null,
    });
    change({ kind: "create", section: "constraints", xml: home, parentId: null });
    for (let round = 0; round < 3; round++) work();
    expect([await run("resource move dbs node3"), errors]).toStrictEqual([0, ""]);
    expect(out).toContain(
      "dbs is promoted on node3. Its stickiness is too low, so it would move straight back to node1",
    );
    expect(out).toContain("It is kept promoted on node3 until 15:05");
    const promoted = schedule(cib, NOW).state.resources.filter(({ role }) => role === "Promoted");
    expect(promoted.map(({ runningOn }) => runningOn)).toStrictEqual([["node3"]]);
    expect(await run("resource clear dbs")).toBe(0);
  });

  test("keeps the constraint after a timeout, and prints the reason and the expiry", async () => {
    isStuck = true;
    expect(await run("resource move server0 node3 --wait 0.1")).toBe(124);
    expect(errors).toMatch(/still in progress after 0.1 s.*server0: runs on node1.*until 15:05/s);
    expect(left()).toStrictEqual(["cli-prefer-server0 1"]);
  });

  test("keeps the constraint after Ctrl-C, and says so", async () => {
    isStuck = true;
    onPoll = () => {
      if (calls.length > 0) interrupt();
    };
    expect(await run("resource move server0 node3")).toBe(130);
    expect(errors).toMatch(/may still be moving to node3.*until 15:05.*resource clear server0/s);
    expect(left()).toStrictEqual(["cli-prefer-server0 1"]);
  });

  test("leaves a concurrent move by another user in place", async () => {
    const other =
      '<rsc_location id="cli-prefer-server0" rsc="server0" node="node2" score="INFINITY"/>';
    onPoll = () => {
      if (calls.length === 0) return;
      onPoll = () => {};
      change({ kind: "replace", section: "constraints", xml: other, force: false });
    };
    expect(await run("resource move server0 node3")).toBe(1);
    expect(errors).toContain(
      "server0 is assigned to node2: another user changed or cleared the move",
    );
    expect(left()).toStrictEqual(["cli-prefer-server0 "]);
  });

  test("succeeds if another user clears the constraint concurrently", async () => {
    const cibApply: QuorateClient["cibApply"] = async (operation, by) => {
      if (operation.kind === "delete") throw new QuorateError("QUORATE_NOT_FOUND", "cleared");
      return client.cibApply(operation, by);
    };
    const connect = async (): Promise<QuorateClient> => ({ ...client, cibApply });
    const args = "resource move server0 node3".split(" ");
    expect([await runCli(args, { ...environment, connect }, "1"), errors]).toStrictEqual([0, ""]);
  });

  test("prints progress on a terminal", async () => {
    isStuck = true;
    let polls = 0;
    onPoll = () => {
      polls += Number(calls.length > 0);
      isStuck = polls < 2;
    };
    expect(
      await runCli(
        "resource move server0 node3".split(" "),
        { ...environment, isTerminal: true },
        "1",
      ),
    ).toBe(0);
    expect(out).toBe(
      "server0 is stopping on node1 (2 of 2 running)\nserver0 runs on node3, and stays there\n",
    );
  });

  test("warns that the constraint may remain if the connection is lost", async () => {
    const cibApply = () => Promise.reject(new QuorateError("QUORATE_TIMEOUT", "no answer"));
    const connect = async (): Promise<QuorateClient> => ({ ...client, cibApply });
    const args = "resource move server0 node3".split(" ");
    expect(await runCli(args, { ...environment, connect }, "1")).toBe(124);
    expect(errors).toContain(
      "may remain until 15:05. To remove it: quorate resource clear server0",
    );
  });
});

interface Tried {
  readonly line: string;
  readonly given?: Given;
  readonly want: string;
  readonly warning?: string;
}

const lastNodeWarning = (state: string): string =>
  "warning: after this change, server0 would stay down if node3 failed: ip0 cannot run on any " +
  `node (node1: it is ${state}; node2: location constraint not2)\n`;
const NOTHING = "nothing would change: all resources stay where they are\n";
const MOVES = "would stop server0 on node1, start it on node3\n";

test("--output-as json reports the change as JSON", async () => {
  expect(await run("resource disable mail --output-as json")).toBe(0);
  expect(JSON.parse(out)).toStrictEqual({ cib: "0.3.0", said: ["mail: target-role=Stopped"] });
  out = "";
  expect(await run("fence node2 --output-as json")).toBe(0);
  expect(JSON.parse(out)).toStrictEqual({ cib: null, said: ["node2 was fenced"] });
});

describe("--dry-run", () => {
  test("configure prints the resulting stops and starts as well as the changed lines", async () => {
    expect(await run("configure --dry-run delete mail")).toBe(0);
    expect(out).toMatch(/^ {2}\* primitive mail: removed$/m);
    expect(out).toMatch(/What the cluster would do:\n {2}\* would stop mail/);
    expect(calls).toEqual([]);
    out = "";
    expect(await run("configure --dry-run property cluster-name=x")).toBe(0);
    expect(out).toContain("Nothing would start, stop or move");
  });

  test.each<Tried>([
    { line: "resource move server0 node3", want: MOVES },
    {
      line: "resource move server0 node3",
      given: { home: 500 },
      want: `${MOVES}would keep server0 on node3 until 15:05\n`,
    },
    {
      line: "resource move server0 node3 --keep",
      want: `${MOVES}would keep server0 on node3 until it is cleared\n`,
    },
    { line: "resource disable server0", want: "would stop server0 on node1\n" },
    { line: "resource disable fs0", want: "would stop fs0 on node1\n" },
    { line: "resource enable server0", want: NOTHING },
    {
      line: "resource enable server0",
      given: { meta: pair("m1", "target-role", "Stopped"), home: 500 },
      want: "would start server0 on node1\n",
    },
    { line: "resource set-meta server0 migration-threshold 3", want: NOTHING },
    { line: "resource cleanup server0", want: NOTHING },
    { line: "resource clear server0", want: NOTHING },
    {
      line: "node standby node1",
      given: { constraints: AVOIDS_2 },
      want: `would stop pdu on node1, start it on node2\n${MOVES}`,
      warning: lastNodeWarning("in standby"),
    },
    {
      line: "node standby node1 --for-reboot yes",
      given: { constraints: AVOIDS_2 },
      want: `would stop pdu on node1, start it on node2\n${MOVES}`,
      warning: lastNodeWarning("in standby"),
    },
    { line: "node online node3", given: { node3: STANDBY }, want: NOTHING },
    { line: "node maintenance node1", want: NOTHING },
    {
      line: "fence node1",
      given: { constraints: AVOIDS_2 },
      want: "would fence node1 (off and on again)\nwould start pdu on node2\nwould start server0 on node3\n",
      warning: lastNodeWarning("offline"),
    },
    {
      line: "fence node3",
      given: { options: pair("o1", "stonith-action", "off") },
      want: "would fence node3 (off and on again)\n",
    },
    { line: "fence node3 --off", want: "would fence node3 (off, and it stays off)\n" },
    {
      line: `cib modify --section constraints --xml-text <rsc_location~id="mail-home"~node="node3"/>`,
      want: "would stop mail on node2, start it on node3\n",
    },
    {
      line: `cib delete --section resources --xml-text <group~id="server0"/>`,
      want: ["fs0", "ip0"].map((id) => `would stop ${id} on node1\n`).join(""),
    },
    {
      line: `cib create --section constraints --xml-text <rsc_location~id="x"~rsc="server0"~node="node3"~score="INFINITY"/>`,
      want: MOVES,
    },
    {
      line: `cib replace --section constraints --xml-text <constraints><rsc_location~id="x"~rsc="mail"~node="node3"~score="INFINITY"/></constraints>`,
      want: "would stop mail on node2, start it on node3\n",
    },
  ])("$line", async ({ line, given = {}, want, warning = "" }) => {
    begin(given);
    const before = serializeCib(cib);
    const args = [...line.split(" "), "--dry-run"].map((word) => word.replaceAll("~", " "));
    expect([await runCli(args, environment, "1"), errors]).toStrictEqual([0, warning]);
    expect(out).toBe(want);
    expect([calls, serializeCib(cib)]).toStrictEqual([[], before]);
  });

  test("prints the plan as JSON", async () => {
    expect(await run("resource move server0 node3 --dry-run --output-as json")).toBe(0);
    const step = { task: "Move", resource: "server0", from: "node1", to: "node3", blocked: false };
    expect(JSON.parse(out)).toMatchObject({
      changes: [MOVES.trim()],
      fencing: [],
      actions: [step],
      dropped: [],
    });
  });

  test("omits actions that were already planned, and lists actions that the change cancels", async () => {
    change({
      kind: "modify",
      section: "nodes",
      xml: `<node id="3"><instance_attributes id="n3">${STANDBY}</instance_attributes></node>`,
      allowCreate: true,
    });
    change({
      kind: "modify",
      section: "constraints",
      xml: '<rsc_location id="mail-home" node="node1"/>',
      allowCreate: false,
    });
    await run("resource disable server0 --dry-run");
    expect(out).toBe("would stop server0 on node1\n");
    out = "";
    await run("resource disable mail --dry-run");
    expect(out).toBe(
      "would stop mail on node2\nwould no longer stop mail on node2, start it on node1\n",
    );
  });

  test("predicts that a cleanup moves a failed resource back to its preferred node", async () => {
    begin({ home: 500 });
    const failed = { resource: "fs0", task: "start", intervalMs: 0, node: "node1", rc: 1 };
    const injected = injectOperation(cib, failed, NOW);
    if (injected.ok) cib = injected.value.cib;
    for (let round = 0; round < 3; round++) work();
    const elsewhere = placeOf("fs0");
    expect(elsewhere).toMatch(/^node[23]$/);
    expect(await run("resource cleanup server0 --dry-run")).toBe(0);
    expect(out).toBe(`would stop server0 on ${elsewhere}, start it on node1\n`);
  });

  test("lists the instances of a clone on one line", async () => {
    const xml = `<clone id="pings">${dummy("ping")}</clone>`;
    expect(
      await runCli(
        ["cib", "create", "--section", "resources", "--xml-text", xml, "--dry-run"],
        environment,
        "1",
      ),
    ).toBe(0);
    expect(out).toMatch(/^would start ping on node\d, node\d, node\d\n$/);
  });

  test.each([
    {
      name: "an unknown node",
      line: "fence node9 --dry-run",
      exit: 105,
      said: "no node node9",
    },
    {
      name: "an unknown resource",
      line: "resource disable x --dry-run",
      exit: 105,
      said: "no resource x",
    },
    {
      name: "a change to the status section",
      line: "cib modify --section status --xml-text <status/> --dry-run",
      exit: 107,
      said: "only the cluster may change the status section",
    },
    {
      name: "a command without --dry-run",
      line: "fence confirm node1 --dry-run --yes-i-have-checked-that-it-is-off",
      exit: 64,
      said: "`fence confirm` has no option --dry-run",
    },
  ])("$name: exit $exit", async ({ line, exit, said }) => {
    expect(await run(line)).toBe(exit);
    expect(errors).toContain(said);
    expect(calls).toStrictEqual([]);
  });
});

describe("remaining move constraints are shown until cleared", () => {
  const LINES = `Moves in Force:
  * server0 is kept on node3 until 15:05: quorate resource clear server0
  * mail was kept away from node1 until 13:05 (expired): quorate resource clear mail
`;
  const crmMon = (flag: string): Promise<number> =>
    runCrm(["crm_mon", "-1", flag], environment, { version: "1" });

  test.each(["-r", "--include=all"])("but not by crm_mon %s, which is parsed", async (flag) => {
    await run("resource move server0 node3 --keep");
    expect(await crmMon(flag)).toBe(0);
    expect(out).not.toContain("Moves in Force");
  });

  test.each([
    { name: "quorate status", show: () => run("status") },
    { name: "crm_mon --include=moves", show: () => crmMon("--include=moves") },
  ])("by $name", async ({ show }) => {
    await run("resource move server0 node3 --keep --lifetime 1h");
    change({
      kind: "create",
      section: "constraints",
      xml: serializeXml(moveConstraint(OVER)),
      parentId: null,
    });
    out = "";
    expect([await show(), errors]).toStrictEqual([0, ""]);
    expect(out).toContain(LINES);
    expect([await run("resource clear server0"), await run("resource clear mail")]).toStrictEqual([
      0, 0,
    ]);
    out = "";
    await show();
    expect(out).not.toContain("Moves in Force");
  });

  test("in JSON output", async () => {
    await run("resource move server0 node3 --keep");
    out = "";
    await run("status --output-as json");
    const move = { resource: "server0", node: "node3", kind: "prefer", endMs: null };
    expect(JSON.parse(out)).toMatchObject({ moves: [move] });
  });
});
