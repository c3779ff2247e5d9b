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
export const RC = { ok: 0, error: 1, notRunning: 7, promoted: 8 } as const;

export function primitiveOf(resource: string): string {
  return resource.split(":")[0]!;
}

export function describe({ task, resource, node }: Call): string {
  return `${task} of ${resource} on ${node}`;
}
