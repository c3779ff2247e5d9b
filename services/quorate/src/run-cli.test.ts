/** Tests output and exit codes of whole command lines, against a fake cluster with a real CIB. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { deflateSync } from "node:zlib";
import { type Cib, applyOperation, parseCib, serializeCib } from "@quorate/cib";
import type {
  EventStream,
  FencingProof,
  FollowOptions,
  KeyHolder,
  KeyProgress,
  PreflightReport,
  QuorateClient,
  RecoveryPlan,
} from "@quorate/client";
import type { CliEnvironment } from "@quorate/cli";
import { LOWEST_LEVEL, type ClusterEvent, FEATURE_LEVEL, QuorateError } from "@quorate/core";
import { outlineOf, schedule } from "@quorate/scheduler";
import type { ClusterStatus, FenceRecord, KeptDecision } from "@quorate/wire";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { BUSY_NODE } from "@quorate/fixtures/busy-node";
import { fakeClusterStatus } from "@quorate/fixtures/cluster-status";
import { runCli } from "./run-cli.ts";

const CIB = `<cib validate-with="pacemaker-3.9" crm_feature_set="3.16.1" admin_epoch="0" epoch="4" num_updates="2" have-quorum="1">
  <configuration>
    <crm_config><cluster_property_set id="cib-bootstrap-options"><nvpair id="o1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes>
      <node id="1" uname="node1"/>
      <node id="2" uname="node2"><instance_attributes id="mine"><nvpair id="mine-1" name="standby" value="on"/></instance_attributes></node>
    </nodes>
    <resources>
      <group id="web">
        <primitive id="web_ip" class="ocf" provider="heartbeat" type="Dummy"><meta_attributes id="m"><nvpair id="m1" name="target-role" value="Stopped"/></meta_attributes></primitive>
        <primitive id="web_daemon" class="ocf" provider="heartbeat" type="Dummy"/>
      </group>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1"><instance_attributes id="status-1"><nvpair id="t1" name="standby" value="on"/></instance_attributes></transient_attributes>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>`;

/**
 * A queue of callbacks. Each status call runs one callback, which can change the result of the next
 * status call.
 */
let afterStatus: (() => void)[] = [];
let statusNow: ClusterStatus = fakeClusterStatus();
const history: FenceRecord = {
  fenceId: "f",
  target: "node2",
  action: "off",
  gateway: "node1",
  device: "pdu",
  outcome: "succeeded",
  reason: "lost",
  detail: "",
  startedAtMs: 0,
  endedAtMs: 5,
};
const happened: ClusterEvent = {
  index: 7,
  ordinal: 0,
  type: "node.lost",
  severity: "critical",
  atMs: 0,
  node: "node2",
  resource: null,
  message: "node2 is lost",
  data: {},
};

const kept: KeptDecision = {
  id: 7,
  atMs: 1_000,
  trigger: "node2 was lost",
  transition: 3,
  actions: 4,
  fencing: ["node2"],
  digest: "ab",
  bytes: 99,
};

/**
 * Builds a stored scheduler decision. If `keptChanged` is set, the decision has an extra action, so
 * that rerunning the scheduler gives a different result.
 */
function keptDocument(): Uint8Array {
  const outline = outlineOf(schedule(cib, kept.atMs));
  const xml = serializeCib(cib).replace(
    "<resources>",
    '<resources><primitive id="pdu" class="stonith" type="x"><instance_attributes id="pi"><nvpair id="pp" name="passwd" value="geheim"/></instance_attributes><meta_attributes id="pm"><nvpair id="pt" name="is-managed" value="false"/></meta_attributes></primitive>',
  );
  return keptChanged
    ? deflateSync(
        JSON.stringify({
          cib: serializeCib(cib),
          outline: { ...outline, actions: [...outline.actions, "Start web_ip node1"] },
        }),
      )
    : deflateSync(JSON.stringify({ cib: keptSecret ? xml : serializeCib(cib), outline }));
}
let keptChanged = false;
let keptSecret = false;

let recovery: RecoveryPlan = {
  cluster: "c",
  node: "node1",
  refused: null,
  cutOff: ["node2", "node3"],
  newestMs: 0,
};

/** The canned preflight report. */
let preflightReport: PreflightReport;
let keySteps: (readonly KeyProgress[])[] = [];

let cib: Cib;
let calls: string[];
let out: string;
let errors: string;
let directory: string;
let failure: QuorateError | null;
/** The message of the event that the fake cluster emits. */
let said: string;
let fenceOutcome: "succeeded" | "failed" | "unknown";
let proofs: readonly FencingProof[];
let fenceDone: { readonly action?: "off" | "reboot" };

