/**
 * Handles XML that was read with its secrets masked and is written back. The mask is never stored:
 * a masked value keeps the current value, or the write is refused. Pure.
 */
import { type Issue, SECRET_MASK, isSecretName, maskValue } from "@quorate/core";
import type { XmlElement } from "../types.ts";
import { attribute, withAttribute, withChildren } from "../xml/element.ts";
import { VALUE_ATTRIBUTES } from "./mask-secrets.ts";

export interface KeptValues {
  /** The element with its real values restored, or the input element if nothing was masked. */
  readonly element: XmlElement;
  /** One error for each masked value that matches no current value. */
  readonly issues: readonly Issue[];
}

/**
 * Replaces each masked value in `element` by the real value from the element with the same name and
 * id in `current`. In a partly masked value, such as a URL, the text around the mask must be
 * unchanged; otherwise an edit could send the password to another host. A new value must not begin
 * or end with the mask.
 */
export function keepMaskedValues(element: XmlElement, current: XmlElement | null): KeptValues {
  let index: ReadonlyMap<string, XmlElement> | null = null;
  const issues: Issue[] = [];
  const visit = (own: XmlElement, parentKey: string): XmlElement => {
    if (own.name === "status") return own;
    const key = keyOf(own, parentKey);
    let kept = own;
    for (const name of VALUE_ATTRIBUTES) {
      const given = attribute(own, name) ?? "";
      const isMask = isMasked(given) || hasOnlyStars(own, name);
      if (!isMask && (current === null || !isTypedOverMask(given))) continue;
      index ??= current === null ? new Map() : indexElements(current);
      if (!isMask) {
        if (index.get(key)?.attributes[name] !== given) issues.push(overtypedIssue(own, name));
        continue;
      }
      const value = currentValue(own, index.get(key), name);
      if (value === null) issues.push(maskIssue(own, name));
      else kept = withAttribute(kept, name, value);
    }
    const inner = own.children.map((one) => visit(one, key));
    return inner.every((one, at) => one === own.children[at]) ? kept : withChildren(kept, inner);
  };
  return { element: visit(element, ""), issues };
}

/** Returns one error for each masked value in the configuration. */
export function maskedValueErrors(element: XmlElement): readonly Issue[] {
  return keepMaskedValues(element, null).issues;
}

/** True if the value is the mask, or has the mask where a credential belongs. */
export function isMasked(value: string): boolean {
  if (!value.includes(SECRET_MASK)) return false;
  const probe = "0aZ9probe";
  const { secrets } = maskValue("", value.replaceAll(SECRET_MASK, probe), { isWebhook: true });
  return value === SECRET_MASK || secrets.some((secret) => secret.includes(probe));
}

/** True for the result of typing into a field that shows the mask. */
export function isTypedOverMask(value: string): boolean {
  return value.startsWith(SECRET_MASK) || value.endsWith(SECRET_MASK);
}

/** Other programs mask a secret with another number of stars, such as crmsh with six. */
function hasOnlyStars(element: XmlElement, key: string): boolean {
  return (
    /^\*{3,}$/.test(attribute(element, key) ?? "") && isSecretName(attribute(element, "name") ?? "")
  );
}

/** Indexes the configuration by type and id. An element without an id is keyed by its parent. */
export function indexElements(root: XmlElement): ReadonlyMap<string, XmlElement> {
  const index = new Map<string, XmlElement>();
  const visit = (element: XmlElement, parentKey: string): void => {
    if (element.name === "status") return;
    const key = keyOf(element, parentKey);
    index.set(key, element);
    for (const inner of element.children) visit(inner, key);
  };
  visit(root, "");
  return index;
}

function keyOf(element: XmlElement, parentKey: string): string {
  const id = attribute(element, "id");
  return id === null ? `${parentKey}/${element.name}` : `${element.name} ${id}`;
}

function currentValue(
  masked: XmlElement,
  current: XmlElement | undefined,
  key: string,
): string | null {
  const value = current === undefined ? null : attribute(current, key);
  if (current === undefined || value === null) return null;
  const name = attribute(current, "name");
  if ((attribute(masked, "name") ?? name) !== name) return null;
  if (hasOnlyStars(masked, key)) return value;
  const forms = [{ isPrivate: true }, { isWebhook: true }, {}].map(
    (context) => maskValue(name ?? "", value, context).text,
  );
  return forms.includes(attribute(masked, key) ?? "") ? value : null;
}

function maskIssue(element: XmlElement, key: string): Issue {
  const mask = hasOnlyStars(element, key) ? attribute(element, key) : SECRET_MASK;
  const fault = `contains the mask ${mask} instead of a secret, and the cluster has no matching`;
  return errorAt(element, key, `${fault} value to keep. Give the real value`);
}

function overtypedIssue(element: XmlElement, key: string): Issue {
  const fault = `begins or ends with the mask ${SECRET_MASK}, which hides the stored value`;
  return errorAt(element, key, `${fault}. Give the whole new value, without the mask`);
}

function errorAt(element: XmlElement, key: string, text: string): Issue {
  const id = attribute(element, "id");
  return {
    severity: "error",
    path: id === null ? element.name : `${element.name}[@id='${id}']`,
    place: element.place,
    message: `${attribute(element, "name") ?? key} ${text}`,
  };
}
