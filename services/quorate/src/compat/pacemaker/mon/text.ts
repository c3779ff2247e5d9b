/**
 * Renders crm_mon's text output with Pacemaker's order and wording, plus Quorate's warnings. Pure.
 */
import {
  type ClusterOptionName,
  type ClusterValue,
  movesInForce,
  readClusterOption,
} from "@quorate/cib";
import {
  type MomentText,
  type TimeText,
  alarmLine,
  bullet,
  section,
  textOfLines,
  plural,
} from "@quorate/terminal";
import {
  renderFailedOperations,
  renderFenceRecords,
  renderMoves,
  renderNodes,
  renderDeviceChecks,
  renderResources,
} from "@quorate/status-view";
import type { NodeState } from "@quorate/scheduler";
import { bansOf } from "./bans.ts";
import { briefLines } from "./brief.ts";
import { failureDetails } from "./failures.ts";
import { historyLines } from "./history-lines.ts";
import { byNodeLines, hasInactive, nodeDetail, nodeTitle } from "./node-lines.ts";
import type { Shown } from "./sections.ts";
import { ticketsOf } from "./tickets.ts";
import type { MonNode, MonView } from "./view.ts";

export interface MonOptions extends Shown {
  readonly byNode: boolean;
  readonly inactive: boolean;
  readonly detail: boolean;
  readonly brief: boolean;
  /** If true, the timings of operations are shown. */
  readonly timing: boolean;
  readonly time: TimeText;
  readonly moment: MomentText;
}

/** Returns the text with a trailing newline, or "" if there is nothing to show. */
export function monText(view: MonView, options: MonOptions): string {
  const { sections, time } = options;
  const history = historyLines(view, options);
  const failures = options.detail
    ? failureDetails(view, time)
    : renderFailedOperations(view.state.failedOperations, time);
  const lines = [
    ...section(0, "Cluster Summary", summaryLines(view, options)),
    ...(sections.has("maint-mode") ? warningLines(view) : []),
    ...(sections.has("nodes") ? section(0, "Node List", nodeLines(view, options)) : []),
    ...(sections.has("resources") ? resourceLines(view, options) : []),
    ...(sections.has("moves")
      ? renderMoves(movesInForce(view.cib.root), view.atMs, options.moment)
      : []),
    ...(sections.has("attributes")
      ? section(0, "Node Attributes", attributeLines(view, options))
      : []),
    ...(history === null ? [] : ["", `${history.title}:`, ...history.lines]),
    ...(sections.has("failures") ? section(0, "Failed Resource Actions", failures) : []),
    ...fencingLines(view, options),
    ...(sections.has("tickets") ? section(0, "Tickets", ticketLines(view, time)) : []),
    ...(sections.has("bans")
      ? section(0, "Negative Location Constraints", banLines(view, options))
      : []),
  ];
  if (lines.length === 0) return "";
  return `${textOfLines(lines[0] === "" ? lines.slice(1) : lines)}\n`;
}

function summaryLines(view: MonView, { sections, detail, time }: MonOptions): string[] {
  const { dc, live, atMs, counts } = view;
  const notes = [
    ...(counts.disabled > 0 ? [`${counts.disabled} DISABLED`] : []),
    ...(counts.blocked > 0 ? [`${counts.blocked} BLOCKED from further action due to failure`] : []),
  ];
  const flags = notes.length === 0 ? "" : ` (${notes.join(", ")})`;
  const quorum = `partition ${view.haveQuorum ? "with" : "WITHOUT"} quorum`;
  const id = dc !== null && detail ? ` (${dc.id})` : "";
  const named = dc === null ? "NONE" : `${dc.name}${id} (version ${dc.version}) - ${quorum}`;
  return [
    ...(sections.has("stack") ? bullet(1, `Stack: ${view.stack}`) : []),
    ...(sections.has("dc") ? bullet(1, `Current DC: ${named}`) : []),
    ...(sections.has("times")
      ? [
          ...bullet(1, `Last updated: ${time(atMs)}${live === null ? "" : ` on ${live.node}`}`),
          ...bullet(1, `Last change:  ${changeText(lastChange(view, time))}`),
        ]
      : []),
    ...(sections.has("counts")
      ? [
          ...bullet(1, `${plural(counts.nodes, "node")} configured`),
          ...bullet(1, `${plural(counts.instances, "resource instance")} configured${flags}`),
        ]
      : []),
    ...(sections.has("options") ? optionLines(view) : []),
  ];
}

export interface LastChange {
  readonly time: string;
  readonly user: string;
  readonly client: string;
  readonly origin: string;
}

/** Describes the last configuration change. Unknown fields are empty. */
export function lastChange({ live, cib }: MonView, time: TimeText): LastChange {
  const change = live?.lastChange ?? null;
  if (change !== null) {
    const [user = "", origin = ""] = (change.by ?? "").split("@");
    return { time: time(change.atMs), user, client: "", origin };
  }
  const written = (name: string): string => cib.root.attributes[name] ?? "";
  return {
    time: written("cib-last-written"),
    user: written("update-user"),
    client: written("update-client"),
    origin: written("update-origin"),
  };
}

function changeText({ time, user, client, origin }: LastChange): string {
  const by = [
    ["by", user],
    ["via", client],
    ["on", origin],
  ];
  return [time, ...by.flatMap(([word, name]) => (name === "" ? [] : [word, name]))].join(" ");
}

