/** Parses crm_simulate's operation syntax, `RESOURCE_TASK_INTERVAL@NODE=RC`. Pure. */
import type { OperationSpec } from "@quorate/scheduler";

const FORM = /^(.+)_([a-z][a-z-]*)_(\d+)@([^=]+)=(\d+)$/;
/**
 * Matches a resource id that ends in `_migrate`. The operation is split at underscores, so the
 * first half of the task names `migrate_to` and `migrate_from` ends up in the resource id and must
 * be split off again.
 */
const TWO_WORDS = /^(.+)_(migrate)$/;

/** Parses `RESOURCE_TASK_INTERVAL@NODE=RC`. Returns null if `text` does not have that form. */
export function parseOperationSpec(text: string): OperationSpec | null {
  const [, left, word, interval, node, rc] = FORM.exec(text) ?? [];
  if (left === undefined || word === undefined || node === undefined) return null;
  const migration = word === "to" || word === "from" ? TWO_WORDS.exec(left) : null;
  const resource = migration?.[1] ?? left;
  return {
    text,
    resource,
    task: migration === null ? word : `migrate_${word}`,
    intervalMs: Number(interval),
    node,
    rc: Number(rc),
  };
}
