import { readFileSync, readdirSync } from "node:fs";
import { type Cib, BUILT_IN_ROLES, applyOperation, parseCib, serializeXml } from "@quorate/cib";
import { expect, test } from "vitest";
import { type Caller, readableCib, refusalOf, refusalOfChange } from "./authorize.ts";
import { listedCalls, rightOf } from "./grpc-method-permissions.ts";

const ON = `<nvpair id="acl" name="enable-acl" value="true"/>`;

function cibOf(acls: string, options = ON): Cib {
  const parsed = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config><cluster_property_set id="o">${options}</cluster_property_set></crm_config>
    <nodes><node id="1" uname="n1"/></nodes>
    <resources>
      <primitive id="web" class="ocf" provider="heartbeat" type="Dummy">
        <meta_attributes id="web-m"><nvpair id="web-t" name="target-role" value="Started"/></meta_attributes>
      </primitive>
      <primitive id="off" class="stonith" type="fence_ipmilan"><instance_attributes id="off-i">
        <nvpair id="off-ip" name="ip" value="10.0.0.9"/><nvpair id="off-pw" name="password" value="geheim"/>
      </instance_attributes></primitive>
    </resources>
    <constraints/><acls>${acls}</acls></configuration>
    <status><node_state id="1" uname="n1"/></status></cib>`);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  return parsed.value.cib;
}

const user = (name: string, ...groups: string[]): Caller => ({
  kind: "user",
  user: { name, groups },
});
const roleOf = (...permissions: string[]): string =>
  `<acl_target id="eve"><role id="r"/></acl_target><acl_role id="r">${permissions
    .map((text, at) => `<acl_permission id="p${at}" ${text}/>`)
    .join("")}</acl_role>`;
const BUILT_IN = BUILT_IN_ROLES.map(
  (role) => `<acl_target id="${role}1"><role id="${role}"/></acl_target>`,
).join("");

const idsRead = (cib: Cib, caller: Caller): string => {
  const { root } = readableCib(cib, caller, () => new Set());
  const text = root === null ? "" : serializeXml(root);
  return ["n1", "web", "web-t", "off-ip", "geheim"]
    .filter((word) => text.includes(`"${word}"`))
    .join(" ");
};

// The expected results follow "Access Control Lists" in Pacemaker Explained
test.each([
  { name: "nothing without an ACL entry", acls: "", want: "" },
  {
    name: "by xpath, including descendants",
    acls: roleOf(`kind="read" xpath="/cib"`),
    want: "n1 web web-t off-ip",
  },
  {
    name: "by the id of an element",
    acls: roleOf(`kind="read" reference="web"`),
    want: "web web-t",
  },
  { name: "by object type", acls: roleOf(`kind="read" object-type="node"`), want: "n1" },
  {
    name: "by object type and attribute",
    acls: roleOf(`kind="read" object-type="nvpair" attribute="value"`),
    want: "web web-t off-ip",
  },
  {
    name: "an attribute path selects the elements that have it",
    acls: roleOf(`kind="read" xpath="//@uname"`),
    want: "n1",
  },
  {
    name: "a denial further down wins",
    acls: roleOf(`kind="read" xpath="/cib"`, `kind="deny" reference="off"`),
    want: "n1 web web-t",
  },
  {
    name: "a permission below a denial wins",
    acls: roleOf(`kind="deny" reference="web"`, `kind="read" reference="web-t"`),
    want: "web web-t",
  },
  {
    name: "a denial wins on the same element",
    acls: roleOf(`kind="write" xpath="/cib"`, `kind="deny" xpath="/cib"`),
    want: "",
  },
  {
    name: "an unparsable denial denies everything",
    acls: roleOf(`kind="write" xpath="/cib"`, `kind="deny" xpath="//x[count(y)=1]"`),
    want: "",
  },
  {
    name: "an unparsable permission grants nothing",
    acls: roleOf(`kind="read" xpath="//x[["`),
    want: "",
  },
  {
    name: "by the name of a target",
    acls: `<acl_target id="x" name="eve"><role id="observer"/></acl_target>`,
    want: "n1 web web-t off-ip",
  },
  {
    name: "not by the id of a target that has a name",
    acls: `<acl_target id="eve" name="x"><role id="observer"/></acl_target>`,
    want: "",
  },
  {
    name: "by a group",
    acls: `<acl_group id="staff"><role id="observer"/></acl_group>`,
    want: "n1 web web-t off-ip",
  },
  {
    name: "not by another group",
    acls: `<acl_group id="guests"><role id="observer"/></acl_group>`,
    want: "",
  },
  {
    name: "a built-in role that the CIB overrides",
    acls: `<acl_target id="eve"><role id="observer"/></acl_target><acl_role id="observer"><acl_permission id="p" kind="read" reference="web"/></acl_role>`,
    want: "web web-t",
  },
  {
    name: "an administrator sees passwords",
    acls: `<acl_target id="eve"><role id="administrator"/></acl_target>`,
    want: "n1 web web-t off-ip geheim",
  },
  {
    name: "any denial hides passwords",
    acls: roleOf(`kind="write" xpath="/cib"`, `kind="deny" reference="web-m"`),
    want: "n1 web off-ip",
  },
  {
    name: "Pacemaker 1.0 syntax",
    acls: `<acl_user id="eve"><read id="a" xpath="/cib"/><deny id="b" ref="off"/></acl_user>`,
    want: "n1 web web-t",
  },
])("read: $name", ({ acls, want }) => {
  const cib = acls.includes("acl_user") ? upgraded(acls) : cibOf(acls);
  expect(idsRead(cib, user("eve", "staff"))).toBe(want);
});

function upgraded(acls: string): Cib {
  const text = serializeXml(cibOf("<acl_role id='gone'/>").root).replace(
    /<acl_role id="gone"\s*\/>/,
    acls,
  );
  const parsed = parseCib(
    text
      .replace(/validate-with="[^"]*"/, "")
      .replace("<cib ", `<cib validate-with="pacemaker-1.2" `),
  );
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  return parsed.value.cib;
}

test("ACLs apply only with enable-acl; root and hacluster always have full access", () => {
  const off = cibOf(BUILT_IN, "");
  expect(idsRead(off, user("administrator1"))).toBe("");
  expect(
    refusalOf(
      { path: "/quorate.cib.v1.CibService/Query", subject: {} },
      user("administrator1"),
      off,
    ),
  ).toMatch(/enable-acl/);
  for (const name of ["root", "hacluster"]) expect(idsRead(off, user(name))).toContain("geheim");
  for (const kind of ["local", "node"] as const) expect(idsRead(off, { kind })).toContain("geheim");
  expect(idsRead(off, { kind: "stranger" })).toBe("");
});

const pair = (id: string, name: string, value: string): string =>
  `<nvpair id="${id}" name="${name}" value="${value}"/>`;
const location = (id: string): string =>
  `<rsc_location id="${id}" rsc="web" node="n1" score="INFINITY"/>`;

test.each([
  {
    name: "target-role",
    section: "resources",
    xml: `<primitive id="web" class="ocf" provider="heartbeat" type="Dummy"><meta_attributes id="web-m">${pair("web-t", "target-role", "Stopped")}</meta_attributes></primitive>`,
    operator: "",
  },
  {
    name: "standby, in a new set",
    section: "nodes",
    xml: `<node id="1" uname="n1"><instance_attributes id="n-i">${pair("n-s", "standby", "on")}</instance_attributes></node>`,
    operator: "",
  },
  { name: "a move", section: "constraints", xml: location("cli-prefer-web"), operator: "" },
  {
    name: "another constraint",
    section: "constraints",
    xml: location("web-here"),
    operator: "/cib/configuration/constraints/rsc_location[@id='web-here']",
  },
  {
    name: "a pair renamed to a writable name",
    section: "resources",
    xml: `<primitive id="off" class="stonith" type="fence_ipmilan"><instance_attributes id="off-i">${pair("off-ip", "target-role", "x")}</instance_attributes></primitive>`,
    operator: "nvpair[@id='off-ip']",
  },
  {
    name: "a parameter",
    section: "resources",
    xml: `<primitive id="web" class="ocf" provider="heartbeat" type="Dummy"><instance_attributes id="w-i">${pair("w-s", "state", "/x")}</instance_attributes></primitive>`,
    operator: "nvpair[@id='w-s']",
  },
  {
    name: "the user's own role",
    section: "acls",
    xml: `<acl_target id="operator1"><role id="administrator"/></acl_target>`,
    operator: "role[@id='administrator']",
  },
  {
    name: "a role of the same name",
    section: "acls",
    xml: `<acl_role id="operator"/>`,
    operator: "acl_role[@id='operator']",
  },
  {
    name: "a cluster property",
    section: "crm_config",
    xml: `<cluster_property_set id="o">${pair("s", "stonith-enabled", "false")}</cluster_property_set>`,
    operator: "nvpair[@id='s']",
  },
  {
    name: "maintenance of the cluster",
    section: "crm_config",
    xml: `<cluster_property_set id="o">${pair("mm", "maintenance-mode", "true")}</cluster_property_set>`,
    operator: "",
  },
] as const)("change of $name", ({ section, xml, operator }) => {
  const before = cibOf(BUILT_IN);
  const after = applyOperation(before, { kind: "modify", section, xml, allowCreate: true });
  if (!after.ok) throw new Error(JSON.stringify(after.error));
  const refusal = (name: string): string => refusalOfChange(before, after.value, user(name)) ?? "";
  expect(refusal("administrator1")).toBe("");
  expect(refusal("observer1")).toMatch(/^observer1 may not change \/cib\//);
  if (operator === "") expect(refusal("operator1")).toBe("");
  else expect(refusal("operator1")).toContain(operator);
});

test.each([
  { kind: "delete", section: "resources", xml: `<primitive id="web"/>` },
  { kind: "replace", section: "resources", xml: `<resources/>`, force: false },
] as const)(
  "an operator may not $kind a resource, despite being allowed to set its target-role",
  (operation) => {
    const before = cibOf(BUILT_IN);
    const after = applyOperation(before, operation);
    if (!after.ok) throw new Error(JSON.stringify(after.error));
    expect(refusalOfChange(before, after.value, user("operator1"))).toContain(
      "primitive[@id='web']",
    );
  },
);

test("reordering a group's members counts as a change of the group", () => {
  const acls = roleOf(`kind="read" xpath="/cib"`, `kind="write" object-type="primitive"`);
  const member = (id: string): string =>
    `<primitive id="${id}" class="ocf" provider="heartbeat" type="Dummy"/>`;
  const groupOf = (...ids: string[]): string =>
    `<resources><group id="g">${ids.map(member).join("")}</group></resources>`;
  const changed = (cib: Cib, xml: string): Cib => {
    const result = applyOperation(cib, {
      kind: "replace",
      section: "resources",
      xml,
      force: false,
    });
    if (!result.ok) throw new Error(JSON.stringify(result.error));
    return result.value;
  };
  const before = changed(cibOf(acls), groupOf("a", "b"));
  const after = changed(before, groupOf("b", "a"));
  expect(refusalOfChange(before, after, user("eve"))).toBe(
    "eve may not change /cib/configuration/resources/group[@id='g']",
  );
});

const PROTO = new URL("../../../proto/quorate/", import.meta.url);

/** Returns a path such as `/quorate.cib.v1.CibService/Query` for each `rpc` in the proto files. */
function contractCalls(): string[] {
  const files = readdirSync(PROTO, { recursive: true, encoding: "utf8" }).filter((name) =>
    name.endsWith(".proto"),
  );
  return files.flatMap((name) => {
    const text = readFileSync(new URL(name, PROTO), "utf8");
    const inPackage = /^package ([\w.]+);/m.exec(text)?.[1];
    return [...text.matchAll(/^service (\w+) \{(.*?)^\}/gms)].flatMap(([, service, body = ""]) =>
      [...body.matchAll(/^\s*rpc (\w+)/gm)].map(
        ([, method]) => `/${inPackage}.${service}/${method}`,
      ),
    );
  });
}

test("the rights table lists exactly the calls in the proto files", () => {
  expect(listedCalls().toSorted()).toEqual(contractCalls().toSorted());
});

test("each call is allowed for the expected roles", () => {
  const cib = cibOf(BUILT_IN);
  const rows = listedCalls().map((path) => {
    const subject = { resource: "web", node: "n1", name: "standby" };
    const callers: [string, Caller][] = [
      ["stranger", { kind: "stranger" }],
      ["nobody", user("nobody1")],
      ...["observer", "operator", "administrator"].map((role): [string, Caller] => [
        role,
        user(`${role}1`),
      ]),
      ["node", { kind: "node" }],
    ];
    const allowed = callers.filter(
      ([, caller]) => refusalOf({ path, subject }, caller, cib) === null,
    );
    return `${path.replace(/^.*\.(\w+)\//, "$1 ")}: ${allowed.map(([name]) => name).join(" ") || "-"}`;
  });
  expect(rows.join("\n")).toMatchInlineSnapshot(`
    "CibService Query: observer operator administrator node
    CibService Apply: observer operator administrator node
    CibService Check: observer operator administrator node
    CibService Verify: observer operator administrator node
    HistoryService ListVersions: observer operator administrator node
    HistoryService GetVersion: observer operator administrator node
    HistoryService DiffVersions: observer operator administrator node
    HistoryService Revert: observer operator administrator node
    EventService Follow: observer operator administrator node
    EventService ListEvents: observer operator administrator node
    EventService CommitCursor: administrator node
    EventService Cursors: observer operator administrator node
    PolicyService Status: observer operator administrator node
    PolicyService Why: observer operator administrator node
    PolicyService FenceNode: administrator node
    PolicyService ConfirmFence: administrator node
    PolicyService FenceHistory: observer operator administrator node
    PolicyService RehearseFencing: administrator node
    PolicyService Cleanup: operator administrator node
    PolicyService ConfirmStopped: administrator node
    PolicyService AcceptDisk: administrator node
    PolicyService SetAttribute: operator administrator node
    PolicyService RaiseAlarm: administrator node
    PolicyService ChangeNode: administrator node
    PolicyService FinishUpgrade: administrator node
    PolicyService ListDecisions: observer operator administrator node
    PolicyService GetDecision: observer operator administrator node
    InspectService WatchStatus: observer operator administrator node
    InspectService Readiness: observer operator administrator node
    InspectService Budget: observer operator administrator node
    InspectService Simulate: observer operator administrator node
    InspectService Explain: observer operator administrator node
    InspectService ListAgents: observer operator administrator node
    InspectService DescribeAgent: observer operator administrator node
    InspectService ResourceLog: observer operator administrator node
    InspectService DcWork: observer operator administrator node
    InspectService Replication: observer operator administrator node
    InspectService Databases: observer operator administrator node
    UserService WhoAmI: observer operator administrator node
    UserService ListUsers: observer operator administrator node
    UserService PutUser: administrator node
    UserService RemoveUser: administrator node
    OperateService MoveResource: observer operator administrator node
    OperateService ClearMoves: observer operator administrator node
    OperateService EnableResource: observer operator administrator node
    OperateService StandbyNode: observer operator administrator node
    OperateService SetMaintenance: observer operator administrator node
    OperateService CreateResource: observer operator administrator node
    OperateService UpdateResource: observer operator administrator node
    ActionService PreviewAction: observer operator administrator node
    ActionService ApplyAction: observer operator administrator node
    ActionService Perform: observer operator administrator node
    ActionService ApplyConfiguration: administrator node
    RollingService PlanRun: observer operator administrator node
    RollingService StartRun: operator administrator node
    RollingService GetRun: observer operator administrator node
    RollingService ControlRun: operator administrator node
    RollingService StartDatabaseRun: administrator node
    RollingService InspectDatabase: administrator node
    DrillService GetDrills: observer operator administrator node
    DrillService ClearQuarantine: administrator node
    SecretService SetSecret: administrator node
    SecretService ListSecrets: administrator node
    SecretService RemoveSecret: administrator node
    SecretService ExportSecrets: administrator node
    SessionService CreateTicket: observer operator administrator node
    SessionService OpenSession: stranger nobody observer operator administrator node
    SessionService CloseSessions: observer operator administrator node
    DocumentService GetDocument: observer operator administrator node
    DocumentService PutDocument: administrator node
    FileService PushFile: administrator node
    FileService ShareFile: administrator node
    FileService ListFiles: observer operator administrator node
    FileService ReadFile: administrator node
    FileService RestoreFile: administrator node
    FileService ForgetFile: administrator node
    NotifyService ListRecipients: observer operator administrator node
    NotifyService TestRecipient: operator administrator node
    NotifyService ListDeadLetters: observer operator administrator node
    NotifyService TakeDeadLetters: operator administrator node
    NotifyService SilenceRecipients: operator administrator node
    NotifyService EndSilences: operator administrator node
    LoginService AskOwner: stranger nobody observer operator administrator node
    LoginService ProveOwner: stranger nobody observer operator administrator node
    LoginService Login: stranger nobody observer operator administrator node
    LoginService Invite: administrator node
    JoinService Describe: stranger nobody observer operator administrator node
    JoinService Inspect: stranger nobody observer operator administrator node
    JoinService Enter: stranger nobody observer operator administrator node
    JoinService Admit: stranger nobody observer operator administrator node
    KeyService RotateKeys: -
    PreflightService Preflight: administrator node
    PreflightService FindDevices: observer operator administrator node
    PreflightService PlanDiskAcceptance: administrator node
    RecoveryService PlanRecovery: -
    RecoveryService Recover: -
    AlarmService PollAlarms: -
    WatchdogService MayLive: -
    MembershipService Watch: -
    MembershipService ReportProgress: -
    MembershipService Seed: -
    MembershipService Leave: -
    ExecutorService Submit: -
    ExecutorService WatchResults: -
    ExecutorService WatchAppearances: -
    ExecutorService ListOperations: -
    FencingGatewayService Fence: -
    NotifierService Status: -"
  `);
});

test("an operator may set standby, but not the terminate attribute", () => {
  const cib = cibOf(BUILT_IN);
  const attributeCall = (name: string): string | null =>
    refusalOf(
      { path: "/quorate.policy.v1.PolicyService/SetAttribute", subject: { node: "n1", name } },
      user("operator1"),
      cib,
    );
  expect([attributeCall("standby"), attributeCall("terminate")]).toEqual([
    null,
    "operator1 may not set terminate of n1",
  ]);
});

test("a user who may not read every resource cannot get the status", () => {
  const cib = cibOf(roleOf(`kind="read" xpath="/cib"`, `kind="deny" reference="off"`));
  expect(
    refusalOf({ path: "/quorate.policy.v1.PolicyService/Status", subject: {} }, user("eve"), cib),
  ).toMatch(/may not read all/);
});

test("an unlisted call is allowed only locally", () => {
  expect(
    ["/quorate.cib.v1.CibService/New", "/x/y", "/quorate.__proto__/toString"].map(rightOf),
  ).toEqual(["local", "local", "local"]);
});
