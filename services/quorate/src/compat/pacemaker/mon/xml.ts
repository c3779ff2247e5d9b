/** Renders crm_mon's XML output according to Pacemaker's `pacemaker-result` schema. Pure. */
import {
  type ClusterOptionName,
  type XmlElement,
  makeElement,
  readClusterOption,
} from "@quorate/cib";
import { ocfExitName } from "@quorate/ocf";
import type { FenceRecord } from "@quorate/wire";
import {
  attributeElements,
  nodeAttributes,
  resourceElement,
  some,
} from "../simulate/render-xml.ts";
import { bansOf } from "./bans.ts";
import { failureRecords } from "./failures.ts";
import { recordsOf } from "./history-lines.ts";
import type { AllowedAttributes } from "./installed-schema.ts";
import { runningOn } from "./node-lines.ts";
import { type MonOptions, lastChange, shownAttributes } from "./text.ts";
import { ticketsOf } from "./tickets.ts";
import { type MonView, nodeIds } from "./view.ts";

export type XmlOptions = MonOptions & AllowedAttributes;

/** Returns the child elements of `<pacemaker-result>`, in the order that the schema requires. */
export function monElements(view: MonView, options: XmlOptions): readonly XmlElement[] {
  const { sections, hasMaintenance } = options;
  const ids = nodeIds(view.cib);
  const offline = new Set(view.nodes.filter(({ online }) => !online).map(({ name }) => name));
  const resources = (): XmlElement[] =>
    view.resources.map((one) => resourceElement(one, ids, { offline, hasMaintenance }));
  const history = sections.has("operations") || sections.has("failcounts");
  return [
    ...some("summary", summaryElements(view, options)),
    ...(sections.has("nodes") ? [makeElement("nodes", {}, nodeElements(view, options))] : []),
    ...(sections.has("resources") && !options.byNode
      ? [makeElement("resources", {}, resources())]
      : []),
    ...(sections.has("attributes")
      ? some("node_attributes", attributeElements(view.nodes, shownAttributes))
      : []),
    ...(history ? some("node_history", historyElements(view, options)) : []),
    ...(sections.has("failures") ? some("failures", failureElements(view)) : []),
    ...fencingElements(view, options),
    ...(sections.has("tickets") ? some("tickets", ticketElements(view, options)) : []),
    ...(sections.has("bans") ? some("bans", banElements(view, options)) : []),
  ];
}

function summaryElements(view: MonView, options: XmlOptions): XmlElement[] {
  const { sections, time } = options;
  const { dc, counts } = view;
  const configured = {
    number: String(counts.instances),
    disabled: String(counts.disabled),
    blocked: String(counts.blocked),
  };
  const present = dc !== null && {
    version: dc.version,
    name: dc.name,
    id: dc.id,
    with_quorum: String(view.haveQuorum),
    mixed_version: "false",
  };
  const nodes = String(counts.nodes);
  return [
    ...(sections.has("stack") ? [makeElement("stack", { type: view.stack })] : []),
    ...(sections.has("dc")
      ? [makeElement("current_dc", { present: String(dc !== null), ...present })]
      : []),
    ...(sections.has("times")
      ? [
          makeElement("last_update", { time: time(view.atMs) }),
          makeElement("last_change", { ...lastChange(view, time) }),
        ]
      : []),
    ...(sections.has("counts")
      ? [
          makeElement("nodes_configured", { number: nodes }),
          makeElement("resources_configured", configured),
        ]
      : []),
    ...(sections.has("options") ? [optionsElement(view, options)] : []),
  ];
}

function optionsElement(
  { state: { options } }: MonView,
  { hasFencingNames }: XmlOptions,
): XmlElement {
  const read = (name: ClusterOptionName): string => String(readClusterOption(name, options[name]));
  return makeElement("cluster_options", {
    ...(hasFencingNames && {
      "fencing-enabled": read("stonith-enabled"),
      "fencing-timeout-ms": read("stonith-timeout"),
    }),
    "stonith-enabled": read("stonith-enabled"),
    "symmetric-cluster": read("symmetric-cluster"),
    "no-quorum-policy": read("no-quorum-policy"),
    "maintenance-mode": read("maintenance-mode"),
    "stop-all-resources": read("stop-all-resources"),
    "stonith-timeout-ms": read("stonith-timeout"),
    "priority-fencing-delay-ms": read("priority-fencing-delay"),
  });
}

