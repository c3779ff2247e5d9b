/**
 * Fences a node whose name another machine has taken. A device that is given the name may switch
 * either machine, so it is tried once, and its success counts only if the other machine keeps
 * running. SBD and the watchdog address a boot. Source: docs/adr/0022-nodes-come-and-go.md.
 */
import type { BootId, MonotonicMs, NodeName } from "@quorate/core";
import { type FenceAction, type FenceLevel, isSbd } from "@quorate/fencing-gateway";
import type { PeerReport } from "@quorate/membership";
import { type Replica, votersOf } from "@quorate/replica";
import { orderedAction } from "../../fence-state/manual-fencing.ts";
import { hasLoggedOtherMachine, isOtherMachine } from "../../node-state/new-boot.ts";
import type { LastHeartbeats } from "./watchdog-countdown.ts";

/** A machine has survived a device's `off` if it sends a heartbeat this long afterwards. */
const SURVIVAL_MS = 3_000;
/** The time allowed for that heartbeat. */
const HEARTBEAT_WAIT_MS = 2_000;

export interface OtherMachineQuery {
  readonly replica: Replica;
  readonly heartbeats?: LastHeartbeats | undefined;
}

/** Returns the last boot heard under the target's name, if it is that of another machine. */
function otherMachineOf(
  { replica, heartbeats }: OtherMachineQuery,
  target: NodeName,
): PeerReport | null {
  const peer = heartbeats?.lastReportOf(target);
  return peer !== undefined && isOtherMachine(replica, peer) ? peer : null;
}

/** True if this node or the log knows of another machine with the target's name. */
export function hasOtherMachine(query: OtherMachineQuery, target: NodeName): boolean {
  return otherMachineOf(query, target) !== null || hasLoggedOtherMachine(query.replica, target);
}

/** The query of the DC, which is `node`. */
type DcQuery = OtherMachineQuery & { readonly node: NodeName };

/** Returns why the DC must not give the target's name to a device, or null if it may. */
export function whyNotByName(query: DcQuery, target: NodeName): string | null {
  if (!hasOtherMachine(query, target)) return null;
  const logged = query.replica.nodes.get(target)?.otherMachine;
  if (logged === undefined) return "the new machine is not recorded yet";
  if (logged === "at-risk") return "an earlier attempt may have switched the new machine";
  if (otherMachineOf(query, target)?.state !== "alive")
    return "the new machine is silent, so an `off` could be that of either machine";
  return needsVoteOfOtherMachine(query, target)
    ? "a device may switch off the new machine, whose vote the quorum needs"
    : null;
}

/**
 * True if the target has another machine, and the voters that will stay are no majority. The
 * previous machine may then have a quorum of its own, which keeps its watchdog from resetting it.
 */
export function needsVoteOfOtherMachine(query: DcQuery, target: NodeName): boolean {
  if (!hasOtherMachine(query, target)) return false;
  const { roster, nodes } = query.replica;
  const voters = roster === null ? [...nodes.keys()] : votersOf(roster.members);
  const stays = (node: NodeName): boolean =>
    query.heartbeats?.lastReportOf(node)?.state === "alive" &&
    !["lost", "fencing"].includes(nodes.get(node)?.condition ?? "") &&
    !hasOtherMachine(query, node);
  return 2 * voters.filter((node) => node === query.node || stays(node)).length <= voters.length;
}

/** Of two machines with one name, the one that is switched off must stay off. */
export function actionFor(
  query: OtherMachineQuery,
  target: NodeName,
  planned: FenceAction,
): FenceAction {
  const action = orderedAction(query.replica, target, planned);
  return action === "reboot" && otherMachineOf(query, target) !== null ? "off" : action;
}

/** Keeps the levels that can fence through SBD alone. */
export function withoutDevicesByName(plan: readonly FenceLevel[]): readonly FenceLevel[] {
  return plan
    .map((level) => level.map((part) => part.filter(isSbd)))
    .filter((level) => level.every((part) => part.length > 0));
}

/** `appeared`: the other machine was first heard during the fencing, which may have started it. */
export type Survival = "survived" | "hit" | "appeared";

/** The check for one fencing. Create it before the first command. */
export class OtherMachineCheck {
  readonly #query: OtherMachineQuery;
  readonly #target: NodeName;
  /** The other machine's boot when the fencing began. */
  readonly #bootId: BootId | null;
  #succeededAtMs: MonotonicMs | null = null;

  constructor(query: OtherMachineQuery, target: NodeName) {
    this.#query = query;
    this.#target = target;
    this.#bootId = otherMachineOf(query, target)?.bootId ?? null;
  }

  get isNeeded(): boolean {
    return this.#bootId !== null || hasOtherMachine(this.#query, this.#target);
  }

  /** Call in every step after the devices have succeeded. Returns null while it is too early. */
  outcome(nowMs: MonotonicMs): Survival | null {
    const { heartbeats } = this.#query;
    if (this.#bootId === null || heartbeats === undefined) return "appeared";
    this.#succeededAtMs ??= nowMs;
    const dueAtMs = this.#succeededAtMs + SURVIVAL_MS;
    if (heartbeats.lastAtMs({ target: this.#target, bootId: this.#bootId }) >= dueAtMs)
      return "survived";
    return nowMs < dueAtMs + HEARTBEAT_WAIT_MS ? null : "hit";
  }
}

export function survivalText(survival: Survival, target: NodeName): string {
  const other = `the other machine named ${target}`;
  switch (survival) {
    case "survived":
      return `${other} runs on, so the previous machine was fenced`;
    case "hit":
      return `${other} fell silent, so the previous machine may still be running`;
    case "appeared":
      return `another machine has started as ${target}, and may be the one that was switched`;
  }
}
