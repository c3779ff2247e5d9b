/** The faults of a chaos run, with their descriptions and the nodes that they affect. */
import type { ProgramName } from "../testbed/machine.ts";

export const AGENT_TASKS = ["start", "stop", "monitor"] as const;
export const SWITCH_FAULTS = ["refuse", "hang", "stuck"] as const;

export type Fault =
  /** Kills a process with SIGKILL. The process is restarted when the fault ends. */
  | { readonly kind: "kill"; readonly node: string; readonly program: ProgramName }
  /** Stops a process with SIGSTOP. The process gets SIGCONT when the fault ends. */
  | { readonly kind: "hang"; readonly node: string; readonly program: ProgramName }
  /** All processes of the node hang at once, as if the machine had frozen. */
  | { readonly kind: "freeze"; readonly node: string }
  /**
   * A network partition: nodes reach only the nodes on their own side. All nodes still reach the
   * power switch.
   */
  | { readonly kind: "partition"; readonly parts: readonly (readonly string[])[] }
  /** Packets from `from` to `to` are dropped. */
  | { readonly kind: "one-way"; readonly from: string; readonly to: string }
  /**
   * Drops a percentage of the node's packets in both directions. 100 % simulates a pulled cable.
   */
  | { readonly kind: "packet-loss"; readonly node: string; readonly percent: number }
  | { readonly kind: "power-off"; readonly nodes: readonly string[] }
  | { readonly kind: "full-disk"; readonly node: string }
  /** Runs `programs` busy loops on the CPUs that all nodes share. */
  | { readonly kind: "busy"; readonly programs: number }
  | {
      readonly kind: "agents";
      readonly node: string;
      readonly task: (typeof AGENT_TASKS)[number];
      readonly how: "hang" | "fail";
    }
  /** The power switch refuses commands, hangs, or acknowledges commands but ignores them. */
  | { readonly kind: "power-switch"; readonly how: (typeof SWITCH_FAULTS)[number] };

export type FaultKind = Fault["kind"];

export interface PlannedFault {
  /** The start time, relative to the start of the round. */
  readonly atMs: number;
  readonly forMs: number;
  readonly fault: Fault;
}

/** Describes a fault in at most 55 characters. */
export function describeFault(fault: Fault): string {
  switch (fault.kind) {
    case "kill":
      return `${fault.node}: kill -9 of ${fault.program}`;
    case "hang":
      return `${fault.node}: ${fault.program} hangs`;
    case "freeze":
      return `${fault.node}: all processes hang`;
    case "partition":
      return `partition ${fault.parts.map((part) => part.map(shortName).join(" ")).join(" | ")}`;
    case "one-way":
      return `packets from ${fault.from} to ${fault.to} are lost`;
    case "packet-loss":
      return fault.percent === 100
        ? `${fault.node}: its cable is pulled`
        : `${fault.node}: ${fault.percent} % of its packets are lost`;
    case "power-off":
      return `${fault.nodes.join(", ")}: no power`;
    case "full-disk":
      return `${fault.node}: its data disk is full`;
    case "busy":
      return `${fault.programs} programs keep the processors busy`;
    case "agents":
      return `${fault.node}: agents ${fault.how} in ${fault.task}`;
    case "power-switch":
      return `the power switch fails (${fault.how})`;
  }
}

/** Shortens `node3` to `3`, so that five names fit on a line. */
function shortName(node: string): string {
  return node.replace(/^node/, "");
}

/**
 * Returns the nodes that the fault impairs directly. A node that is only cut off by a partition is
 * not included.
 */
export function touchedNodes(fault: Fault): readonly string[] {
  switch (fault.kind) {
    case "kill":
    case "hang":
    case "freeze":
    case "packet-loss":
    case "full-disk":
    case "agents":
      return [fault.node];
    case "power-off":
      return fault.nodes;
    case "partition":
    case "one-way":
    case "busy":
    case "power-switch":
      return [];
  }
}

/** True if the faults drop all packets from `from` to `to`. */
export function isCut(faults: readonly Fault[], from: string, to: string): boolean {
  return faults.some((fault) => {
    if (fault.kind === "one-way") return fault.from === from && fault.to === to;
    if (fault.kind !== "partition") return false;
    return fault.parts.some((part) => part.includes(from) && !part.includes(to));
  });
}
