/**
 * The right that each gRPC call needs. Pure; a test compares the table with the files in proto/.
 */

export type CallRight =
  /** No right is needed. The handler itself checks a token or another credential. */
  | "anyone"
  /** Needs any permission in the CIB. The response contains only what the user may read. */
  | "readCib"
  /**
   * Needs read access to the whole CIB, without any deny rule. Used for responses that cannot be
   * filtered by element. Secrets are masked.
   */
  | "readAll"
  /** Needs write access to everything that the call changes. */
  | "changeCib"
  /** Needs read access to all nodes, all resources and the status. */
  | "observe"
  /** Needs write access to the resource's operation history. */
  | "cleanUp"
  /** Needs write access to the node's transient attribute. */
  | "setAttribute"
  /**
   * Needs the operator role, which is recognized by write access to `maintenance-mode`. Used for
   * calls that affect notifications, and for rolling reboots.
   */
  | "operate"
  /** Needs write access to everything. */
  | "administer"
  /** Like `administer`, but not from the web console. Used for responses that cannot be masked. */
  | "readSecrets"
  /**
   * Allowed only through the node's main socket, which the node's services and administrators use.
   */
  | "local";

const CALLS: Readonly<Record<string, Readonly<Record<string, CallRight>>>> = {
  "cib.v1.CibService": {
    Query: "readCib",
    Apply: "changeCib",
    Check: "readCib",
    Verify: "readCib",
  },
  "cib.v1.HistoryService": {
    ListVersions: "readAll",
    GetVersion: "readAll",
    DiffVersions: "readAll",
    Revert: "readAll", // the change itself is checked like any other
  },
  "events.v1.EventService": {
    Follow: "observe",
    ListEvents: "observe",
    CommitCursor: "administer",
    Cursors: "observe",
  },
  "policy.v1.PolicyService": {
    Status: "observe",
    Why: "observe",
    FenceNode: "administer",
    ConfirmFence: "administer",
    FenceHistory: "observe",
    RehearseFencing: "administer",
    Cleanup: "cleanUp",
    ConfirmStopped: "administer",
    AcceptDisk: "administer",
    SetAttribute: "setAttribute",
    RaiseAlarm: "administer",
    ChangeNode: "administer",
    FinishUpgrade: "administer",
    ListDecisions: "observe",
    GetDecision: "readAll",
  },
  "policy.v1.InspectService": {
    WatchStatus: "observe",
    Readiness: "readAll",
    Budget: "readAll",
    Simulate: "readAll",
    Explain: "readAll",
    ListAgents: "readCib",
    DescribeAgent: "readCib",
    ResourceLog: "readAll",
    DcWork: "readAll",
    Replication: "observe",
    Databases: "observe",
  },
  "policy.v1.UserService": {
    WhoAmI: "readCib",
    ListUsers: "readAll",
    PutUser: "administer",
    RemoveUser: "administer",
  },
  "policy.v1.OperateService": {
    MoveResource: "changeCib",
    ClearMoves: "changeCib",
    EnableResource: "changeCib",
    StandbyNode: "changeCib",
    SetMaintenance: "changeCib",
    CreateResource: "readAll", // the change itself is checked like any other
    UpdateResource: "readAll",
  },
  // The action itself is checked like the call that would perform it directly
  "policy.v1.ActionService": {
    PreviewAction: "readAll",
    ApplyAction: "readAll",
    Perform: "changeCib",
    ApplyConfiguration: "administer",
  },
  // Only administrators may start or resume a drill, or control a database run. The handler checks
  "policy.v1.RollingService": {
    PlanRun: "readAll",
    StartRun: "operate",
    GetRun: "observe",
    ControlRun: "operate",
    StartDatabaseRun: "administer",
    InspectDatabase: "readSecrets",
  },
  "policy.v1.DrillService": { GetDrills: "readAll", ClearQuarantine: "administer" },
  "policy.v1.SecretService": {
    SetSecret: "administer",
    ListSecrets: "administer",
    RemoveSecret: "administer",
    ExportSecrets: "readSecrets",
  },
  "policy.v1.SessionService": {
    CreateTicket: "observe",
    OpenSession: "anyone",
    CloseSessions: "readCib",
  },
  "policy.v1.DocumentService": { GetDocument: "observe", PutDocument: "administer" },
  "policy.v1.FileService": {
    PushFile: "administer",
    ShareFile: "administer",
    ListFiles: "observe",
    ReadFile: "readSecrets",
    RestoreFile: "administer",
    ForgetFile: "administer",
  },
  "policy.v1.NotifyService": {
    ListRecipients: "observe",
    TestRecipient: "operate",
    ListDeadLetters: "observe",
    TakeDeadLetters: "operate",
    SilenceRecipients: "operate",
    EndSilences: "operate",
  },
  "policy.v1.LoginService": {
    AskOwner: "anyone",
    ProveOwner: "anyone",
    Login: "anyone",
    Invite: "administer",
  },
  "policy.v1.JoinService": {
    Describe: "anyone",
    Inspect: "anyone",
    Enter: "anyone",
    Admit: "anyone",
  },
  "policy.v1.KeyService": { RotateKeys: "local" },
  "policy.v1.PreflightService": {
    Preflight: "administer",
    FindDevices: "readAll",
    PlanDiskAcceptance: "administer",
  },
  "policy.v1.RecoveryService": { PlanRecovery: "local", Recover: "local" },
  "policy.v1.AlarmService": { PollAlarms: "local" },
  "policy.v1.WatchdogService": { MayLive: "local" },
  "membership.v1.MembershipService": {
    Watch: "local",
    ReportProgress: "local",
    Seed: "local",
    Leave: "local",
  },
  "executor.v1.ExecutorService": {
    Submit: "local",
    WatchResults: "local",
    WatchAppearances: "local",
    ListOperations: "local",
  },
  "fencing.v1.FencingGatewayService": { Fence: "local" },
  "notifier.v1.NotifierService": { Status: "local" },
};

/** gRPC's own services for health checks and reflection. */
const STANDARD_CALL =
  /^\/grpc\.(?:health\.v1\.Health|reflection\.v1(?:alpha)?\.ServerReflection)\//;

/**
 * Returns the right needed for a call path such as `/quorate.cib.v1.CibService/Query`. Unlisted
 * calls are "local".
 */
export function rightOf(path: string): CallRight {
  if (STANDARD_CALL.test(path)) return "readCib";
  const [, service = "", method = ""] = /^\/quorate\.([\w.]+)\/(\w+)$/.exec(path) ?? [];
  const calls = Object.hasOwn(CALLS, service) ? CALLS[service] : undefined;
  return calls !== undefined && Object.hasOwn(calls, method) ? calls[method]! : "local";
}

/** Returns the paths of all calls in the table. */
export function listedCalls(): readonly string[] {
  return Object.entries(CALLS).flatMap(([service, calls]) =>
    Object.keys(calls).map((method) => `/quorate.${service}/${method}`),
  );
}
