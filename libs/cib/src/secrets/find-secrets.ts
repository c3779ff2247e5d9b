/**
 * Finds the elements of a CIB that hold secrets, based on where their values are used. A value is
 * secret if any resource receives it as a secret parameter, whether directly, by inheritance, or
 * under another name through an `id-ref`. Pure.
 */
import { type ValueContext, isSecretName } from "@quorate/core";
import { type ResolveReference, referenceResolver } from "../references.ts";
import type { XmlElement } from "../types.ts";
import { attribute, child, children, descendants } from "../xml/element.ts";

/**
 * Returns the parameters that the agent of a primitive or template marks `private`. Returns
 * "unknown" if the agent's metadata cannot be read, so that any parameter may be private.
 */
export type PrivateParameters = (definition: XmlElement) => ReadonlySet<string> | "unknown";

export interface SecretUses {
  /**
   * The elements that are secret because of where their value is used, although their own name and
   * value look harmless. Each maps to the context that `maskValue` needs.
   */
  readonly contexts: ReadonlyMap<XmlElement, ValueContext>;
  /** The `nvpair` elements that each primitive receives as parameters, by resource id. */
  readonly parameters: ReadonlyMap<string, readonly XmlElement[]>;
}

export interface Pair {
  readonly name: string;
  /** The `nvpair` that holds the value. */
  readonly holder: XmlElement;
}

/**
 * Begins the id of every element that the scheduler's input has for a deleted resource. All such
 * parameters count as secret, because the uses that made them secret may be gone.
 */
export const RESTORED_PREFIX = "quorate-deleted-";

const CONTAINERS: ReadonlySet<string> = new Set(["group", "clone", "master", "bundle"]);

export function findSecretUses(root: XmlElement, privateOf: PrivateParameters): SecretUses {
  const resolve = referenceResolver(root);
  const contexts = new Map<XmlElement, ValueContext>();
  const mark = (element: XmlElement, context: ValueContext): void =>
    void contexts.set(element, { ...contexts.get(element), ...context });

  for (const element of descendants(root)) {
    if (
      element.name === "instance_attributes" &&
      attribute(element, "id")?.startsWith(RESTORED_PREFIX)
    )
      for (const pair of children(element, "nvpair")) mark(pair, { isPrivate: true });
    if (element.name !== "nvpair" || attribute(element, "id-ref") === null) continue;
    const { name, holder } = pairOf(element, resolve);
    // A pair whose target is not in the document has no known name
    if (isSecretName(name) || name === "") mark(holder, { isPrivate: true });
    if (/hook/i.test(name)) mark(holder, { isWebhook: true });
  }

  const configuration = child(root, "configuration") ?? root;
  for (const element of children(configuration, "alerts").flatMap((one) => [...descendants(one)])) {
    if (element.name === "recipient") mark(element, { isWebhook: true });
    for (const { holder } of pairsOf(element, resolve)) mark(holder, { isWebhook: true });
  }

  const parameters = new Map<string, readonly XmlElement[]>();
  for (const { resource, definition, pairs } of parameterOwners(configuration, resolve)) {
    const names = privateOf(definition);
    for (const { name, holder } of pairs)
      if (names === "unknown" || names.has(name)) mark(holder, { isPrivate: true });
    const holders = pairs.map(({ holder }) => holder);
    parameters.set(attribute(resource, "id") ?? "", holders);
  }
  return { contexts, parameters };
}

export interface ParameterOwner {
  /** A primitive or a template. */
  readonly resource: XmlElement;
  /** The element that names the agent. */
  readonly definition: XmlElement;
  /** Its own parameters, and those that it inherits. */
  readonly pairs: readonly Pair[];
}

export function parameterOwners(
  configuration: XmlElement,
  resolve: ResolveReference,
): readonly ParameterOwner[] {
  const resources = children(configuration, "resources").flatMap((section) => section.children);
  const templates = new Map(
    resources.filter(({ name }) => name === "template").map((one) => [attribute(one, "id"), one]),
  );
  const visit = (element: XmlElement, inherited: readonly Pair[]): readonly ParameterOwner[] => {
    const own = [...inherited, ...parametersOf(element, resolve)];
    if (CONTAINERS.has(element.name)) return element.children.flatMap((inner) => visit(inner, own));
    if (element.name !== "primitive" && element.name !== "template") return [];
    const template = templates.get(attribute(element, "template"));
    const pairs = template === undefined ? own : [...own, ...parametersOf(template, resolve)];
    return [{ resource: element, definition: template ?? element, pairs }];
  };
  return resources.flatMap((resource) => visit(resource, []));
}

/** Returns the parameters of a resource and of its operations, ignoring rules. */
function parametersOf(resource: XmlElement, resolve: ResolveReference): readonly Pair[] {
  const operations = children(resource, "operations").flatMap(
    (list) => (resolve(list) ?? list).children,
  );
  return [resource, ...operations].flatMap((owner) => pairsOf(owner, resolve));
}

/** The pairs in the `instance_attributes` of `owner`, with references resolved. */
export function pairsOf(owner: XmlElement, resolve: ResolveReference): readonly Pair[] {
  return children(owner, "instance_attributes")
    .flatMap((set) => children(resolve(set) ?? set, "nvpair"))
    .map((pair) => pairOf(pair, resolve));
}

function pairOf(pair: XmlElement, resolve: ResolveReference): Pair {
  const target = resolve(pair) ?? pair;
  const name = attribute(pair, "name") ?? attribute(target, "name") ?? "";
  return { name, holder: attribute(pair, "value") === null ? target : pair };
}
