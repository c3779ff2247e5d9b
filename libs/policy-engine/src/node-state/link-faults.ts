/**
 * The links that fail between running nodes. Each member records its own in a private attribute
 * (background/link-watch.ts), so that all nodes know which of them is best connected.
 */
import type { Cib } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import { type LinkFault, parseList } from "@quorate/health";
import type { PeerReport } from "@quorate/membership";
import { type Replica, transientAttribute } from "@quorate/replica";
import { privateName } from "./private-attributes.ts";

export const LINK_FAULTS: string = privateName("#links");

interface Stored extends Pick<LinkFault, "link" | "busPort"> {
  readonly peers: readonly NodeName[];
}

type Source = Pick<Replica, "cib" | "nodes">;

const known = new WeakMap<Cib, readonly LinkFault[]>();

/** Returns the attribute value for one node's faults, or null if it has none. */
export function linkFaultsNote(faults: readonly LinkFault[]): string | null {
  const groups = Map.groupBy(faults, ({ link, busPort }) => `${link} ${busPort}`);
  const stored = [...groups.values()].map((group) => {
    const { link, busPort } = group[0]!;
    return { link, busPort, peers: group.map(({ peer }) => peer) };
  });
  return stored.length === 0 ? null : JSON.stringify(stored);
}

/** Returns the faults that the members have recorded. */
export function linkFaults({ cib, nodes }: Source): readonly LinkFault[] {
  const recorded = known.get(cib) ?? [...nodes.keys()].flatMap((node) => recordedBy(cib, node));
  known.set(cib, recorded);
  return recorded.filter(({ node }) => nodes.get(node)?.condition === "member");
}

/** Returns the node's failed paths to all peers but `except`, whichever end has reported them. */
export function brokenPaths(
  faults: readonly LinkFault[],
  name: NodeName,
  except: NodeName | null = null,
): ReadonlySet<string> {
  const paths = new Set<string>();
  for (const { node, peer, link } of faults) {
    const other = node === name ? peer : node;
    if ((node === name || peer === name) && other !== except) paths.add(`${other} ${link}`);
  }
  return paths;
}

/** Sorts last the peers whose heartbeats have stopped on a link, which may not be recorded yet. */
export function byWorkingLinks(peers: readonly PeerReport[]): readonly PeerReport[] {
  return peers.toSorted((a, b) => failedLinks(a) - failedLinks(b));
}

/** Counts the links on which the peer's heartbeats have stopped. */
export function failedLinks({ links }: PeerReport): number {
  return links.filter(({ up, silentMs }) => !up && silentMs !== null).length;
}

function recordedBy(cib: Cib, node: NodeName): readonly LinkFault[] {
  return parseList<Stored>(transientAttribute(cib, node, LINK_FAULTS))
    .filter(({ link, peers }) => typeof link === "string" && Array.isArray(peers))
    .flatMap(({ link, busPort, peers }) =>
      peers.map((peer) => ({ node, peer, link, ...(busPort === undefined ? {} : { busPort }) })),
    );
}
