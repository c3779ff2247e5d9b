/**
 * The client that a machine uses to join a cluster, while its only credential is a join token. The
 * token identifies the CA that must have signed the server's certificate: see `pinnedAuthority` in
 * @quorate/runtime.
 */
import { type NodeName, QuorateError } from "@quorate/core";
import { createRpcClient, unaryCall } from "@quorate/runtime/rpc";
import { JoinServiceClient, type PreflightReport, preflightReportFromProto } from "@quorate/wire";

export interface JoinClient {
  describeCluster(request: { readonly token: string }): Promise<ClusterDescription>;
  /**
   * Has the cluster run its preflight checks on the facts gathered about this machine. Takes up to
   * half a minute.
   */
  inspectMachine(request: MachineReport): Promise<PreflightReport>;
  /** Adds this machine to the cluster's network document, and returns the cluster key. */
  enterCluster(request: EntryRequest): Promise<Entry>;
  /** Makes the node a cluster member. Call it once the node's services are running. */
  admitNode(request: { readonly token: string; readonly node: NodeName }): Promise<void>;
  close(): void;
}

export interface ClusterDescription {
  readonly cluster: string;
  /** The text of the `network` document. */
  readonly network: string;
  /** The wall-clock time on the node that answered. */
  readonly wallMs: number;
  readonly featureLevel: number;
  /**
   * The `needs` option of `gatherFacts` in @quorate/machine, as JSON. It lists what to inspect on
   * the joining machine.
   */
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
  /** True if the caller repeats the call after an answer with `awaited`. */
  readonly mayWait?: boolean;
  /** The nodes for which the caller has waited long enough. */
  readonly abandoned?: readonly NodeName[];
}

export interface Entry {
  readonly clusterKey: string;
  readonly network: string;
  /** The nodes whose joins must end first. If there are any, the other fields are empty. */
  readonly awaited: readonly NodeName[];
}

const INSPECT_MS = 60_000;
/**
 * The timeout for join calls. Reads get as long as changes, because the node must reach a majority
 * to validate the join token of each call.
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
    enterCluster({ links, mayWait = false, abandoned = [], ...request }) {
      const asked = {
        ...request,
        mayWait,
        abandoned: [...abandoned],
        links: new Map(Object.entries(links)),
      };
      return unaryCall(client, "enter", asked, CHANGE_MS, "join");
    },
    async admitNode(request) {
      await unaryCall(client, "admit", request, CHANGE_MS, "join");
    },
    close: () => client.close(),
  };
}
