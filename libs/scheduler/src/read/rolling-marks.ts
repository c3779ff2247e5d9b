/**
 * Reads the marks that a rolling run leaves on `node_state` (docs/adr/0040). Pacemaker has no such
 * marks, and a CIB without them is scheduled as Pacemaker would.
 */
import type { XmlElement } from "@quorate/cib";
import type { RollingMarks } from "../model/working-types.ts";

export function readRollingMarks({ attributes }: XmlElement): RollingMarks | null {
  const stage = attributes["rolling"];
  if (stage === undefined) return null;
  const ids = (name: string): ReadonlySet<string> => new Set((attributes[name] ?? "").split(" "));
  return {
    isDrained: stage === "drained",
    isDone: stage === "done",
    home: ids("rolling-home"),
    moves: ids("rolling-moves"),
  };
}
