/**
 * Self-fencing by a watchdog: how long a node may live on after it was sentenced, and how it tells
 * the cluster. The argument is in docs/adr/0024-watchdog.md.
 */
import { type XmlElement, attribute, child, children, clusterValue, makeCib } from "@quorate/cib";
import type { BootId, NodeName } from "@quorate/core";
import type { FenceDevice } from "../types.ts";

export interface WatchdogTimes {
  /** From the question whether the node may live, to the last moment at which its answer counts. */
  readonly leaseMs: number;
  /** Of the device: without a sign of life for so long, it resets the machine. */
  readonly timeoutMs: number;
}

/** What a node says of its watchdog in its present life. */
export interface WatchdogNotice {
  readonly bootId: BootId;
  /** After a sentence the machine is reset within this time, by its own clocks. */
  readonly resetsWithinMs: number;
}

/** Transient node attribute that holds the notice. */
export const WATCHDOG_ATTRIBUTE = "quorate-watchdog";

/** Stands in plans, ledger and events where devices of the CIB do. */
export const WATCHDOG_DEVICE: FenceDevice = {
  id: "watchdog",
  agent: "watchdog",
  parameters: {},
};

/** Devices count in whole seconds, and some are a moment late. */
const SLACK_MS = 1_000;
/** Two clocks that are off by more than a hundredth are out of order. */
const DRIFT = 0.01;

/**
 * The last sign of life was decided on within the lease. It may reach the device late, but no later
 * than the time-out after the one before, or the machine is reset by then. And then it lasts for
 * one time-out more.
 */
export function resetsWithinMs({ leaseMs, timeoutMs }: WatchdogTimes): number {
  return leaseMs + 2 * timeoutMs;
}

/** Least time that another node must wait, by its own clock. */
export function leastWaitMs(notice: Pick<WatchdogNotice, "resetsWithinMs">): number {
  return Math.ceil(notice.resetsWithinMs * (1 + DRIFT)) + SLACK_MS;
}

/**
 * What the cluster's configuration asks of a node's lease. `leastLeaseMs` lets the node outlast a
 * loss of quorum that `pause-tolerance` tolerates; 0 without that property. `resetsWithinMsMax` is
 * the longest notice that a fixed `stonith-watchdog-timeout` covers; absent if there is no limit.
 */
export interface LeaseBounds {
  readonly leastLeaseMs?: number;
  readonly resetsWithinMsMax?: number;
}

/** After quorum has returned: one interval between questions, an election, and the bus. */
const LEASE_RENEWAL_MS = 5_000;

export function leaseBounds(root: XmlElement): LeaseBounds {
  const toleranceMs = clusterValue(makeCib(root), "pause-tolerance");
  if (toleranceMs <= 0) return {};
  const leastLeaseMs = toleranceMs + LEASE_RENEWAL_MS;
  const configured = configuredWait(root);
  if (configured === 0 || configured === "as needed") return { leastLeaseMs };
  const resetsWithinMsMax = Math.max(Math.floor((configured - SLACK_MS - 1) / (1 + DRIFT)), 0);
  return { leastLeaseMs, resetsWithinMsMax };
}

export function noticeText({ bootId, resetsWithinMs: withinMs }: WatchdogNotice): string {
  return `${withinMs}ms/${bootId}`;
}

/** Null for anything that is no notice. */
export function parseNotice(text: string | null): WatchdogNotice | null {
  const match = /^([1-9]\d{0,8})ms\/(\S+)$/.exec(text ?? "");
  return match === null ? null : { resetsWithinMs: Number(match[1]), bootId: match[2]! };
}

/** What stands in the status section of the document; null: the node has no watchdog. */
export function noticeOf(root: XmlElement, node: NodeName): WatchdogNotice | null {
  const status = child(root, "status");
  const states = status === null ? [] : children(status, "node_state");
  const state = states.find((element) => attribute(element, "uname") === node);
  const holder = state === undefined ? null : child(state, "transient_attributes");
  const sets = holder === null ? [] : children(holder, "instance_attributes");
  const pair = sets
    .flatMap((set) => children(set, "nvpair"))
    .find((element) => attribute(element, "name") === WATCHDOG_ATTRIBUTE);
  return pair === undefined ? null : parseNotice(attribute(pair, "value"));
}

/**
 * `stonith-watchdog-timeout`. 0: watchdogs are not counted on. "as needed": a negative value, for
 * which Pacemaker takes twice the time-out of the device, and this cluster what the node needs.
 */
export function configuredWait(root: XmlElement): number | "as needed" {
  const waitMs = clusterValue(makeCib(root), "stonith-watchdog-timeout");
  return waitMs < 0 ? "as needed" : waitMs;
}

/** How long a node is waited for until it counts as off, or why it never does. */
export type WatchdogWait =
  | { readonly ok: true; readonly waitMs: number }
  | { readonly ok: false; readonly why: string };

/** `bootId`: the life that is to end. */
export function watchdogWait(
  root: XmlElement,
  { node, bootId }: { readonly node: NodeName; readonly bootId: BootId | null },
): WatchdogWait {
  const configured = configuredWait(root);
  if (configured === 0) return { ok: false, why: "stonith-watchdog-timeout is 0" };
  const notice = noticeOf(root, node);
  if (notice === null || notice.bootId !== bootId) {
    return { ok: false, why: `${node} has not said in this life that it has a watchdog` };
  }
  const leastMs = leastWaitMs(notice);
  if (configured === "as needed") return { ok: true, waitMs: leastMs };
  if (configured < leastMs) return { ok: false, why: tooShortText(node, configured, leastMs) };
  return { ok: true, waitMs: configured };
}

/** Whether the node is fenced by its watchdog if nothing else can do it. */
export function isSelfFencing(root: XmlElement, node: NodeName): boolean {
  const notice = noticeOf(root, node);
  return notice !== null && watchdogWait(root, { node, bootId: notice.bootId }).ok;
}

/** Whether any node is. */
export function hasSelfFencing(root: XmlElement): boolean {
  const status = child(root, "status");
  const states = status === null ? [] : children(status, "node_state");
  return states.some((state) => isSelfFencing(root, attribute(state, "uname") ?? ""));
}

export function tooShortText(node: NodeName, configuredMs: number, leastMs: number): string {
  return (
    `stonith-watchdog-timeout is ${configuredMs} ms, and the watchdog of ${node} needs up to ` +
    `${leastMs} ms: it is not counted on. Make it longer, or -1 for as long as each node needs`
  );
}