const NO_QUORUM: Readonly<Record<string, string>> = {
  freeze: "Freeze resources",
  stop: "Stop ALL resources",
  demote: "Demote promotable resources and stop all other resources",
  ignore: "Ignore",
  suicide: "Suicide",
};

function optionLines({ state }: MonView): string[] {
  const { options } = state;
  const read = <N extends ClusterOptionName>(name: N): ClusterValue<N> =>
    readClusterOption(name, options[name]);
  const fencing = read("stonith-enabled") ? "enabled" : "disabled";
  const symmetric = read("symmetric-cluster") ? "symmetric" : "asymmetric";
  const policy = read("no-quorum-policy");
  return [
    ...bullet(1, `STONITH of failed nodes ${fencing}`),
    ...bullet(1, `Cluster is ${symmetric}`),
    ...bullet(1, `No quorum policy: ${NO_QUORUM[policy] ?? policy}`),
  ];
}

/**
 * Renders the maintenance-mode banner, followed by Quorate's warnings. The banner uses Pacemaker's
 * wording, because scripts search for that text.
 */
function warningLines({ state, live }: MonView): string[] {
  const isOn = (name: "maintenance-mode" | "stop-all-resources"): boolean =>
    readClusterOption(name, state.options[name]);
  const disabled = "              *** Resource management is DISABLED ***";
  const why = isOn("maintenance-mode")
    ? "  The cluster will not attempt to start, stop or recover services"
    : "  The cluster will keep all resources stopped";
  const held = isOn("maintenance-mode") || isOn("stop-all-resources") ? ["", disabled, why] : [];
  const warnings = (live?.warnings ?? []).map((text) => alarmLine(1, text));
  return [...held, ...(warnings.length === 0 ? [] : ["", ...warnings])];
}

function nodeLines(view: MonView, options: MonOptions): string[] {
  if (options.byNode) return byNodeLines(view, options);
  if (options.detail) return view.nodes.flatMap((node) => bullet(1, nodeDetail(node)));
  const pendingNodes = view.live?.pendingNodes ?? [];
  const nodes = view.nodes.map(({ reason, words, ...node }) => ({
    ...node,
    state: words,
    ...(reason === null ? {} : { reason }),
  }));
  const proofs = view.live === null ? [] : renderDeviceChecks(view.live);
  return [...renderNodes(nodes, { depth: 1, pendingNodes }), ...proofs];
}

function resourceLines(view: MonView, options: MonOptions): string[] {
  const { byNode, inactive, brief, detail } = options;
  if (byNode && !inactive) return [];
  const shown = byNode ? view.resources.filter(hasInactive) : view.resources;
  const nodes: readonly MonNode[] = view.nodes;
  const some = { depth: 1, inactive, nodes, detail };
  const lines = brief ? briefLines(shown, some) : renderResources(shown, some);
  const titles = byNode ? "Inactive Resources" : "Full List of Resources";
  const title = inactive ? titles : "Active Resources";
  const none = byNode ? "No inactive resources" : inactive ? "No resources" : "No active resources";
  return section(0, title, lines.length > 0 ? lines : bullet(1, none));
}

/** Matches internal node attributes, which are omitted from the Node Attributes section. */
const INTERNAL = /^(?:#|fail-count-|last-failure-|(?:standby|terminate|shutdown|probe_complete)$)/;

export function shownAttributes({ attributes }: NodeState): readonly (readonly [string, string])[] {
  return Object.entries(attributes)
    .filter(([name]) => !INTERNAL.test(name))
    .toSorted(([a], [b]) => (a < b ? -1 : 1));
}

function attributeLines({ nodes }: MonView, { detail }: MonOptions): string[] {
  return nodes.flatMap((node) => {
    const own = shownAttributes(node);
    const lines = own.flatMap(([name, value]) =>
      bullet(2, `${name.padEnd(32)}\t: ${value.padEnd(10)}`),
    );
    return own.length === 0 ? [] : [...bullet(1, nodeTitle(node, detail)), ...lines];
  });
}

function fencingLines({ live }: MonView, { sections, time }: MonOptions): string[] {
  if (live === null) return [];
  const { fencingHistory, pendingFencing } = live;
  const failed = fencingHistory.filter(({ outcome }) => ["failed", "unknown"].includes(outcome));
  const ended = fencingHistory.filter((record) => !failed.includes(record));
  const of = (name: "failed" | "pending" | "succeeded", title: string, records: typeof failed) =>
    sections.has(`fencing-${name}`) ? section(0, title, renderFenceRecords(records, time)) : [];
  return [
    ...of("failed", "Failed Fencing Actions", failed),
    ...of("succeeded", "Fencing History", ended),
    ...of("pending", "Pending Fencing Actions", [...pendingFencing]),
  ];
}

function ticketLines({ cib }: MonView, time: TimeText): string[] {
  return ticketsOf(cib).flatMap(({ id, granted, standby, lastGrantedMs }) => {
    const last = lastGrantedMs === null ? "" : ` last-granted="${time(lastGrantedMs)}"`;
    const waits = standby ? " [standby]" : "";
    return bullet(1, `${id}: ${granted ? "granted" : "revoked"}${waits}${last}`);
  });
}

function banLines({ cib }: MonView, { banPrefix }: MonOptions): string[] {
  return bansOf(cib, banPrefix).flatMap(({ id, resource, node, isPromotedOnly }) => {
    const role = isPromotedOnly ? "as Promoted " : "";
    return bullet(1, `${id}\tprevents ${resource} from running ${role}on ${node}`);
  });
}
