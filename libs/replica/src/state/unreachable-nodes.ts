/**
 * Records the members whose executor a DC could not reach, so that the next DC knows that a
 * leadership transfer was already tried.
 */
import type { Command } from "./command.ts";
import type { Replica } from "./replica.ts";

type Alarm = Extract<Command, { readonly kind: "alarm" }>;

/** The alarm types that add a node to `replica.unreached` and remove it again. */
export const UNREACHED = "dc.unreached";

export const REACHED = "dc.reached";

/** Updates `replica.unreached`. Call for every applied alarm. */
export function noteReach(replica: Replica, { type, node }: Alarm): void {
  if (node === null) return;
  if (type === UNREACHED && replica.nodes.get(node)?.condition === "member") {
    replica.unreached.add(node);
  }
  if (type === REACHED) replica.unreached.delete(node);
}
