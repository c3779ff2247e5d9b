/**
 * Rejects a CIB change that this release cannot run, before the change becomes a log entry. These
 * checks may differ between versions, because they are not part of applying the log. All other
 * validation happens when the entry is applied, or for a patch when it is made.
 */
import {
  type Cib,
  type CibOperation,
  PACEMAKER_3_SCHEMA,
  applyOperation,
  attribute,
  inStoredSchema,
  keepProperties,
  liveErrors,
  parseXml,
  pauseToleranceErrors,
  replacesDocument,
  secretErrors,
  timeZoneErrors,
} from "@quorate/cib";
import { FEATURE_LEVEL, type Issue, type Result } from "@quorate/core";
import { fencingErrors } from "@quorate/fencing-gateway";
import { type Replica, addedNodeErrors, nodeState } from "@quorate/replica";
import { watchdogErrors } from "@quorate/watchdog";
import { asReadNow, configurationText } from "./full-cib-replacement.ts";

type State = Pick<Replica, "cib"> & Partial<Pick<Replica, "featureLevel">>;

export interface AdmittedOperation {
  readonly operation: CibOperation;
  /** The CIB after the operation, or null if this replica would refuse it. */
  readonly result: Cib | null;
}

/**
 * Returns the operation to submit, or one error line for each problem that the operation would add
 * to the CIB. Problems that the CIB already has do not block the operation.
 */
export function admitCibOperation(
  state: State,
  requested: CibOperation,
): Result<AdmittedOperation, readonly string[]> {
  const converted = inStoredSchema(requested);
  if (!converted.ok) return { ok: false, error: converted.error.issues.map(lineOf) };
  const operation = asReadNow(converted.value, state.cib);
  const changed = applyOperation(state.cib, operation);
  if (!changed.ok) return { ok: true, value: { operation, result: null } };
  const added = addedProblems(state, changed.value);
  return added.length > 0
    ? { ok: false, error: added }
    : { ok: true, value: { operation: withoutStatus(operation), result: changed.value } };
}

/** Like `keepProperties`, but with the problems that arise only beside a kept property. */
export function admitKeptProperties(
  state: State,
  replacement: Cib,
): Result<ReturnType<typeof keepProperties>, readonly string[]> {
  const kept = keepProperties(state.cib.root, replacement.root);
  const added =
    kept.root === replacement.root ? [] : addedProblems(state, { ...replacement, root: kept.root });
  return added.length > 0 ? { ok: false, error: added } : { ok: true, value: kept };
}

/**
 * True if the log should get the operation's result as a patch: for a whole document, and if the
 * caller needs one. Other operations are logged as they are, and so conflict with no other change.
 */
export function isLoggedAsPatch(
  { lastChange }: Pick<Replica, "lastChange">,
  operation: CibOperation,
  { needsPatch = false }: { readonly needsPatch?: boolean } = {},
): boolean {
  if (lastChange.atMs === 0 || operation.section === "status") return false;
  return replacesDocument(operation) || needsPatch;
}

/** Returns one line for each problem that `changed` has and the current CIB has not. */
export function addedProblems(state: State, changed: Cib): readonly string[] {
  const problems = problemsOf(changed, state);
  const existing = new Set(problems.length === 0 ? [] : problemsOf(state.cib, state));
  // A new member has a status before it has an entry in the configuration
  const nodeErrors = addedNodeErrors(
    { before: state.cib, after: changed },
    (node) => nodeState(state.cib, node) !== null,
  );
  return [...problems.filter((line) => !existing.has(line)), ...nodeErrors];
}

function problemsOf(
  { root }: Cib,
  { cib, featureLevel = FEATURE_LEVEL }: State,
): readonly string[] {
  return [
    ...liveErrors(root),
    ...watchdogErrors(root, cib.root),
    ...fencingErrors(root),
    ...pauseToleranceErrors(root),
    ...timeZoneErrors(root),
    ...secretErrors(root, featureLevel),
    ...(attribute(root, "validate-with") === PACEMAKER_3_SCHEMA ? [RELABELLED] : []),
  ].map(lineOf);
}

/** The label alone would make clients assume other defaults than the cluster uses. */
const RELABELLED = {
  path: "/cib",
  message:
    `validate-with cannot be changed to ${PACEMAKER_3_SCHEMA}; ` +
    "replace the whole CIB with a document of that schema instead",
};

function lineOf({ path, message }: Pick<Issue, "path" | "message">): string {
  return `${path}: ${message}`;
}

/**
 * Removes the status section from a replacement of the whole CIB, because replicas would ignore
 * that section anyway.
 */
function withoutStatus(operation: CibOperation): CibOperation {
  if (!replacesDocument(operation)) return operation;
  const document = parseXml(operation.xml);
  if (!document.ok) return operation;
  return { ...operation, xml: configurationText({ root: document.value }) };
}