const client: QuorateClient = {
  ...BUSY_NODE,
  exportSecrets: async () => ["bmc", "pdu"].map((name) => ({ name, value: "hunter2" })),
  status: async () => {
    const status = statusNow;
    afterStatus.shift()?.();
    return answer("status", status);
  },
  why: async (question) =>
    answer(`why ${JSON.stringify(question)}`, {
      lines: ["web runs on node1", "  because", "  Nodes:", "    node1: 5", "  next"],
      json: `{"resource":"web","decisions":[{"reason":{"candidates":["node1: 5"]}}]}`,
    }),
  cibQuery: async (section = "all") =>
    answer(`query ${section}`, {
      xml: serializeCib(cib),
      version: cib.version,
      dc: "node1",
      haveQuorum: true,
    }),
  async cibApply(operation, by) {
    answer(`apply ${operation.kind} ${operation.section} by ${by}`, null);
    const changed = applyOperation(cib, operation);
    if (!changed.ok)
      throw new QuorateError(
        changed.error.code,
        changed.error.issues.map(({ message }) => message).join("; "),
      );
    cib = changed.value;
    return { version: cib.version };
  },
  cibCheck: async () => {},
  cibVerify: async () => [],
  fenceNode: async (request) => {
    const said = { outcome: fenceOutcome, detail: "pdu outlet 2", ...fenceDone };
    return answer(`fence ${JSON.stringify(request)}`, said);
  },
  changeNode: async ({ change, node, by }) => answer(`${change} ${node} by ${by}`, undefined),
  finishUpgrade: async ({ by }) => answer(`finish upgrade by ${by}`, FEATURE_LEVEL),
  confirmFence: async ({ node, by }) => answer(`confirm ${node} by ${by}`, undefined),
  planRecovery: async () => answer("plan recovery", recovery),
  recover: async ({ cluster, by }) => answer(`recover ${cluster} by ${by}`, undefined),
  rotateKeys: async ({ begin }) =>
    answer(
      `keys ${begin ? "begin" : "go on"}`,
      keySteps.length > 1 ? keySteps.shift()! : keySteps[0]!,
    ),
  preflight: async () => answer("preflight", preflightReport),
  getDocument: async (name) =>
    answer(
      `document ${name}`,
      usersText === "" || name !== "users" ? null : { version: 1, text: usersText },
    ),
  putDocument: async ({ name }) => answer(`put ${name}`, 1),
  invite: async ({ user }) => answer(`invite ${user}`, { token: "t", addresses: [] }),
  listRecipients: async () => [],
  testRecipient: async () => ({ delivered: true, elapsedMs: 1, reason: "" }),
  listDeadLetters: async () => [],
  takeDeadLetters: async () => {},
  silenceRecipients: async () => 0,
  endSilences: async () => {},
  moveResource: async () => ({ version: cib.version, endMs: null }),
  clearMoves: async () => ({ version: cib.version }),
  enableResource: async () => ({ version: cib.version }),
  standbyNode: async () => ({ version: cib.version }),
  rehearseFencing: async (request) => answer(`rehearse ${JSON.stringify(request)}`, proofs),
  fenceHistory: async (request) => answer(`history ${JSON.stringify(request)}`, [history]),
  cleanup: async ({ resource, node = "everywhere" }) =>
    answer(`cleanup ${resource} ${node}`, undefined),
  setAttribute: async ({ node, name, value }) =>
    answer(`attribute ${node} ${name}=${value}`, undefined),
  raiseAlarm: async (alarm) => answer(`alarm ${JSON.stringify(alarm)}`, undefined),
  async listDecisions({ limit = 0 } = {}) {
    return answer(`decisions ${limit}`, { decisions: [kept], node: "node1", dc: "node2" });
  },
  async getDecision(id) {
    if (id !== kept.id)
      throw new QuorateError("QUORATE_NOT_FOUND", `no decision ${id} is kept here`);
    return answer(`decision ${id}`, { decision: kept, document: keptDocument() });
  },
  followEvents: (options: FollowOptions): EventStream => {
    calls.push(`follow ${JSON.stringify({ from: options.from, live: options.live })}`);
    if (failure === null) options.onEvent({ ...happened, message: said });
    else options.onError(failure, false);
    return { close() {}, ended: Promise.resolve() };
  },
  close: () => void calls.push("close"),
};

function answer<T>(call: string, value: T): T {
  calls.push(call);
  if (failure !== null) throw failure;
  return value;
}

beforeEach(() => {
  const loaded = parseCib(CIB);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error));
  cib = loaded.value.cib;
  [keptChanged, keptSecret] = [false, false];
  [calls, out, errors, failure, fenceOutcome] = [[], "", "", null, "succeeded"];
  fenceDone = { action: "off" };
  afterStatus = [];
  proofs = [{ node: "node1", device: "pdu", gateway: "node2", isProven: true, detail: "power on" }];
  said = happened.message;
  directory = mkdtempSync(join(tmpdir(), "quorate-cli-"));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

function run(args: readonly string[], more: Partial<CliEnvironment> = {}): Promise<number> {
  const environment = fakeCliEnvironment({
    env: { INIT_CWD: directory },
    cwd: "/",
    user: "root@node1",
    write: (text) => void (out += text),
    writeError: (text) => void (errors += text),
    readInput: async () => CIB,
    wallMs: () => 0,
    async connect(address) {
      calls.push(`connect ${address}`);
      return client;
    },
    ...more,
  });
  return runCli(args, environment, "1.2.3");
}

const write = (name: string, text: string): void => writeFileSync(join(directory, name), text);
/** The text of the `users` document, or empty if it does not exist. */
let usersText = "";
const changes = (): string[] => calls.filter((call) => !/^(connect|query|close)/.test(call));

describe("Pacemaker tools", () => {
  test.each([
    { name: "runs a tool named after crm", args: ["crm", "crm_node", "-n"] },
    {
      name: "accepts --connect before crm",
      args: ["--connect", "node2:7421", "crm", "crm_node", "-n"],
    },
    {
      name: "accepts --connect=ADDRESS before crm",
      args: ["--connect=node2:7421", "crm", "crm_node", "-n"],
    },
  ])("$name", async ({ args }) => {
    expect(await run(args)).toBe(0);
    expect(out).toBe("node1\n");
    expect(calls[0]).toBe(
      args.length === 3 ? "connect unix:/run/quorate/policy-engine.sock" : "connect node2:7421",
    );
  });

  test("lists the tools if none is named", async () => {
    expect(await run(["crm"])).toBe(64);
    expect(out).toContain("cibadmin");
    expect(calls).toStrictEqual([]);
  });
});

test.each([
  { args: ["status", "-1"], isTerminal: true, isColoured: true },
  { args: ["status", "-1"], isTerminal: false, isColoured: false },
  { args: ["status", "-1", "--output-as", "json"], isTerminal: true, isColoured: false },
  { args: ["crm", "crm_mon", "-1"], isTerminal: true, isColoured: false },
])("colours: $args, on a terminal: $isTerminal", async ({ args, isTerminal, isColoured }) => {
  expect(await run(args, { isTerminal, env: {} })).toBe(0);
  expect(out.includes("\u001B[")).toBe(isColoured);
});

