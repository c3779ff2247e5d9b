/** Do heartbeats and the bus pass on every link between the nodes that are running? */
import type { NodeName } from "@quorate/core";
import type { Finding } from "../condition.ts";
import { finding } from "../finding.ts";
import { listed } from "../preflight/lists.ts";

/** A link that fails between two running nodes, as the first one sees it. */
export interface LinkFault {
  readonly node: NodeName;
  readonly peer: NodeName;
  readonly link: string;
  /** Set if heartbeats arrive, but the peer's nats-server cannot be reached on this TCP port. */
  readonly busPort?: number;
}

const NATS_LINK = "nats";
const NAMES_MAX = 8;

/** Gives one finding for each kind of fault and culprit, however many pairs of nodes it affects. */
export function* linkFindings(faults: readonly LinkFault[]): Iterable<Finding> {
  const silent = faults.filter(({ link, busPort }) => link !== NATS_LINK && busPort === undefined);
  for (const { values } of byCulprit(silent)) yield finding("link-down", values);
  // A dead link breaks the connections on it, which needs no second message
  const deadPairs = new Set(silent.map(pairOf));
  const deadPaths = new Set(silent.map((fault) => `${pairOf(fault)} ${fault.link}`));
  const closed = faults.filter(
    (fault) => fault.busPort !== undefined && !deadPaths.has(`${pairOf(fault)} ${fault.link}`),
  );
  for (const { values, first } of byCulprit(closed))
    yield finding("link-bus", { ...values, port: String(first.busPort) });
  const unrouted = faults.filter((one) => one.link === NATS_LINK && !deadPairs.has(pairOf(one)));
  for (const { values } of byCulprit(unrouted)) yield finding("bus-routes", values);
}

interface Group {
  readonly first: LinkFault;
  readonly values: { node: NodeName | null; links: string; nodes: string };
}

function* byCulprit(faults: readonly LinkFault[]): Iterable<Group> {
  const culprits = new Map<string, NodeName | null>();
  for (const link of new Set(faults.map((fault) => fault.link)))
    culprits.set(link, culpritOf(faults.filter((fault) => fault.link === link)));
  for (const node of new Set(culprits.values())) {
    const own = faults.filter(({ link }) => culprits.get(link) === node);
    const others = sorted(own.flatMap((one) => [one.node, one.peer])).filter((one) => one !== node);
    const names = others.length > NAMES_MAX ? `${others.length} nodes` : listed(others);
    const nodes = node === null ? `between ${names}` : `from ${node} to ${names}`;
    const links = listed(sorted(own.map(({ link }) => link)));
    yield { first: own[0]!, values: { node, links, nodes } };
  }
}

/** Returns the only node that all faults involve, or null. */
function culpritOf(faults: readonly LinkFault[]): NodeName | null {
  const [only = null, ...more] = [faults[0]!.node, faults[0]!.peer].filter((name) =>
    faults.every(({ node, peer }) => node === name || peer === name),
  );
  return more.length === 0 ? only : null;
}

function pairOf({ node, peer }: LinkFault): string {
  return sorted([node, peer]).join(" ");
}

function sorted(names: readonly string[]): readonly string[] {
  return [...new Set(names)].toSorted();
}
