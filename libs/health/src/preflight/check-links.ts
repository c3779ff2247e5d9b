/** Checks that heartbeats and the bus pass between all nodes on each link that they share. */
import { type Fault, error, warning } from "./fault.ts";
import { listed, nodesText } from "./lists.ts";
import type { Fact, NodeFacts } from "./node-facts.ts";
import type { LinkNeed } from "./preflight-input.ts";

export type LinkFacts = Pick<NodeFacts, "node" | "peers">;

interface LinkSite {
  readonly reported: readonly LinkFacts[];
  readonly links?: readonly LinkNeed[];
}

const NO_BUS_REMEDY =
  "name the nodes in nats.servers, keep membership.natsLink true, and use no link-local addresses";

/** If no peer receives a node's heartbeats, that node is reported once instead of once per peer. */
export function* checkLinks({ reported, links = [] }: LinkSite): Iterable<Fault> {
  for (const link of linksOf(reported)) {
    const nodes = reported.filter((facts) => linksOf([facts]).includes(link));
    const isMute = (sender: LinkFacts): boolean =>
      nodes.length > 2 && !nodes.some((receiver) => receives(receiver, sender, link));
    const senders = nodes.filter((one) => !isMute(one));
    for (const own of nodes) {
      const fault = (text: string): Fault =>
        error(own.node, `${text} on link ${link}`, remedyFor(link, links));
      const silent = senders.filter((other) => other !== own && !receives(own, other, link));
      if (senders.length === 0) yield fault("receives no heartbeats");
      else if (isMute(own)) yield fault("its heartbeats reach no other node");
      else if (silent.length > 0) yield fault(`receives no heartbeats from ${nodesText(silent)}`);
      yield* checkBus(own, nodes, link);
      if (nodes.some((peer) => pathOf(own, peer, link)?.lacksBus === true))
        yield warning(own.node, `the bus cannot use link ${link}`, NO_BUS_REMEDY);
    }
  }
}

export function linksText({ reported }: LinkSite): string | null {
  const names = linksOf(reported);
  return names.length === 0 ? null : `all nodes exchange heartbeats on ${listed(names)}`;
}

/** Skips the peers whose heartbeats are missing too, since the whole link is then down. */
function* checkBus(own: LinkFacts, nodes: readonly LinkFacts[], link: string): Iterable<Fault> {
  const closed = nodes.flatMap((peer) => {
    const port = pathOf(own, peer, link)?.closedBusPort ?? null;
    const passes = receives(own, peer, link) && receives(peer, own, link);
    return port !== null && passes ? { node: peer.node, port } : [];
  });
  if (closed.length === 0) return;
  const isAll = closed.length === nodes.length - 1;
  const whom = isAll ? "any other nats-server" : `the nats-server of ${nodesText(closed)}`;
  const { port } = closed[0]!;
  const remedy = `open TCP port ${port} on that network, and let nats-server listen there`;
  yield error(own.node, `cannot connect to ${whom} on link ${link}`, remedy);
}

function linksOf(nodes: readonly LinkFacts[]): readonly string[] {
  const all = nodes.flatMap(({ peers }) => peers ?? []).flatMap(({ links }) => links);
  return [...new Set(all.map(({ link }) => link))].toSorted();
}

function receives(own: LinkFacts, sender: LinkFacts, name: string): boolean {
  return pathOf(own, sender, name)?.isHeard === true;
}

function pathOf(
  { peers }: LinkFacts,
  peer: LinkFacts,
  name: string,
): Fact<"peers">["links"][number] | undefined {
  return peers?.find(({ node }) => node === peer.node)?.links.find(({ link }) => link === name);
}

function remedyFor(name: string, links: readonly LinkNeed[]): string {
  const link = links.find((one) => one.name === name);
  if (link === undefined || link.port === null) {
    return "check that nats-server runs on both nodes and that its route port (6222) is open";
  }
  if (!link.multicast) {
    return `check cable, switch and firewall: UDP port ${link.port} must be open both ways`;
  }
  return (
    `allow multicast group ${link.multicast} on the switch (IGMP snooping needs a querier) ` +
    `and open UDP port ${link.port}, or remove "multicast" from this link`
  );
}
