/** Checks that each node receives heartbeats from every other node on each link that they share. */
import type { NodeFacts } from "./node-facts.ts";
import { type LinkNeed, type PreflightInput, listed, reportedFacts } from "./preflight-input.ts";
import type { PreflightRow } from "./report-row.ts";

interface Gap {
  readonly receiver: string;
  readonly sender: string;
}

export function checkLinks(input: PreflightInput): readonly PreflightRow[] {
  const reported = reportedFacts(input).filter(({ facts }) => facts.peers !== null);
  const names = new Set(reported.flatMap(({ facts }) => linksOf(facts)));
  return [...names].toSorted().flatMap((link) => {
    const on = reported.filter(({ facts }) => linksOf(facts).includes(link));
    const gaps = on.flatMap(({ node: receiver, facts }) =>
      on
        .filter(({ node }) => node !== receiver && !receivesFrom(facts, node, link))
        .map(({ node: sender }): Gap => ({ receiver, sender })),
    );
    return rowsOf(
      link,
      gaps,
      on.map(({ node }) => node),
    ).map(({ node, text }): PreflightRow => {
      const remedy = remedyFor(link, input.links ?? []);
      return { check: "links", node, level: "error", text, remedy };
    });
  });
}

/** Returns the summary for healthy links, or null if no node reports any link. */
export function linksText(input: PreflightInput): string | null {
  const names = [
    ...new Set(reportedFacts(input).flatMap(({ facts }) => linksOf(facts))),
  ].toSorted();
  return names.length === 0 ? null : `all nodes exchange heartbeats on ${listed(names)}`;
}

function linksOf({ peers }: NodeFacts): readonly string[] {
  return [...new Set((peers ?? []).flatMap(({ links }) => links.map(({ link }) => link)))];
}

function receivesFrom({ peers }: NodeFacts, sender: string, name: string): boolean {
  const links = peers?.find(({ node }) => node === sender)?.links ?? [];
  return links.some(({ link, isHeard }) => link === name && isHeard);
}

/**
 * Builds the findings for one link. If no peer receives a node's heartbeats, that node is reported
 * once instead of once per peer.
 */
function rowsOf(
  link: string,
  gaps: readonly Gap[],
  nodes: readonly string[],
): readonly { readonly node: string; readonly text: string }[] {
  const isMute = (node: string): boolean =>
    nodes.length > 2 && gaps.filter(({ sender }) => sender === node).length === nodes.length - 1;
  const mute = nodes.filter(isMute);
  if (mute.length === nodes.length && nodes.length > 0) {
    return nodes.map((node) => ({ node, text: `receives no heartbeats on link ${link}` }));
  }
  const rest = gaps.filter(
    ({ sender, receiver }) => !mute.includes(sender) && !mute.includes(receiver),
  );
  return nodes.flatMap((node) => {
    if (mute.includes(node))
      return [{ node, text: `its heartbeats reach no other node on link ${link}` }];
    const silent = rest.filter(({ receiver }) => receiver === node).map(({ sender }) => sender);
    return silent.length === 0
      ? []
      : [{ node, text: `receives no heartbeats from ${listed(silent)} on link ${link}` }];
  });
}

function remedyFor(name: string, links: readonly LinkNeed[]): string {
  const link = links.find((one) => one.name === name);
  if (link === undefined || link.port === null) {
    return "check that nats-server runs on both nodes and that its route port (6222) is open";
  }
  if (link.multicast === null) {
    return `check cable, switch and firewall: UDP port ${link.port} must be open both ways`;
  }
  return (
    `allow multicast group ${link.multicast} on the switch (IGMP snooping needs a querier) ` +
    `and open UDP port ${link.port}, or remove "multicast" from this link`
  );
}
