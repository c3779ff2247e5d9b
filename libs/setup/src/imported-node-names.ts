/** Determines the old cluster's node names, which its configuration file may not list. */
import {
  type Issue,
  NODE_NAME,
  NODE_NAME_TEXT,
  type NodeName,
  type Result,
  err,
  isSameNode,
  ok,
} from "@quorate/core";
import { automaticNodeIds } from "./automatic-node-id.ts";
import { type OldNode, lineIssue } from "./imported-cluster-model.ts";

/** A node listed in the CIB. Its `id` is the Corosync node id. */
export interface CibNode {
  readonly id: string;
  readonly name: string;
}

export interface KnownNode {
  readonly name: NodeName;
  /** The node's address or host name on each network, or null where unknown. */
  readonly hosts: readonly (string | null)[];
}

export interface NodeSources {
  readonly listed: readonly OldNode[];
  readonly cib: readonly CibNode[];
  /** The nodes named with `--address`. */
  readonly given: readonly NodeName[];
}

const NODES_MAX = 64;

/**
 * Returns the nodes in the configuration file or, if it has none, in the CIB, or else the nodes
 * named with `--address`.
 */
export function knownNodes(sources: NodeSources): Result<readonly KnownNode[], readonly Issue[]> {
  const { listed, cib, given } = sources;
  const issues: Issue[] = [];
  const lines = new Map<NodeName, number>();
  const nodes = listed.flatMap((node) => {
    const { hosts, line } = node;
    const known = nameOf(node, cib);
    if (known === null) {
      const advice =
        "has no name: add `name: NAME`, using the output of `crm_node -n` on that node";
      issues.push(lineIssue(line, "nodelist.node", advice));
    } else if (!NODE_NAME.test(known)) issues.push(badName(line, known));
    const before = lines.get(known ?? "");
    if (before !== undefined) {
      const message = `maps to the CIB node ${known}, but so does the node in line ${before}`;
      issues.push(lineIssue(line, "nodelist.node", message));
    }
    if (known !== null) lines.set(known, line);
    return known === null ? [] : [{ name: known, hosts }];
  });
  if (issues.length > 0) return err(issues);
  if (nodes.length > NODES_MAX) {
    return err([lineIssue(1, "", `has ${nodes.length} nodes; at most ${NODES_MAX} can vote`)]);
  }
  if (nodes.length > 0) return ok(nodes);
  const named = cib.length > 0 ? cib.map(({ name }) => name) : given;
  const bad = named.find((name) => !NODE_NAME.test(name));
  if (bad !== undefined) return err([badName(1, bad)]);
  if (named.length > 0) return ok(named.map((name) => ({ name, hosts: [name] })));
  const advice = "lists no nodes: give each one with --address NAME=ADDRESS";
  return err([lineIssue(1, "", advice)]);
}

/** Returns the node's name, preferring the CIB's spelling because constraints use it. */
function nameOf({ name, id, hosts }: OldNode, cib: readonly CibNode[]): NodeName | null {
  if (name !== null) return cib.find((node) => isSameNode(node.name, name))?.name ?? name;
  const ids = id === null ? automaticNodeIds(hosts[0] ?? "") : [id];
  const [found, another] = cib.filter((node) => ids.includes(node.id));
  return found === undefined || another !== undefined ? null : found.name;
}

function badName(line: number, name: string): Issue {
  const expected = `expected ${NODE_NAME_TEXT}`;
  return lineIssue(line, "node", `"${name}" is not a valid node name: ${expected}`);
}
