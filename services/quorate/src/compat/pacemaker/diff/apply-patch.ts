/** Applies a crm_diff patch (format 2) to a document atomically. Pure. */
import {
  type XmlElement,
  attribute,
  child,
  children,
  descendants,
  epochText,
  readVersion,
  withAttribute,
  withChildren,
} from "@quorate/cib";
import { type Result, err, ok } from "@quorate/core";
import { stepOf } from "./make-patch.ts";

export interface PatchError {
  /** True if the patch was made for a different version of the document. */
  readonly isOld: boolean;
  readonly message: string;
}

export function applyPatch(root: XmlElement, patch: XmlElement): Result<XmlElement, PatchError> {
  if (patch.name !== "diff" || attribute(patch, "format") !== "2") {
    return failed("it is not a crm_diff patch (format 2)");
  }
  const wrongVersion = otherVersion(root, patch);
  if (wrongVersion !== null) return err({ isOld: true, message: wrongVersion });
  const changes = children(patch, "change");
  const placed = changes.filter(isPlaced).toSorted((a, b) => positionOf(a) - positionOf(b));
  let result = root;
  for (const change of [...changes.filter((one) => !isPlaced(one)), ...placed]) {
    const next = applyChange(result, change);
    if (typeof next === "string") return failed(next);
    result = next;
  }
  return ok(result);
}

function failed(message: string): Result<never, PatchError> {
  return err({ isOld: false, message });
}

function isPlaced(change: XmlElement): boolean {
  return ["create", "move"].includes(attribute(change, "operation") ?? "");
}

function positionOf(change: XmlElement): number {
  return Number(attribute(change, "position")) || 0;
}

/**
 * Returns an error message if the patch was made for a different CIB version than `root` has.
 * Ignores `num_updates`, which only counts status changes.
 */
function otherVersion(root: XmlElement, patch: XmlElement): string | null {
  const version = child(patch, "version");
  const source = version === null ? null : child(version, "source");
  if (source === null) return null;
  const [wanted, present] = [readVersion(source), readVersion(root)];
  const isSame = wanted.adminEpoch === present.adminEpoch && wanted.epoch === present.epoch;
  if (isSame) return null;
  return `it is for version ${epochText(wanted)}, and the CIB has ${epochText(present)}`;
}

/** Returns the modified tree, or an error message. */
function applyChange(root: XmlElement, change: XmlElement): XmlElement | string {
  const operation = attribute(change, "operation") ?? "";
  const path = attribute(change, "path") ?? "";
  const target = locate(root, path);
  if (target === null) return `${operation} ${path}: there is no such element`;
  switch (operation) {
    case "delete":
      return replaced(root, target, null);
    case "create": {
      const [made] = change.children;
      if (made === undefined) return `create ${path}: it has no element`;
      const inner = target.children.toSpliced(positionOf(change), 0, made);
      return replaced(root, target, withChildren(target, inner));
    }
    case "modify":
      return replaced(root, target, modified(target, change));
    case "move":
      return moved(root, target, positionOf(change));
    default:
      return `${operation} ${path}: there is no such operation`;
  }
}

function modified(target: XmlElement, change: XmlElement): XmlElement {
  const list = child(change, "change-list");
  return (list?.children ?? []).reduce((element, one) => {
    const isSet = attribute(one, "operation") === "set";
    const value = isSet ? (attribute(one, "value") ?? "") : null;
    return withAttribute(element, attribute(one, "name") ?? "", value);
  }, target);
}

function moved(root: XmlElement, target: XmlElement, position: number): XmlElement {
  const parent = [...descendants(root)].find((one) => one.children.includes(target));
  if (parent === undefined) return root;
  const others = parent.children.filter((one) => one !== target);
  return replaced(root, parent, withChildren(parent, others.toSpliced(position, 0, target)));
}

function locate(root: XmlElement, path: string): XmlElement | null {
  if (path === stepOf(root)) return root;
  if (!path.startsWith(`${stepOf(root)}/`)) return null;
  const rest = path.slice(stepOf(root).length);
  for (const inner of root.children) {
    const found = locate(inner, rest);
    if (found !== null) return found;
  }
  return null;
}

/** Returns the tree with `old` replaced by `next`, or removed if `next` is null. */
function replaced(tree: XmlElement, old: XmlElement, next: XmlElement | null): XmlElement {
  if (tree === old) return next ?? tree;
  for (const [at, inner] of tree.children.entries()) {
    if (inner === old) {
      const rest = next === null ? tree.children.toSpliced(at, 1) : tree.children.with(at, next);
      return withChildren(tree, rest);
    }
    const changed = replaced(inner, old, next);
    if (changed !== inner) return withChildren(tree, tree.children.with(at, changed));
  }
  return tree;
}
