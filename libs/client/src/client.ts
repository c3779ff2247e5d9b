/**
 * Control of a cluster from outside its services: the CLI, consoles, scripts. One connection to one
 * policy-engine; dialled at the first call and again after a loss. Every call has a time limit and
 * fails with a QuorateError: the server's code, or QUORATE_TIMEOUT / QUORATE_DISCONNECTED. After
 * these, and after QUORATE_NO_QUORUM, the outcome of a change is unknown.
 */
import type { ClusterEvent, EventSeverity, Issue, NodeName, ResourceId } from "@quorate/core";
import { type RpcClientConstructor, createRpcClient, unaryCall } from "@quorate/runtime/rpc";
import {
  CibServiceClient,
  DocumentServiceClient,
  EventServiceClient,
  KeyServiceClient,
  type KeyProgress,
  LoginServiceClient,
  NotifyServiceClient,
  OperateServiceClient,
  PolicyServiceClient,
  type PreflightReport,
  PreflightServiceClient,
  RecoveryServiceClient,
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
import { type CallLimits, DEFAULT_LIMITS_MS } from "./call-limits.ts";
import { type DocumentCalls, documentCalls } from "./document-calls.ts";
import { type LoginCalls, loginCalls } from "./login-calls.ts";
import { type NotifyCalls, notifyCalls } from "./notify-calls.ts";
import { type OperateCalls, operateCalls } from "./operate-calls.ts";
import { followEvents, type EventStream, type FollowOptions } from "./follow-events.ts";

export interface ClientOptions {
  /** "unix:/run/quorate/policy-engine.sock" or "host:port". */
  readonly address: string;
  /**
   * PEM files as they are read, for mutual TLS; for TCP addresses only. Without them the connection
   * is plain.
   */
  readonly tls?: ClientCertificates;
  /** Sent with every call, on the socket for all users of a machine. */
  readonly proof?: ClientProof;
  /** Time limits in ms; see DEFAULT_LIMITS_MS. */
  readonly limitsMs?: Partial<CallLimits>;
}

/** The types of programs that know only this package: those of @quorate/runtime are not in it. */
export interface ClientCertificates {
  readonly ca: Uint8Array;
  /** With its key: what this side shows. */
  readonly certificate?: Uint8Array;
  readonly key?: Uint8Array;
  /** The authority signs for one cluster only: whatever name the server has, it belongs there. */
  readonly isAnyName?: boolean;
}

/** Who makes the calls. */
export interface ClientProof {
  /** Asked before each call. */
  get(): Promise<string>;
  /** The server does not know it any more, as after a restart. */
  forget(): void;
}

export interface FenceRequest {
  readonly node: NodeName;
  readonly action: FenceAction;
  readonly by: string;
  /**
   * Leaves a node alone that was fenced and has not joined again since. Default: that is refused.
   */
  readonly unlessFenced?: boolean;
}

/** `action`: what was done; absent when a policy-engine of version 0.1.0 answers. */
export interface FenceAnswer {
  readonly outcome: FenceOutcome;
  readonly detail: string;
  readonly action?: FenceAction;
}

/**
 * Whether one node can be fenced through one device, as far as that can be known without doing it.
 */
export interface FencingProof {
  readonly node: NodeName;
  /** Null: no device can switch the node. */
  readonly device: string | null;
  /** The node that asked the device; null: nobody could. */
  readonly gateway: NodeName | null;
  readonly isProven: boolean;
  readonly detail: string;
}

export interface QuorateClient extends DocumentCalls, LoginCalls, NotifyCalls, OperateCalls {
  status(): Promise<ClusterStatus>;
  /** Text for people, nearest cause first, and the same as JSON when the server gives it. */
  why(request: {
    resource: ResourceId;
    node?: NodeName;
  }): Promise<{ lines: readonly string[]; json: string | null }>;
  /**
   * What the node has now. With `latest` every change that was acknowledged before the call, on
   * whichever node, is in it: without a majority that is an error.
   */
  cibQuery(
    section?: CibSection,
    options?: { readonly latest?: boolean },
  ): Promise<{
    xml: string;
    version: CibVersion;
    dc: NodeName | null;
    haveQuorum: boolean;
    /** Present if the caller's role hides some elements of the CIB. */
    partial?: true;
  }>;
  /** `by` names who asks, for the log and the events. */
  cibApply(operation: CibOperation, by: string): Promise<{ version: CibVersion }>;
  cibVerify(xml: string): Promise<readonly Issue[]>;
  /** Waits for the outcome; a failed attempt is an answer. */
  fenceNode(request: FenceRequest): Promise<FenceAnswer>;
  confirmFence(request: { node: NodeName; by: string }): Promise<void>;
  /** Resolves when the change is in the log; a new node votes later, when it has all data. */
  changeNode(request: {
    change: "add" | "remove" | "replace";
    node: NodeName;
    by: string;
  }): Promise<void>;
  /**
   * Ends an upgrade; gives the feature level of the cluster. No node can go back to the old
   * version.
   */
  finishUpgrade(request: { by: string }): Promise<number>;
  /**
   * What `recover` would do on the node that is asked, and why it cannot now. By its unix socket
   * only.
   */
  planRecovery(): Promise<RecoveryPlan>;
  /** Makes a new cluster of that node's store. `cluster`: its name, typed by whoever wants this. */
  recover(request: { cluster: string; by: string }): Promise<void>;
  /**
   * Brings all nodes nearer to the same new secrets; to be called until all are done. `begin`: make
   * new ones, if no change is under way. By the unix socket of a node only.
   */
  rotateKeys(request: { begin: boolean; by: string }): Promise<readonly KeyProgress[]>;
  /** Looks at the machines of all nodes, which takes up to a minute. */
  preflight(): Promise<PreflightReport>;
  /**
   * Reads the power of every node through its fence devices, or through one of them. Switches
   * nothing.
   */
  rehearseFencing(request?: { device?: string | null }): Promise<readonly FencingProof[]>;
  /** Newest first. */
  fenceHistory(request?: { node?: NodeName }): Promise<readonly FenceRecord[]>;
  /** Without `node`: everywhere. */
  cleanup(request: { resource: ResourceId; node?: NodeName; by: string }): Promise<void>;
  /** `value` null removes the attribute. */
  setAttribute(request: { node: NodeName; name: string; value: string | null }): Promise<void>;
  raiseAlarm(alarm: Alarm): Promise<void>;
  /** Decisions that the node kept while it was the DC, newest first. Without `limit`: all. */
  listDecisions(request?: {
    limit?: number;
  }): Promise<{ decisions: readonly KeptDecision[]; node: NodeName; dc: NodeName | null }>;
  /** `document`: zlib of JSON, `{ cib, outline }`; the CIB holds its secrets. */
  getDecision(id: number): Promise<{ decision: KeptDecision; document: Uint8Array }>;
  followEvents(options: FollowOptions): EventStream;
  /** Streams end, calls under way fail with QUORATE_DISCONNECTED. */
  close(): void;
}

/** See docs/errors.md, "The majority is lost". */
export interface RecoveryPlan {
  readonly cluster: string;
  readonly node: NodeName;
  /** Why it cannot be done now; null: it can. */
  readonly refused: string | null;
  /** Nodes that lose their votes, and count as lost until they are known to be off. */
  readonly cutOff: readonly NodeName[];
  /** The newest thing that the node knows of, in ms since the Unix epoch; 0: nothing. */
  readonly newestMs: number;
}

/** An event from outside the cluster. */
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
  const open = <C>(Client: RpcClientConstructor<C>): C =>
    createRpcClient(Client, address, tls, proof);
  const policy = open(PolicyServiceClient);
  const recovery = open(RecoveryServiceClient);
  const keys = open(KeyServiceClient);
  const preflight = open(PreflightServiceClient);
  const cib = open(CibServiceClient);
  const events = open(EventServiceClient);
  const documents = open(DocumentServiceClient);
  const login = open(LoginServiceClient);
  const notify = open(NotifyServiceClient);
  const operate = open(OperateServiceClient);
  const streams = new Set<EventStream>();
  return {
    ...policyCalls(policy, limits),
    ...cibCalls(cib, limits),
    ...recoveryCalls(recovery, limits),
    ...keyCalls(keys, limits),
    ...documentCalls(documents, limits),
    ...loginCalls(login, limits),
    ...notifyCalls(notify, limits),
    ...operateCalls(operate, limits),
    async preflight() {
      return preflightReportFromProto(await unaryCall(preflight, "preflight", {}, limits.fence));
    },
    followEvents(follow) {
      const stream = followEvents((request) => events.follow(request), follow);
      streams.add(stream);
      void stream.ended.then(() => streams.delete(stream));
      return stream;
    },
    close() {
      for (const stream of streams) stream.close();
      const own = [policy, cib, recovery, keys, preflight, documents, login, notify, operate];
      for (const client of [...own, events]) client.close();
    },
  };
}

