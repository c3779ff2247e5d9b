/** Lists the cluster's conditions, each with the action that the console offers for it. Pure. */
import type { Action } from "@quorate/client";
import { type Condition, entryName } from "@quorate/health";
import { commandLine } from "./command-line.ts";

export interface ProblemRow extends Pick<
  Condition,
  "severity" | "node" | "resource" | "text" | "command" | "accepted"
> {
  readonly action?: Action;
}

/**
 * The most severe come first. In a large cluster, one of each kind precedes all the others, so that
 * a hundred stopped resources do not hide their cause.
 */
export function problemRows(
  conditions: readonly Condition[],
  { isLarge = false }: { readonly isLarge?: boolean } = {},
): readonly ProblemRow[] {
  const kinds = isLarge ? [...Map.groupBy(conditions, entryName).values()] : [];
  return [...new Set([...kinds.map((alike) => alike[0]!), ...conditions])].map((condition) => {
    const { severity, node, resource, text, detail, command, accepted } = condition;
    const texts = { text: detail ?? text, command };
    const row: ProblemRow = { severity, node, resource, ...texts, ...(accepted && { accepted }) };
    const action = actionFor(condition);
    return action === null ? row : { ...row, action, command: commandLine(action) };
  });
}

function actionFor(condition: Condition): Action | null {
  const { kind, node, resource } = condition;
  if (entryName(condition) === "node-offline/unclean")
    return { kind: "confirm-fence", node: node! };
  if (kind === "fail-count") return { kind: "cleanup", resource: resource!, node: node! };
  return kind === "resource-failed" ? { kind: "cleanup", resource: resource! } : null;
}
