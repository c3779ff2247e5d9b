/** Masks secrets in the evaluated node attributes that the status and the metrics show. Pure. */
import { isSecretName, maskValue } from "@quorate/core";
import { referenceResolver } from "../references.ts";
import type { XmlElement } from "../types.ts";
import { attribute, child, children } from "../xml/element.ts";
import { findSecretUses, pairsOf } from "./find-secrets.ts";
import { DEVICE_DIGESTS } from "./mask-secrets.ts";

type Attributes = Readonly<Record<string, string>>;

/**
 * Returns a function that masks the attributes of a node. An attribute that shares its value with a
 * resource parameter through `id-ref` is always masked, whether or not the agent's metadata marks
 * that parameter as private.
 *
 * @param hidden further `nvpair` elements whose values are masked
 */
export function nodeAttributeMasker(
  root: XmlElement,
  hidden: ReadonlySet<XmlElement> = new Set(),
): (node: string, attributes: Attributes) => Attributes {
  const resolve = referenceResolver(root);
  const { contexts } = findSecretUses(root, () => "unknown");
  const nodes = children(child(root, "configuration") ?? root, "nodes").flatMap(
    (one) => one.children,
  );
  const states = child(root, "status")?.children ?? [];
  const isSecret = (holder: XmlElement): boolean =>
    hidden.has(holder) ||
    contexts.has(holder) ||
    isSecretName(attribute(holder, "name") ?? "") ||
    /hook/i.test(attribute(holder, "name") ?? "");

  return (node, attributes) => {
    const isOwn = (element: XmlElement): boolean => attribute(element, "uname") === node;
    const transient = states.filter(isOwn).flatMap((one) => children(one, "transient_attributes"));
    const pairs = [...nodes.filter(isOwn), ...transient].flatMap((one) => pairsOf(one, resolve));
    const secret = new Set(pairs.filter(({ holder }) => isSecret(holder)).map(({ name }) => name));
    return Object.fromEntries(
      Object.entries(attributes).map(([name, value]) => [
        name,
        maskValue(name, value, { isPrivate: secret.has(name) || DEVICE_DIGESTS.has(name) }).text,
      ]),
    );
  };
}
