/** `quorate crm ...` and `quorate pcs ...` read their words themselves. */

export interface ToolCall {
  /** What stands behind the name. */
  readonly args: readonly string[];
  /** Of `--connect` before it. */
  readonly connect?: string;
}

/** Null: it is another command. */
export function toolCallOf(name: "crm" | "pcs", args: readonly string[]): ToolCall | null {
  const [first = "", second = "", ...rest] = args;
  if (first === name) return { args: args.slice(1) };
  if (first === "--connect" && rest[0] === name) return { args: rest.slice(1), connect: second };
  if (!first.startsWith("--connect=") || second !== name) return null;
  return { args: rest, connect: first.slice("--connect=".length) };
}
