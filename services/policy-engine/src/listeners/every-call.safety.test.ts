/**
 * Tests authorization: each kind of caller sends every gRPC call to a test cluster's control port.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Client, Metadata, type ServiceError, credentials } from "@grpc/grpc-js";
import { listedCalls, rightOf } from "@quorate/access";
import { makeUserCertificate, pinOf } from "@quorate/runtime";
import { X509Certificate } from "node:crypto";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  type SingleNodeCluster,
  startSingleNodeCluster,
} from "@quorate/fixtures/single-node-cluster";

const ROLES = ["observer", "operator", "administrator", "revoked"] as const;
const TARGETS = ROLES.map((name) => {
  const role = name === "revoked" ? "administrator" : name;
  return `<acl_target id="${name}1"><role id="${role}"/></acl_target>`;
});
const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
  <crm_config><cluster_property_set id="o"><nvpair id="a" name="enable-acl" value="true"/></cluster_property_set></crm_config>
  <nodes><node id="1" uname="n1"/></nodes><resources/><constraints/><acls>${TARGETS.join("")}</acls>
</configuration><status/></cib>`;

interface Certificate {
  readonly certificate: string;
  readonly key: string;
}

let node: SingleNodeCluster;
let other: SingleNodeCluster;
const callers = new Map<string, Certificate | null>([["stranger", null]]);

function nodeCertificate({ folder }: SingleNodeCluster): Certificate {
  const pem = readFileSync(join(folder, "data", "tls", "node.pem"), "utf8");
  return { certificate: pem, key: pem };
}

beforeAll(async () => {
  node = await startSingleNodeCluster({ cluster: "mine", cib: CIB });
  other = await startSingleNodeCluster({ cluster: "others", cib: CIB });
  const users: [string, unknown][] = [];
  for (const role of ROLES) {
    const own = await makeUserCertificate(role);
    callers.set(role, own);
    const key = pinOf(new X509Certificate(own.certificate).publicKey).toString("hex");
    users.push([`${role}1`, { id: role, certificates: [{ key, addedAt: 0, from: "test" }] }]);
  }
  const put = async (expected: number, all: typeof users): Promise<number> =>
    node.client.putDocument({
      name: "users",
      expected,
      text: JSON.stringify(Object.fromEntries(all)),
      by: "test",
    });
  await put(await put(0, users), users.slice(0, -1));
  callers.set("another cluster's node", nodeCertificate(other));
  callers.set("node", nodeCertificate(node));
});
afterAll(async () => {
  await Promise.all([node.stop(), other.stop()]);
});

function clientWith(own: Certificate | null): Client {
  const ca = readFileSync(join(node.folder, "data", "tls", "ca.pem"));
  const [key, certificate] =
    own === null ? [null, null] : [Buffer.from(own.key), Buffer.from(own.certificate)];
  const check = { checkServerIdentity: () => undefined };
  const options = { "grpc.ssl_target_name_override": "quorate" };
  return new Client(node.controlPort, credentials.createSsl(ca, key, certificate, check), options);
}

/** An authorized caller gets a response, or a validation error for an empty request. */
function outcomeOf(path: string, client: Client, request = Buffer.alloc(0)): Promise<string> {
  const asIs = (bytes: Buffer): Buffer => bytes;
  return new Promise<string>((resolve) => {
    const limit = { deadline: Date.now() + 60_000 };
    const told = (error: ServiceError | null): void => resolve(judge(path, error));
    const call = client.makeServerStreamRequest(path, asIs, asIs, request, new Metadata(), limit);
    call.on("data", () => {
      resolve("allowed");
      call.cancel();
    });
    call.on("error", told).on("end", () => resolve("allowed"));
  });
}

function judge(path: string, error: ServiceError | null): string {
  const [code] = error?.metadata.get("quorate-code") ?? [];
  if (code === "QUORATE_FORBIDDEN") return "refused";
  // Code 12 is UNIMPLEMENTED: the port does not serve this call
  if (code === undefined) {
    return error?.code === 12 ? "refused" : `status ${error?.code}: ${error?.details}`;
  }
  // Calls that are open to anyone need a token, which the empty request lacks
  return rightOf(path) === "anyone" ? "refused" : "allowed";
}

