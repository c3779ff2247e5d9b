/**
 * A client for controlling a cluster from the CLI, consoles and scripts. It connects to one
 * policy-engine on the first call, and reconnects after a connection loss. Every call has a
 * timeout. A failed call rejects with a QuorateError that has either the server's error code,
 * QUORATE_TIMEOUT or QUORATE_DISCONNECTED. After QUORATE_TIMEOUT, QUORATE_DISCONNECTED or
 * QUORATE_NO_QUORUM, a requested change may or may not have been applied.
 */
import type { ClusterEvent, EventSeverity, Issue, NodeName, ResourceId } from "@quorate/core";
import { type RpcClientConstructor, createRpcClient, unaryCall } from "@quorate/runtime/rpc";
import {
  ActionServiceClient,
  RollingServiceClient,
  CibServiceClient,
  DocumentServiceClient,
  DrillServiceClient,
  FileServiceClient,
  EventServiceClient,
  HistoryServiceClient,
  InspectServiceClient,
  KeyServiceClient,
  type KeyProgress,
  LoginServiceClient,
  NotifyServiceClient,
  OperateServiceClient,
  PolicyServiceClient,
  type PreflightReport,
  PreflightServiceClient,
  RecoveryServiceClient,
  SecretServiceClient,
  SessionServiceClient,
  UserServiceClient,
  cibOperationToProto,
  cibSectionToProto,
  cibVersionFromProto,
  clusterStatusFromProto,
  decisionRecordFromProto,
  eventSeverityToProto,
  fenceActionFromProto,
  fenceActionToProto,
  fenceOutcomeFromProto,
  fenceRecordFromProto,
  issueFromProto,
  keyProgressFromProto,
  preflightReportFromProto,
  type BootSubject,
  type DeviceReport,
  type DiskAcceptance,
  bootSubjectToProto,
  deviceReportFromProto,
  type CibOperation,
  type CibSection,
  type CibVersion,
  type ClusterStatus,
  type FenceAction,
  type FenceOutcome,
  type FenceRecord,
  type KeptDecision,
  memberChangeToProto,
} from "@quorate/wire";
import { type ActionCalls, actionCalls } from "./action-calls.ts";
import { type RollingCalls, rollingCalls } from "./rolling-calls.ts";
import {
  type CallLimits,
  DEFAULT_LIMITS_MS,
  analysisLimitMs,
  changeLimitMs,
} from "./call-limits.ts";
import { type DocumentCalls, documentCalls } from "./document-calls.ts";
import { type DrillCalls, drillCalls } from "./drill-calls.ts";
import { type FileCalls, fileCalls } from "./file-calls.ts";
import { type HistoryCalls, historyCalls } from "./history-calls.ts";
import { type InspectCalls, inspectCalls } from "./inspect-calls.ts";
import { type EventPage, type ListEventsRequest, listEvents } from "./list-events.ts";
import { type LoginCalls, loginCalls } from "./login-calls.ts";
import { type NotifyCalls, notifyCalls } from "./notify-calls.ts";
import { type OperateCalls, operateCalls } from "./resource-and-node-calls.ts";
import { type SecretCalls, secretCalls } from "./secret-calls.ts";
import { type SessionCalls, sessionCalls } from "./session-calls.ts";
import { type UserCalls, userCalls } from "./user-calls.ts";
import { type WatchOptions, watchStatus } from "./watch-status.ts";
import { followEvents, type EventStream, type FollowOptions } from "./follow-events.ts";
import { followRemoteEvents } from "./remote-events.ts";

export interface ClientOptions {
  /** "unix:/run/quorate/policy-engine.sock" or "host:port". */
  readonly address: string;
  /** Contents of PEM files for mutual TLS, for TCP addresses only. If absent, plaintext is used. */
  readonly tls?: ClientCertificates;
  /**
   * Supplies a proof of the caller's identity, which is sent with every call. Needed on the Unix
   * socket that all local users may open.
   */
  readonly proof?: ClientProof;
  /** Time limits in ms; see DEFAULT_LIMITS_MS. */
  readonly limitsMs?: Partial<CallLimits>;
}

/**
 * Duplicates a type of @quorate/runtime, so that users of this package need not depend on
 * @quorate/runtime.
 */
