/**
 * Validates resources against their agents' metadata, to find misspelt agents and parameters, wrong
 * values and missing parameters. All findings are only warnings, because existing scripts may load
 * configurations with such mistakes and must keep working.
 */
import { type Issue, maskValue, referredSecret } from "@quorate/core";
import { similarName } from "../similar-name.ts";
import type { XmlElement } from "../types.ts";
import {
  attribute,
  child,
  children,
  descendants,
  equalElements,
  findById,
} from "../xml/element.ts";
import { memoized } from "../xml/memoize.ts";
import { expectedValue } from "./parameter-value.ts";

export interface KnownParameter {
  readonly name: string;
  readonly required: boolean;
  readonly default: string | null;
  readonly deprecated: boolean;
  /** The agent marks the value as a secret. */
  readonly private?: boolean;
  /** The deprecated parameter name that this parameter replaces. */
  readonly obsoletes: string | null;
  /** The type in the agent's metadata: integer, boolean, select, ... */
  readonly type?: string;
  /** The allowed values of a `select` parameter. */
  readonly options?: readonly string[];
}

export type AgentFacts =
  | { readonly kind: "known"; readonly parameters: readonly KnownParameter[] }
  /**
   * The agent is not installed on this machine. `similar` is an installed agent with a similar
   * name.
   */
  | { readonly kind: "absent"; readonly similar: string };

/** Looks up the agent of a primitive or template. Returns null if no information is available. */
export type FactsOf = (definition: XmlElement) => AgentFacts | null;

/** Parameters that any agent accepts, because the cluster or the OCF shell functions read them. */
const COMMON = /^(?:CRM_meta_|OCF_|trace_|crm_feature_set$)/;

const VALUE_SHOWN = 60;

/** Returns the warnings for the given primitives and templates, in the order of `resources`. */
export function agentWarnings(
  root: XmlElement,
  resources: readonly XmlElement[],
  factsOf: FactsOf,
): Issue[] {
  return resources.flatMap((resource) => {
    const definition = templateOf(root, resource) ?? resource;
    const facts = factsOf(definition);
    if (facts === null) return [];
    const agent = agentName(definition);
    if (facts.kind === "known") return parameterWarnings(root, resource, { agent, facts });
    if (definition !== resource) return []; // already reported for the template
    const text = `${agent} is not installed on this machine; did you mean ${facts.similar}?`;
    return [warning(resource, text)];
  });
}

/** Returns the parameters that the executor's guard around an agent adds to the agent's own. */
export function guardParameters(agent: string): readonly string[] {
  return /^ocf:(?:heartbeat:|external:)?Filesystem$/.test(agent) ? ["uuid_is_shared"] : [];
}

/** Returns the full agent name, such as `ocf:heartbeat:IPaddr2`. */
export function agentName(definition: XmlElement): string {
  const parts = ["class", "provider", "type"];
  return parts.flatMap((name) => attribute(definition, name) ?? []).join(":");
}

/**
 * Returns the primitives and templates that are new or modified in `after`, and the primitives that
 * use a new or modified template.
 */
export function changedResources(before: XmlElement, after: XmlElement): readonly XmlElement[] {
  const old = new Map(resourcesOf(before).map((one) => [attribute(one, "id"), one]));
  const isChanged = (one: XmlElement): boolean => {
    const was = old.get(attribute(one, "id"));
    return was === undefined || !equalElements(was, one);
  };
  const all = resourcesOf(after);
  const changed = new Set(all.filter(isChanged));
  return all.filter((one) => {
    const template = templateOf(after, one);
    return changed.has(one) || (template !== null && changed.has(template));
  });
}

export function resourcesOf(root: XmlElement): readonly XmlElement[] {
  const resources = child(child(root, "configuration") ?? root, "resources");
  return resources === null ? [] : resourcesIn(resources);
}

const resourcesIn = memoized((section) =>
  [...descendants(section)].filter(({ name }) => name === "primitive" || name === "template"),
);

/**
 * Returns the elements that name the resources' agents: each resource's template, or the resource
 * itself.
 */
export function definitionsOf(
  root: XmlElement,
  resources: readonly XmlElement[],
): readonly XmlElement[] {
  return [...new Set(resources.map((one) => templateOf(root, one) ?? one))];
}

export function templateOf(root: XmlElement, resource: XmlElement): XmlElement | null {
  const name = attribute(resource, "template");
  return name === null ? null : (templatesById(root).get(name) ?? null);
}

const templatesById = memoized((root) => {
  const templates = resourcesOf(root).filter(({ name }) => name === "template");
  return new Map(templates.map((one) => [attribute(one, "id"), one]));
});

interface Known {
  readonly agent: string;
  readonly facts: Extract<AgentFacts, { readonly kind: "known" }>;
}

