/** Recognizes `quorate crm ...` and `quorate pcs ...`, which parse their own arguments. */

export interface ToolCall {
  /** The arguments after `crm` or `pcs`. */
  readonly args: readonly string[];
  /** The value of a `--connect` option that comes before `crm` or `pcs`. */
  readonly connect?: string;
}

/**
 * Recognizes a call of `quorate crm` or `quorate pcs`, as selected by `name`. Returns null if
 * `args` are for a different command.
 */
export function toolCallOf(name: "crm" | "pcs", args: readonly string[]): ToolCall | null {
  const [first = "", second = "", ...rest] = args;
  if (first === name) return { args: args.slice(1) };
  if (first === "--connect" && rest[0] === name) return { args: rest.slice(1), connect: second };
  if (!first.startsWith("--connect=") || second !== name) return null;
  return { args: rest, connect: first.slice("--connect=".length) };
}
