/**
 * Resources held against what their agents say of themselves: misspelt agents and parameters, and
 * parameters that are missing. All are warnings, for scripts rely on what was accepted once.
 */
import { type Issue, maskValue } from "@quorate/core";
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
import { expectedValue } from "./parameter-value.ts";

export interface KnownParameter {
  readonly name: string;
  readonly required: boolean;
  readonly default: string | null;
  readonly deprecated: boolean;
  /** The agent marks the value as a secret. */
  readonly private?: boolean;
  /** The older name, which means the same. */
  readonly obsoletes: string | null;
  /** As the agent says it: integer, boolean, select ... */
  readonly type?: string;
  /** The values that a `select` takes. */
  readonly options?: readonly string[];
}

export type AgentFacts =
  | { readonly kind: "known"; readonly parameters: readonly KnownParameter[] }
  /** It is not on this machine; `similar` is, and may have been meant. */
  | { readonly kind: "absent"; readonly similar: string };

/** Null: nobody knows. `definition`: a primitive or template that names its agent. */
export type FactsOf = (definition: XmlElement) => AgentFacts | null;

/** What every agent may be given: the manager and the agents' shell functions read it. */
const COMMON = /^(?:CRM_meta_|OCF_|trace_|crm_feature_set$)/;

const VALUE_SHOWN = 60;

/** `resources`: primitives and templates of the document, which are told of in this order. */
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
    if (definition !== resource) return []; // told of the template
    const text = `${agent} is not installed on this machine; did you mean ${facts.similar}?`;
    return [warning(resource, text)];
  });
}

/** `ocf:heartbeat:IPaddr2`. */
export function agentName(definition: XmlElement): string {
  const parts = ["class", "provider", "type"];
  return parts.flatMap((name) => attribute(definition, name) ?? []).join(":");
}

/** Primitives and templates that are new in `after` or not as they were, also by their template. */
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
  if (resources === null) return [];
  return [...descendants(resources)].filter(({ name }) => ["primitive", "template"].includes(name));
}

/** Where the agent of each resource is named: its template, or itself. */
export function definitionsOf(
  root: XmlElement,
  resources: readonly XmlElement[],
): readonly XmlElement[] {
  return [...new Set(resources.map((one) => templateOf(root, one) ?? one))];
}

function templateOf(root: XmlElement, resource: XmlElement): XmlElement | null {
  const name = attribute(resource, "template");
  return name === null ? null : findById(root, name);
}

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
  const names = new Set(parameters.map(({ name }) => name));
  const unknown = new Map<string, XmlElement>();
  const wrong: Issue[] = [];
  for (const pair of children(resource, "instance_attributes").flatMap(pairsOf)) {
    const name = attribute(pair, "name") ?? "";
    const isKnown = name === "" || names.has(name) || COMMON.test(name);
    if (!isKnown && !unknown.has(name)) unknown.set(name, pair);
    const parameter = parameters.find((one) => one.name === name);
    const value = attribute(pair, "value") ?? "";
    const expected = parameter === undefined ? null : expectedValue(parameter, value);
    if (expected === null) continue;
    const { secrets } = maskValue(name, value, { isPrivate: parameter?.private === true });
    const shown = secrets.length > 0 ? "..." : JSON.stringify(value.slice(0, VALUE_SHOWN));
    const issue = warning(resource, `${agent} takes no ${name}=${shown}: expected ${expected}`);
    wrong.push({ ...issue, place: pair.place ?? issue.place });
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
  if (resource.name === "template") return found; // its resources may have the rest
  const missing = missingNames(root, resource, parameters).filter((name) => !meant.has(name));
  if (missing.length === 0) return found;
  const what = missing.length === 1 ? "the parameter" : "the parameters";
  return [...found, warning(resource, `${agent} needs ${what} ${missing.join(", ")}`)];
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
  const required = parameters.filter(
    (one) => one.required && !one.deprecated && (one.default ?? "") === "",
  );
  if (required.length === 0) return [];
  const given = givenNames(root, resource);
  if (given === null) return [];
  return required
    .filter(({ name, obsoletes }) => !given.has(name) && !given.has(obsoletes ?? name))
    .map(({ name }) => name);
}

const AROUND: ReadonlySet<string> = new Set(["group", "clone", "master", "bundle"]);

/**
 * Names of all that the resource may get: its own parameters, those of its template and of what is
 * around it, whatever their rules say. Null: a reference leads nowhere, so nobody knows.
 */
function givenNames(root: XmlElement, resource: XmlElement): ReadonlySet<string> | null {
  const resources = child(child(root, "configuration") ?? root, "resources") ?? root;
  // A clone may hold a group
  const around = [...resources.children, ...resources.children.flatMap((one) => one.children)]
    .filter((one) => AROUND.has(one.name) && child(one, "instance_attributes") !== null)
    .filter((one) => [...descendants(one)].includes(resource));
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

/** What `id-ref` names, or the element itself. */
function referred(root: XmlElement, element: XmlElement): XmlElement | null {
  const reference = attribute(element, "id-ref");
  return reference === null ? element : findById(root, reference);
}
