/** One call of a resource agent, as the judge sees it. */

export interface Call {
  readonly node: string;
  /** A primitive, or an instance of a unique clone such as `web:1`. */
  readonly resource: string;
  readonly task: string;
  readonly intervalMs: number;
  /** The node to which a migration leads. */
  readonly target: string | null;
  /**
   * When the call was sent to its node: it cannot take account of anything later. Null if the node
   * decided it without quorum.
   */
  readonly orderedAtMs: number | null;
}

/** The OCF exit codes. */
export const RC = {
  ok: 0,
  error: 1,
  notRunning: 7,
  promoted: 8,
  degraded: 190,
  degradedPromoted: 191,
} as const;

/** The suffix of a resource's new name. Both names stand for the same disk or process. */
export const RENAMED = "-renamed";

export function originalName(resource: string): string {
  return resource.replace(RENAMED, "");
}

export function isOtherName(resource: string, other: string): boolean {
  return resource !== other && originalName(resource) === originalName(other);
}

/** Returns `ok`, `notRunning`, `promoted`, or `error` for a code that says nothing certain. */
export function meaningOf({ task }: Pick<Call, "task">, rc: number): number {
  if (rc === RC.ok || (task === "monitor" && rc === RC.degraded)) return RC.ok;
  if (task === "monitor" && (rc === RC.promoted || rc === RC.degradedPromoted)) return RC.promoted;
  return rc === RC.notRunning ? rc : RC.error;
}

export function primitiveOf(resource: string): string {
  return resource.split(":")[0]!;
}

export function describe({ task, resource, node }: Call): string {
  return `${task} of ${resource} on ${node}`;
}
