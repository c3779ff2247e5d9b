/** Checks that each node receives heartbeats from every other node on each link that they share. */
import { type Fault, error } from "./fault.ts";
import { listed, nodesText } from "./lists.ts";
import type { NodeFacts } from "./node-facts.ts";
import type { LinkNeed, Site } from "./preflight-input.ts";

/** If no peer receives a node's heartbeats, that node is reported once instead of once per peer. */
export function* checkLinks({ reported, links = [] }: Site): Iterable<Fault> {
  for (const link of linksOf(reported)) {
    const nodes = reported.filter((facts) => linksOf([facts]).includes(link));
    const isMute = (sender: NodeFacts): boolean =>
      nodes.length > 2 && !nodes.some((receiver) => receives(receiver, sender, link));
    const senders = nodes.filter((one) => !isMute(one));
    for (const own of nodes) {
      const fault = (text: string): Fault =>
        error(own.node, `${text} on link ${link}`, remedyFor(link, links));
      const silent = senders.filter((other) => other !== own && !receives(own, other, link));
      if (senders.length === 0) yield fault("receives no heartbeats");
      else if (isMute(own)) yield fault("its heartbeats reach no other node");
      else if (silent.length > 0) yield fault(`receives no heartbeats from ${nodesText(silent)}`);
    }
  }
}

export function linksText({ reported }: Site): string | null {
  const names = linksOf(reported);
  return names.length === 0 ? null : `all nodes exchange heartbeats on ${listed(names)}`;
}

function linksOf(nodes: readonly NodeFacts[]): readonly string[] {
  const all = nodes.flatMap(({ peers }) => peers ?? []).flatMap(({ links }) => links);
  return [...new Set(all.map(({ link }) => link))].toSorted();
}

function receives({ peers }: NodeFacts, sender: NodeFacts, name: string): boolean {
  const links = peers?.find(({ node }) => node === sender.node)?.links ?? [];
  return links.some(({ link, isHeard }) => link === name && isHeard);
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
