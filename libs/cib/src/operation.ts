/**
 * Applies cibadmin-style changes to the document. Pure and deterministic: all replicas that apply
 * the same operation to the same document get the same result. A configuration change increments
 * `epoch`, and any other change `num_updates`. Changes are validated against the schema, except
 * status changes, which must stay cheap. On an error nothing changes.
 */
import type { Issue, Result } from "@quorate/core";
import { err, ok } from "@quorate/core";
import { checkCib } from "./check/check-cib.ts";
import { isKnownValid } from "./check/incremental-check.ts";
import {
  compareVersions,
  formatVersion,
  loadCib,
  readVersion,
  withStandardSections,
  withVersion,
} from "./cib.ts";
import { createIn, deleteIn, modifyIn, replaceIn } from "./edit-cib-section.ts";
import type { TreeChange } from "./edit-cib-section.ts";
import type { Cib, CibError, CibOperation, CibSection, XmlElement } from "./types.ts";
import { PACEMAKER_3_SCHEMA } from "./upgrade/convert-pacemaker-3.ts";
import { upgradeCib } from "./upgrade/upgrade.ts";
import {
  attribute,
  child,
  equalElements,
  makeElement,
  withAttributes,
  withChildren,
  withSection,
} from "./xml/element.ts";
import { parseXml } from "./xml/parse-xml.ts";
import { serializeXml } from "./xml/serialize-xml.ts";

/**
 * Applies one operation. Errors:
 * - QUORATE_CIB_INVALID: the XML or the resulting document is invalid.
 * - QUORATE_CIB_STALE: the document for `all` is older and `force` is not set.
 * - QUORATE_NOT_FOUND, QUORATE_EXISTS: see `CibOperation`.
 *
 * Replacing `all` keeps the state that the cluster maintains: the status section and
 * `LIVE_ATTRIBUTES`.
 */
export function applyOperation(cib: Cib, operation: CibOperation): Result<Cib, CibError> {
  const parsed = parseXml(operation.xml);
  if (!parsed.ok) return err({ code: "QUORATE_CIB_INVALID", issues: parsed.error });
  if (operation.kind === "replace" && operation.section === "all")
    return replaceAll(cib, parsed.value, operation.force);
  const changed = changeSection(cib.root, operation, parsed.value);
  return changed.ok ? finish(cib, changed.value) : err(changed.error);
}

/**
 * Applies an operation of the replicated log. Unlike `applyOperation`, it rejects a whole document
 * of Pacemaker 3, as every release does when it applies the entry. Such a document must be
 * converted before it is proposed (`inStoredSchema`).
 */
export function applyLoggedOperation(cib: Cib, operation: CibOperation): Result<Cib, CibError> {
  const document = pacemaker3Document(operation);
  if (document === null) return applyOperation(cib, operation);
  const message =
    `the node that took this request cannot read validate-with="${PACEMAKER_3_SCHEMA}"; ` +
    "upgrade that node, or run the command on another";
  return failure("QUORATE_CIB_INVALID", document, message);
}

/** Converts the operation if it replaces the whole CIB with a document of Pacemaker 3. */
export function inStoredSchema(operation: CibOperation): Result<CibOperation, CibError> {
  const document = pacemaker3Document(operation);
  if (document === null) return ok(operation);
  const { root, issues } = upgradeCib(document);
  if (issues.some(({ severity }) => severity === "error"))
    return err({ code: "QUORATE_CIB_INVALID", issues });
  return ok({ ...operation, xml: serializeXml(root) });
}

export function replacesDocument({ kind, section }: CibOperation): boolean {
  return kind === "replace" && section === "all";
}

function pacemaker3Document(operation: CibOperation): XmlElement | null {
  if (!replacesDocument(operation)) return null;
  // Avoid parsing a large document twice. A character reference could spell the schema's name.
  if (!operation.xml.includes(PACEMAKER_3_SCHEMA) && !operation.xml.includes("&#")) return null;
  const parsed = parseXml(operation.xml);
  return parsed.ok && attribute(parsed.value, "validate-with") === PACEMAKER_3_SCHEMA
    ? parsed.value
    : null;
}

/**
 * Changes the status section and increments `num_updates`. If `change` returns its argument, the
 * document is returned unchanged.
 */
export function updateStatus(cib: Cib, change: (status: XmlElement) => XmlElement): Cib {
  const before = child(cib.root, "status") ?? makeElement("status");
  const after = change(before);
  if (after === before) return cib;
  return nextUpdate(cib, withSection(cib.root, after));
}

/** The root attributes that the cluster maintains itself. */
export const LIVE_ATTRIBUTES: readonly string[] = ["crm_feature_set", "have-quorum", "dc-uuid"];

/**
 * Replaces the whole document. The CIB version always increases: the new document's version is used
 * if it is newer than the current version, and otherwise the current epoch is incremented.
 */
