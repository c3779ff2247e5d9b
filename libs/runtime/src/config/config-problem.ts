/** One thing that is wrong with a configuration, with its place. */
import type { ConfigPath } from "./config-path.ts";

/** About one key of the file. */
export interface ConfigNote {
  readonly path: ConfigPath;
  readonly message: string;
}

export interface ConfigProblem {
  /** With an error no service that needs the key starts. */
  readonly severity: "error" | "warning";
  /** The file, or the environment variable that overrides the key. */
  readonly source: string;
  /** Null: none, or not known. */
  readonly line: number | null;
  /** `nodes[2].address`; "" for the whole. */
  readonly field: string;
  /** What is wrong, what was expected, what to do. Holds no secret. */
  readonly message: string;
  /** The data directory of a node is empty, so starting again does not help. */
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
