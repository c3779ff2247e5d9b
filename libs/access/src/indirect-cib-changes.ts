/**
 * Checks the indirect effects of a non-administrator's change: effects on other elements through
 * references, revealed or assigned secrets, and disabled fence devices. Pure.
 */
import {
  type PrivateParameters,
  SECRET_MASK,
  type SecretAssignment,
  VALUE_ATTRIBUTES,
  type XmlElement,
  agentName,
  attribute,
  child,
  children,
  descendants,
  equalElements,
  expandReferences,
  hasReferences,
  indexElements,
  maskSecrets,
  referenceResolver,
  secretAssignments,
} from "@quorate/cib";
import { referredSecret } from "@quorate/core";
import { type Permission, accessMap } from "./cib-element-access-levels.ts";
import { unreadableElements } from "./readable-cib.ts";
import { refusedChange } from "./write-access.ts";

export interface Change {
  readonly before: XmlElement;
  readonly after: XmlElement;
  readonly permissions: readonly Permission[];
  readonly privateParameters: PrivateParameters;
}

/** Returns the forbidden effect, such as "change /cib/...", or null if there is none. */
export function refusedEffect(change: Change): string | null {
  const [before, after] = [expanded(change.before), expanded(change.after)];
  const isExpanded = before !== change.before || after !== change.after;
  return (
    (isExpanded ? refusedReference(change) : null) ??
    (isExpanded ? refusedSharedChange(before, after, change.permissions) : null) ??
    revealedSecret(change) ??
    assignedSecret(change) ??
    disabledDevice(before, after)
  );
}

function expanded(root: XmlElement): XmlElement {
  return hasReferences(root) ? expandReferences(root, referenceResolver(root)) : root;
}

/**
 * Checks the references that the change adds. A reference shows its target's content in a second
 * place, so the user must be allowed to read the target.
 */
function refusedReference({
  before,
  after,
  permissions,
  privateParameters,
}: Change): string | null {
  const known = new Set(referencesIn(before).map(({ key }) => key));
  const added = referencesIn(after).filter(({ key }) => !known.has(key));
  if (added.length === 0) return null;
  const hidden = unreadableElements(after, accessMap(after, permissions));
  const resolve = referenceResolver(after);
  const resolveMasked = referenceResolver(maskSecrets(after, { privateParameters, hidden }));
  const isReadable = (reference: XmlElement): boolean => {
    const target = resolve(reference);
    // Reject a reference whose target is hidden from the user, or is missing and so could be
    // created later with any content
    if (target === null || [...descendants(target)].some((one) => hidden.has(one))) return false;
    return equalElements(
      expandReferences(reference, resolve),
      expandReferences(reference, resolveMasked),
    );
  };
  const refused = added.find(({ element }) => !isReadable(element));
  if (refused === undefined) return null;
  return `refer to ${attribute(refused.element, "id-ref")}: id-ref needs the right to read its target`;
}

interface Reference {
  readonly element: XmlElement;
  /** Identifies the reference by its path and its attributes. */
  readonly key: string;
}

function referencesIn(element: XmlElement, above = ""): readonly Reference[] {
  const path = `${above}/${element.name} ${attribute(element, "id") ?? ""}`;
  const inner = element.children.flatMap((one) => referencesIn(one, path));
  const target = attribute(element, "id-ref");
  if (target === null) return inner;
  return [{ element, key: `${path} ${target} ${attribute(element, "name") ?? ""}` }, ...inner];
}

/**
 * Checks changes to elements that are referenced elsewhere, because such a change takes effect at
 * every reference.
 */
function refusedSharedChange(
  before: XmlElement,
  after: XmlElement,
  permissions: readonly Permission[],
): string | null {
  const path = refusedChange(before, after, permissions);
  return path === null ? null : `change ${path}, which shares the changed element through id-ref`;
}

/**
 * Checks whether the change would unmask a secret, for example by renaming a password parameter or
 * by replacing the agent that marks it as private.
 */
