/** Parses crm_simulate's operation syntax, `RESOURCE_TASK_INTERVAL@NODE=RC`. Pure. */

export interface OperationSpec {
  /** The original text. */
  readonly text: string;
  /** The resource id, optionally with a clone instance number. */
  readonly resource: string;
  readonly task: string;
  readonly intervalMs: number;
  readonly node: string;
  /** OCF exit code. */
  readonly rc: number;
}

const FORM = /^(.+)_([a-z][a-z-]*)_(\d+)@([^=]+)=(\d+)$/;
/**
 * `migrate_to` and `migrate_from` contain an underscore, so "migrate" must be split off the
 * resource id.
 */
const TWO_WORDS = /^(.+)_(migrate)$/;

/** Returns null if `text` does not match the syntax. */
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
