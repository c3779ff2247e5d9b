/** Mentions an open rolling run in the status, which shows its drained node as in standby. */
import { type Replica, isOpenRun, runStatusCommand, runTitle } from "@quorate/replica";

export function rollingNotes({ run }: Pick<Replica, "run">): readonly string[] {
  // A halted run is a problem, and is shown as one
  if (run === null || !isOpenRun(run) || run.state === "halted") return [];
  const done = run.nodes.filter(({ outcome }) => outcome !== "pending").length;
  const { work } = run;
  const steps = work?.isUndoing ? work.undo : work?.steps;
  const count = work
    ? `${work.at} of ${steps!.length} steps`
    : `${done} of ${run.nodes.length} nodes`;
  const drain = run.turn?.isDrained === true ? `, and has drained ${run.turn.node}` : "";
  return [
    `A ${runTitle(run)} is ${run.state} (${count} done)${drain}: ` +
      `see \`${runStatusCommand(run)}\``,
  ];
}
