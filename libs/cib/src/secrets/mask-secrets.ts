/**
 * Masks the secrets of a CIB. `maskValue` in @quorate/core decides how a single value is masked.
 * Pure.
 */
import { SECRET_MASK, type ValueContext, maskValue } from "@quorate/core";
import type { XmlElement } from "../types.ts";
import { attribute, withAttribute, withChildren } from "../xml/element.ts";
import { type PrivateParameters, findSecretUses } from "./find-secrets.ts";

export interface MaskOptions {
  /** Looks up the parameters that an agent marks as private. If omitted, none count as private. */
  readonly privateParameters?: PrivateParameters;
  /** Additional `nvpair` elements whose values are masked. */
  readonly hidden?: ReadonlySet<XmlElement>;
}

/** The XML attributes that can hold credentials. Bundles have `options` and `run-command`. */
export const VALUE_ATTRIBUTES: readonly string[] = ["value", "options", "run-command"];

/**
 * Operation digests are unsalted hashes of all parameters, so a password could be guessed from a
 * digest.
 */
const OPERATION_DIGESTS = ["op-digest", "op-restart-digest", "op-secure-digest"] as const;
export const DEVICE_DIGESTS: ReadonlySet<string> = new Set(["#digests-all", "#digests-secure"]);

const NO_NAMES: ReadonlySet<string> = new Set();

/** Returns the tree with its secrets masked. Subtrees without secrets are reused, not copied. */
export function maskSecrets(root: XmlElement, options: MaskOptions = {}): XmlElement {
  return scan(root, options).masked;
}

/** Returns the secret values in the tree, so that the caller can remove them from free text. */
export function secretValues(root: XmlElement, options: MaskOptions = {}): readonly string[] {
  return scan(root, options).secrets;
}

function scan(
  root: XmlElement,
  { privateParameters = () => NO_NAMES, hidden }: MaskOptions,
): { readonly masked: XmlElement; readonly secrets: readonly string[] } {
  const { contexts, parameters } = findSecretUses(root, privateParameters);
  const secrets: string[] = [];
  const contextOf = (element: XmlElement): ValueContext =>
    hidden?.has(element) === true ? { isPrivate: true } : (contexts.get(element) ?? {});
  const holdsSecret = (pair: XmlElement): boolean =>
    maskElement(pair, contextOf(pair), []) !== pair;

  const visit = (element: XmlElement, hidesDigests: boolean): XmlElement => {
    let own = maskElement(element, contextOf(element), secrets);
    if (hidesDigests) own = maskDigests(own);
    const isSensitive =
      element.name === "lrm_resource" &&
      // Treat the history of a deleted resource as sensitive, because it may hold the digest of a
      // password that is still in use.
      (parameters.get(configuredId(element))?.some(holdsSecret) ?? true);
    const inner = element.children.map((one) => visit(one, isSensitive));
    return inner.every((one, at) => one === element.children[at]) ? own : withChildren(own, inner);
  };
  return { masked: visit(root, false), secrets };
}

/**
 * Masks the element's own attributes, and appends the secret values that were masked to `secrets`.
 */
function maskElement(element: XmlElement, context: ValueContext, secrets: string[]): XmlElement {
  const name = element.name === "nvpair" ? (attribute(element, "name") ?? "") : "";
  if (DEVICE_DIGESTS.has(name)) return withAttribute(element, "value", SECRET_MASK);
  let masked = element;
  for (const key of VALUE_ATTRIBUTES) {
    const value = attribute(element, key);
    if (value === null) continue;
    const result = maskValue(name, value, context);
    secrets.push(...result.secrets);
    masked = withAttribute(masked, key, result.text);
  }
  return masked;
}

function maskDigests(operation: XmlElement): XmlElement {
  return OPERATION_DIGESTS.filter((name) => attribute(operation, name) !== null).reduce(
    (masked, name) => withAttribute(masked, name, SECRET_MASK),
    operation,
  );
}

/**
 * Returns the configured resource id of a history entry, without a clone instance suffix: `db:1`
 * gives `db`.
 */
function configuredId(history: XmlElement): string {
  return (attribute(history, "id") ?? "").replace(/:\d+$/, "");
}
