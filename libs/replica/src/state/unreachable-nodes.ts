/** Records the members whose executor a DC could not reach, so that the next DC knows it. */
import type { Command } from "./command.ts";
import type { Replica } from "./replica.ts";

type Alarm = Extract<Command, { readonly kind: "alarm" }>;

/** The alarm types that add and remove a node from the record. */
export const UNREACHED = "dc.unreached";

export const REACHED = "dc.reached";

/** Updates the record. Call for every applied alarm. */
export function noteReach(replica: Replica, { type, node }: Alarm): void {
  if (node === null) return;
  if (type === UNREACHED && replica.nodes.get(node)?.condition === "member") {
    replica.unreached.add(node);
  }
  if (type === REACHED) replica.unreached.delete(node);
}
