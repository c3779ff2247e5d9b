/**
 * The client that a joining machine uses while it has only a token. The server is authenticated by
 * the CA that the token pins: see `pinnedAuthority` in @quorate/runtime.
 */
import { type NodeName, QuorateError } from "@quorate/core";
import { createRpcClient, unaryCall } from "@quorate/runtime/rpc";
import { JoinServiceClient, type PreflightReport, preflightReportFromProto } from "@quorate/wire";

export interface JoinClient {
  describeCluster(request: { readonly token: string }): Promise<ClusterDescription>;
  /** Runs the cluster's preflight checks on this machine's facts. Takes up to half a minute. */
  inspectMachine(request: MachineReport): Promise<PreflightReport>;
  /** Adds this machine to the cluster's network document, and returns the cluster key. */
  enterCluster(request: EntryRequest): Promise<Entry>;
  /** Makes the node a member, once its services run. */
  admitNode(request: { readonly token: string; readonly node: NodeName }): Promise<void>;
  close(): void;
}

export interface ClusterDescription {
  readonly cluster: string;
  /** The text of the `network` document. */
  readonly network: string;
  /** The answering node's wall clock. */
  readonly wallMs: number;
  readonly featureLevel: number;
  /** The input for `gatherFacts` in @quorate/machine, as JSON. */
  readonly needs: string;
}

export interface MachineReport {
  readonly token: string;
  /** The result of `gatherFacts`, as JSON. */
  readonly facts: string;
  /** How far the joining machine's clock is ahead of the clock of the cluster node. */
  readonly aheadMs: number;
  readonly uncertaintyMs: number;
}

export interface EntryRequest {
  readonly token: string;
  readonly node: NodeName;
  readonly address: string;
  /** This machine's address on each link, by link name. */
  readonly links: Readonly<Record<string, string>>;
  readonly hasStore: boolean;
  readonly replaces: boolean;
  readonly witness: boolean;
}

export interface Entry {
  readonly clusterKey: string;
  readonly network: string;
}

const INSPECT_MS = 60_000;
/**
 * The timeout for changes. It also applies to reads, because the node needs a majority to validate
 * each token.
 */
const CHANGE_MS = 15_000;

/** `authority` is the CA certificate (PEM) that must have signed the node's certificate. */
export function connectToJoin(address: string, authority: string): JoinClient {
  const tls = { ca: Buffer.from(authority), isAnyName: true };
  const client = createRpcClient(JoinServiceClient, address, tls);
  return {
    describeCluster: (request) => unaryCall(client, "describe", request, CHANGE_MS, "join"),
    async inspectMachine(request) {
      const { report } = await unaryCall(client, "inspect", request, INSPECT_MS, "join");
      if (report === undefined || report === null) {
        throw new QuorateError("QUORATE_WIRE_INVALID", "join: the answer has no report");
      }
      return preflightReportFromProto(report);
    },
    enterCluster({ links, ...request }) {
      const asked = { ...request, links: new Map(Object.entries(links)) };
      return unaryCall(client, "enter", asked, CHANGE_MS, "join");
    },
    async admitNode(request) {
      await unaryCall(client, "admit", request, CHANGE_MS, "join");
    },
    close: () => client.close(),
  };
}
