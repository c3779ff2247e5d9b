/**
 * Shows a rolling run to the scheduler, as XML attributes of `node_state`. Unlike node attributes,
 * these survive a reboot, and no client can write them. So the run's drain and an administrator's
 * standby never affect each other. libs/scheduler/src/read/rolling-marks.ts reads them.
 */
import { type Cib, type XmlElement, attribute, withAttribute } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import { isActive } from "./resource-activity.ts";
import { type RollingRun, isOpenRun } from "./rolling-run.ts";
import { stepAt } from "./run-work.ts";
import { changeNodeState, historyOf, nodeState } from "./status-section.ts";

export type RunPosition = Pick<RollingRun, "state" | "nodes"> & {
  readonly turn: Pick<NonNullable<RollingRun["turn"]>, "node" | "isDrained" | "moves"> | null;
};

/** Returns the CIB with the marks of `run`, or without any if the run has ended. */
export function withRunMarks(cib: Cib, run: RunPosition): Cib {
  return withMarks(cib, run, (node, state) => marksOf(run, node, state));
}

/** A database run has one mark, which lasts while a step that stops a copy is ordered. */
export function withStopMark(cib: Cib, run: RollingRun): Cib {
  const { turn, work } = run;
  const stopsCopy = work !== null && Boolean(turn?.task) && stepAt(work)?.stopsCopy === true;
  return withMarks(cib, run, (node) => ({
    "rolling-stop": stopsCopy && turn?.node === node ? work.database : null,
  }));
}

type Marks = Readonly<Record<string, string | null>>;

function withMarks(
  cib: Cib,
  { nodes }: Pick<RollingRun, "nodes">,
  marksFor: (node: NodeName, state: XmlElement) => Marks,
): Cib {
  return nodes.reduce((document, { node }) => {
    const state = nodeState(document, node);
    if (state === null) return document;
    const changed = Object.entries(marksFor(node, state)).filter(
      ([name, value]) => attribute(state, name) !== value,
    );
    if (changed.length === 0) return document;
    return changeNodeState(document, node, (before) =>
      changed.reduce((element, [name, value]) => withAttribute(element, name, value), before),
    );
  }, cib);
}

function marksOf(run: RunPosition, node: NodeName, state: XmlElement): Marks {
  if (!isOpenRun(run)) return { rolling: null, "rolling-home": null, "rolling-moves": null };
  const moves = (run.turn?.moves ?? []).filter((move) => move.node === node);
  return {
    rolling: stageOf(run, node),
    "rolling-home": attribute(state, "rolling-home") ?? activeIds(state),
    "rolling-moves": moves.length === 0 ? null : moves.map(({ resource }) => resource).join(" "),
  };
}

function stageOf({ turn, nodes }: RunPosition, node: NodeName): string {
  if (turn?.node === node && turn.isDrained) return "drained";
  return nodes.some((one) => one.node === node && one.outcome === "pending") ? "pending" : "done";
}

function activeIds(state: XmlElement): string {
  const active = historyOf(state).filter(isActive);
  return active.map((history) => attribute(history, "id")).join(" ");
}
