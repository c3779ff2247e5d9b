/** Converts a rolling run and its parts to and from protobuf, for the log and for the API. */
import {
  NODE_OUTCOMES,
  RUN_KINDS,
  RUN_PHASES,
  RUN_STATES,
  type RollingRun,
  type RunNode,
  type RunOptions,
  type RunTurn,
  TASK_ACTIONS,
  TASK_OUTCOMES,
  type TaskReport,
} from "@quorate/replica";
import type {
  RollingRunProto,
  RunNodeProto,
  RunOptionsProto,
  RunTurnProto,
  TaskReportProto,
} from "../gen/quorate/policy/v1/rolling.ts";
import {
  type Field,
  fieldsOf,
  invalid,
  mapFromProto,
  mapToProto,
  milliseconds,
  present,
  text,
} from "../wire-field.ts";
import { runWorkFromProto, runWorkToProto } from "./run-work.ts";

const inRun = fieldsOf("RollingRun");
const inOptions = fieldsOf("RunOptions");
const inTurn = fieldsOf("RunTurn");

export function oneOf<T extends string>(values: readonly T[], value: string, at: Field): T {
  const found = values.find((one) => one === value);
  if (found === undefined) throw invalid(at, `is not one of ${values.join(", ")}`);
  return found;
}

export function runToProto(run: RollingRun): RollingRunProto {
  return {
    ...run,
    startedAtMs: milliseconds(run.startedAtMs, inRun("started_at_ms")),
    endedAtMs: milliseconds(run.endedAtMs ?? 0, inRun("ended_at_ms")),
    turn: run.turn && turnToProto(run.turn),
    facts: mapToProto(run.facts),
    work: run.work && runWorkToProto(run.work),
  };
}

export function runFromProto(proto: RollingRunProto): RollingRun {
  return {
    ...proto,
    kind: oneOf(RUN_KINDS, proto.kind, inRun("kind")),
    endedAtMs: proto.endedAtMs === 0 ? null : proto.endedAtMs,
    options: optionsFromProto(present(proto.options, inRun("options"))),
    state: oneOf(RUN_STATES, proto.state, inRun("state")),
    nodes: proto.nodes.map(runNodeFromProto),
    turn: proto.turn ? turnFromProto(proto.turn) : null,
    reports: proto.reports.map(taskReportFromProto),
    facts: mapFromProto(proto.facts),
    work: proto.work ? runWorkFromProto(proto.work) : null,
  };
}

export function optionsFromProto(proto: RunOptionsProto): RunOptions {
  return {
    hook: proto.hook,
    ifNeeded: proto.ifNeeded,
    settleMs: present(proto.settleMs, inOptions("settle_ms")),
    timeoutMs: present(proto.timeoutMs, inOptions("timeout_ms")),
    hookTimeoutMs: present(proto.hookTimeoutMs, inOptions("hook_timeout_ms")),
  };
}

export function turnToProto({ isDrained, ...turn }: RunTurn): RunTurnProto {
  return { ...turn, drained: isDrained };
}

export function turnFromProto({ drained, task, ...turn }: RunTurnProto): RunTurn {
  return {
    ...turn,
    node: text(turn.node, inTurn("node")),
    phase: oneOf(RUN_PHASES, turn.phase, inTurn("phase")),
    isDrained: drained,
    task: task ? { ...task, action: oneOf(TASK_ACTIONS, task.action, inTurn("task")) } : null,
  };
}

export function runNodeFromProto({ node, outcome, detail }: RunNodeProto): RunNode {
  return { node, outcome: oneOf(NODE_OUTCOMES, outcome, fieldsOf("RunNode")("outcome")), detail };
}

export function taskReportFromProto({ node, outcome, detail }: TaskReportProto): TaskReport {
  const at = fieldsOf("TaskReport")("outcome");
  return { node, outcome: oneOf(TASK_OUTCOMES, outcome, at), detail };
}
