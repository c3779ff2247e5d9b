/**
 * The `state` values of a witness (a vote-only node). A witness is never `online`, because it runs
 * no resources; its state says whether it currently votes.
 */
import type { NodeStatus } from "./status.ts";

export const WITNESS_STATES = {
  voting: "witness",
  withoutVote: "witness (no vote)",
  offline: "OFFLINE (witness)",
} as const;

export function isWitness({ state }: Pick<NodeStatus, "state">): boolean {
  return Object.values<string>(WITNESS_STATES).includes(state);
}

/** True if the node is online, or is a witness (a vote-only node) that currently votes. */
export function isParticipating({ online, state }: Pick<NodeStatus, "online" | "state">): boolean {
  return online || state === WITNESS_STATES.voting;
}
