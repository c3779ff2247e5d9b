/**
 * Parameters that are too long to be handed to an agent, or too many to be told of. Accepted, they
 * would end as failures of healthy nodes. Lengths are those of UTF-8.
 */
import type { Issue } from "@quorate/core";
import type { XmlElement } from "../types.ts";
import { attribute, child, children, descendants } from "../xml/element.ts";
import { remembered } from "../xml/remembered.ts";
import { liveIssue } from "./live-issue.ts";

/**
 * Linux takes this much for one string of an environment, its final NUL included (MAX_ARG_STRLEN).
 */
const VARIABLE_BYTES_MAX = 131_072;
/** A command holds all parameters of its resource, and travels in one message of the bus. */
const RESOURCE_BYTES_MAX = 768 * 1024;
/** What a node answers about the state of all resources; 8 MiB are the most that is read. */
const HISTORY_BYTES_MAX = 7 * 1_048_576;
/** Of one result, without parameters. */
const RESULT_BYTES = 512;
const ADVICE = "Put what is long into a file, and name that";

/** Errors for a CIB that is to be loaded into a running cluster, in document order. */
export function sizeErrors(root: XmlElement): readonly Issue[] {
  const resources = child(child(root, "configuration") ?? root, "resources");
  return resources === null ? [] : errorsOf(resources);
}

const errorsOf = remembered((resources): readonly Issue[] => {
  const values = [...descendants(resources)].filter(isAttributeSet).flatMap(longValues);
  const sizes = primitiveSizes(resources, { inherited: 0, templates: templatesOf(resources) });
  const problem = `its parameters take more than ${RESOURCE_BYTES_MAX} bytes in all`;
  const large = sizes
    .filter(({ bytes }) => bytes > RESOURCE_BYTES_MAX)
    .map(({ primitive }) => liveIssue("error", primitive, `${problem}. ${ADVICE}`));
  return [...values, ...large, ...historyError(resources, sizes)];
});

interface PrimitiveSize {
  readonly primitive: XmlElement;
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
    const problem = `the value of ${name.slice(0, 100)} has ${bytes} bytes; an agent can be given ${most}`;
    return [liveIssue("error", pair, `${problem}. ${ADVICE}`)];
  });
}

/** A primitive has what its template, group and clone set, too. */
function primitiveSizes(
  above: XmlElement,
  from: { readonly inherited: number; readonly templates: ReadonlyMap<string, number> },
): PrimitiveSize[] {
  return above.children.flatMap((element) => {
    if (element.name === "primitive") {
      const template = from.templates.get(attribute(element, "template") ?? "") ?? 0;
      const bytes = from.inherited + template + setBytes([...descendants(element)]);
      return [{ primitive: element, bytes }];
    }
    if (!["group", "clone", "master"].includes(element.name)) return [];
    return primitiveSizes(element, {
      ...from,
      inherited: from.inherited + setBytes(element.children),
    });
  });
}

function templatesOf(resources: XmlElement): ReadonlyMap<string, number> {
  const templates = children(resources, "template");
  return new Map(
    templates.map((one) => [attribute(one, "id") ?? "", setBytes([...descendants(one)])]),
  );
}

function setBytes(elements: readonly XmlElement[]): number {
  const pairs = elements.filter(isAttributeSet).flatMap((set) => children(set, "nvpair"));
  const bytes = pairs.map((pair) =>
    byteLength(`${attribute(pair, "name")}${attribute(pair, "value")}`),
  );
  return bytes.reduce((sum, each) => sum + each, 0);
}

/** A node tells the last result of each resource, its last failure, and one of each monitor. */
function historyError(resources: XmlElement, sizes: readonly PrimitiveSize[]): Issue[] {
  const bytes = sizes.reduce((sum, size) => {
    const monitors = [...descendants(size.primitive)].filter(({ name }) => name === "op").length;
    return sum + (size.bytes + RESULT_BYTES) * (2 + monitors);
  }, 0);
  if (bytes <= HISTORY_BYTES_MAX) return [];
  const problem = "the parameters of all resources are more than nodes can tell each other";
  return [
    liveIssue(
      "error",
      resources,
      `${problem} (${HISTORY_BYTES_MAX} bytes with each result). ${ADVICE}`,
    ),
  ];
}

/** Of the text in UTF-8, without an encoder: this package knows no platform. */
function byteLength(text: string): number {
  let bytes = text.length;
  for (let at = 0; at < text.length; at += 1) {
    const unit = text.charCodeAt(at);
    if (unit > 0x7f) bytes += 1;
    if (unit > 0x7ff && (unit < 0xd800 || unit > 0xdfff)) bytes += 1; // a pair of surrogates takes four
  }
  return bytes;
}
