/** Questions about the cluster. No call changes anything, and all work without quorum. */
import type { NodeName, ResourceId } from "@quorate/core";
import type { AgentMetaData } from "@quorate/ocf";
import { unaryCall } from "@quorate/runtime/rpc";
import {
  type CopyStatus,
  type DatabaseStatus,
  type DcWork,
  type InspectServiceClient,
  type OperationRecord,
  type Readiness,
  cibOperationToProto,
  cibVersionFromProto,
  copiesFromProto,
  dcWorkFromProto,
  operationRecordFromProto,
  readinessFromProto,
} from "@quorate/wire";
import { type CallLimits, analysisLimitMs } from "./call-limits.ts";
import type {
  Budget,
  Explanation,
  JsonOption,
  SimulateRequest,
  Simulation,
} from "./what-if-types.ts";

export interface InspectCalls {
  /** Simulates the loss of each node and failure domain, and says whether a failover would work. */
  readiness(this: void, request?: ReadinessRequest): Promise<Readiness>;
  /** Adds up the timeouts of a failover. */
  budget(request?: JsonOption): Promise<Budget>;
  /** Says what the cluster would do after hypothetical changes and events. */
  simulate(request?: SimulateRequest): Promise<Simulation>;
  /** Explains a resource's current placement, and what would change it. */
  explain(request: { resource: ResourceId; node?: NodeName } & JsonOption): Promise<Explanation>;
  /** Lists the answering node's agents of a class: ocf (default), stonith, systemd or lsb. */
  listAgents(standard?: string): Promise<{ node: NodeName; agents: readonly string[] }>;
  /** Takes a full name. Null means that the agent has no metadata. A unit has only actions. */
  describeAgent(agent: string): Promise<AgentMetaData | null>;
  /** Collects a resource's recent operations from all nodes, with the agents' output. */
  resourceLog(request: ResourceLogRequest): Promise<ResourceLog>;
  /** Returns the DC's unfinished actions, or null while no DC answers or it is still deciding. */
  dcWork(): Promise<DcWork | null>;
  /** Has the nodes check whether their copies of DRBD and of databases are current. */
  replication(this: void): Promise<readonly CopyStatus[]>;
  /** Checks the replication anew, and describes each replicated PostgreSQL. */
  databases(this: void): Promise<readonly DatabaseStatus[]>;
}

export interface ReadinessRequest {
  /** Uses the last periodic check of each node instead of a new one. */
  readonly quick?: boolean;
  /** Asks only about losing these domains, nodes, fence devices and resources together. */
  readonly lose?: readonly string[];
  /** Default: two minutes. */
  readonly timeoutMs?: number;
}

export interface ResourceLogRequest {
  /** A group or clone includes all its members. */
  readonly resource: ResourceId;
  readonly node?: NodeName;
  /** Default: all records. */
  readonly limit?: number;
  readonly failuresOnly?: boolean;
}

export interface ResourceLog {
  /** Newest first. */
  readonly records: readonly OperationRecord[];
  /** Nodes that did not answer, so their operations are missing. */
  readonly silentNodes: readonly NodeName[];
}

export function inspectCalls(client: InspectServiceClient, limits: CallLimits): InspectCalls {
  const analysisMs = analysisLimitMs(limits);
  // The casts only narrow `undefined` away: the decoder sets every absent field to null
  return {
    async readiness({ quick = false, lose = [], timeoutMs = analysisMs } = {}) {
      return readinessFromProto(await unaryCall(client, "readiness", { quick, lose }, timeoutMs));
    },
    budget: async ({ withJson = false } = {}) =>
      (await unaryCall(client, "budget", { withJson }, analysisMs)) as Budget,
    async simulate({
      changes = [],
      failedNodes = [],
      stoppedNodes = [],
      startedNodes = [],
      withJson = false,
    } = {}) {
      const operations = changes.map((change) => cibOperationToProto(change));
      const request = { changes: operations, failedNodes, stoppedNodes, startedNodes, withJson };
      const answer = await unaryCall(client, "simulate", request, analysisMs);
      return { ...answer, version: cibVersionFromProto(answer.version) } as Simulation;
    },
    explain: async ({ withJson = false, ...request }) =>
      (await unaryCall(client, "explain", { ...request, withJson }, analysisMs)) as Explanation,
    listAgents: (standard = "ocf") =>
      unaryCall(client, "listAgents", { class: standard }, limits.read),
    async describeAgent(agent) {
      const { metadata } = await unaryCall(client, "describeAgent", { agent }, limits.change);
      return metadata as AgentMetaData | null;
    },
    dcWork: async () => dcWorkFromProto(await unaryCall(client, "dcWork", {}, limits.change)),
    replication: async () =>
      copiesFromProto(await unaryCall(client, "replication", { positionsOnly: false }, analysisMs)),
    databases: async () =>
      (await unaryCall(client, "databases", {}, analysisMs)).databases as readonly DatabaseStatus[],
    async resourceLog({ resource, node = null, limit = 0, failuresOnly = false }) {
      const request = { resource, node, limit, failuresOnly };
      const { records, silentNodes } = await unaryCall(
        client,
        "resourceLog",
        request,
        limits.change,
      );
      return { records: records.map(operationRecordFromProto), silentNodes };
    },
  };
}