export interface ClientCertificates {
  readonly ca: Uint8Array;
  /** The client certificate. Requires `key`. */
  readonly certificate?: Uint8Array;
  readonly key?: Uint8Array;
  /**
   * If true, the host name in the server's certificate is not checked. That is safe if the CA signs
   * certificates for one cluster only.
   */
  readonly isAnyName?: boolean;
}

/** Supplies the caller's proof of identity. */
export interface ClientProof {
  /** Returns the proof of identity. Called before each request. */
  get(): Promise<string>;
  /** Called when the server rejects the proof, for example after a restart. */
  forget(): void;
}

export interface FenceRequest {
  readonly node: NodeName;
  readonly action: FenceAction;
  readonly by: string;
  /**
   * If true, the call does nothing when the node has already been fenced and has not rejoined. By
   * default that case is an error.
   */
  readonly unlessFenced?: boolean;
}

/** The result of a fence request. `action` is the fence action that was performed, if any. */
export interface FenceAnswer {
  readonly outcome: FenceOutcome;
  readonly detail: string;
  readonly action?: FenceAction;
}

/** The result of checking, without switching power, that a device can fence a node. */
export interface FencingProof {
  readonly node: NodeName;
  /** Null if no device covers the node. */
  readonly device: string | null;
  /** The node that queried the device, or null if no node could. */
  readonly gateway: NodeName | null;
  readonly isProven: boolean;
  readonly detail: string;
}

/** The changes of one command: CIB operations in order, and calls that change the status. */
export interface ChangeCheck {
  readonly operations: readonly CibOperation[];
  readonly calls: readonly {
    readonly method: "Cleanup" | "FenceNode" | "SetAttribute";
    readonly resource?: ResourceId;
    readonly node?: NodeName | null;
    readonly name?: string;
    readonly value?: string | null;
  }[];
}

