/**
 * The notice by which a node announces its watchdog in the status section, and whether the cluster
 * counts on it. The scheduler and the DC both read it here. Source: docs/adr/0024-watchdog.md.
 */
import type { BootId, NodeName } from "@quorate/core";
import { makeCib } from "./cib.ts";
import { clusterValue } from "./options/read-option.ts";
import type { XmlElement } from "./types.ts";
import { attribute, child, children } from "./xml/element.ts";

/** The watchdog that a node has announced for its current boot. */
export interface WatchdogNotice {
  readonly bootId: BootId;
  /** After a sentence the machine is reset within this time, by its own clocks. */
  readonly resetsWithinMs: number;
}

/** Transient node attribute that holds the notice. */
export const WATCHDOG_ATTRIBUTE = "quorate-watchdog";

/** Devices count in whole seconds, and some are a moment late. */
const SLACK_MS = 1_000;
/** Two clocks that are off by more than a hundredth are out of order. */
const DRIFT = 0.01;

/** Least time that another node must wait, by its own clock. */
export function leastWaitMs(notice: Pick<WatchdogNotice, "resetsWithinMs">): number {
  return Math.ceil(notice.resetsWithinMs * (1 + DRIFT)) + SLACK_MS;
}

/** The longest notice that a wait of `waitMs` covers. */
export function longestNoticeMs(waitMs: number): number {
  return Math.max(Math.floor((waitMs - SLACK_MS - 1) / (1 + DRIFT)), 0);
}

export function noticeText({ bootId, resetsWithinMs: withinMs }: WatchdogNotice): string {
  return `${withinMs}ms/${bootId}`;
}

/** Replaces a withdrawn notice until the device is closed. It is not a notice itself. */
export function disarmingText(bootId: BootId): string {
  return `disarming/${bootId}`;
}

/** Whether this value of the attribute says that the device still runs in this boot. */
export function isWatchdogArmed(text: string | null, bootId: BootId | null): boolean {
  if (bootId === null) return false;
  return text === disarmingText(bootId) || parseNotice(text)?.bootId === bootId;
}

/** Null for anything that is no notice. */
export function parseNotice(text: string | null): WatchdogNotice | null {
  const match = /^([1-9]\d{0,8})ms\/(\S+)$/.exec(text ?? "");
  return match === null ? null : { resetsWithinMs: Number(match[1]), bootId: match[2]! };
}

/** Reads a node's notice from the status section. Null if it has announced no watchdog. */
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