type RecoveryCalls = Pick<QuorateClient, "planRecovery" | "recover">;
type PolicyCalls = Omit<
  QuorateClient,
  | "cibQuery"
  | "cibApply"
  | "cibVerify"
  | "followEvents"
  | "close"
  | "preflight"
  | "rotateKeys"
  | keyof RecoveryCalls
  | keyof DocumentCalls
  | keyof LoginCalls
  | keyof NotifyCalls
  | keyof OperateCalls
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
      const said = { outcome: fenceOutcomeFromProto(answer.outcome), detail: answer.detail };
      const { action: done } = answer;
      if (done === undefined || done === null) return said;
      return { ...said, action: fenceActionFromProto(done) };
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
    async setAttribute({ node, name, value }) {
      await unaryCall(client, "setAttribute", { node, name, value }, limits.change);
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
): Pick<QuorateClient, "cibQuery" | "cibApply" | "cibVerify"> {
  return {
    async cibQuery(section = "all", { latest = false } = {}) {
      const request = { section: cibSectionToProto(section), latest };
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
    async cibApply(operation, by) {
      const request = { operation: cibOperationToProto(operation), by };
      return {
        version: cibVersionFromProto(
          (await unaryCall(client, "apply", request, limits.change, "cibApply")).version,
        ),
      };
    },
    async cibVerify(xml) {
      return (await unaryCall(client, "verify", { xml }, limits.read, "cibVerify")).issues.map(
        issueFromProto,
      );
    },
  };
}
