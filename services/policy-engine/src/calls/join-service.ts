/** JoinService: adds new machines to the cluster. Callers authenticate with a join token. */
import {
  type Engine,
  type JoinRequest,
  nodesOff,
  planJoin,
  twoNodeDefault,
} from "@quorate/policy-engine";
import {
  type ClusterNetwork,
  type NodeName,
  QuorateError,
  networkText,
  parseNetwork,
  retryStale,
} from "@quorate/core";
import { readFacts } from "@quorate/health";
import {
  type Clock,
  type LiveRing,
  type Logger,
  type QuorateConfig,
  commonKeyOf,
  rpcHandler,
} from "@quorate/runtime";
import {
  type AdmitRequestProto,
  type AdmitResponseProto,
  type DescribeRequestProto,
  type DescribeResponseProto,
  type EnterRequestProto,
  type EnterResponseProto,
  type InspectRequestProto,
  type InspectResponseProto,
  type JoinServiceServer,
  JoinServiceService,
  preflightReportToProto,
} from "@quorate/wire";
import type { Preflight } from "../node/preflight.ts";
import { createJoinTokenGuard } from "./join-token-guard.ts";
import { type JoinTurnParts, JoinTurns } from "./join-turns.ts";
import { submitDocument } from "./document-changes.ts";
import type { Requests } from "./submit-to-log.ts";

export interface JoinParts extends Pick<JoinTurnParts, "askServers"> {
  readonly config: Pick<QuorateConfig, "cluster" | "node">;
  readonly engine: Pick<Engine, "replica" | "electorate" | "report">;
  readonly requests: Requests;
  readonly ring: Pick<LiveRing, "ring">;
  readonly preflight: Pick<Preflight, "needs" | "check">;
  readonly clock: Pick<Clock, "wallMs">;
  readonly log: Logger;
}

const DOCUMENT = "network";

export function createJoinService(parts: JoinParts): {
  readonly definition: typeof JoinServiceService;
  readonly implementation: JoinServiceServer;
} {
  const { config, engine, requests, ring, preflight, askServers, clock, log } = parts;
  const tokens = createJoinTokenGuard(parts);
  const listed = (): readonly NodeName[] => network().network.nodes.map(({ name }) => name);
  const turns = new JoinTurns({ listed, members, askServers });

  function network(): { readonly version: number; readonly network: ClusterNetwork } {
    const kept = engine.replica.documents.get(DOCUMENT);
    const parsed = kept === undefined ? null : parseNetwork(kept.text);
    if (parsed?.ok === true && parsed.value.former !== undefined) {
      const names = parsed.value.former.join(", ");
      const message = `this cluster is being taken over: run \`quorate init --adopt\` on ${names} first`;
      throw new QuorateError("QUORATE_UNSAFE", message);
    }
    if (kept !== undefined && parsed?.ok === true) {
      return { version: kept.version, network: parsed.value };
    }
    const message =
      "this cluster has its addresses in quorate.yaml on each node: run `quorate init --adopt` on all " +
      "of them first";
    throw new QuorateError("QUORATE_UNSAFE", message);
  }

  function members(): readonly NodeName[] {
    return [...engine.electorate.voters, ...engine.electorate.learners];
  }

  async function describe({ token }: DescribeRequestProto): Promise<DescribeResponseProto> {
    await tokens.check(token);
    return {
      cluster: config.cluster,
      network: networkText(network().network),
      wallMs: clock.wallMs(),
      featureLevel: engine.replica.featureLevel,
      needs: JSON.stringify(preflight.needs()),
    };
  }

  async function inspect(request: InspectRequestProto): Promise<InspectResponseProto> {
    await tokens.check(request.token);
    const { aheadMs, uncertaintyMs } = request;
    const facts = readFacts(request.facts);
    if (facts === null) {
      const message =
        "cannot read this machine's preflight data: install the same version as the cluster nodes";
      throw new QuorateError("QUORATE_USAGE", message);
    }
    const clocks = { aheadMs, uncertaintyMs };
    const report = await preflight.check({ facts, clock: clocks });
    return { report: preflightReportToProto(report) };
  }

  async function enter(request: EnterRequestProto): Promise<EnterResponseProto> {
    await tokens.check(request.token);
    const { token, links, mayWait, abandoned, ...asked } = request;
    const { node, address } = asked;
    const entrant = { ...asked, links: Object.fromEntries(links) };
    // Validate first, so that a refused machine does not use up a single-use token
    networkWith(entrant, network().network);
    const turn = await turns.take({ node, mayWait, abandoned }, async () => {
      await tokens.use(token, node);
      return place(entrant);
    });
    if ("awaited" in turn) return { clusterKey: "", network: "", awaited: [...turn.awaited] };
    log.info({ node, address }, "sent the cluster key to a joining machine");
    return { clusterKey: commonKeyOf(ring.ring), network: turn.entry, awaited: [] };
  }

  /** @throws QuorateError QUORATE_EXISTS if the name or address is taken. */
  function networkWith(entrant: JoinRequest, present: ClusterNetwork): ClusterNetwork {
    const peers = engine.report?.peers ?? [];
    // Check whether the peer's links are up, because a cleanly stopped node keeps the state `alive`
    // for a few seconds
    const audible = peers.filter(({ links }) => links.some(({ up }) => up));
    const heard = [config.node, ...audible.map((peer) => peer.node)];
    const off = nodesOff(engine.replica);
    const plan = planJoin(entrant, { network: present, members: members(), heard, off });
    if (!plan.ok) throw new QuorateError("QUORATE_EXISTS", plan.error);
    return plan.value;
  }

  /** Adds the machine to the network document and returns its text. Retries on a conflict. */
  function place(entrant: JoinRequest): Promise<string> {
    return retryStale(async () => {
      const { version, network: present } = network();
      const text = networkText(networkWith(entrant, present));
      if (text === networkText(present)) return text;
      const by = `\`quorate join\` on ${entrant.node}`;
      const change = { name: DOCUMENT, expected: version, text, by };
      await submitDocument({ engine, requests, clock }, change);
      return text;
    });
  }

  async function admit({ token, node }: AdmitRequestProto): Promise<AdmitResponseProto> {
    await tokens.check(token, node);
    const change = members().includes(node) ? "replace" : "add";
    const by = `\`quorate join\` on ${node}`;
    const atMs = clock.wallMs();
    // The property comes first: if the call is interrupted, its repetition still finds one member
    const join = { node, members: members(), network: network().network };
    const operation = twoNodeDefault(engine.replica, join);
    if (operation !== null)
      await requests.submit((requestId) => ({ kind: "cib", atMs, requestId, by, operation }));
    await requests.submit((requestId) => ({ kind: "members", atMs, requestId, change, node, by }));
    return {};
  }

  return {
    definition: JoinServiceService,
    implementation: {
      describe: rpcHandler(describe, log),
      inspect: rpcHandler(inspect, log),
      enter: rpcHandler(enter, log),
      admit: rpcHandler(admit, log),
    },
  };
}
