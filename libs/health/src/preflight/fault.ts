/** The result type of all rules that judge machines. */

export interface Fault {
  /** Null if it is not about a single node. */
  readonly node: string | null;
  /**
   * `error`: something will fail, or data is at risk. `warning`: something might fail, or could not
   * be checked. `ok`: a note, whose remedy is only a recommendation.
   */
  readonly level: "ok" | "warning" | "error";
  /** Does not name the node, and neither does the remedy. */
  readonly text: string;
  readonly remedy: string | null;
  /** The primitives that the node cannot start. */
  readonly prevents?: readonly string[];
  /** Set if their start would not fail in a way that makes the cluster try another node. */
  readonly isFatal?: true;
  /** The fence devices that the node cannot use. */
  readonly disables?: readonly string[];
}

type FaultMaker = (node: string | null, text: string, remedy: string | null) => Fault;

export const error: FaultMaker = (node, text, remedy) => ({ node, level: "error", text, remedy });
export const warning: FaultMaker = (...parts) => ({ ...error(...parts), level: "warning" });
export const note: FaultMaker = (...parts) => ({ ...error(...parts), level: "ok" });
