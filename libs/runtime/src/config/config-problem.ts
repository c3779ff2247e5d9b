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
  /** Null if there is no line or it is unknown. */
  readonly line: number | null;
  /** For example `nodes[2].address`; "" for the whole file. */
  readonly field: string;
  /** What is wrong, what was expected, what to do. Holds no secret. */
  readonly message: string;
  /** Set if the node's data directory is empty, so that a restart would not help. */
  readonly isDataMissing?: true;
}

/** `quorate.yaml:12: membership.deadTimeMs: expected integer 300..600000, got "x"`. */
export function problemText({ source, line, field, message }: ConfigProblem): string {
  const where = line === null ? source : `${source}:${line}`;
  return `${where}: ${field === "" ? "" : `${field}: `}${message}`;
}

export function isError({ severity }: ConfigProblem): boolean {
  return severity === "error";
}
