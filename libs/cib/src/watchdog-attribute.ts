/**
 * A node announces its watchdog in a transient node attribute, called the watchdog notice. This
 * module reads that attribute and decides whether the cluster may rely on the watchdog to fence the
 * node. Used by the scheduler and the DC. Source: docs/adr/0024-watchdog.md.
 */
import type { BootId, NodeName } from "@quorate/core";
import { makeCib } from "./cib.ts";
import { clusterValue } from "./options/read-option.ts";
import { type SbdWatch, parseSbdWatch, sbdWatchText } from "./sbd-watch.ts";
import type { XmlElement } from "./types.ts";
import { attribute, child, children } from "./xml/element.ts";

/** The watchdog that a node has announced for its current boot. */
export interface WatchdogNotice {
  readonly bootId: BootId;
  /**
   * The maximum time from the commit of the decision to fence this node until the machine resets,
   * as measured by the machine's own clocks.
   */
  readonly resetsWithinMs: number;
  /**
   * Absent unless the node watches SBD devices. Such a node also stays alive without a lease, for
   * as long as its mailbox is clear.
   */
  readonly sbd?: SbdWatch;
}

/** The transient node attribute in which a node announces its watchdog. */
export const WATCHDOG_ATTRIBUTE = "quorate-watchdog";

/**
 * Extra waiting time, because watchdog devices count in whole seconds and some fire slightly late.
 */
const SLACK_MS = 1_000;
/** The maximum assumed drift between two clocks (1%). */
const DRIFT = 0.01;

/**
 * Returns the minimum time that another node must wait, by the waiting node's clock, to be sure
 * that the watchdog has reset the machine.
 */
export function leastWaitMs(notice: Pick<WatchdogNotice, "resetsWithinMs">): number {
  return Math.ceil(notice.resetsWithinMs * (1 + DRIFT)) + SLACK_MS;
}

/**
 * Returns how long a fencer waits after an SBD message has stayed for its time. The target's
 * watchdog service may have died at the last moment, which feeds the device once more. The device's
 * timeout is less than half of the message's time.
 */
export function waitAfterMessageMs(sbd: SbdWatch): number {
  return leastWaitMs({ resetsWithinMs: sbd.resetsWithinMs / 2 });
}

/** Returns the largest `resetsWithinMs` for which waiting `waitMs` is long enough. */
export function longestNoticeMs(waitMs: number): number {
  return Math.max(Math.floor((waitMs - SLACK_MS - 1) / (1 + DRIFT)), 0);
}

export function noticeText({ bootId, resetsWithinMs: withinMs, sbd }: WatchdogNotice): string {
  return `${withinMs}ms/${bootId}${sbd === undefined ? "" : ` sbd=${sbdWatchText(sbd)}`}`;
}

/**
 * Returns the value of the watchdog attribute for a node that no longer offers its watchdog for
 * fencing but has not yet closed the device. `parseNotice` returns null for this value.
 */
export function disarmingText(bootId: BootId): string {
  return `disarming/${bootId}`;
}

/**
 * True if the value of the watchdog attribute shows that the watchdog device is still armed in the
 * boot `bootId`.
 */
export function isWatchdogArmed(text: string | null, bootId: BootId | null): boolean {
  if (bootId === null) return false;
  return text === disarmingText(bootId) || parseNotice(text)?.bootId === bootId;
}

/**
 * Parses the value of the watchdog attribute, `<resetsWithinMs>ms/<bootId>`, optionally followed by
 * ` sbd=<watch>`. Returns null for any other text.
 */
export function parseNotice(text: string | null): WatchdogNotice | null {
  const match = /^([1-9]\d{0,8})ms\/(\S+)(?: sbd=(\S+))?$/.exec(text ?? "");
  if (match === null) return null;
  const notice = { resetsWithinMs: Number(match[1]), bootId: match[2]! };
  if (match[3] === undefined) return notice;
  const sbd = parseSbdWatch(match[3]);
  return sbd === null ? null : { ...notice, sbd };
}

/**
 * Returns the watchdog that a node has announced in the status section, or null if there is none.
 */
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
 * Returns `stonith-watchdog-timeout` in milliseconds; 0 disables watchdog fencing. Returns "as
 * needed" for a negative value, which makes Quorate derive the wait from the reset time that the
 * node announced. (Pacemaker uses twice the device's timeout instead.)
 */
export function configuredWait(root: XmlElement): number | "as needed" {
  const waitMs = clusterValue(makeCib(root), "stonith-watchdog-timeout");
  return waitMs < 0 ? "as needed" : waitMs;
}

/**
 * How long to wait until a node counts as fenced by its watchdog, or why the watchdog cannot be
 * used.
 */
export type WatchdogWait =
  | { readonly ok: true; readonly waitMs: number }
  | { readonly ok: false; readonly why: string };

/**
 * Returns how long to wait for a node's watchdog to reset it. `bootId` identifies the boot of the
 * node that is to be fenced. A fixed `stonith-watchdog-timeout` can lengthen the wait, but never
 * shortens it: a node's notice may grow after the option was set.
 */
export function watchdogWait(
  root: XmlElement,
  { node, bootId }: { readonly node: NodeName; readonly bootId: BootId | null },
): WatchdogWait {
  const configured = configuredWait(root);
  if (configured === 0) return { ok: false, why: "stonith-watchdog-timeout is 0" };
  const notice = noticeOf(root, node);
  if (notice === null || notice.bootId !== bootId) {
    return { ok: false, why: `${node} has not announced a watchdog since it last booted` };
  }
  if (notice.sbd !== undefined) {
    return { ok: false, why: `${node} watches SBD devices, so its watchdog alone cannot fence it` };
  }
  const leastMs = leastWaitMs(notice);
  return { ok: true, waitMs: configured === "as needed" ? leastMs : Math.max(configured, leastMs) };
}

/** True if the node can be fenced by its own watchdog when no fence device fences the node. */
export function isSelfFencing(root: XmlElement, node: NodeName): boolean {
  const notice = noticeOf(root, node);
  return notice !== null && watchdogWait(root, { node, bootId: notice.bootId }).ok;
}

/** True if at least one node can be fenced by its watchdog. */
export function hasSelfFencing(root: XmlElement): boolean {
  const status = child(root, "status");
  const states = status === null ? [] : children(status, "node_state");
  return states.some((state) => isSelfFencing(root, attribute(state, "uname") ?? ""));
}
