/**
 * Parses the output of an agent's `meta-data` action. Source: OCF Resource Agent API 1.1, "Metadata
 * schema", and ra-api-1.dtd for 1.0 agents.
 */
import { type Issue, type Result, err, ok } from "@quorate/core";
import { XmlElement, XmlError, parseXml } from "@rgrove/parse-xml";
import { parseTimeMs } from "@quorate/cib";

export interface AgentMetaData {
  readonly name: string;
  /** The agent's own version, or "" if it has none. */
  readonly version: string;
  /** The version of the OCF standard that the agent follows, or "" if it names none. */
  readonly ocfVersion: string;
  readonly shortDescription: string;
  readonly longDescription: string;
  /** The agent's parameters, in the order in which the agent lists them. */
  readonly parameters: readonly AgentParameter[];
  readonly actions: readonly AgentAction[];
}

export interface AgentParameter {
  readonly name: string;
  readonly required: boolean;
  /**
   * The name of the parameter's unique group: no two resources may have the same values for all
   * parameters in that group. A parameter with `unique="1"` is in a group by itself. Null if the
   * value need not be unique.
   */
  readonly uniqueGroup: string | null;
  /** The declared type: string, integer, boolean, select, time, ... */
  readonly type: string;
  /** The allowed values of a `select`. Empty if the agent does not list them. */
  readonly options: readonly string[];
  readonly default: string | null;
  readonly deprecated: boolean;
  /** The deprecated name of this parameter, or null. Fence agents accept both names. */
  readonly obsoletes: string | null;
  /** True if the value can change without a restart (`reload-agent`). */
  readonly reloadable: boolean;
  /** The value is a secret. */
  readonly private: boolean;
  readonly shortDescription: string;
  readonly longDescription: string;
}

/** An agent's advice for one operation. Values that it does not give are null. */
export interface AgentAction {
  readonly name: string;
  readonly timeoutMs: number | null;
  readonly intervalMs: number | null;
  readonly startDelayMs: number | null;
  /** The OCF_CHECK_LEVEL that this entry applies to. */
  readonly depth: number;
  readonly role: string | null;
  /** Set for `automatic="1"`, with which a fence agent says that joining nodes need this action. */
  readonly isAutomatic?: true;
}

const LENGTH_MAX = 1_048_576;

/**
 * Parses the metadata, ignoring unknown elements and attributes. Never resolves external entities.
 */
export function parseMetaData(xml: string): Result<AgentMetaData, Issue> {
  if (xml.length > LENGTH_MAX) return failed(`longer than ${LENGTH_MAX} characters`);
  let root: XmlElement | null;
  try {
    root = parseXml(xml.trimStart(), { ignoreUndefinedEntities: true }).root;
  } catch (error) {
    if (!(error instanceof XmlError)) throw error;
    return failed(error.message.split("\n")[0]!, { line: error.line, column: error.column });
  }
  if (root?.name !== "resource-agent")
    return failed(`expected <resource-agent>, found <${root?.name ?? ""}>`);
  const name = root.attributes["name"];
  if (name === undefined) return failed("<resource-agent> has no name");
  return ok({
    name,
    version: root.attributes["version"] ?? textOf(root, "version"),
    ocfVersion: textOf(root, "version"),
    // Fence agents put the short description in an attribute
    shortDescription: textOf(root, "shortdesc") || (root.attributes["shortdesc"] ?? ""),
    longDescription: textOf(root, "longdesc"),
    parameters: named(root, "parameters", "parameter").map(readParameter),
    actions: named(root, "actions", "action").map(readAction),
  });
}

/**
 * Returns the names of the parameters that hold secrets, or null if `xml` is not valid agent
 * metadata.
 */
export function privateParameterNames(xml: string): ReadonlySet<string> | null {
  const parsed = parseMetaData(xml);
  if (!parsed.ok) return null;
  const secret = parsed.value.parameters.filter((parameter) => parameter.private);
  return new Set(secret.flatMap(({ name, obsoletes }) => [name, obsoletes ?? name]));
}

function readParameter(element: XmlElement): AgentParameter {
  const { attributes } = element;
  const list = childElements(element).find((child) => child.name === "content");
  const content = list?.attributes ?? {};
  const options = list === undefined ? [] : childElements(list);
  return {
    name: attributes["name"]!,
    required: isTrue(attributes["required"]),
    uniqueGroup:
      attributes["unique-group"] ?? (isTrue(attributes["unique"]) ? attributes["name"]! : null),
    type: content["type"] ?? "string",
    options: options.flatMap(({ name, attributes: { value } }) =>
      name === "option" && value !== undefined ? [value] : [],
    ),
    default: content["default"] ?? null,
    deprecated:
      isTrue(attributes["deprecated"]) ||
      childElements(element).some((child) => child.name === "deprecated"),
    obsoletes: attributes["obsoletes"] ?? null,
    reloadable: isTrue(attributes["reloadable"]),
    private: isTrue(attributes["private"]),
    shortDescription: textOf(element, "shortdesc"),
    longDescription: textOf(element, "longdesc"),
  };
}

function readAction({ attributes }: XmlElement): AgentAction {
  const time = (name: string): number | null => parseTimeMs(attributes[name] ?? "");
  return {
    name: attributes["name"]!,
    timeoutMs: time("timeout"),
    intervalMs: time("interval"),
    startDelayMs: time("start-delay"),
    depth: Number(attributes["depth"] ?? 0) || 0,
    role: attributes["role"] ?? null,
    ...(["1", "true"].includes(attributes["automatic"] ?? "") ? { isAutomatic: true } : {}),
  };
}

function childElements(element: XmlElement): XmlElement[] {
  return element.children.filter((child): child is XmlElement => child instanceof XmlElement);
}

/** Returns the `item` elements inside `list` that have a `name` attribute. */
function named(root: XmlElement, list: string, item: string): XmlElement[] {
  const parents = childElements(root).filter((child) => child.name === list);
  return parents
    .flatMap(childElements)
    .filter((child) => child.name === item && child.attributes["name"] !== undefined);
}

function textOf(element: XmlElement, name: string): string {
  return (
    childElements(element)
      .find((child) => child.name === name)
      ?.text.trim() ?? ""
  );
}

function isTrue(value: string | undefined): boolean {
  return value !== undefined && /^(1|true|yes|on|y)$/i.test(value);
}

function failed(message: string, place: Issue["place"] = null): Result<never, Issue> {
  return err({ severity: "error", path: "", place, message });
}
