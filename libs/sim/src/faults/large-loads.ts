/**
 * Loads of the configuration that span several log entries. Their parts are short and far apart, so
 * that faults, snapshots and other changes fall between them.
 */
import { type Cib, type CibOperation, applyOperation, attribute, findById } from "@quorate/cib";
import { assert } from "@quorate/core";
import { type PatchPart, createCibPatch, patchParts } from "@quorate/replica";

/** The id of a property set in which each load rewrites all values. */
const SET = "loaded";
const VALUES = 8;
const PART_LENGTH = 256;
export const PART_PAUSE_MS_MAX = 400;

/** Returns the parts of a load that applies `operation`, and sets all values to `id`. */
export function loadParts(cib: Cib, operation: CibOperation, id: string): readonly PatchPart[] {
  const pairs = Array.from(
    { length: VALUES },
    (_, at) => `<nvpair id="${SET}-${at}" name="${SET}-${at}" value="${id}"/>`,
  );
  const xml = `<cluster_property_set id="${SET}">${pairs.join("")}</cluster_property_set>`;
  const fill = { kind: "modify", section: "crm_config", xml, allowCreate: true } as const;
  const edited = applyOperation(cib, operation);
  const filled = edited.ok ? applyOperation(edited.value, fill) : edited;
  assert(filled.ok, `load ${id} is invalid`);
  return patchParts(JSON.stringify(createCibPatch(cib, filled.value.root, operation)), PART_LENGTH);
}

/** True if the CIB has only some of the values of a load. */
export function hasPartialLoad({ root }: Cib): boolean {
  const values = findById(root, SET)?.children.map((pair) => attribute(pair, "value"));
  return values !== undefined && (values.length !== VALUES || new Set(values).size > 1);
}
