/** One call of a resource agent, as the judge sees it. */

export interface Call {
  readonly node: string;
  /** A primitive, or an instance of a unique clone such as `web:1`. */
  readonly resource: string;
  readonly task: string;
  readonly intervalMs: number;
  /** The value of `path`. The call reaches no copy at another place. */
  readonly place: string;
  /** All parameters, as one text. */
  readonly parameters: string;
  /** True if the agent refuses a mistyped value, and does nothing else. */
  readonly isRejected: boolean;
  /** The node to which a migration leads. */
  readonly target: string | null;
  /**
   * When the call was sent to its node: it cannot take account of anything later. Null if the node
   * decided it without quorum.
   */
  readonly orderedAtMs: number | null;
  /** Set for a monitor whose failure changes nothing. The finding of a patrol is only reported. */
  readonly purpose?: "look" | "patrol";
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

/** The codes with which an agent says that the resource cannot run on its node. */
export const CANNOT_RUN: ReadonlySet<number> = new Set([2, 5, 6]);

/** The prefix of a mistyped value. The rest is the code with which an agent rejects it. */
export const TYPO = "typo-";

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

export function isProbe({ task, intervalMs }: Pick<Call, "task" | "intervalMs">): boolean {
  return task === "monitor" && intervalMs === 0;
}

export function primitiveOf(resource: string): string {
  return resource.split(":")[0]!;
}

export function describe({ task, resource, node }: Call): string {
  return `${task} of ${resource} on ${node}`;
}
