/** Reads the conditions of a simulated node, as `quorate health` would. */
import type { Condition } from "@quorate/health";
import { healthOf } from "@quorate/policy-engine";
import { readState } from "@quorate/scheduler";
import type { SimNode } from "../sim-node.ts";

/** The node's policy-engine must be running, with its background tasks. */
export function conditionsOn(node: SimNode): readonly Condition[] {
  const { running: engine, tasks } = node.reachableEngine!;
  const { outlook, raftStatus, connectedQuorum: haveQuorum } = engine;
  const { wallMs } = node.time();
  const state = readState(outlook.cib, wallMs);
  const members = { node: node.name, nodes: state.nodes, dc: raftStatus.leader, haveQuorum };
  const ofMachine = { machine: {}, stalls: [], notes: [], checkIntervalMs: 0 };
  const recorded = tasks!.problems.problems;
  const report = healthOf({ engine, outlook, state, recorded, wallMs, ...members, ...ofMachine });
  // Sites omit monitors on purpose. That warning would make every verdict pass for an alarm
  return report.conditions.filter(({ kind }) => kind !== "unmonitored");
}
