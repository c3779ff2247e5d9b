/** A configuration error or warning, with its location. */
import type { ConfigPath } from "./config-path.ts";

/** A message about one key of the file. */
export interface ConfigNote {
  readonly path: ConfigPath;
  readonly message: string;
}

export interface ConfigProblem {
  /** An error prevents the services that need the key from starting. */
  readonly severity: "error" | "warning";
  /** The file, or the environment variable that overrides the key. */
  readonly source: string;
  /**
   * The line number in the configuration file. Null if the value does not come from the file or its
   * line is unknown.
   */
  readonly line: number | null;
  /** For example `nodes[2].address`; "" for the whole file. */
  readonly field: string;
  /** Says what is wrong, what was expected and what to do. Never contains a secret. */
  readonly message: string;
  /** Set if the node's data directory is empty, so that a restart would not help. */
  readonly isDataMissing?: true;
}

/**
 * Formats a problem like this: `quorate.yaml:12: membership.deadTimeMs: expected integer
 * 300..600000, got "x"`.
 */
export function problemText({ source, line, field, message }: ConfigProblem): string {
  const where = line === null ? source : `${source}:${line}`;
  return `${where}: ${field === "" ? "" : `${field}: `}${message}`;
}

export function isError({ severity }: ConfigProblem): boolean {
  return severity === "error";
}
