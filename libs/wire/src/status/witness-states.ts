/** A witness is never `online`, because it runs no resources. Its state says whether it votes. */
import type { NodeStatus } from "./status.ts";

export const WITNESS_STATES = {
  voting: "witness",
  withoutVote: "witness (no vote)",
  offline: "OFFLINE (witness)",
} as const;

export function isWitness({ state }: Pick<NodeStatus, "state">): boolean {
  return Object.values<string>(WITNESS_STATES).includes(state);
}

/** Whether the node fills its role: it is online, or is a witness that votes. */
export function isParticipating({ online, state }: Pick<NodeStatus, "online" | "state">): boolean {
  return online || state === WITNESS_STATES.voting;
}
