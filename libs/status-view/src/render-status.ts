/** Renders the full status as text, with the section order and wording of crm_mon. Pure. */
import type { MoveInForce } from "@quorate/cib";
import { WATCHDOG_ATTRIBUTE, parseNotice } from "@quorate/cib";
import { entryName, entryOf, finding, isFault } from "@quorate/health";
import type { ClusterStatus } from "@quorate/wire";
import {
  type MomentText,
  type TimeText,
  alarmLine,
  bullet,
  section,
  textOfLines,
  plural,
} from "@quorate/terminal";
import { renderFailCounts, renderFailedOperations, renderFenceRecords } from "./render-history.ts";
import { renderReplicaLags } from "./render-lags.ts";
import { renderNodes } from "./render-nodes.ts";
import { renderDeviceChecks } from "./render-device-checks.ts";
import { countResources, renderResources, withUnknownRole } from "./render-resources.ts";
import { renderMoves } from "./render-moves.ts";
import { renderVersions } from "./render-versions.ts";
import { verdictLine } from "./render-health.ts";

export interface StatusOptions {
  /** If true, inactive resources are shown too. */
  readonly inactive: boolean;
  readonly time: TimeText;
  /** Move constraints to list. Default: none. */
  readonly moves?: readonly MoveInForce[];
  /** Formats the expiry time of a move constraint. Defaults to the `time` formatter. */
  readonly moment?: MomentText;
}

const MAINTENANCE = "maintenance/cluster";

/** Returns the status text, ending with a newline. */
export function renderStatus(
  status: ClusterStatus,
  { inactive, time, moves = [], moment = time }: StatusOptions,
): string {
  const { fencingHistory } = status;
  const failed = fencingHistory.filter(
    ({ outcome }) => outcome === "failed" || outcome === "unknown",
  );
  const ended = fencingHistory.filter((record) => !failed.includes(record));
  const lines = [
    verdictLine(status.conditions),
    "",
    "Cluster Summary:",
    ...summaryLines(status, time),
    ...warningLines(status),
    ...section(0, "Node List", [
      ...renderNodes(status.nodes, { depth: 1, pendingNodes: status.pendingNodes }),
      ...renderDeviceChecks(status),
    ]),
    ...section(
      0,
      inactive ? "Full List of Resources" : "Active Resources",
      resourceLines(status, inactive),
    ),
    ...section(0, "Replication Lag", renderReplicaLags(status)),
    ...renderMoves(moves, status.atMs, moment),
    ...section(0, "Migration Summary", renderFailCounts(status.failCounts, time)),
    ...section(0, "Failed Resource Actions", renderFailedOperations(status.failedOperations, time)),
    ...section(0, "Failed Fencing Actions", renderFenceRecords(failed, time)),
    ...section(0, "Pending Fencing Actions", renderFenceRecords(status.pendingFencing, time)),
    ...section(0, "Fencing History", renderFenceRecords(ended, time)),
    ...section(
      0,
      "Notes",
      status.notes.flatMap((note) => bullet(1, note)),
    ),
  ];
  return `${textOfLines(lines)}\n`;
}

export function summaryLines(status: ClusterStatus, time: TimeText): string[] {
  const { votes, cibVersion, lastChange, view } = status;
  const quorum = `partition ${status.haveQuorum ? "with quorum" : "WITHOUT quorum"}`;
  const version = `${cibVersion.adminEpoch}.${cibVersion.epoch}.${cibVersion.numUpdates}`;
  const changed =
    lastChange === null
      ? ""
      : ` ${time(lastChange.atMs)}${lastChange.by === null ? "" : ` by ${lastChange.by}`}`;
  const { instances, disabled, blocked } = countResources(status.resources);
  const notes = [
    ...(disabled > 0 ? [`${disabled} DISABLED`] : []),
    ...(blocked > 0 ? [`${blocked} BLOCKED from further action due to failure`] : []),
  ];
  return [
    ...bullet(1, `Cluster: ${status.cluster}`),
    ...bullet(1, `Stack: ${status.stack}`),
    ...bullet(
      1,
      `Current DC: ${status.dc === null ? "NONE" : `${status.dc} (feature level ${status.featureLevel})`} - ${quorum}`,
    ),
    ...renderVersions(status),
    ...bullet(
      1,
      `Votes: ${votes.present} of ${votes.expected} present, ${votes.needed} needed for quorum`,
    ),
    ...twoNodesLine(status),
    ...bullet(
      1,
      view === null
        ? "View: none yet"
        : `View: ${view.id} with ${plural(view.members.length, "member")}`,
    ),
    ...bullet(1, `CIB version: ${version}`),
    ...bullet(1, `Last updated: ${time(status.atMs)} on ${status.node}`),
    ...bullet(1, `Last change: ${changed}`).map((line) => line.trimEnd()),
    ...bullet(1, `${plural(status.nodes.length, "node")} configured`),
    ...watchdogLine(status),
    ...bullet(
      1,
      `${plural(instances, "resource instance")} configured${notes.length === 0 ? "" : ` (${notes.join(", ")})`}`,
    ),
  ];
}

/** Shows the phase of two-node mode, and its message unless that is among the warnings. */
function twoNodesLine({ twoNodes }: ClusterStatus): string[] {
  if (twoNodes === undefined) return [];
  const { phase, message } = twoNodes;
  const isRepeated = phase !== "ready" && phase !== "joining";
  return bullet(1, `Two-node mode: ${phase}${isRepeated ? "" : ` - ${message}`}`);
}

/** Lists the nodes that have a watchdog. Returns no line if there are none. */
function watchdogLine({ nodes }: ClusterStatus): string[] {
  const watched = nodes.flatMap(({ name, attributes, bootId }) => {
    const notice = parseNotice(attributes[WATCHDOG_ATTRIBUTE] ?? null);
    if (notice === null || notice.bootId !== bootId) return [];
    const { sbd } = notice;
    return sbd === undefined ? name : `${name} (SBD ${sbd.mailboxes.length}/${sbd.deviceCount})`;
  });
  const names = watched.join(", ");
  return names === "" ? [] : bullet(1, `Watchdogs: ${names}`);
}

/**
 * Renders the cluster's warnings, and the message that maintenance mode is on, as lines that start
 * with `***`.
 */
function warningLines(status: ClusterStatus): string[] {
  const texts = warningTexts(status);
  return texts.length === 0 ? [] : ["", ...texts.map((text) => alarmLine(1, text))];
}

export function warningTexts({ warnings, options, conditions }: ClusterStatus): string[] {
  // The node list shows the lesser faults of the view, so they are not repeated here
  const others = conditions.filter((one) => {
    const { scope, legacy } = entryOf(one);
    const isListed = scope === "view" && one.severity !== "critical";
    return isFault(one) && !isListed && legacy === "none" && entryName(one) !== MAINTENANCE;
  });
  const maintenance = options.maintenanceMode ? [finding(MAINTENANCE, {}).summary] : [];
  return [...warnings, ...others.map(({ text }) => text), ...maintenance];
}

function resourceLines({ resources, nodes }: ClusterStatus, inactive: boolean): string[] {
  const shown = resources.map(withUnknownRole);
  const lines = renderResources(shown, { depth: 1, inactive, nodes, migrations: true });
  return lines.length > 0 ? lines : [inactive ? "  * No resources" : "  * No active resources"];
}