function parameterWarnings(
  root: XmlElement,
  resource: XmlElement,
  { agent, facts }: Known,
): Issue[] {
  const { parameters } = facts;
  const names = new Set([...parameters.map(({ name }) => name), ...guardParameters(agent)]);
  const unknown = new Map<string, XmlElement>();
  const wrong: Issue[] = [];
  for (const pair of children(resource, "instance_attributes").flatMap(pairsOf)) {
    const name = attribute(pair, "name") ?? "";
    const isKnown = name === "" || names.has(name) || COMMON.test(name);
    if (!isKnown && !unknown.has(name)) unknown.set(name, pair);
    const parameter = parameters.find((one) => one.name === name);
    const value = attribute(pair, "value") ?? "";
    if (parameter === undefined || referredSecret(value) !== null) continue;
    const isBlank = isNeeded(parameter) && attribute(pair, "value")?.trim() === "";
    const expected = isBlank ? "a value" : expectedValue(parameter, value);
    if (expected === null) continue;
    const { secrets } = maskValue(name, value, { isPrivate: parameter.private === true });
    const shown = secrets.length > 0 ? "..." : JSON.stringify(value.slice(0, VALUE_SHOWN));
    const issue = warning(
      resource,
      `${agent} does not accept ${name}=${shown}: expected ${expected}`,
    );
    // Agents declare switches with a third value, such as force_unmount=safe, as booleans
    const isUncertain = !isBlank && expected === "true or false";
    wrong.push({ ...issue, place: pair.place ?? issue.place, ...(isUncertain && { isUncertain }) });
  }
  const meant = new Set<string>();
  const misspelt = [...unknown].map(([name, { place }]) => {
    const near = similarName(name, names);
    const newer = parameters.find(({ obsoletes }) => near !== null && obsoletes === near);
    const similar = newer?.name ?? near;
    if (similar !== null) meant.add(similar);
    const guess = similar === null ? "" : `; did you mean ${similar}?`;
    const issue = warning(resource, `${agent} has no parameter ${name}${guess}`);
    return { ...issue, place: place ?? issue.place };
  });
  const found = [...misspelt, ...wrong];
  // A template may omit required parameters, because the primitives based on the template may
  // supply those parameters.
  if (resource.name === "template") return found;
  const missing = missingNames(root, resource, parameters).filter((name) => !meant.has(name));
  if (missing.length === 0) return found;
  const what = missing.length === 1 ? "the parameter" : "the parameters";
  return [...found, warning(resource, `${agent} needs ${what} ${missing.join(", ")}`)];
}

function isNeeded(parameter: KnownParameter): boolean {
  return parameter.required && !parameter.deprecated && (parameter.default ?? "") === "";
}

function pairsOf(set: XmlElement): readonly XmlElement[] {
  return children(set, "nvpair");
}

function warning(resource: XmlElement, text: string): Issue {
  const message = `${attribute(resource, "id")}: ${text}`;
  return { severity: "warning", path: "", place: resource.place, message };
}

function missingNames(
  root: XmlElement,
  resource: XmlElement,
  parameters: readonly KnownParameter[],
): readonly string[] {
  const required = parameters.filter(isNeeded);
  if (required.length === 0) return [];
  const given = givenNames(root, resource);
  if (given === null) return [];
  return required
    .filter(({ name, obsoletes }) => !given.has(name) && !given.has(obsoletes ?? name))
    .map(({ name }) => name);
}

const CONTAINERS: ReadonlySet<string> = new Set(["group", "clone", "master", "bundle"]);

/** Searches two levels deep, because a clone may contain a group. */
const containersWithParameters = memoized(({ children: outer }) =>
  [...outer, ...outer.flatMap((one) => one.children)].filter(
    (one) => CONTAINERS.has(one.name) && child(one, "instance_attributes") !== null,
  ),
);

/**
 * Returns the names of all parameters that the resource may receive: its own, its template's and
 * those of an enclosing group, clone or bundle. Rules are ignored. Returns null if the names are
 * unknown because an `id-ref` has no target.
 */
function givenNames(root: XmlElement, resource: XmlElement): ReadonlySet<string> | null {
  const resources = child(child(root, "configuration") ?? root, "resources") ?? root;
  const around = containersWithParameters(resources).filter((one) =>
    [...descendants(one)].includes(resource),
  );
  const template = templateOf(root, resource);
  const inner = [resource, ...(template === null ? [] : [template])].flatMap((one) => [
    ...descendants(one),
  ]);
  const sets = [...around.flatMap((one) => one.children), ...inner].filter(
    ({ name }) => name === "instance_attributes",
  );
  const names = new Set<string>();
  for (const set of sets) {
    const own = referred(root, set);
    if (own === null) return null;
    for (const pair of pairsOf(own)) {
      const name = attribute(pair, "name") ?? attribute(referred(root, pair) ?? pair, "name");
      if (name === null) return null;
      names.add(name);
    }
  }
  return names;
}

/**
 * Returns the target of the element's `id-ref`, or null if the target does not exist. An element
 * without `id-ref` is returned unchanged.
 */
function referred(root: XmlElement, element: XmlElement): XmlElement | null {
  const reference = attribute(element, "id-ref");
  return reference === null ? element : findById(root, reference);
}
