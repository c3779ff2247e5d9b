/**
 * Rejects resource parameters that are too long to pass to an agent, or too large in total to send
 * over the bus. If such parameters were accepted, healthy nodes would appear to fail. Lengths are
 * in UTF-8 bytes.
 */
import type { Issue } from "@quorate/core";
import type { XmlElement } from "../types.ts";
import { attribute, child, children, descendants } from "../xml/element.ts";
import { memoized } from "../xml/memoize.ts";
import { lengthErrors } from "./change-size.ts";
import { liveIssue } from "./issue-for-element.ts";
import { isRecurring } from "./operation-timeouts.ts";

/** Linux's limit for one environment string, including the final NUL (MAX_ARG_STRLEN). */
const VARIABLE_BYTES_MAX = 131_072;
/**
 * The maximum total size of one resource's parameters. A command to the executor carries all of the
 * parameters and must fit in one message on the bus.
 */
const RESOURCE_BYTES_MAX = 768 * 1024;
/**
 * Size limit for the message in which a node reports the history of all its resources. The receiver
 * reads at most 8 MiB.
 */
const HISTORY_BYTES_MAX = 7 * 1_048_576;
/** Size of one operation result, excluding parameters. */
const RESULT_BYTES = 512;
const ADVICE = "Move long values into a file and pass its path instead";

/** Returns the size errors that prevent loading the CIB into a live cluster. */
export function sizeErrors(root: XmlElement): readonly Issue[] {
  const configuration = child(root, "configuration") ?? root;
  return child(configuration, "resources") === null ? [] : errorsOf(configuration);
}

const errorsOf = memoized((configuration): readonly Issue[] => {
  const resources = child(configuration, "resources")!;
  const values = resources.children.flatMap(longValuesIn);
  const from = { inherited: 0, templates: templatesOf(resources), top: null };
  const sizes = primitiveSizes(resources, from);
  const problem = `the parameters of this resource exceed ${RESOURCE_BYTES_MAX} bytes in total`;
  const large = sizes
    .filter(({ bytes }) => bytes > RESOURCE_BYTES_MAX)
    .map(({ primitive }) => liveIssue("error", primitive, `${problem}. ${ADVICE}`));
  const historyBytes = largestHistoryBytes(sizes, configuration);
  const ofHistory = historyBytes > HISTORY_BYTES_MAX ? [historyError(resources)] : [];
  return [...values, ...large, ...ofHistory, ...lengthErrors(configuration)];
});

const longValuesIn = memoized((entry) =>
  [...descendants(entry)].filter(isAttributeSet).flatMap(longValues),
);
const ownBytes = memoized((primitive) => setBytes([...descendants(primitive)]));
const monitorCount = memoized(
  (primitive) =>
    [...descendants(primitive)].filter((one) => one.name === "op" && isRecurring(one)).length,
);

interface PrimitiveSize {
  readonly primitive: XmlElement;
  /** The outermost resource around the primitive, or else the primitive. */
  readonly top: XmlElement;
  readonly bytes: number;
}

function isAttributeSet({ name }: XmlElement): boolean {
  return name === "instance_attributes" || name === "meta_attributes";
}

function longValues(set: XmlElement): Issue[] {
  const prefix = set.name === "instance_attributes" ? "OCF_RESKEY_" : "OCF_RESKEY_CRM_meta_";
  return children(set, "nvpair").flatMap((pair) => {
    const name = attribute(pair, "name") ?? "";
    const most = VARIABLE_BYTES_MAX - 1 - byteLength(`${prefix}${name}=`);
    const bytes = byteLength(attribute(pair, "value") ?? "");
    if (bytes <= most) return [];
    const problem = `the value of ${name.slice(0, 100)} has ${bytes} bytes; the limit for an agent is ${most}`;
    return [liveIssue("error", pair, `${problem}. ${ADVICE}`)];
  });
}

/**
 * Returns each primitive's parameter size, including attributes inherited from its template, group
 * and clone.
 */