export interface QuorateClient
  extends
    ActionCalls,
    RollingCalls,
    DrillCalls,
    SecretCalls,
    SessionCalls,
    DocumentCalls,
    FileCalls,
    HistoryCalls,
    InspectCalls,
    UserCalls,
    LoginCalls,
    NotifyCalls,
    OperateCalls {
  status(): Promise<ClusterStatus>;
  watchStatus(options: WatchOptions): EventStream;
  /**
   * Explains why a resource runs where it does, or does not run. Returns lines of text, with the
   * most direct cause first, and the same explanation as JSON if available.
   */
  why(request: {
    resource: ResourceId;
    node?: NodeName;
  }): Promise<{ lines: readonly string[]; json: string | null }>;
  /**
   * Reads the node's local copy of the CIB. With `latest`, the result includes every change that
   * any node acknowledged before the call, and the call fails without quorum. `withFacts` is
   * for the dry runs of the `quorate` command.
   */
  cibQuery(
    section?: CibSection,
    options?: { readonly latest?: boolean; readonly withFacts?: boolean },
  ): Promise<{
    xml: string;
    version: CibVersion;
    dc: NodeName | null;
    haveQuorum: boolean;
    /** Present if the caller's role hides some elements of the CIB. */
    partial?: true;
  }>;
  /**
   * Applies a change to the CIB. `by` names the requester in the log and in events. Unless `exact`
   * is set, a replacement keeps the protected properties that it lacks, with a warning.
   */
  cibApply(
    operation: CibOperation,
    by: string,
    options?: { readonly exact?: boolean },
  ): Promise<{ version: CibVersion; warnings?: readonly string[] }>;
  /** Fails as these changes would fail for the caller's role, and changes nothing. */
  cibCheck(request: ChangeCheck): Promise<void>;
  cibVerify(xml: string): Promise<readonly Issue[]>;
  /**
   * Fences a node and waits for the outcome. If fencing fails, the promise still resolves, with the
   * failure as its outcome.
   */
  fenceNode(request: FenceRequest): Promise<FenceAnswer>;
  confirmFence(request: { node: NodeName; by: string }): Promise<void>;
  /** Confirms that a resource is stopped on a node, so that it may start elsewhere. */
  confirmStopped(request: { resource: string; node: NodeName; by: string }): Promise<void>;
  /** Asks the nodes about the disks of a resource, and says what accepting them would override. */
  planDiskAcceptance(resource: ResourceId): Promise<DiskAcceptance>;
  /** Accepts a disk for a file system, and clears its failures. An empty `uuid` accepts any. */
  acceptDisk(request: { resource: ResourceId; uuid: string; by: string }): Promise<void>;
  /**
   * Adds, removes or replaces a cluster member, and resolves when the change is committed. A new
   * node votes only after it has caught up with the Raft log.
   */
  changeNode(request: {
    change: "add" | "remove" | "replace";
    node: NodeName;
    by: string;
  }): Promise<void>;
  /**
   * Finishes an upgrade and returns the new feature level. Afterwards, nodes can no longer be
   * downgraded.
   */
  finishUpgrade(request: { by: string }): Promise<number>;
  /**
   * Reports what `recover` would do on this node, or why it would be refused. Available only over
   * the Unix socket.
   */
  planRecovery(): Promise<RecoveryPlan>;
  /**
   * Creates a new cluster from this node's stored data, after the majority was lost. `cluster` must
   * be the cluster's name, as a confirmation.
   */
  recover(request: { cluster: string; by: string }): Promise<void>;
  /**
   * Advances a rotation of the cluster key; call it repeatedly until all nodes are done. With
   * `begin`, starts a rotation unless a rotation is already in progress. Available only over the
   * Unix socket.
   */
  rotateKeys(request: { begin: boolean; by: string }): Promise<readonly KeyProgress[]>;
  /** Runs the preflight checks on all nodes, which takes up to a minute, or tests one link. */
  preflight(request?: { link?: string }): Promise<PreflightReport>;
  /** Asks the nodes which block devices they lack, and which resources they start at boot. */
  findDevices(
    names: readonly string[],
    resources?: readonly BootSubject[],
  ): Promise<readonly DeviceReport[]>;
  /**
   * Tests fencing by reading every node's power status through all fence devices, or only through
   * `device`. No node is powered off or on.
   */
  rehearseFencing(request?: { device?: string | null }): Promise<readonly FencingProof[]>;
  /** Returns past fence operations, newest first. */
  fenceHistory(request?: { node?: NodeName }): Promise<readonly FenceRecord[]>;
  /** Clears a resource's failures on `node`, or on all nodes if `node` is absent. */
  cleanup(request: { resource: ResourceId; node?: NodeName; by: string }): Promise<void>;
  /**
   * Sets a node attribute. A null `value` removes the attribute. Fails with QUORATE_CIB_STALE if
   * `expectedScore` is given and the current value is another score.
   */
  setAttribute(request: {
    node: NodeName;
    name: string;
    value: string | null;
    expectedScore?: number;
  }): Promise<void>;
  raiseAlarm(alarm: Alarm): Promise<void>;
  /**
   * Lists the scheduler decisions that this node made as DC, newest first. Without `limit`, lists
   * all.
   */
  listDecisions(request?: {
    limit?: number;
  }): Promise<{ decisions: readonly KeptDecision[]; node: NodeName; dc: NodeName | null }>;
  /**
   * Returns one scheduler decision. `document` is the zlib-compressed JSON `{ cib, outline }`: the
   * input CIB and a summary of the result. Only administrators see secrets.
   */
  getDecision(id: number): Promise<{ decision: KeptDecision; document: Uint8Array }>;
  /** Returns a page of the retained events, newest first. */
  listEvents(request?: ListEventsRequest): Promise<EventPage>;
  followEvents(options: FollowOptions): EventStream;
  /** Ends all streams. Calls in progress fail with QUORATE_DISCONNECTED. */
  close(): void;
}

/** Describes what `recover` would do. See docs/recovery.md, "The majority is lost". */
export interface RecoveryPlan {
  readonly cluster: string;
  readonly node: NodeName;
  /** The reason why recovery is not possible now, or null if it is. */
  readonly refused: string | null;
  /**
   * The nodes that the recovery removes as voters. They count as lost until they are known to be
   * powered off.
   */
  readonly cutOff: readonly NodeName[];
  /** Time of the node's newest data, in ms since the Unix epoch, or 0 if it has none. */
  readonly newestMs: number;
}

/** An event that a user or script raises, as opposed to an event that the cluster emits itself. */
export interface Alarm {
  readonly type: string;
  readonly severity: EventSeverity;
  readonly node?: NodeName;
  readonly resource?: ResourceId;
  readonly message: string;
  readonly data: ClusterEvent["data"];
}

