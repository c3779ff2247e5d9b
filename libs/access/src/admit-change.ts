/**
 * Decides whether a client's CIB operation may be submitted to the replicated log, and rewrites it
 * if needed. Pure.
 *
 * A change by a non-administrator is first tried on a copy of the CIB whose secrets are masked.
 * Otherwise an error message, or the difference between "rejected" and "unchanged", could reveal a
 * secret.
 */
import {
  type Cib,
  type CibError,
  type CibOperation,
  LIVE_ATTRIBUTES,
  type PrivateParameters,
  type XmlElement,
  applyOperation,
  attribute,
  compareVersions,
  equalElements,
  keepMaskedValues,
  maskSecrets,
  parseXml,
  readVersion,
  serializeXml,
  withAttributes,
} from "@quorate/cib";
import { type Issue, type QuorateErrorCode, type Result, err, ok } from "@quorate/core";
import {
  type Caller,
  hiddenFrom,
  isRestricted,
  refusalOfChange,
  refusalOfEffects,
} from "./authorize.ts";
import { withoutCounters } from "./write-access.ts";

export interface ChangeRequest {
  readonly cib: Cib;
  readonly operation: CibOperation;
  readonly caller: Caller;
  readonly privateParameters: PrivateParameters;
}

export interface Rejection {
  readonly code: QuorateErrorCode;
  readonly message: string;
}

/** Returns the operation to submit, or null if it would change nothing. */
export function admitChange(request: ChangeRequest): Result<CibOperation | null, Rejection> {
  const { cib, caller } = request;
  const restricted = isRestricted(cib, caller);
  const operation = restricted ? withCurrentCounters(request) : request.operation;
  const admitted = restricted
    ? admitRestricted({ ...request, operation })
    : withRealValues(operation, cib.root);
  if (!admitted.ok || admitted.value === null) return admitted;
  return withoutLiveAttributes(admitted.value, cib.root);
}

function admitRestricted(request: ChangeRequest): Result<CibOperation | null, Rejection> {
  const { cib, operation, caller, privateParameters } = request;
  const hidden = hiddenFrom(cib, caller);
  const masked = { ...cib, root: maskSecrets(cib.root, { privateParameters, hidden }) };
  const asShown = withRealValues(operation, masked.root);
  if (!asShown.ok) return asShown;
  const preview = applyOperation(masked, asShown.value);
  if (!preview.ok) {
    // Report only the errors. Warnings may be caused by the masked secrets in the preview
    const issues = preview.error.issues.filter(({ severity }) => severity === "error");
    return err(rejectionOf({ ...preview.error, issues }));
  }
  if (equalElements(withoutCounters(preview.value.root), withoutCounters(masked.root)))
    return ok(null);
  const refusedPreview = refusalOfChange(masked, preview.value, caller);
  if (refusedPreview !== null) return err({ code: "QUORATE_FORBIDDEN", message: refusedPreview });

  const real = withRealValues(operation, cib.root);
  if (!real.ok) return real;
  const changed = applyOperation(cib, real.value);
  if (!changed.ok) {
    const message = "the change conflicts with a value that only administrators may read";
    return err({ code: changed.error.code, message });
  }
  const refused =
    refusalOfChange(cib, changed.value, caller) ??
    refusalOfEffects({ before: cib, after: changed.value }, caller, privateParameters);
  if (refused !== null) return err({ code: "QUORATE_FORBIDDEN", message: refused });
  // Turn `force` off: a forced replace could undo changes that other users make after this access
  // check
  return ok(real.value.kind === "replace" ? { ...real.value, force: false } : real.value);
}

/**
 * If a replacement CIB claims a newer version than the current CIB, resets its `epoch` and
 * `num_updates` to the current values. Only the cluster may increment these counters.
 */
function withCurrentCounters({ cib, operation }: ChangeRequest): CibOperation {
  if (operation.kind !== "replace" || operation.section !== "all") return operation;
  const { epoch, numUpdates } = cib.version;
  return editXml(operation, (root) =>
    compareVersions(readVersion(root), cib.version) > 0
      ? withAttributes(root, { epoch: String(epoch), num_updates: String(numUpdates) })
      : root,
  );
}

/**
 * Replaces each masked secret in the operation with its real value from `current`, so that the mask
 * itself is never stored.
 */
function withRealValues(
  operation: CibOperation,
  current: XmlElement,
): Result<CibOperation, Rejection> {
  if (operation.kind === "delete" || !mayHaveMask(operation)) return ok(operation);
  const issues: Issue[] = [];
  const real = editXml(operation, (element) => {
    const kept = keepMaskedValues(element, current);
    issues.push(...kept.issues);
    return kept.element;
  });
  return issues.length === 0 ? ok(real) : err(rejectionOf({ code: "QUORATE_CIB_INVALID", issues }));
}

/**
 * True if the operation may contain a masked secret. This cheap test avoids parsing most
 * operations. The mask consists of `*`, which XML may also encode as a character reference.
 */
export function mayHaveMask({ xml }: CibOperation): boolean {
  return xml.includes("*") || xml.includes("&#");
}

/**
 * Keeps clients from setting the <cib> attributes that the cluster maintains (`LIVE_ATTRIBUTES`). A
 * replacement CIB may contain these attributes, because the client received them when it read the
 * CIB. A `modify` may repeat their current values, but the attributes are then stripped, because
 * the values can change before the operation is applied.
 */
function withoutLiveAttributes(
  operation: CibOperation,
  current: XmlElement,
): Result<CibOperation, Rejection> {
  if (operation.section !== "all" || (operation.kind !== "modify" && operation.kind !== "replace"))
    return ok(operation);
  const changed: string[] = [];
  const cleaned = editXml(operation, (root) => {
    if (root.name !== "cib") return root;
    const given = LIVE_ATTRIBUTES.filter((name) => attribute(root, name) !== null);
    const isModify = operation.kind === "modify";
    if (isModify)
      changed.push(...given.filter((name) => attribute(root, name) !== attribute(current, name)));
    // Replacing the document keeps the attributes that the cluster has already set
    const removed = given.filter((name) => isModify || attribute(current, name) === null);
    return withAttributes(root, Object.fromEntries(removed.map((name) => [name, null])));
  });
  if (changed.length === 0) return ok(cleaned);
  const message = `only the cluster may set ${changed.join(", ")}; remove that from <cib>`;
  return err({ code: "QUORATE_UNSAFE", message });
}

/**
 * Applies `edit` to the operation's XML. Unparsable XML is left unchanged, so that applying the
 * operation later reports the parse error with its position.
 */
function editXml(operation: CibOperation, edit: (root: XmlElement) => XmlElement): CibOperation {
  const parsed = parseXml(operation.xml);
  if (!parsed.ok) return operation;
  const edited = edit(parsed.value);
  return edited === parsed.value ? operation : { ...operation, xml: serializeXml(edited) };
}

function rejectionOf({ code, issues }: CibError): Rejection {
  return { code, message: issues.map(({ path, message }) => `${path}: ${message}`).join("\n") };
}