function primitiveSizes(
  above: XmlElement,
  from: {
    readonly inherited: number;
    readonly templates: ReadonlyMap<string, number>;
    readonly top: XmlElement | null;
  },
): PrimitiveSize[] {
  return above.children.flatMap((element) => {
    const top = from.top ?? element;
    if (element.name === "primitive") {
      const template = from.templates.get(attribute(element, "template") ?? "") ?? 0;
      const bytes = from.inherited + template + ownBytes(element);
      return [{ primitive: element, top, bytes }];
    }
    if (!["group", "clone", "master"].includes(element.name)) return [];
    return primitiveSizes(element, {
      ...from,
      top,
      inherited: from.inherited + setBytes(element.children),
    });
  });
}

function templatesOf(resources: XmlElement): ReadonlyMap<string, number> {
  const templates = children(resources, "template");
  return new Map(templates.map((one) => [attribute(one, "id") ?? "", ownBytes(one)]));
}

function setBytes(elements: readonly XmlElement[]): number {
  const pairs = elements.filter(isAttributeSet).flatMap((set) => children(set, "nvpair"));
  const bytes = pairs.map((pair) =>
    byteLength(`${attribute(pair, "name")}${attribute(pair, "value")}`),
  );
  return bytes.reduce((sum, each) => sum + each, 0);
}

/**
 * Estimates the largest message in which a node reports its operation history.
 * For each resource, the message holds the last result, the last failure and one result per
 * monitor, and every result repeats the resource's parameters.
 */
function largestHistoryBytes(sizes: readonly PrimitiveSize[], configuration: XmlElement): number {
  const constraints = child(configuration, "constraints");
  const names = child(configuration, "nodes")?.children.map((one) => attribute(one, "uname")) ?? [];
  // The scheduler ignores a constraint on an unknown node. A file may leave out all nodes
  const counts = (node: string): boolean =>
    node === BY_RULE || names.length === 0 || names.includes(node);
  const exclusive = constraints === null ? null : exclusiveNodes(constraints);
  const byNode = new Map<string, number>();
  let everywhere = 0;
  for (const { primitive, top, bytes } of sizes) {
    const total = (bytes + RESULT_BYTES) * (2 + monitorCount(primitive));
    const nodes = new Set(
      [top, primitive].flatMap((one) => exclusive?.get(attribute(one, "id")) ?? []).filter(counts),
    );
    if (nodes.size === 0 || nodes.has(BY_RULE)) everywhere += total;
    else for (const node of nodes) byNode.set(node, (byNode.get(node) ?? 0) + total);
  }
  return everywhere + [...byNode.values()].reduce((most, bytes) => Math.max(most, bytes), 0);
}

/** Stands for the nodes that a rule selects, which may be all. */
const BY_RULE = "";

/** Maps each resource with `resource-discovery=exclusive` to the only nodes that probe it. */
const exclusiveNodes = memoized((constraints) => {
  const nodes = new Map<string | null, string[]>();
  for (const location of children(constraints, "rsc_location")) {
    if (attribute(location, "resource-discovery") !== "exclusive") continue;
    const resource = attribute(location, "rsc");
    nodes.set(resource, [...(nodes.get(resource) ?? []), attribute(location, "node") ?? BY_RULE]);
  }
  return nodes;
});

function historyError(resources: XmlElement): Issue {
  return liveIssue(
    "error",
    resources,
    "the parameters of all resources are too large to send between nodes " +
      `(limit: ${HISTORY_BYTES_MAX} bytes, counted once per operation result). ${ADVICE}, ` +
      "or confine resources to their nodes with resource-discovery=exclusive",
  );
}

/**
 * Returns the UTF-8 length of the text. This package cannot use platform APIs such as TextEncoder.
 */
function byteLength(text: string): number {
  let bytes = text.length;
  for (let at = 0; at < text.length; at += 1) {
    const unit = text.charCodeAt(at);
    if (unit > 0x7f) bytes += 1;
    // a surrogate pair takes four bytes
    if (unit > 0x7ff && (unit < 0xd800 || unit > 0xdfff)) bytes += 1;
  }
  return bytes;
}