export function connectClient(options: ClientOptions): QuorateClient {
  const limits = { ...DEFAULT_LIMITS_MS, ...options.limitsMs };
  const { address, tls, proof } = options;
  const opened: { close(): void }[] = [];
  const open = <C extends { close(): void }>(Client: RpcClientConstructor<C>): C => {
    const client = createRpcClient(Client, address, tls, proof);
    opened.push(client);
    return client;
  };
  const preflight = open(PreflightServiceClient);
  const events = open(EventServiceClient);
  const inspect = open(InspectServiceClient);
  const streams = new Set<EventStream>();
  const track = (stream: EventStream): EventStream => {
    streams.add(stream);
    void stream.ended.then(() => streams.delete(stream));
    return stream;
  };
  return {
    ...policyCalls(open(PolicyServiceClient), limits),
    ...cibCalls(open(CibServiceClient), limits),
    ...recoveryCalls(open(RecoveryServiceClient), limits),
    ...keyCalls(open(KeyServiceClient), limits),
    ...documentCalls(open(DocumentServiceClient), limits),
    ...fileCalls(open(FileServiceClient), limits),
    ...historyCalls(open(HistoryServiceClient), limits),
    ...inspectCalls(inspect, limits),
    ...userCalls(open(UserServiceClient), limits),
    ...actionCalls(open(ActionServiceClient), limits),
    ...rollingCalls(open(RollingServiceClient), limits),
    ...drillCalls(open(DrillServiceClient), limits),
    ...secretCalls(open(SecretServiceClient), limits),
    ...sessionCalls(open(SessionServiceClient), limits),
    ...loginCalls(open(LoginServiceClient), limits),
    ...notifyCalls(open(NotifyServiceClient), limits),
    ...operateCalls(open(OperateServiceClient), limits),
    async preflight(request = {}) {
      return preflightReportFromProto(
        await unaryCall(preflight, "preflight", request, limits.fence),
      );
    },
    async findDevices(names, resources = []) {
      const request = { names: [...names], resources: resources.map(bootSubjectToProto) };
      const { reports } = await unaryCall(preflight, "findDevices", request, limits.change);
      return reports.map(deviceReportFromProto);
    },
    planDiskAcceptance: (resource) =>
      unaryCall(preflight, "planDiskAcceptance", { resource }, analysisLimitMs(limits)),
    listEvents: (request = {}) => listEvents(events, limits, request),
    followEvents: (follow) =>
      track(
        follow.live && !address.startsWith("unix:") && proof === undefined
          ? followRemoteEvents({ address, tls }, follow)
          : followEvents((request) => events.follow(request), follow),
      ),
    watchStatus: (watch) => track(watchStatus(inspect, watch)),
    close() {
      for (const stream of streams) stream.close();
      for (const client of opened) client.close();
    },
  };
}

type RecoveryCalls = Pick<QuorateClient, "planRecovery" | "recover">;
type PolicyCalls = Pick<
  QuorateClient,
  | "status"
  | "why"
  | "fenceNode"
  | "changeNode"
  | "finishUpgrade"
  | "confirmFence"
  | "confirmStopped"
  | "acceptDisk"
  | "rehearseFencing"
  | "fenceHistory"
  | "cleanup"
  | "setAttribute"
  | "raiseAlarm"
  | "listDecisions"
  | "getDecision"
>;

