/**
 * What a machine that wants to join asks a node, before it has anything but a token. The server is
 * known by the authority that the token names: see `pinnedAuthority` of @quorate/runtime.
 */
import { type NodeName, QuorateError } from "@quorate/core";
import { createRpcClient, unaryCall } from "@quorate/runtime/rpc";
import { JoinServiceClient, type PreflightReport, preflightReportFromProto } from "@quorate/wire";

export interface JoinClient {
  describeCluster(request: { readonly token: string }): Promise<ClusterDescription>;
  /** What is wrong with this machine, for this cluster. Takes up to half a minute. */
  inspectMachine(request: MachineReport): Promise<PreflightReport>;
  /** Gives this machine its place in the network of the cluster. */
  enterCluster(request: EntryRequest): Promise<Entry>;
  /** Makes the node a member, once its services run. */
  admitNode(request: { readonly token: string; readonly node: NodeName }): Promise<void>;
  close(): void;
}

export interface ClusterDescription {
  readonly cluster: string;
  /** The document "network". */
  readonly network: string;
  /** Clock of the node that answers. */
  readonly wallMs: number;
  readonly featureLevel: number;
  /** For `gatherFacts` of @quorate/machine, as JSON. */
  readonly needs: string;
}

export interface MachineReport {
  readonly token: string;
  /** What that has found, as JSON. */
  readonly facts: string;
  /** The clock of this machine, against that of the node. */
  readonly aheadMs: number;
  readonly uncertaintyMs: number;
}

export interface EntryRequest {
  readonly token: string;
  readonly node: NodeName;
  readonly address: string;
  /** Addresses by the names of links. */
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
/** Also for reads: the node checks every token against the state of the majority. */
const CHANGE_MS = 15_000;

/** `authority`: PEM of the certificate that the node's own must be signed by. */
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