describe("choosing the policy-engine address", () => {
  test.each([
    {
      name: "defaults to the local socket",
      args: [],
      env: {},
      want: "unix:/run/quorate/policy-engine.sock",
    },
    {
      name: "QUORATE_SOCKET as a path",
      args: [],
      env: { QUORATE_SOCKET: "/x/p.sock" },
      want: "unix:/x/p.sock",
    },
    {
      name: "--connect wins, before or after the command",
      args: ["--connect", "node2:7421"],
      env: { QUORATE_SOCKET: "/x/p.sock" },
      want: "node2:7421",
    },
  ])("$name", async ({ args, env, want }) => {
    expect(await run(["status", ...args], { env })).toBe(0);
    expect(calls).toStrictEqual([`connect ${want}`, "status", "query constraints", "close"]);
    expect(out).toMatch(/^Health: .*\n\nCluster Summary:\n/);
  });

  test("uses paths.run from QUORATE_CONFIG, and reports errors in that file", async () => {
    write(
      "q.yaml",
      `cluster: c\nnode: a\nnodes: [{ name: a, address: 127.0.0.1 }]\nnats: { servers: [nats://127.0.0.1:4222] }\npaths: { run: ${directory}/run }\n`,
    );
    expect([
      await run(["status"], { env: { QUORATE_CONFIG: join(directory, "q.yaml") } }),
      errors,
    ]).toStrictEqual([0, ""]);
    expect(calls[0]).toBe(`connect unix:${directory}/run/policy-engine.sock`);
    write("typo.yaml", `paths: { run: ${directory}/run, dta: /x }\n`);
    expect(await run(["status"], { env: { QUORATE_CONFIG: join(directory, "typo.yaml") } })).toBe(
      0,
    );
    expect(
      calls.filter((call) => call === `connect unix:${directory}/run/policy-engine.sock`),
    ).toHaveLength(2);
    write("bad.yaml", "cluster: c\n");
    expect(await run(["status"], { env: { QUORATE_CONFIG: join(directory, "bad.yaml") } })).toBe(
      78,
    );
    expect(errors).toMatch(/bad\.yaml.*nodes.*\n/);
  });
});

describe("exit codes and error messages", () => {
  test.each([
    ["QUORATE_DISCONNECTED", 102],
    ["QUORATE_NO_QUORUM", 106],
    ["QUORATE_TIMEOUT", 124],
    ["QUORATE_NOT_FOUND", 105],
    ["QUORATE_UNSAFE", 107],
  ] as const)("%s exits with %i and prints the message, advice and code", async (code, exit) => {
    failure = new QuorateError(code, "what happened");
    expect(await run(["status"])).toBe(exit);
    expect(errors).toMatch(new RegExp(`^quorate: what happened\\n.{20,}\\n\\(${code}\\)\\n$`));
    expect(calls.at(-1)).toBe("close");
  });

  test.each([
    [["nonsense"]],
    [["status", "--nonsense"]],
    [["cib", "modify", "f"]],
    [["status", "--watch", "0"]],
    [["fence"]],
    [["events", "--from", "x"]],
    [["cib", "verify"]],
  ])("%j is a usage error and exits with 64", async (args) => {
    expect(await run(args)).toBe(64);
    expect(errors).not.toBe("");
    expect(calls).toStrictEqual([]);
  });

  test("--help and --version exit with 0", async () => {
    expect([await run(["--version"]), out]).toStrictEqual([0, "1.2.3\n"]);
    expect([await run(["resource", "--help"]), errors]).toStrictEqual([0, ""]);
  });
});

describe("keys rotate", () => {
  const step = (done: boolean, ...nodes: readonly KeyHolder[]): readonly KeyProgress[] => [
    { name: "cluster.key", done, nodes },
  ];
  const holder = (node: string, standing: KeyHolder["standing"], detail = ""): KeyHolder => ({
    node,
    standing,
    detail,
  });

  test("reports each node once, then the expiry of the previous key", async () => {
    keySteps = [
      step(false, holder("node1", "ready"), holder("node2", "waiting")),
      step(false, holder("node1", "ready"), holder("node2", "ready")),
      step(true, holder("node1", "done"), holder("node2", "done")),
    ];
    expect(await run(["keys", "rotate"])).toBe(0);
    expect(out).toBe(
      "cluster.key: node1 has the new key\ncluster.key: node2 has the new key\ncluster.key: the previous key is no longer valid\n",
    );
    expect(changes()).toStrictEqual([
      "keys begin",
      "keys go on",
      "keys go on",
      "document users",
      "document join-tokens",
    ]);
  });

  test("lists the remote users who must log in again", async () => {
    const key = { key: "00", addedAt: 0, from: "laptop" };
    usersText = JSON.stringify({
      alice: { id: "1", certificates: [key] },
      bob: { id: "2", certificates: [] },
    });
    keySteps = [step(true, holder("node1", "done"))];
    expect(await run(["keys", "rotate"])).toBe(0);
    expect(out).toContain(
      "These remote users must log in again: alice. Run `quorate user add NAME`",
    );
    usersText = "";
  });

  test("reports an unreachable node and how to resume", async () => {
    keySteps = [step(false, holder("node1", "ready"), holder("node2", "away", "it is away"))];
    expect(await run(["keys", "rotate"])).toBe(1);
    expect(errors).toContain("node2 does not have the new key: it is away");
    expect(errors).toContain("To resume, run: quorate keys rotate");
  });
});

test("preflight exits with 0 without problems, and 1 otherwise", async () => {
  const row = { check: "names", node: null, level: "ok", text: "fine", remedy: null } as const;
  preflightReport = { cluster: "web", nodes: ["node1"], rows: [row] };
  expect([await run(["preflight"]), out]).toStrictEqual([
    0,
    "Cluster web, 1 node: no problems\n\nok       names      fine\n",
  ]);
  preflightReport = { ...preflightReport, rows: [{ ...row, level: "warning" }] };
  out = "";
  expect(await run(["preflight", "--json"])).toBe(1);
  expect(JSON.parse(out)).toStrictEqual({ isWell: false, ...preflightReport });
});