test("each call is allowed only for the expected callers", async () => {
  const rows: string[] = [];
  const clients = [...callers].map(([name, own]) => [name, clientWith(own)] as const);
  for (const path of listedCalls()) {
    const outcomes = await Promise.all(
      clients.map(async ([name, client]) => [name, await outcomeOf(path, client)] as const),
    );
    const odd = outcomes.filter(([, outcome]) => outcome !== "allowed" && outcome !== "refused");
    expect(odd, path).toEqual([]);
    const allowed = outcomes.filter(([, outcome]) => outcome === "allowed").map(([name]) => name);
    rows.push(`${path.replace(/^.*\.(\w+)\//, "$1 ")}: ${allowed.join(", ") || "-"}`);
  }
  for (const [, client] of clients) client.close();
  expect(rows.join("\n")).toMatchInlineSnapshot(`
    "CibService Query: observer, operator, administrator, node
    CibService Apply: observer, operator, administrator, node
    CibService Check: observer, operator, administrator, node
    CibService Verify: observer, operator, administrator, node
    HistoryService ListVersions: observer, operator, administrator, node
    HistoryService GetVersion: observer, operator, administrator, node
    HistoryService DiffVersions: observer, operator, administrator, node
    HistoryService Revert: observer, operator, administrator, node
    EventService Follow: observer, operator, administrator, node
    EventService ListEvents: observer, operator, administrator, node
    EventService CommitCursor: administrator, node
    EventService Cursors: observer, operator, administrator, node
    PolicyService Status: observer, operator, administrator, node
    PolicyService Why: observer, operator, administrator, node
    PolicyService FenceNode: administrator, node
    PolicyService ConfirmFence: administrator, node
    PolicyService FenceHistory: observer, operator, administrator, node
    PolicyService RehearseFencing: administrator, node
    PolicyService Cleanup: operator, administrator, node
    PolicyService ConfirmStopped: administrator, node
    PolicyService AcceptDisk: administrator, node
    PolicyService SetAttribute: administrator, node
    PolicyService RaiseAlarm: administrator, node
    PolicyService ChangeNode: administrator, node
    PolicyService FinishUpgrade: administrator, node
    PolicyService ListDecisions: observer, operator, administrator, node
    PolicyService GetDecision: observer, operator, administrator, node
    InspectService WatchStatus: observer, operator, administrator, node
    InspectService Readiness: observer, operator, administrator, node
    InspectService Budget: observer, operator, administrator, node
    InspectService Simulate: observer, operator, administrator, node
    InspectService Explain: observer, operator, administrator, node
    InspectService ListAgents: observer, operator, administrator, node
    InspectService DescribeAgent: observer, operator, administrator, node
    InspectService ResourceLog: observer, operator, administrator, node
    InspectService DcWork: observer, operator, administrator, node
    InspectService Replication: observer, operator, administrator, node
    InspectService Databases: observer, operator, administrator, node
    UserService WhoAmI: observer, operator, administrator, node
    UserService ListUsers: observer, operator, administrator, node
    UserService PutUser: administrator, node
    UserService RemoveUser: administrator, node
    OperateService MoveResource: observer, operator, administrator, node
    OperateService ClearMoves: observer, operator, administrator, node
    OperateService EnableResource: observer, operator, administrator, node
    OperateService StandbyNode: observer, operator, administrator, node
    OperateService SetMaintenance: observer, operator, administrator, node
    OperateService CreateResource: observer, operator, administrator, node
    OperateService UpdateResource: observer, operator, administrator, node
    ActionService PreviewAction: observer, operator, administrator, node
    ActionService ApplyAction: observer, operator, administrator, node
    ActionService Perform: observer, operator, administrator, node
    ActionService ApplyConfiguration: administrator, node
    RollingService PlanRun: observer, operator, administrator, node
    RollingService StartRun: operator, administrator, node
    RollingService GetRun: observer, operator, administrator, node
    RollingService ControlRun: operator, administrator, node
    RollingService StartDatabaseRun: administrator, node
    RollingService InspectDatabase: administrator, node
    DrillService GetDrills: observer, operator, administrator, node
    DrillService ClearQuarantine: administrator, node
    SecretService SetSecret: administrator, node
    SecretService ListSecrets: administrator, node
    SecretService RemoveSecret: administrator, node
    SecretService ExportSecrets: administrator, node
    SessionService CreateTicket: observer, operator, administrator, node
    SessionService OpenSession: -
    SessionService CloseSessions: observer, operator, administrator, node
    DocumentService GetDocument: observer, operator, administrator, node
    DocumentService PutDocument: administrator, node
    FileService PushFile: administrator, node
    FileService ShareFile: administrator, node
    FileService ListFiles: observer, operator, administrator, node
    FileService ReadFile: administrator, node
    FileService RestoreFile: administrator, node
    FileService ForgetFile: administrator, node
    NotifyService ListRecipients: observer, operator, administrator, node
    NotifyService TestRecipient: operator, administrator, node
    NotifyService ListDeadLetters: observer, operator, administrator, node
    NotifyService TakeDeadLetters: operator, administrator, node
    NotifyService SilenceRecipients: operator, administrator, node
    NotifyService EndSilences: operator, administrator, node
    LoginService AskOwner: -
    LoginService ProveOwner: -
    LoginService Login: -
    LoginService Invite: administrator, node
    JoinService Describe: -
    JoinService Inspect: -
    JoinService Enter: -
    JoinService Admit: -
    KeyService RotateKeys: -
    PreflightService Preflight: administrator, node
    PreflightService FindDevices: observer, operator, administrator, node
    PreflightService PlanDiskAcceptance: administrator, node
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
}, 240_000);

test("only administrators control a database run, and nobody reads its job", async () => {
  const step = { node: "n1", action: "no-such-action", text: "trying", resumeFrom: 0 };
  const steps = [{ ...step, stopsCopy: false, timeoutMs: 60_000 }];
  const work = { database: "shop", verb: "create", job: "private", needs: [], steps, undo: [] };
  const started = await node.client.startDatabaseRun({ work, by: "test" });
  expect(started.work).toMatchObject({ job: "", steps });
  const run = () => node.client.getRun();
  const halt = { state: "halted", reason: expect.stringContaining("trying failed on n1: ") };
  await expect.poll(run, { timeout: 60_000 }).toMatchObject({ ...halt, work: { job: "" } });
  const control = async (role: string, order: string): Promise<string> => {
    const client = clientWith(callers.get(role)!);
    const request = Buffer.from([0x0a, order.length, ...Buffer.from(order)]);
    const path = "/quorate.policy.v1.RollingService/ControlRun";
    return outcomeOf(path, client, request).finally(() => client.close());
  };
  for (const order of ["resume", "abort"]) expect(await control("operator", order)).toBe("refused");
  expect(await control("administrator", "abort")).toBe("allowed");
  await expect.poll(run, { timeout: 60_000 }).toMatchObject({ state: "aborted" });
}, 240_000);
