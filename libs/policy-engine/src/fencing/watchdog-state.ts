/**
 * What a node is told that asks whether it may live on, and how its notice of a watchdog gets into
 * the log: as a transient attribute, which every version knows, and which ends with its life.
 */
import { type Cib, child, clusterOption, makeElement, withChild } from "@quorate/cib";
import type { BootId, NodeName, WallMs } from "@quorate/core";
import {
  type LeaseBounds,
  type NodeStanding,
  WATCHDOG_ATTRIBUTE,
  type WatchdogWord,
  configuredWait,
  hasSelfFencing,
  leaseBounds,
  noticeOf,
  noticeText,
} from "@quorate/fencing-gateway";
import type { Command } from "../state/command.ts";
import type { Replica } from "../state/replica.ts";
import { isSentenced } from "./sentenced.ts";

export interface Life {
  readonly node: NodeName;
  readonly bootId: BootId;
}

export interface WatchdogView extends LeaseBounds {
  readonly standing: NodeStanding;
  /** Notice of this life; null: there is none. */
  readonly announcedMs: number | null;
}

/** Only a replica that has applied what a majority confirmed after the question may be asked. */
export function watchdogView(replica: Replica, { node, bootId }: Life): WatchdogView {
  const notice = noticeOf(replica.cib.root, node);
  const announcedMs = notice?.bootId === bootId ? notice.resetsWithinMs : null;
  return {
    standing: standingOf(replica, { node, bootId }),
    announcedMs,
    ...leaseBounds(replica.cib.root),
  };
}

function standingOf(replica: Replica, { node, bootId }: Life): NodeStanding {
  if (isSentenced(replica, { node, bootId })) return "sentenced";
  const record = replica.nodes.get(node);
  if (record?.bootId !== bootId) return "out";
  const { condition } = record;
  return condition === "member" || condition === "left" ? condition : "out";
}

/** `session`: of the process that speaks. Null: the state says so already. */
export function watchdogNotice(
  replica: Replica,
  life: Life,
  about: { readonly session: string; readonly word: WatchdogWord; readonly atMs: WallMs },
): Extract<Command, { kind: "attribute" }> | null {
  const { node, bootId } = life;
  const { session, word, atMs } = about;
  const { standing, announcedMs } = watchdogView(replica, life);
  const isToBeSaid = standing === "member" || standing === "left";
  if (!isToBeSaid || announcedMs === word.resetsWithinMs) return null;
  const requestId = `watchdog/${bootId}/${session}/${word.number}`;
  const { resetsWithinMs } = word;
  const value = resetsWithinMs === null ? null : noticeText({ bootId, resetsWithinMs });
  return { kind: "attribute", atMs, requestId, node, name: WATCHDOG_ATTRIBUTE, value };
}

/**
 * For the scheduler, which starts nothing where no node can be fenced: as in Pacemaker the cluster
 * says itself that there are watchdogs.
 */
export function withWatchdogs(cib: Cib): Cib {
  if (clusterOption(cib, HAVE_WATCHDOG) !== null || configuredWait(cib.root) === 0) return cib;
  const configuration = child(cib.root, "configuration");
  const options = configuration === null ? null : child(configuration, "crm_config");
  if (configuration === null || options === null || !hasSelfFencing(cib.root)) return cib;
  const pair = { id: `${SET}-${HAVE_WATCHDOG}`, name: HAVE_WATCHDOG, value: "true" };
  const set = makeElement("cluster_property_set", { id: SET }, [makeElement("nvpair", pair)]);
  const more = { ...options, children: [...options.children, set] };
  return { ...cib, root: withChild(cib.root, withChild(configuration, more)) };
}

const HAVE_WATCHDOG = "have-watchdog";
const SET = "quorate-watchdogs";
