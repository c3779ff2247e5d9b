/**
 * Runs Pacemaker's `crm_simulate` (package pacemaker-cli-utils) on a CIB and converts Pacemaker's
 * decision to the format of the conformance kit. Throws if crm_simulate is not installed, and
 * returns null if crm_simulate rejects the CIB.
 */
import type { XmlElement } from "@quorate/cib";
import { child, children, descendants, parseXml } from "@quorate/cib";
import type { KitDecision, KitStatus } from "./conformance-format.ts";
import { reduceOrder, sortActions } from "./conformance-format.ts";
import { simulate, whyNoPacemaker } from "./pacemaker-shell.ts";

export interface OracleAnswer {
  readonly decision: KitDecision;
  /** The CIB after the simulated transition; "" if crm_simulate did not write one. */
  readonly cibAfter: string;
  /**
   * The reason why Pacemaker's transition graph cannot complete, or null if the graph can complete.
   */
  readonly graphProblem: "circle" | "stuck" | "failed" | null;
}

const ERRORS = /<errors>.*?<\/errors>/s;

/** True if crm_simulate of Pacemaker 3 is installed. */
export function oracleIsInstalled(): boolean {
  return whyNoPacemaker() === null;
}

/** Runs crm_simulate on the CIB, which must have an `execution-date` unless `date` is given. */
export async function askOracle(cibXml: string, date?: string): Promise<OracleAnswer | null> {
  const { output: text, graph, cibAfter } = await simulate(cibXml, date);
  // Strip the errors: they contain text nodes, which the CIB parser does not accept.
  const output = parse(text.replace(ERRORS, "")),
    graphRoot = parse(graph);
  return output === null || graphRoot === null
    ? null
    : readAnswer(output, graphRoot, { cibAfter, failed: ERRORS.test(text) });
}

function parse(text: string): XmlElement | null {
  const parsed = text === "" ? null : parseXml(text);
  return parsed?.ok === true ? parsed.value : null;
}

function readAnswer(
  output: XmlElement,
  graphRoot: XmlElement,
  { cibAfter, failed }: { readonly cibAfter: string; readonly failed: boolean },
): OracleAnswer | null {
  const before = child(output, "cluster_status"),
    after = child(output, "revised_cluster_status"),
    actions = child(output, "actions");
  if (before === null || after === null || actions === null) return null;
  const { actions: graphActions, edges, stuck } = readGraph(graphRoot);
  // Treat actions that can never run (`stuck`) as pseudo actions, so that the computed order omits
  // them.
  const links = graphActions.map((action, id) => ({
    id,
    kind: stuck.has(id) ? ("pseudo" as const) : (action["kind"] as "rsc"),
    after: stuck.has(id) ? [] : edges.filter(([, next]) => next === id).map(([first]) => first),
  }));
  const decision: KitDecision = {
    ...readSummary(actions),
    before: readStatus(before),
    after: readStatus(after),
    graph: { actions: graphActions, edges, order: reduceOrder(links) },
  };
  const graphProblem =
    sortActions(links).sorted.length < links.length
      ? "circle"
      : stuck.size > 0
        ? "stuck"
        : failed
          ? "failed"
          : null;
  return { decision, cibAfter, graphProblem };
}

const NODE_FLAGS = [
  "online",
  "standby",
  "standby_onfail",
  "maintenance",
  "pending",
  "unclean",
  "shutdown",
  "is_dc",
];

function readStatus(section: XmlElement): KitStatus {
  const nodes: Record<string, { type: string; flags: string[] }> = {};
  for (const { attributes } of children(child(section, "nodes") ?? section, "node")) {
    nodes[attributes["name"] ?? ""] = {
      type: attributes["type"] ?? "",
      flags: NODE_FLAGS.filter((flag) => attributes[flag] === "true"),
    };
  }
  const resources: Record<string, { node: string | null; role: string }[]> = {};
  for (const element of descendants(child(section, "resources") ?? section)) {
    if (element.name !== "resource") continue;
    const { id = "", role = "" } = element.attributes;
    const places = children(element, "node").map((node) => node.attributes["name"] ?? "");
    (resources[id] ??= []).push(
      ...(places.length === 0 ? [null] : places).map((node) => ({ node, role })),
    );
  }
  return { nodes, resources };
}

function readSummary(section: XmlElement): Pick<KitDecision, "actions" | "fencing"> {
  const actions: Record<string, unknown>[] = [],
    fencing: KitDecision["fencing"][number][] = [];
  for (const { name, attributes } of section.children) {
    const { action: task = "", node, source, dest, reason = "" } = attributes;
    if (name === "node_action" && (attributes["task"] ?? "").startsWith("Fence")) {
      fencing.push({
        node: node ?? "",
        op: /\((\w+)\)/.exec(attributes["task"] ?? "")?.[1] ?? "",
        reason,
      });
    } else if (name === "rsc_action") {
      const from = node === undefined ? source : task === "start" ? undefined : node;
      const to = node === undefined ? (dest ?? source) : task === "stop" ? undefined : node;
      actions.push({
        task,
        resource: attributes["resource"],
        from,
        to,
        role: attributes["role"],
        nextRole: attributes["next-role"],
        reason,
        blocked: attributes["blocked"] === "true",
      });
    }
  }
  return { actions, fencing };
}

const KINDS: Readonly<Record<string, string>> = {
  rsc_op: "rsc",
  pseudo_event: "pseudo",
  crm_event: "cluster",
};

function readGraph(root: XmlElement): {
  readonly actions: Record<string, unknown>[];
  readonly edges: [number, number][];
  readonly stuck: ReadonlySet<number>;
} {
  const synapses = children(root, "synapse").map((synapse) => {
    const event = (child(synapse, "action_set") ?? synapse).children[0];
    const triggers = children(child(synapse, "inputs") ?? synapse, "trigger").map(
      (trigger) => trigger.children[0]?.attributes["id"] ?? "",
    );
    return { event, triggers };
  });
  const ids = new Map(synapses.map(({ event }, index) => [event?.attributes["id"] ?? "", index]));
  const actions = synapses.map(({ event }) => (event === undefined ? {} : readGraphAction(event)));
  const edges = synapses.flatMap(({ triggers }, index) =>
    triggers.flatMap((id): [number, number][] => (ids.has(id) ? [[ids.get(id) ?? 0, index]] : [])),
  );
  const stuck = new Set<number>();
  synapses.forEach(({ triggers }, index) => {
    if (triggers.some((id) => !ids.has(id))) stuck.add(index);
  });
  // Iterating over a Set also visits items added during the loop, so indirect successors of a stuck
  // action are marked as stuck too.
  for (const first of stuck)
    for (const [before, next] of edges) if (before === first) stuck.add(next);
  return { actions, edges: edges.toSorted((a, b) => a[0] - b[0] || a[1] - b[1]), stuck };
}

function readGraphAction(event: XmlElement): Record<string, unknown> {
  const { operation = "", operation_key: key, on_node: node } = event.attributes;
  const meta = (name: string): string | undefined =>
    child(event, "attributes")?.attributes[`CRM_meta_${name}`];
  const plain = KINDS[event.name] ?? event.name;
  const kind = operation === "stonith" ? (plain === "cluster" ? "fence" : "pseudo") : plain;
  const primitive = child(event, "primitive")?.attributes;
  return {
    kind,
    op: kind === "fence" ? meta("stonith_action") : operation,
    key,
    node,
    rsc: primitive?.["long-id"] ?? primitive?.["id"],
    interval: Number(meta("interval") ?? 0),
    targetRc: Number(meta("op_target_rc") ?? 0),
  };
}