describe("cib verify", () => {
  const broken = CIB.replace(`type="Dummy"/>`, "/>").replace(`uname="node1"/>`, `unam="node1"/>`);

  test("reports all errors with line and column, and exits with 65", async () => {
    write("cib.xml", broken);
    expect(await run(["cib", "verify", "cib.xml"])).toBe(65);
    expect(errors).toMatch(/^cib\.xml:5:7: error: .*unam/m);
    expect(errors).toMatch(/^cib\.xml:11:9: error: .*needs class and type/m);
    expect(out).toMatch(/^cib\.xml: NOT valid \(\d+ errors, /);
  });

  test("exits with 0 on a warning such as no-quorum-policy=ignore", async () => {
    write(
      "cib.xml",
      CIB.replace(
        "<nvpair id=",
        `<nvpair id="o2" name="no-quorum-policy" value="ignore"/><nvpair id=`,
      ),
    );
    expect(await run(["cib", "verify", "cib.xml"])).toBe(0);
    expect(errors).toMatch(/^cib\.xml:3:66: warning: .*treats it as freeze/m);
    expect(out).toBe("cib.xml: valid (0 errors, 1 warning)\n");
  });

  test("exits with 66 for a missing file", async () => {
    const said = "quorate: nope.xml cannot be read: there is no such file\n(QUORATE_NO_INPUT)\n";
    expect([await run(["cib", "verify", "nope.xml"]), errors]).toStrictEqual([66, said]);
  });

  test("checks standard input and the running CIB", async () => {
    expect(await run(["cib", "verify", "-"])).toBe(0);
    expect(await run(["cib", "verify", "--live"])).toBe(0);
    expect(out).toBe(
      "standard input: valid (0 errors, 0 warnings)\nlive CIB: valid (0 errors, 0 warnings)\n",
    );
  });

  test.each([
    ["bundles", `<bundle id="b"><docker image="x"/></bundle>`, "bundles"],
    [
      "remote nodes",
      `<primitive id="r" class="ocf" provider="pacemaker" type="remote"/>`,
      "remote nodes",
    ],
    [
      "guest nodes",
      `<primitive id="g" class="ocf" provider="heartbeat" type="Xen"><meta_attributes id="gm"><nvpair id="gm1" name="remote-node" value="n9"/></meta_attributes></primitive>`,
      "guest nodes",
    ],
  ])("%s are valid, but not for a live cluster", async (_, xml, words) => {
    write("cib.xml", CIB.replace("</resources>", `${xml}</resources>`));
    expect([await run(["cib", "verify", "cib.xml"]), errors]).toStrictEqual([0, ""]);
    expect(await run(["cib", "verify", "--live", "cib.xml"])).toBe(65);
    expect(errors).toMatch(
      new RegExp(`^cib\\.xml:\\d+:\\d+: error: .*${words}.* cannot run in a live cluster`),
    );
  });

  test("warns about an unused fence device, with its position", async () => {
    const device =
      '<primitive id="pdu" class="stonith" type="fence_x"><instance_attributes id="pi"><nvpair id="pi1" name="pcmk_host_list" value="nobody"/></instance_attributes></primitive>';
    const fenced = CIB.replace('value="false"', 'value="true"');
    write("cib.xml", fenced.replace("<resources>", `<resources>\n${device}`));
    expect(await run(["cib", "verify", "cib.xml"])).toBe(0);
    expect(errors).toMatch(/^cib\.xml:9:1: warning: .*"pdu".*: fence device pdu is never used: /m);
  });
});

describe("upgrade", () => {
  test.each([
    {
      level: LOWEST_LEVEL,
      want: new RegExp(
        `^The cluster has feature level ${LOWEST_LEVEL}, and this version supports ${FEATURE_LEVEL}: ` +
          "an upgrade is not finished\\. .*quorate upgrade finish\\n$",
        "s",
      ),
    },
    { level: FEATURE_LEVEL, want: /: nothing is left to do\n$/ },
    { level: FEATURE_LEVEL + 1, want: /older than the cluster\. Upgrade it\n$/ },
  ])("at feature level $level", async ({ level, want }) => {
    statusNow = { ...statusNow, featureLevel: level };
    expect([await run(["upgrade"]), errors]).toStrictEqual([0, ""]);
    expect(out).toMatch(want);
  });

  test("finish", async () => {
    expect(await run(["upgrade", "finish"])).toBe(0);
    expect(changes()).toStrictEqual(["finish upgrade by root@node1"]);
    expect(out).toBe(`The cluster now has feature level ${FEATURE_LEVEL}\n`);
  });
});

describe("cib changes", () => {
  test("replace, modify, create, delete", async () => {
    write("cib.xml", CIB.replace('epoch="4"', 'epoch="9"'));
    expect(await run(["cib", "replace", "cib.xml"])).toBe(0);
    expect(
      await run([
        "cib",
        "modify",
        "--xml-text",
        `<nvpair id="o1" value="true"/>`,
        "--section",
        "crm_config",
      ]),
    ).toBe(0);
    expect(
      await run([
        "cib",
        "create",
        "--xml-text",
        `<primitive id="n" class="lsb" type="x"/>`,
        "--section",
        "resources",
      ]),
    ).toBe(0);
    expect(
      await run(["cib", "delete", "--xml-text", `<primitive id="n"/>`, "--section", "resources"]),
    ).toBe(0);
    expect(out.match(/\d+\.\d+\.\d+/g)).toStrictEqual(["0.9.2", "0.10.0", "0.11.0", "0.12.0"]);
    expect(changes()[0]).toBe("apply replace all by root@node1");
  });

  test("upgrades a fragment in Heartbeat 2.0 syntax and reports the changes", async () => {
    const old = `<cluster_property_set id="old">\n<attributes><nvpair id="old-1" name="startup_fencing" value="true"/></attributes>`;
    write("part.xml", `${old}</cluster_property_set>`);
    expect(await run(["cib", "create", "--section", "crm_config", "part.xml"]), errors).toBe(0);
    expect(errors).toMatch(
      /^part\.xml:1:1: warning: .*upgraded from Heartbeat 2\.0 syntax to the current schema$/m,
    );
    expect(errors).toMatch(
      /^part\.xml:2:13: warning: .*startup_fencing was renamed to startup-fencing$/m,
    );
    expect(serializeCib(cib)).toContain(`<nvpair id="old-1" name="startup-fencing" value="true"/>`);
    write(
      "part.xml",
      `${old.replace("startup_fencing", "default_resource_stickiness")}</cluster_property_set>`,
    );
    expect(await run(["cib", "modify", "--section", "crm_config", "part.xml"])).toBe(65);
    expect(errors).toMatch(/^part\.xml:1:1: error: .*the current schema keeps .* elsewhere/m);
  });

  test("does not send an invalid document", async () => {
    write("cib.xml", CIB.replace("</group>", "</groop>"));
    expect(await run(["cib", "replace", "cib.xml"])).toBe(65);
    expect(errors).toMatch(/^cib\.xml:\d+:\d+: error: /);
    expect(calls).toStrictEqual([]);
  });

  test("rejects an older document and suggests --force", async () => {
    write("cib.xml", CIB.replace('epoch="4"', 'epoch="3"'));
    expect(await run(["cib", "replace", "cib.xml"])).toBe(1);
    expect(errors).toContain("--force");
    expect(await run(["cib", "replace", "--force", "cib.xml"])).toBe(0);
  });

  test("query prints the XML", async () => {
    expect(await run(["cib", "query"])).toBe(0);
    expect(parseCib(out).ok).toBe(true);
  });
});

describe("nodes", () => {
  test("removing a node advises a new cluster key, and adding one does not", async () => {
    expect(await run(["node", "add", "node2"])).toBe(0);
    expect(out).not.toContain("keys rotate");
    expect(await run(["node", "remove", "node2"])).toBe(0);
    expect(out).toMatch(/node2 still has the cluster key.*quorate keys rotate/);
    expect(out).toContain("node2 also knew these secrets: bmc, pdu.");
    expect(out).not.toContain("hunter2");
  });

  test("standby creates an attribute set if the node has none", async () => {
    expect(await run(["node", "standby", "node1"])).toBe(0);
    expect(serializeCib(cib)).toContain(
      `<instance_attributes id="nodes-1">\n          <nvpair id="nodes-1-standby" name="standby" value="on"/>`,
    );
  });

  test("online updates the existing attribute and deletes a transient override", async () => {
    expect(await run(["node", "online", "node2"])).toBe(0);
    expect(serializeCib(cib)).toContain(`<nvpair id="mine-1" name="standby" value="off"/>`);
    expect(changes()).toStrictEqual(["apply modify nodes by root@node1", "status"]);
    expect(await run(["node", "online", "node1"])).toBe(0);
    expect(changes().at(-2)).toBe("attribute node1 standby=null");
  });

  test("--for-reboot sets a transient attribute", async () => {
    expect(await run(["node", "standby", "node1", "--for-reboot", "yes"])).toBe(0);
    expect(changes()).toStrictEqual(["attribute node1 standby=on", "status"]);
  });

  describe("stop and start", () => {
    const node = (name: string, more = {}): ClusterStatus["nodes"][number] => ({
      name,
      online: true,
      standby: false,
      standbyOnFail: false,
      maintenance: false,
      pending: false,
      unclean: false,
      shutdown: false,
      attributes: {},
      state: "online",
      bootId: "b",
      links: [],
      resourceCount: 0,
      ...more,
    });
    const nodes = (...two: readonly object[]): void => {
      statusNow = { ...statusNow, nodes: two.map((more, index) => node(`node${index + 1}`, more)) };
    };
    /**
     * Runs `work`, and changes the fake cluster's nodes after the command has made two status calls
     * (the initial read and the first poll).
     */
    const meanwhile = async (work: Promise<number>, ...two: readonly object[]): Promise<number> => {
      afterStatus = [() => {}, () => nodes(...two)];
      return work;
    };

    test("stop requests a shutdown and waits until the node has left", async () => {
      nodes({}, { resourceCount: 3 });
      expect(
        await meanwhile(run(["node", "stop", "node2"]), {}, { online: false, shutdown: true }),
      ).toBe(0);
      expect(changes().filter((call) => call !== "status")).toStrictEqual([
        "attribute node2 shutdown=0",
      ]);
      expect(out).toMatch(
        /^3 resources are still active on node2\nnode2 has left the cluster and .*quorate node start node2\n$/s,
      );
    });

    test("stop defaults to the connected node, and does not wait for the last node to leave", async () => {
      nodes({}, { online: false });
      expect(await run(["node", "stop"])).toBe(0);
      expect(out).toMatch(/^node1 is the last node and has stopped all resources/);
    });

    test("stop exits with 1 if the node's resources fail to stop", async () => {
      nodes({}, { resourceCount: 1 });
      expect(await meanwhile(run(["node", "stop", "node2"]), {}, { unclean: true })).toBe(1);
      expect(errors).toContain("could not stop its resources");
    });

    test("stop exits with 1 if the node is fenced meanwhile", async () => {
      nodes({}, { resourceCount: 1 });
      expect(await meanwhile(run(["node", "stop", "node2"]), {}, { online: false })).toBe(1);
      expect(out).not.toContain("has left");
    });

    test("stop exits with 124 on timeout and explains the consequences", async () => {
      nodes({}, { resourceCount: 1 });
      expect(await run(["node", "stop", "node2", "--wait", "0.1"])).toBe(124);
      expect(errors).toMatch(/is still trying.*If you power it off now, it will be fenced/s);
    });

    test("stop changes nothing for an offline node", async () => {
      nodes({}, { online: false });
      expect(await run(["node", "stop", "node2"])).toBe(0);
      expect(changes()).toStrictEqual(["status"]);
    });

    test("stop requests a shutdown of an offline node that may be joining", async () => {
      nodes({ online: false }, {});
      const left = { online: false, shutdown: true };
      expect(await meanwhile(run(["node", "stop"]), left, {})).toBe(0);
      expect(changes()).toContain("attribute node1 shutdown=0");
      expect(out).toBe("node1 is already offline and runs no resources\n");
      // If the DC admits the node while `node stop` is running, the node must leave in the normal
      // way
      nodes({ online: false }, {});
      const joined = (): void => nodes({ resourceCount: 1, shutdown: true }, {});
      afterStatus = [() => {}, joined, () => nodes(left, {})];
      expect(await run(["node", "stop"])).toBe(0);
      expect(out).toMatch(/1 resource is still active on node1\nnode1 has left the cluster/);
    });

    test("start always clears the connected node's shutdown request", async () => {
      nodes({}, {});
      expect(await run(["node", "start"])).toBe(0);
      expect(changes()).toStrictEqual(["status", "attribute node1 shutdown=null", "status"]);
      expect(out).toBe("node1 is online\n");
    });

    test("before bootstrap, stop does nothing and start waits", async () => {
      const first = { view: null, nodes: [], warnings: ["first start: waiting for node2"] };
      statusNow = { ...statusNow, ...first };
      expect(await run(["node", "stop"])).toBe(0);
      expect(changes()).toStrictEqual(["status"]);
      expect(await run(["node", "start", "--wait", "0"])).toBe(105);
      expect(await meanwhile(run(["node", "start"]), {}, {})).toBe(0);
      expect(out).toMatch(/waiting for node2\nnode1 is online\n$/);
    });

    const ARMED = { attributes: { "quorate-watchdog": "20000ms/b" } };
    const LEFT = { online: false, shutdown: true };

    test("stop returns only when the watchdog is disarmed", async () => {
      nodes(ARMED, {});
      const disarming = { attributes: { "quorate-watchdog": "disarming/b" } };
      const steps = [{ ...LEFT, ...ARMED }, { ...LEFT, ...disarming }, LEFT];
      afterStatus = [...steps.map((step) => () => nodes(step, {})), () => {}];
      expect(await run(["node", "stop"])).toBe(0);
      expect(afterStatus).toEqual([]);
      expect(out).toMatch(/^waiting for node1 to disarm its watchdog\nnode1 has left/);
    });

    test("stop exits with 124 if the watchdog stays armed", async () => {
      nodes(ARMED, {});
      afterStatus = [() => nodes({ ...LEFT, ...ARMED }, {})];
      expect(await run(["node", "stop", "--wait", "0.1"])).toBe(124);
      expect(errors).toMatch(/its watchdog is still armed.*journalctl -u quorate-watchdog/s);
    });

    test("the last node is warned that its watchdog stays armed", async () => {
      nodes(ARMED, { online: false });
      expect(await run(["node", "stop"])).toBe(0);
      expect(out).toMatch(/Its watchdog is still armed, and will reset the machine/);
    });

    test.each(["start", "stop"])("%s changes nothing on a witness", async (verb) => {
      nodes({ online: false, state: "witness", bootId: null }, {});
      expect(await run(["node", verb])).toBe(0);
      expect(changes()).toStrictEqual(["status"]);
      expect(out).toMatch(/^node1 is a witness/);
    });

    test("start withdraws the shutdown request", async () => {
      nodes({}, { online: false, shutdown: true });
      expect(await meanwhile(run(["node", "start", "node2"]), {}, {})).toBe(0);
      expect(changes()).toContain("attribute node2 shutdown=null");
      expect(out).toBe("node2 may run resources again\n");
      expect([await run(["node", "start", "node2"]), out.split("\n")[1]]).toStrictEqual([
        0,
        "node2 is online",
      ]);
    });
  });

  test("exits with 105 for an unknown node", async () =>
    expect([await run(["node", "standby", "node9"]), changes()]).toStrictEqual([105, []]));
});

describe("resources", () => {
  test("enable updates the existing attribute, and disable sets it on the group itself", async () => {
    expect(await run(["resource", "enable", "web_ip"])).toBe(0);
    expect(serializeCib(cib)).toContain(`<nvpair id="m1" name="target-role" value="Started"/>`);
    expect(await run(["resource", "disable", "web"])).toBe(0);
    expect(serializeCib(cib)).toContain(
      `<meta_attributes id="web-meta_attributes">\n          <nvpair id="web-meta_attributes-target-role" name="target-role" value="Stopped"/>`,
    );
  });

  test("set-meta, cleanup, move, clear", async () => {
    expect(await run(["resource", "set-meta", "web_daemon", "migration-threshold", "3"])).toBe(0);
    expect(await run(["resource", "cleanup", "web", "--node", "node1"])).toBe(0);
    expect(calls).toContain("cleanup web node1");
    expect(
      await run([
        "cib",
        "create",
        "--section",
        "constraints",
        "--xml-text",
        '<rsc_location id="cli-prefer-web" rsc="web"><rule id="r" score="INFINITY"><expression id="e" attribute="#uname" operation="eq" value="node1"/></rule></rsc_location>',
      ]),
    ).toBe(0);
    expect(
      await run(["resource", "move", "web", "node2", "--keep"]),
      "replaces the constraint of an older crm_resource",
    ).toBe(0);
    expect(serializeCib(cib)).toContain(
      `<rsc_location id="cli-prefer-web" rsc="web" role="Started" node="node2" score="INFINITY"/>`,
    );
    expect(await run(["resource", "clear", "web"])).toBe(0);
    expect(serializeCib(cib)).not.toContain("cli-prefer");
    expect(await run(["resource", "move", "web", "node2"]), "in its short form").toBe(0);
    expect(await run(["resource", "clear", "web"])).toBe(0);
    expect([
      await run(["resource", "clear", "web"]),
      out.endsWith("web has no move constraints\n"),
    ]).toStrictEqual([0, true]);
  });

  test("exits with 105 for an unknown resource", async () =>
    expect([await run(["resource", "enable", "nope"]), changes()]).toStrictEqual([105, []]));
});

describe("fencing", () => {
  test.each([
    ["succeeded", 0],
    ["failed", 1],
    ["unknown", 112],
  ] as const)("the outcome %s exits with %i", async (outcome, exit) => {
    fenceOutcome = outcome;
    expect(await run(["fence", "node2", "--off"])).toBe(exit);
    expect(changes()).toStrictEqual([`fence {"node":"node2","action":"off","by":"root@node1"}`]);
    if (exit !== 0) expect(errors).toContain("quorate fence history node2");
  });

  test("--off fails if the node may be on again, because a reboot was in progress", async () => {
    fenceDone = { action: "reboot" };
    expect(await run(["fence", "node2", "--off"])).toBe(1);
    expect(errors).toMatch(/already/);
    expect(await run(["fence", "node2"])).toBe(0);
  });

  test("confirm without the option explains the danger and does nothing", async () => {
    expect(await run(["fence", "confirm", "node2"])).toBe(107);
    expect(errors).toContain("DATA WILL BE DESTROYED");
    expect(calls.slice(1)).toStrictEqual(["query nodes", "close"]);
    expect(await run(["fence", "confirm", "node2", "--yes-i-have-checked-that-it-is-off"])).toBe(0);
    expect(changes()).toStrictEqual(["confirm node2 by root@node1"]);
  });

  test.each(["--off", "--reboot"])("confirm rejects %s", async (option) => {
    const checked = "--yes-i-have-checked-that-it-is-off";
    expect(await run(["fence", "confirm", "node2", checked, option])).toBe(64);
    expect(errors).toContain(`has no option ${option}`);
    expect(changes()).toStrictEqual([]);
  });

  test("rehearse prints each result, and exits with 1 if a device check fails", async () => {
    expect([await run(["fence", "rehearse", "--device", "pdu"]), errors]).toStrictEqual([0, ""]);
    expect(changes()).toStrictEqual([`rehearse {"device":"pdu"}`]);
    expect(out).toBe("node1        reachable  pdu by node2: power on\n");
    const detail = "no fence device can switch it";
    proofs = [{ node: "node2", device: null, gateway: null, isProven: false, detail }];
    expect(await run(["fence", "rehearse"])).toBe(1);
    expect(out).toContain("node2        FAILED     no fence device can switch it\n");
    expect(errors).toContain("the fence test failed for node2");
  });

  test("history", async () => {
    expect(await run(["fence", "history", "node2"])).toBe(0);
    expect(out).toMatch(/^\* off of node2 successful: device=pdu, delegate=node1,/);
    out = "";
    expect(await run(["fence", "history", "--output-as", "json"])).toBe(0);
    expect(JSON.parse(out)).toMatchObject([{ fenceId: "f" }]);
  });
});

describe("events, alarm, why", () => {
  test("events as text and as CloudEvents, one per line", async () => {
    expect(await run(["events", "--from", "6.1"])).toBe(0);
    expect(out).toMatch(/^7\.0 {2}.* CRITICAL node\.lost: node2 is lost\n$/);
    out = "";
    expect(await run(["events", "--follow", "--output-as", "json"])).toBe(0);
    expect(JSON.parse(out)).toMatchObject({
      specversion: "1.0",
      id: "7.0",
      source: "/quorate/c",
      type: "org.quorate.node.lost",
    });
    expect(calls.filter((call) => call.startsWith("follow"))).toStrictEqual([
      `follow {"from":{"index":6,"ordinal":1},"live":false}`,
      `follow {"live":true}`,
    ]);
  });

  test("escapes line breaks and control characters in an event", async () => {
    said = "all is well\n8.0  now  CRITICAL node.lost: node1 is lost\u001B[2J\u202E";
    expect(await run(["events"])).toBe(0);
    expect(out.split("\n")).toHaveLength(2);
    expect(out).toContain(
      "all is well\\n8.0  now  CRITICAL node.lost: node1 is lost\\u001b[2J\\u202e\n",
    );
    out = "";
    expect(await run(["events", "--output-as", "json"])).toBe(0);
    expect(JSON.parse(out)).toMatchObject({ data: { message: said } });
  });

  test("exits with the error's code and an escaped message if the stream fails permanently", async () => {
    failure = new QuorateError("QUORATE_DISCONNECTED", "gone\u001B[2J");
    expect(await run(["events"])).toBe(102);
    expect(errors).toMatch(/^quorate: gone\\u001b\[2J\n/);
  });

  test("alarm", async () => {
    expect(
      await run([
        "alarm",
        "--message",
        "disk",
        "--node",
        "node1",
        "--data",
        "ce=n1",
        "--data",
        "fs=a=b",
      ]),
    ).toBe(0);
    expect(changes()).toStrictEqual([
      `alarm {"type":"resource.alarm","severity":"error","message":"disk","data":{"ce":"n1","fs":"a=b"},"node":"node1"}`,
    ]);
  });

  test("rejects an alarm with one of the cluster's own event types", async () => {
    const alarm = ["alarm", "--message", "node3 was fenced", "--type", "fencing.succeeded"];
    expect(await run(alarm)).toBe(64);
    expect(errors).toMatch(/fencing\.succeeded is reserved for the cluster/);
    expect(changes()).toStrictEqual([]);
  });

  test("why prints the current state and the history, as text and JSON", async () => {
    expect(await run(["why", "web", "--node", "node1"])).toBe(0);
    expect(out).toMatch(
      /^web: runs nowhere, because web_ip is disabled: its target-role is Stopped\n/,
    );
    expect(out).toContain("    * web_ip cannot use node1: it is in standby.\n");
    expect(out).toContain("  What happened:\n    because\n    next\n");
    expect(calls).toContain(`why {"resource":"web","node":"node1"}`);
    out = "";
    expect(await run(["why", "web", "--output-as", "json"])).toBe(0);
    expect(JSON.parse(out)).toMatchObject({
      resource: "web",
      answer: "no",
      history: { resource: "web" },
    });
  });

  test("why -x does not contact the cluster, and exits with 105 for unknown names", async () => {
    writeFileSync(join(directory, "cib.xml"), CIB);
    expect(await run(["why", "web_daemon", "-x", "cib.xml", "--trials", "0"])).toBe(0);
    expect(out).toContain("web_daemon: runs nowhere");
    expect(calls).toStrictEqual([]);
    expect(await run(["why", "nope", "-x", "cib.xml"])).toBe(105);
    expect(await run(["why", "web", "--node", "node9", "-x", "cib.xml"])).toBe(105);
    expect(errors).toContain("no node node9");
    expect(await run(["why", "web", "--trials", "many"])).toBe(64);
  });
});

describe("history", () => {
  test("list shows the newest decisions and names the current DC", async () => {
    expect(await run(["history", "list", "-n", "5"])).toBe(0);
    expect(calls).toContain("decisions 5");
    expect(out).toMatch(
      /^Decisions stored on node1 \(the current DC, node2, stores its own\):\n {7}7 {2}.* transition 3: 4 actions, fencing of node2,\s+because node2 was lost\n$/,
    );
  });

  test("show prints the decision and masks secrets in its input", async () => {
    keptSecret = true;
    expect(await run(["history", "show", "7"])).toBe(0);
    expect(out).toContain("  Placement:\n");
    expect(out).not.toContain("Action order");
    await run(["history", "show", "7", "--order"]);
    expect(out).toContain("  Action order:\n");
    for (const args of [["--cib"], ["--output-as", "json"]]) {
      out = "";
      expect(await run(["history", "show", "7", ...args])).toBe(0);
      expect(out).not.toContain("geheim");
      expect(out).toContain("********");
    }
  });

  test("replay and diff detect whether the result has changed", async () => {
    expect(await run(["history", "replay", "7"])).toBe(0);
    expect(await run(["history", "diff", "7"])).toBe(0);
    expect(out).toBe(
      "Decision 7 is the same with this version.\nDecision 7 is the same with this version.\n",
    );
    keptChanged = true;
    out = "";
    expect(await run(["history", "replay", "7"])).toBe(1);
    expect(out).toBe(
      "Decision 7 differs with this version: actions: 1 removed, 0 added. See quorate history diff 7\n",
    );
    out = "";
    expect(await run(["history", "diff", "7"])).toBe(1);
    expect(out).toBe(
      "--- decision 7, as recorded\n+++ replayed with this version\n@@ Actions\n-Start web_ip node1\n",
    );
  });

  test("diff compares two decisions", async () => {
    expect(await run(["history", "diff", "7", "7"])).toBe(0);
    expect(out).toBe("Decisions 7 and 7 are the same.\n");
    out = "";
    const getDecision: QuorateClient["getDecision"] = async (id) => {
      keptChanged = id === 9;
      return { decision: { ...kept, id }, document: keptDocument() };
    };
    expect(
      await run(["history", "diff", "7", "9"], {
        connect: async () => ({ ...client, getDecision }),
      }),
    ).toBe(1);
    expect(out).toBe(
      "--- decision 7, as recorded\n+++ decision 9, as recorded\n@@ Actions\n+Start web_ip node1\n",
    );
  });

  test("exits with 105 for an unknown decision, and 64 for a non-numeric id", async () => {
    expect(await run(["history", "show", "8"])).toBe(105);
    expect(errors).toContain("`quorate history list` shows the stored decisions");
    expect(await run(["history", "show", "last"])).toBe(64);
    expect(await run(["why", "web", "--transition", "99"])).toBe(105);
    expect(errors).toContain(
      "node1 has no stored decision for transition 99; the DC is now node2, query it with --connect",
    );
  });

  test("why and simulate accept a past transition", async () => {
    expect(await run(["why", "web_daemon", "--transition", "3", "--trials", "0"])).toBe(0);
    expect(out).toContain("because node2 was lost.\n");
    out = "";
    expect(await run(["simulate", "--transition", "3", "-R", "-Q", "--node-fail", "node2"])).toBe(
      0,
    );
    expect(out).toContain("Failing node node2");
    expect(await run(["simulate", "--transition", "3", "-L"])).toBe(64);
  });
});

describe("simulate", () => {
  test("reads a file without connecting to the cluster", async () => {
    write(
      "cib.xml",
      CIB.replace(
        `value="on"/></instance_attributes></node>`,
        `value="off"/></instance_attributes></node>`,
      ),
    );
    expect(
      await run([
        "simulate",
        "-x",
        "cib.xml",
        "--node-fail",
        "node1",
        "--set-option",
        "stonith-enabled=false",
      ]),
    ).toBe(0);
    expect(calls).toStrictEqual([]);
    expect(out).toContain(
      "Performing Requested Modifications:\n  * Setting stonith-enabled to false\n  * Failing node node1\n",
    );
  });

  test("uses the running CIB, and exits with 105 for an unknown node", async () => {
    expect(await run(["simulate", "--output-as", "json"])).toBe(0);
    expect(JSON.parse(out)).toMatchObject({ modifications: [], before: { haveQuorum: true } });
    expect(await run(["simulate", "--node-down", "node9"])).toBe(105);
    expect(errors).toContain("node9");
  });

  test("exits with 65 and reports positions for an invalid file", async () => {
    write("cib.xml", "<cib>\n<x>");
    expect(await run(["simulate", "-x", "cib.xml"])).toBe(65);
    expect(errors).toMatch(/^cib\.xml:\d+:\d+: error/);
  });
});
