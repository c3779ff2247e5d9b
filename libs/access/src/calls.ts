/**
 * The right that each gRPC call needs. Pure; a test compares the table with the contracts in
 * proto/.
 */

export type CallRight =
  /** None: the handler asks for a token, or for a proof. */
  | "anyone"
  /** Some right in the CIB; the answer holds what the user may read. */
  | "readCib"
  /** The change must stay within what the user may write. */
  | "changeCib"
  /** To read all nodes, all resources and the status. */
  | "observe"
  /** To write the history of the resource. */
  | "cleanUp"
  /** To write the transient attribute of the node. */
  | "setAttribute"
  /** To put the whole cluster in maintenance: so much as that changes who is notified of what. */
  | "operate"
  /** To write everything. */
  | "administer"
  /** For the services and the administrators of the node itself: its main socket. */
  | "local";

const CALLS: Readonly<Record<string, Readonly<Record<string, CallRight>>>> = {
  "cib.v1.CibService": { Query: "readCib", Apply: "changeCib", Verify: "readCib" },
  "events.v1.EventService": { Follow: "observe", CommitCursor: "administer", Cursors: "observe" },
  "policy.v1.PolicyService": {
    Status: "observe",
    Why: "observe",
    FenceNode: "administer",
    ConfirmFence: "administer",
    FenceHistory: "observe",
    RehearseFencing: "administer",
    Cleanup: "cleanUp",
    SetAttribute: "setAttribute",
    RaiseAlarm: "administer",
    ChangeNode: "administer",
    FinishUpgrade: "administer",
    ListDecisions: "observe",
    GetDecision: "administer", // with the passwords of that time
  },
  "policy.v1.OperateService": {
    MoveResource: "changeCib",
    ClearMoves: "changeCib",
    EnableResource: "changeCib",
    StandbyNode: "changeCib",
  },
  "policy.v1.DocumentService": { GetDocument: "observe", PutDocument: "administer" },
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
  "policy.v1.PreflightService": { Preflight: "administer" },
  "policy.v1.RecoveryService": { PlanRecovery: "local", Recover: "local" },
  "policy.v1.WatchdogService": { MayLive: "local" },
  "membership.v1.MembershipService": {
    Watch: "local",
    ReportProgress: "local",
    Seed: "local",
    Leave: "local",
  },
  "executor.v1.ExecutorService": { Submit: "local", WatchResults: "local" },
  "fencing.v1.FencingGatewayService": { Fence: "local" },
  "notifier.v1.NotifierService": { Status: "local" },
};

/**
 * `path`: of the call, such as `/quorate.cib.v1.CibService/Query`. One that is not listed is for
 * nobody from outside.
 */
export function rightOf(path: string): CallRight {
  const [, service = "", method = ""] = /^\/quorate\.([\w.]+)\/(\w+)$/.exec(path) ?? [];
  const calls = Object.hasOwn(CALLS, service) ? CALLS[service] : undefined;
  return calls !== undefined && Object.hasOwn(calls, method) ? calls[method]! : "local";
}

/** All of them, as paths. */
export function listedCalls(): readonly string[] {
  return Object.entries(CALLS).flatMap(([service, calls]) =>
    Object.keys(calls).map((method) => `/quorate.${service}/${method}`),
  );
}
