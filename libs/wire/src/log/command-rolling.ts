/** Converts the log command that changes a rolling run to and from protobuf. */
import type { WallMs } from "@quorate/core";
import {
  type Command,
  RUN_CONTROLS,
  RUN_KINDS,
  RUN_STATES,
  type RunChange,
} from "@quorate/replica";
import type { RunChangedProto } from "../gen/quorate/policy/v1/rolling.ts";
import { fieldsOf, mapFromProto, mapToProto, present, text } from "../wire-field.ts";
import {
  oneOf,
  optionsFromProto,
  runNodeFromProto,
  taskReportFromProto,
  turnFromProto,
  turnToProto,
} from "./rolling-run.ts";
import { workToProto } from "./run-work.ts";

type Rolling = Extract<Command, { kind: "rolling" }>;
type ChangeProto = NonNullable<RunChangedProto["change"]>;

const at = fieldsOf("RunChanged");

export function rollingToProto({ requestId, by, change }: Rolling): RunChangedProto {
  const proto = changeToProto(change);
  // An entry that cannot be decoded would stop every replica
  changeFromProto(proto);
  return { requestId: text(requestId, at("request_id")), by, change: proto };
}

export function rollingFromProto(proto: RunChangedProto, atMs: WallMs): Rolling {
  return {
    kind: "rolling",
    atMs,
    requestId: text(proto.requestId, at("request_id")),
    by: proto.by,
    change: changeFromProto(present(proto.change, at("change"))),
  };
}

function changeToProto(change: RunChange): ChangeProto {
  switch (change.kind) {
    case "start": {
      const { runKind: kind, options, nodes } = change;
      const work = change.work ? workToProto(change.work) : null;
      return { $case: "start", value: { kind, options, nodes, work } };
    }
    case "control": {
      const { run, control, isForced: force = false } = change;
      return { $case: "control", value: { run, control, force } };
    }
    case "progress": {
      const { basis, state, reason, finished, move = null } = change;
      const [turn, facts] = [change.turn && turnToProto(change.turn), mapToProto(change.facts)];
      return { $case: "progress", value: { ...basis, state, reason, turn, finished, facts, move } };
    }
    case "report": {
      const { basis, task, report, facts = {} } = change;
      return { $case: "report", value: { ...basis, task, report, facts: mapToProto(facts) } };
    }
  }
}

function changeFromProto({ $case: kind, value }: ChangeProto): RunChange {
  switch (kind) {
    case "start":
      return {
        kind,
        runKind: oneOf(RUN_KINDS, value.kind, at("start.kind")),
        options: optionsFromProto(present(value.options, at("start.options"))),
        nodes: value.nodes,
        ...(value.work && { work: value.work }),
      };
    case "control":
      return {
        kind,
        run: value.run,
        control: oneOf(RUN_CONTROLS, value.control, at("control")),
        ...(value.force && { isForced: true }),
      };
    case "progress":
      return {
        kind,
        basis: { revision: value.revision, view: value.view },
        state: oneOf(RUN_STATES, value.state, at("progress.state")),
        reason: value.reason,
        turn: value.turn ? turnFromProto(value.turn) : null,
        finished: value.finished ? runNodeFromProto(value.finished) : null,
        facts: mapFromProto(value.facts),
        ...(value.move && { move: { at: value.move.at, skipped: value.move.skipped ?? null } }),
      };
    case "report":
      return {
        kind,
        task: value.task,
        basis: { revision: value.revision, view: value.view },
        report: taskReportFromProto(present(value.report, at("report"))),
        ...(value.facts.size > 0 && { facts: mapFromProto(value.facts) }),
      };
  }
}