function nodeElements(view: MonView, { byNode }: MonOptions): XmlElement[] {
  const ids = nodeIds(view.cib);
  return view.nodes.map((node) => {
    const own = byNode ? runningOn(view, node.name) : [];
    return makeElement(
      "node",
      nodeAttributes(node, view.dc?.name === node.name),
      own.map((one) => resourceElement(one, ids, { unique: true })),
    );
  });
}

function historyElements(view: MonView, { sections, time }: MonOptions): XmlElement[] {
  const operations = sections.has("operations");
  return view.nodes
    .filter(({ online }) => online)
    .flatMap(({ name }) => {
      const own = recordsOf(view, name)
        .filter(({ failCount }) => operations || failCount > 0)
        .map((record) => {
          const { lastFailureMs, failCount } = record;
          const attributes = {
            id: record.resource,
            orphan: "false",
            "migration-threshold": String(record.threshold),
            ...(failCount > 0 ? { "fail-count": String(failCount) } : {}),
            ...(lastFailureMs === null ? {} : { "last-failure": time(lastFailureMs) }),
          };
          const done = record.operations.map((one) =>
            makeElement("operation_history", {
              call: String(one.call),
              task: one.task,
              rc: String(one.rc),
              rc_text: ocfExitName(one.rc),
              ...(one.intervalMs > 0 ? { interval: `${one.intervalMs}ms` } : {}),
              ...(one.atMs === null ? {} : { "last-rc-change": time(one.atMs) }),
              "exec-time": `${one.execMs}ms`,
              "queue-time": `${one.queueMs}ms`,
            }),
          );
          return makeElement("resource_history", attributes, operations ? done : []);
        });
      return own.length === 0 ? [] : [makeElement("node", { name }, own)];
    });
}

function failureElements(view: MonView): XmlElement[] {
  return failureRecords(view).map((one) => {
    const at = one.atMs === null ? "" : new Date(one.atMs).toISOString().slice(0, 19);
    return makeElement("failure", {
      op_key: one.key,
      node: one.node,
      exitstatus: ocfExitName(one.rc),
      exitreason: one.exitReason,
      exitcode: String(one.rc),
      call: String(one.call),
      status: one.status,
      ...(at === ""
        ? {}
        : {
            "last-rc-change": `${at.replace("T", " ")}Z`,
            queued: one.queueMs,
            exec: String(one.execMs ?? 0),
            interval: String(one.intervalMs),
            task: one.task,
          }),
    });
  });
}

function fencingElements({ live }: MonView, { sections, time }: MonOptions): XmlElement[] {
  const isShown = (record: FenceRecord): boolean => sections.has(`fencing-${kindOf(record)}`);
  const records = [...(live?.pendingFencing ?? []), ...(live?.fencingHistory ?? [])].filter(
    isShown,
  );
  if (live === null || records.length === 0) return [];
  const events = records.map((record) => {
    const kind = kindOf(record);
    const { detail, gateway, action, target, endedAtMs } = record;
    return makeElement("fence_event", {
      status: kind === "succeeded" ? "success" : kind,
      ...(kind === "failed" && detail !== "" ? { "exit-reason": detail } : {}),
      ...(gateway === null ? {} : { delegate: gateway }),
      action,
      target,
      client: "quorate",
      origin: gateway ?? live.node,
      ...(endedAtMs === null ? {} : { completed: time(endedAtMs) }),
    });
  });
  return [makeElement("fence_history", { status: "0" }, events)];
}

function kindOf({ outcome }: FenceRecord): "failed" | "pending" | "succeeded" {
  if (outcome === "pending") return "pending";
  return outcome === "failed" || outcome === "unknown" ? "failed" : "succeeded";
}

function ticketElements({ cib }: MonView, { time }: MonOptions): XmlElement[] {
  return ticketsOf(cib).map(({ id, granted, standby, lastGrantedMs }) => {
    const last = lastGrantedMs === null ? {} : { "last-granted": time(lastGrantedMs) };
    const status = granted ? "granted" : "revoked";
    return makeElement("ticket", { id, status, standby: String(standby), ...last });
  });
}

function banElements({ cib }: MonView, { banPrefix }: MonOptions): XmlElement[] {
  return bansOf(cib, banPrefix).map(({ id, resource, node, score, isPromotedOnly }) =>
    makeElement("ban", {
      id,
      resource,
      node,
      weight: String(score),
      "promoted-only": String(isPromotedOnly),
      master_only: String(isPromotedOnly),
    }),
  );
}
