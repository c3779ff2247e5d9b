import { randomBytes } from "node:crypto";
import { basename } from "node:path";
import type { Account } from "../account.ts";
import type { AgentShell } from "./agent-shell.ts";
import type { WithProgress } from "./progress.ts";

/** The means with which the ports of a rejoin reach this node. */
export interface Machine {
  readonly data: string;
  readonly root: Account;
  readonly owner: Account;
  readonly shell: AgentShell;
  readonly withProgress: WithProgress;
}

/** For calls whose duration grows with the database. */
export const LONG: { readonly timeoutMs: number } = { timeoutMs: 7 * 24 * 3_600_000 };

/** Returns a new path `DATA.KIND-TIME-XXX`. */
export function keptPath(data: string, kind: "lost" | "rewound"): string {
  const time = new Date().toISOString().replaceAll(/[-:]|\.\d+/g, "");
  return `${data}.${kind}-${time}-${randomBytes(2).toString("hex").slice(1)}`;
}

/** Renames the data directory or one beside it, durably. */
export async function renameBeside(shell: AgentShell, from: string, to: string): Promise<string> {
  const script = 'mv -T "./$0" "./$1" && sync .';
  await shell.must(["beside_data", "sh", "-c", script, basename(from), basename(to)]);
  return to;
}
