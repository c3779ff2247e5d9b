/** Marks the events with which a drill ends when it finds a miswired plug. */
import { CAUSE_FIELDS_LEVEL } from "@quorate/core";
import type { EventDraft } from "../state/event-draft.ts";
import type { Replica } from "../state/replica.ts";

/** The transition fails because it may not fence the drill's victim. */
const CONSEQUENCES: ReadonlySet<string> = new Set(["cluster.rolling-halted", "transition.failed"]);

/** Returns the id of the run's last fence drill if that found a miswired plug, or else null. */
export function miswiringOfRun({ run, drills }: Pick<Replica, "run" | "drills">): string | null {
  const last = drills.fencings.at(-1);
  const isMiswired = last?.outcome === "wrong-machine" || last?.outcome === "no-effect";
  return isMiswired && last.id.startsWith(`${run?.id}-`) ? last.id : null;
}

/**
 * Adds the fact `partOf`, which names the critical problem that reports the same fault. `step` is
 * the run's step before this entry. It is the fence drill's id until the run halts.
 */
export function withMiswiring(
  replica: Replica,
  step: string | undefined,
  event: EventDraft,
): EventDraft {
  if (replica.featureLevel < CAUSE_FIELDS_LEVEL) return event;
  const isConsequence = CONSEQUENCES.has(event.type) && miswiringOfRun(replica) === step;
  if (event.type !== "fencing.miswired" && !isConsequence) return event;
  return { ...event, data: { ...event.data, partOf: "miswired" } };
}
