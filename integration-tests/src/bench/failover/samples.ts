/** The systems that the benchmark compares, and the result of one trial. */
import type { AgentProvider } from "../../testbed/agents.ts";

export interface Column {
  /** The value "against" means Quorate at `commit`, which was given with `--against`. */
  readonly system: "pacemaker" | "against" | "quorate";
  readonly commit?: string;
  readonly agents: AgentProvider;
}

/** In ms. A step that the fault does not involve is null. */
export interface Times {
  /** From the fault until the client receives the page again. */
  readonly outageMs: number;
  /** From the fault until the cluster reports the resource as failed, or the node as lost. */
  readonly noticedMs: number | null;
  /** From the order to fence until its confirmation. */
  readonly fencingMs: number | null;
}

export interface Pause {
  readonly pauseMs: number;
  /** True if the node was not fenced and kept its resources. */
  readonly survived: boolean;
}

export type Sample = Column &
  (
    | ({ readonly kind: "outage"; readonly row: string } & Times)
    | ({ readonly kind: "pause" } & Pause)
    | { readonly kind: "error"; readonly message: string }
  );

export function isSameColumn(a: Column, b: Column): boolean {
  return a.system === b.system && a.agents === b.agents && a.commit === b.commit;
}

export function columnName({ system, agents, commit }: Column): string {
  const name = { pacemaker: "Pacemaker", quorate: "Quorate", against: commit ?? system }[system];
  return agents === "quorate" ? `${name}, own agents` : name;
}
