/** Finds the running copies of replicated data: the promotable instances of known agents. */
import {
  type Cib,
  type XmlElement,
  attribute,
  children,
  configurationOf,
  definitionsOf,
  effectiveMeta,
  parseBoolean,
} from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { configuredId, historyOf, isActive, nodeState } from "@quorate/replica";

/** The types of OCF agent that have a check. Any provider counts, because sites wrap agents. */
const AGENTS = ["drbd", "pgsql", "pgsqlms", "mariadb", "mysql", "redis"] as const;
export type ReplicatingAgent = (typeof AGENTS)[number];

export interface CopyId {
  /** The clone. */
  readonly resource: ResourceId;
  readonly primitive: ResourceId;
  readonly node: NodeName;
}

export interface RunningCopy extends CopyId {
  readonly agent: ReplicatingAgent;
  /** The calls in its operation history. A start or a change of role changes them. */
  readonly calls: string;
}

export interface ReplicatedPrimitive extends Pick<RunningCopy, "resource" | "agent"> {
  readonly provider: string | null;
}

type Replicated = ReadonlyMap<ResourceId, ReplicatedPrimitive>;

const known = new WeakMap<XmlElement, Replicated>();

/** Does not read the status unless such a resource is configured. */
export function runningCopies(cib: Cib, nodes: readonly NodeName[]): readonly RunningCopy[] {
  const replicated = replicatedPrimitives(cib);
  if (replicated.size === 0) return [];
  return nodes.flatMap((node) => {
    const state = nodeState(cib, node);
    return (state === null ? [] : historyOf(state)).flatMap((history) => {
      const primitive = configuredId(attribute(history, "id") ?? "");
      const definition = replicated.get(primitive);
      if (definition === undefined || !isActive(history) || isNotSetUp(history)) return [];
      const calls = history.children.map((one) => attribute(one, "call-id")).join();
      return { resource: definition.resource, agent: definition.agent, primitive, node, calls };
    });
  });
}

/** Returns a copy of each PostgreSQL and MariaDB for each node, whether it runs there or not. */
export function databaseCopies(
  cib: Cib,
  nodes: readonly NodeName[],
): readonly Omit<RunningCopy, "calls">[] {
  return [...replicatedPrimitives(cib)]
    .filter(([, { agent }]) => agent === "pgsqlms" || agent === "mariadb")
    .flatMap(([primitive, { resource, agent }]) =>
      nodes.map((node) => ({ resource, agent, primitive, node })),
    );
}

export function replicatedPrimitives(cib: Cib): Replicated {
  const configuration = configurationOf(cib.root);
  if (!known.has(configuration)) known.set(configuration, new Map(readReplicated(cib)));
  return known.get(configuration)!;
}

export function isSameCopy(a: CopyId, b: CopyId): boolean {
  return a.primitive === b.primitive && a.node === b.node;
}

export function findCopy<One extends CopyId>(all: readonly One[], id: CopyId): One | undefined {
  return all.find((one) => isSameCopy(one, id));
}

/** On a node without a data directory, as one that only votes, the probe rejects the parameters. */
function isNotSetUp(history: XmlElement): boolean {
  return history.children.every((one) => attribute(one, "rc-code") === "2");
}

function* readReplicated(cib: Cib): Iterable<[ResourceId, ReplicatedPrimitive]> {
  const tops = children(configurationOf(cib.root), "resources").flatMap((one) => one.children);
  for (const clone of tops.filter(({ name }) => name === "clone" || name === "master")) {
    const resource = attribute(clone, "id") ?? "";
    const isPromotable = parseBoolean(effectiveMeta(cib, resource, "promotable") ?? "") === true;
    if (clone.name === "clone" && !isPromotable) continue;
    const parents = [clone, ...children(clone, "group")];
    for (const primitive of parents.flatMap((one) => children(one, "primitive"))) {
      const [definition = primitive] = definitionsOf(cib.root, [primitive]);
      const [provider, type] = [attribute(definition, "provider"), attribute(definition, "type")];
      // Our agent has the parameters of PAF's
      const isOurPostgresql = provider === "quorate" && type === "postgresql";
      const agent = isOurPostgresql ? "pgsqlms" : AGENTS.find((one) => one === type);
      if (agent !== undefined)
        yield [attribute(primitive, "id") ?? "", { resource, agent, provider }];
    }
  }
}