function replaceAll(cib: Cib, root: XmlElement, force: boolean): Result<Cib, CibError> {
  const loaded = loadCib(
    withChildren(
      root,
      root.children.filter((section) => section.name !== "status"),
    ),
  );
  if (!loaded.ok) return loaded;
  const next = loaded.value.cib;
  const order = compareVersions(next.version, cib.version);
  if (order < 0 && !force) {
    const message = `the document has version ${formatVersion(next.version)}, older than the current ${formatVersion(cib.version)}`;
    return failure("QUORATE_CIB_STALE", root, message);
  }
  const status = child(cib.root, "status") ?? makeElement("status");
  const live = LIVE_ATTRIBUTES.flatMap((name) =>
    attribute(cib.root, name) === null ? [] : [[name, attribute(cib.root, name)]],
  );
  const merged = withAttributes(withSection(next.root, status), Object.fromEntries(live));
  if (order === 0 && equalElements(merged, cib.root)) return ok(cib);
  return ok(withVersion(merged, order > 0 ? next.version : nextEpoch(cib)));
}

function nextEpoch(cib: Cib): Cib["version"] {
  return { ...cib.version, epoch: cib.version.epoch + 1, numUpdates: 0 };
}

/** Applies the operation to its section and returns the new root. */
function changeSection(root: XmlElement, operation: CibOperation, xml: XmlElement): TreeChange {
  const { section } = operation;
  if (section === "all") return changeElement(root, root, operation, xml);
  if (section === "configuration" || section === "status")
    return changeBelow(root, section, operation, xml);
  const configuration = child(root, "configuration") ?? makeElement("configuration");
  const changed = changeBelow(configuration, section, operation, xml);
  return changed.ok ? ok(withSection(root, changed.value)) : changed;
}

/** Changes a child section of `parent`, creating the section if it does not exist yet. */
function changeBelow(
  parent: XmlElement,
  section: Exclude<CibSection, "all">,
  operation: CibOperation,
  xml: XmlElement,
): TreeChange {
  const present = child(parent, section);
  const changed = changeElement(parent, present ?? makeElement(section), operation, xml);
  if (!changed.ok || changed.value === present) return changed.ok ? ok(parent) : changed;
  return ok(withSection(parent, changed.value));
}

/** Applies the operation to the `section` element. New ids must be unique within `scope`. */
function changeElement(
  scope: XmlElement,
  section: XmlElement,
  operation: CibOperation,
  xml: XmlElement,
): TreeChange {
  switch (operation.kind) {
    case "replace":
      return replaceIn(section, xml);
    case "modify":
      return modifyIn(section, xml, operation.allowCreate);
    case "create":
      return createIn(section, xml, { parentId: operation.parentId, scope });
    case "delete":
      return deleteIn(section, xml);
  }
}

/**
 * Validates the changed document and increments its `epoch`. If only the status section changed,
 * skips validation and increments `num_updates` instead.
 */
function finish(cib: Cib, changed: XmlElement): Result<Cib, CibError> {
  if (changed === cib.root) return ok(cib);
  if (sameExcept("status", changed, cib.root)) return ok(nextUpdate(cib, changed));
  for (const name of ["configuration", "status"]) {
    if (child(changed, name) === null)
      return failure("QUORATE_CIB_INVALID", changed, `<${name}> cannot be removed`);
  }
  const root = withStandardSections(changed);
  if (equalElements(root, cib.root)) return ok(cib);
  const issues = isKnownValid(root) ? [] : checkCib(root, { status: false });
  if (issues.some((issue) => issue.severity === "error"))
    return err({ code: "QUORATE_CIB_INVALID", issues });
  const adminEpoch = Math.max(cib.version.adminEpoch, readVersion(root).adminEpoch);
  const sameRules =
    attribute(root, "validate-with") === attribute(cib.root, "validate-with") &&
    adminEpoch === cib.version.adminEpoch;
  if (sameRules && sameConfiguration(root, cib.root)) return ok(nextUpdate(cib, root));
  return ok(withVersion(root, { ...nextEpoch(cib), adminEpoch }));
}

/**
 * True if both elements share the same attribute and child objects, except for the child called
 * `name`.
 */
function sameExcept(name: string, a: XmlElement, b: XmlElement): boolean {
  if (a.attributes !== b.attributes || a.children.length !== b.children.length) return false;
  return a.children.every(
    (inner, at) =>
      inner === b.children[at] || (inner.name === name && b.children[at]?.name === name),
  );
}

function sameConfiguration(a: XmlElement, b: XmlElement): boolean {
  const [one, other] = [child(a, "configuration"), child(b, "configuration")];
  return one !== null && other !== null && equalElements(one, other);
}

function nextUpdate(cib: Cib, root: XmlElement): Cib {
  return withVersion(root, { ...cib.version, numUpdates: cib.version.numUpdates + 1 });
}

function failure(
  code: CibError["code"],
  element: XmlElement,
  message: string,
): Result<never, CibError> {
  const issue: Issue = {
    severity: "error",
    path: `/${element.name}`,
    place: element.place,
    message,
  };
  return err({ code, issues: [issue] });
}
