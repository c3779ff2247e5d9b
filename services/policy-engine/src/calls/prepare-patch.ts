/** Authorizes and validates a change of the CIB, and expresses it as a patch. Pure. */
import { type Caller, admitChange, mayHaveMask } from "@quorate/access";
import {
  type Cib,
  type CibOperation,
  type DocumentPair,
  type PrivateParameters,
  type XmlElement,
  agentName,
  applyOperation,
  changedPart,
  configurationOf,
  equalElements,
  isKnownValid,
  parseXml,
  readVersion,
  replaceOperation,
} from "@quorate/cib";
import { FEATURE_LEVEL, QuorateError, type Result, err, ok } from "@quorate/core";
import {
  addedProblems,
  admitCibOperation,
  admitKeptProperties,
  asReadNow,
} from "@quorate/policy-engine";
import {
  type CibPatch,
  PATCH_PART_LENGTH,
  type Replica,
  cibRefusal,
  createCibPatch,
  isSameEpoch,
  patchedCib,
} from "@quorate/replica";

export interface PatchJob {
  /** Default: that of this release. */
  readonly featureLevel?: number;
  readonly operation: CibOperation;
  readonly caller: Caller;
  /** True for a replacement that keeps the protected properties which it lacks. */
  readonly keepsProperties: boolean;
  /** The private parameters of each agent, by its full name. */
  readonly privateNames: ReadonlyMap<string, ReturnType<PrivateParameters>>;
}

export interface PreparedPatch {
  /** The JSON of a `CibPatch`. */
  readonly json: string;
  /** The entries that differ, or only their number if they are too many to describe. */
  readonly changed: DocumentPair | number;
}

export interface AuthorizedChange {
  /** The client's operation, with its secrets unmasked. */
  readonly operation: CibOperation;
  /** An error means that the operation cannot be applied to this CIB. */
  readonly patch: Result<PreparedPatch, ReturnType<typeof cibRefusal>>;
  readonly warnings: readonly string[];
}

const DESCRIBED_ENTRIES_MAX = 500;

/**
 * Returns null if a restricted caller's operation would change nothing.
 * @throws QuorateError if the caller lacks a right, or this release cannot run the result
 */
export function patchOfOperation(cib: Cib, job: PatchJob): AuthorizedChange | null {
  const { caller, privateNames, featureLevel = FEATURE_LEVEL } = job;
  const allowed = admitChange({
    cib,
    operation: asReadNow(job.operation, cib),
    caller,
    privateParameters: (definition) => privateNames.get(agentName(definition)) ?? "unknown",
  });
  if (!allowed.ok) throw new QuorateError(allowed.error.code, allowed.error.message);
  if (allowed.value === null) return null;
  const admitted = admitCibOperation({ cib, featureLevel }, allowed.value);
  if (!admitted.ok) throw new QuorateError("QUORATE_CIB_INVALID", admitted.error.join("\n"));
  const { operation, result } = admitted.value;
  const applied = result === null ? applyOperation(cib, operation) : ok(result);
  if (!applied.ok)
    return { operation: allowed.value, patch: err(cibRefusal(applied.error)), warnings: [] };
  const kept = job.keepsProperties
    ? admitKeptProperties({ cib }, applied.value)
    : ok({ root: applied.value.root, warnings: [] });
  if (!kept.ok) throw new QuorateError("QUORATE_CIB_INVALID", kept.error.join("\n"));
  const { root, warnings } = kept.value;
  const patch = ok(prepared(cib, createCibPatch(cib, root, operation)));
  return { operation: allowed.value, patch, warnings };
}

/**
 * Validates only the entries in which `edited`, an administrator's edited copy of the CIB, differs.
 * Returns null unless the edit is small and certainly acceptable; `patchOfOperation` then decides.
 */
export function patchOfEdit(state: Pick<Replica, "cib">, edited: XmlElement): PreparedPatch | null {
  const { cib } = state;
  if (!isSameEpoch(readVersion(edited), cib.version)) return null;
  const patch = createCibPatch(cib, edited, { kind: "replace", section: "all" });
  const { json, changed } = prepared(cib, patch);
  if (typeof changed === "number" || json.length > PATCH_PART_LENGTH) return null;
  // A tree can hold names and characters that XML cannot
  const asText = replaceOperation(changed.after);
  const reread = parseXml(asText.xml);
  if (mayHaveMask(asText) || !reread.ok || !equalElements(reread.value, changed.after)) return null;
  const result = patchedCib(cib, patch);
  const isValid = isKnownValid(result.root) && addedProblems(state, result).length === 0;
  return isValid ? { json, changed } : null;
}

function prepared(cib: Cib, patch: CibPatch): PreparedPatch {
  const pair = changedPart(configurationOf(cib.root), configurationOf(patchedCib(cib, patch).root));
  const entriesOf = (root: XmlElement): ReadonlySet<XmlElement> =>
    new Set(configurationOf(root).children.flatMap((section) => section.children));
  const [old, next] = [entriesOf(pair.before), entriesOf(pair.after)];
  const differing = [...old, ...next].filter((entry) => old.has(entry) !== next.has(entry));
  const { size } = new Set(differing.map(({ attributes }) => attributes["id"]));
  return { json: JSON.stringify(patch), changed: size > DESCRIBED_ENTRIES_MAX ? size : pair };
}