function revealedSecret({ before, after, privateParameters }: Change): string | null {
  const [was, is] = [indexElements(before), indexElements(after)];
  const wasShown = indexElements(maskSecrets(before, { privateParameters }));
  // The metadata of a newly assigned agent has not been read yet, so assume that it marks nothing
  // as private
  const assumed: PrivateParameters = (definition) => {
    const old = was.get(`${definition.name} ${attribute(definition, "id")}`);
    const names = privateParameters(definition);
    const isNew = old === undefined || agentName(old) !== agentName(definition);
    return names === "unknown" && isNew ? new Set() : names;
  };
  const isShown = indexElements(maskSecrets(after, { privateParameters: assumed }));
  for (const [key, element] of is) {
    const old = was.get(key);
    if (old === undefined) continue;
    for (const name of VALUE_ATTRIBUTES) {
      const value = attribute(old, name);
      if (value === null || attribute(element, name) !== value) continue;
      const shownBefore = attribute(wasShown.get(key)!, name) ?? "";
      const shownAfter = attribute(isShown.get(key)!, name) ?? "";
      const showsMore = shownAfter !== shownBefore && shownAfter !== SECRET_MASK;
      if (shownBefore !== value && showsMore) return `reveal the secret in ${key}`;
    }
  }
  return null;
}

/**
 * Checks whether an agent would get a `secret:NAME` that it did not get in the same parameter. The
 * user could otherwise pick any secret, and an agent that sends it to a host of their choice.
 */
function assignedSecret({ before, after }: Change): string | null {
  const keyOf = ({ resource, definition, parameter, value }: SecretAssignment): string =>
    JSON.stringify([attribute(resource, "id"), agentName(definition), parameter, value]);
  const known = new Set(secretAssignments(before).map(keyOf));
  const added = secretAssignments(after).find(
    (one) => referredSecret(one.value) !== null && !known.has(keyOf(one)),
  );
  if (added === undefined) return null;
  const place = `${added.parameter} of ${attribute(added.resource, "id")}`;
  return `use a secret for ${place}: that needs the administrator role`;
}

/**
 * Checks whether the change disables a fence device. A disabled device does not fence, which can
 * block every failover.
 */
function disabledDevice(before: XmlElement, after: XmlElement): string | null {
  const old = deviceRoles(before);
  for (const [id, roles] of deviceRoles(after)) {
    const previous = old.get(id);
    if (previous === undefined || JSON.stringify(previous) === JSON.stringify(roles)) continue;
    if (roles.some(({ value }) => value.toLowerCase() === "stopped"))
      return `disable the fence device ${id}: that needs the administrator role`;
  }
  return null;
}

export function fenceDeviceIds(root: XmlElement): ReadonlySet<string> {
  return new Set(deviceRoles(root).keys());
}

interface RoleSetting {
  readonly value: string;
  /**
   * The score and rule of the attribute set that holds the setting. The score and rule decide
   * whether the setting applies.
   */
  readonly condition: readonly unknown[];
}

/** Returns every `target-role` setting that can apply to each fence device, by device id. */
function deviceRoles(root: XmlElement): ReadonlyMap<string, readonly RoleSetting[]> {
  const configuration = child(root, "configuration") ?? root;
  const resources = children(configuration, "resources").flatMap((section) => section.children);
  const found = new Map<string, readonly RoleSetting[]>();
  const visit = (element: XmlElement, around: readonly XmlElement[]): void => {
    if (element.name !== "primitive") {
      for (const inner of element.children) visit(inner, [...around, element]);
      return;
    }
    const name = attribute(element, "template");
    const templates = name === null ? [] : resources.filter((one) => attribute(one, "id") === name);
    const owners = [...around, ...templates, element];
    if (owners.some((one) => attribute(one, "class") === "stonith"))
      found.set(attribute(element, "id") ?? "", owners.flatMap(roleSettings));
  };
  for (const resource of resources) visit(resource, children(configuration, "rsc_defaults"));
  return found;
}

function roleSettings(owner: XmlElement): readonly RoleSetting[] {
  return children(owner, "meta_attributes").flatMap((set) => {
    const rules = children(set, "rule").flatMap((rule) => [...descendants(rule)]);
    const condition = [attribute(set, "score"), ...rules.map(({ attributes }) => attributes)];
    return children(set, "nvpair")
      .filter((pair) => attribute(pair, "name") === "target-role")
      .map((pair) => ({ value: attribute(pair, "value") ?? "", condition }));
  });
}