function policyCalls(client: PolicyServiceClient, limits: CallLimits): PolicyCalls {
  return {
    async status() {
      return clusterStatusFromProto((await unaryCall(client, "status", {}, limits.read)).status);
    },
    async why({ resource, node = null }) {
      const { lines, json } = await unaryCall(client, "why", { resource, node }, limits.read);
      return { lines, json: json ?? null };
    },
    async fenceNode({ node, action, by, unlessFenced = null }) {
      const request = { node, action: fenceActionToProto(action), by, unlessFenced };
      const answer = await unaryCall(client, "fenceNode", request, limits.fence);
      const result = { outcome: fenceOutcomeFromProto(answer.outcome), detail: answer.detail };
      const { action: done } = answer;
      if (done === undefined || done === null) return result;
      return { ...result, action: fenceActionFromProto(done) };
    },
    async changeNode({ change, node, by }) {
      await unaryCall(
        client,
        "changeNode",
        { change: memberChangeToProto(change), node, by },
        limits.change,
      );
    },
    async finishUpgrade({ by }) {
      return (await unaryCall(client, "finishUpgrade", { by }, limits.change)).featureLevel;
    },
    async confirmFence({ node, by }) {
      await unaryCall(client, "confirmFence", { node, by }, limits.change);
    },
    async confirmStopped({ resource, node, by }) {
      await unaryCall(client, "confirmStopped", { resource, node, by }, limits.change);
    },
    async acceptDisk({ resource, uuid, by }) {
      await unaryCall(client, "acceptDisk", { resource, uuid, by }, limits.change);
    },
    async rehearseFencing({ device = null } = {}) {
      const { proofs } = await unaryCall(client, "rehearseFencing", { device }, limits.fence);
      return proofs.map(({ device: id, gateway, ...proof }) => ({
        ...proof,
        device: id ?? null,
        gateway: gateway ?? null,
      }));
    },
    async fenceHistory({ node = null } = {}) {
      return (await unaryCall(client, "fenceHistory", { node }, limits.read)).records.map(
        fenceRecordFromProto,
      );
    },
    async cleanup({ resource, node = null, by }) {
      await unaryCall(client, "cleanup", { resource, node, by }, limits.change);
    },
    async setAttribute({ node, name, value, expectedScore }) {
      await unaryCall(client, "setAttribute", { node, name, value, expectedScore }, limits.change);
    },
    async raiseAlarm({ type, severity, node = null, resource = null, message, data }) {
      const request = {
        type,
        severity: eventSeverityToProto(severity),
        node,
        resource,
        message,
        data: new Map(Object.entries(data)),
      };
      await unaryCall(client, "raiseAlarm", request, limits.change);
    },
    async listDecisions({ limit = 0 } = {}) {
      const { decisions, node, dc } = await unaryCall(
        client,
        "listDecisions",
        { limit },
        limits.read,
      );
      return { decisions: decisions.map(decisionRecordFromProto), node, dc: dc ?? null };
    },
    async getDecision(id) {
      const { decision, document } = await unaryCall(client, "getDecision", { id }, limits.read);
      return { decision: decisionRecordFromProto(decision), document };
    },
  };
}

function recoveryCalls(client: RecoveryServiceClient, limits: CallLimits): RecoveryCalls {
  return {
    async planRecovery() {
      const plan = await unaryCall(client, "planRecovery", {}, limits.read);
      return { ...plan, refused: plan.refused ?? null };
    },
    async recover(request) {
      await unaryCall(client, "recover", request, limits.change);
    },
  };
}

function keyCalls(client: KeyServiceClient, limits: CallLimits): Pick<QuorateClient, "rotateKeys"> {
  return {
    async rotateKeys(request) {
      const { keys } = await unaryCall(client, "rotateKeys", request, limits.change);
      return keys.map(keyProgressFromProto);
    },
  };
}

function cibCalls(
  client: CibServiceClient,
  limits: CallLimits,
): Pick<QuorateClient, "cibQuery" | "cibApply" | "cibCheck" | "cibVerify"> {
  return {
    async cibQuery(section = "all", { latest = false, withFacts = false } = {}) {
      const request = {
        section: cibSectionToProto(section),
        latest,
        ...(withFacts && { withFacts }),
      };
      const limit = latest ? limits.change : limits.read;
      const { xml, version, dc, haveQuorum, partial } = await unaryCall(
        client,
        "query",
        request,
        limit,
        "cibQuery",
      );
      const answer = { xml, version: cibVersionFromProto(version), dc: dc ?? null, haveQuorum };
      return partial === true ? { ...answer, partial } : answer;
    },
    async cibApply(operation, by, { exact = false } = {}) {
      const request = { operation: cibOperationToProto(operation), by, ...(exact && { exact }) };
      const limitMs = changeLimitMs(limits, [operation]);
      const { version, warnings } = await unaryCall(client, "apply", request, limitMs, "cibApply");
      return { version: cibVersionFromProto(version), ...(warnings.length > 0 && { warnings }) };
    },
    async cibCheck({ operations, calls }) {
      const request = { operations: operations.map(cibOperationToProto), calls: [...calls] };
      await unaryCall(client, "check", request, changeLimitMs(limits, operations), "cibCheck");
    },
    async cibVerify(xml) {
      return (await unaryCall(client, "verify", { xml }, limits.read, "cibVerify")).issues.map(
        issueFromProto,
      );
    },
  };
}
