/** Checks that a database run keeps a copy stopped exactly while one of its steps asks for that. */
import { type Replica, nodeState } from "@quorate/replica";
import { Violation } from "./violation.ts";

export function checkStopMarks({ cib, nodes, run }: Replica): void {
  const work = run?.work;
  const isAtWork = run?.state === "running" || run?.state === "aborting";
  const steps = (work?.isUndoing ? work.undo : work?.steps) ?? [];
  const step = isAtWork && run.turn?.task ? steps[work?.at ?? -1] : undefined;
  for (const node of nodes.keys()) {
    const mark = nodeState(cib, node)?.attributes["rolling-stop"];
    const due = step?.stopsCopy && step.node === node ? work?.database : undefined;
    if (mark !== due)
      throw new Violation(`${node} has the stop mark ${mark}, but its step asks for ${due}`);
  }
}
