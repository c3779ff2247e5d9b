/** Finds fencing problems in the replicated state. Runs on the DC. */
import type { Cib } from "@quorate/cib";
import type { Finding, NodeName } from "@quorate/core";
import {
  type FencingGap,
  allFenceDevices,
  fencingGap,
  fencingGapText,
  isFencingEnabled,
} from "@quorate/fencing-gateway";
import { lastDeviceCheck } from "../device-checks/check-schedule.ts";
import type { Replica } from "@quorate/replica";
import { planQuery } from "../state-queries/fence-planning.ts";
import { isIsolated } from "../state-queries/isolated-nodes.ts";
import { quarantineGap } from "../state-queries/quarantined-plugs.ts";
import { powerOnFindings } from "./power-on-findings.ts";

export function clusterFindings(replica: Replica): readonly Finding[] {
  if (!isFencingEnabled(replica.cib.root)) return [];
  const gaps = configurationGaps(replica);
  const nodes = [...replica.nodes.keys()];
  const fencing = nodes.flatMap((node): readonly Finding[] => {
    if (isIsolated(replica, node)) return [isolationFinding(node)];
    const miswired = quarantineGap(replica, node);
    if (miswired !== null) return [miswiredFinding(replica, node, miswired)];
    const text = unfencedText(replica, node) ?? gaps.get(node) ?? unprovenText(replica, node);
    return text === null ? [] : [{ kind: "fencing", node, resource: null, ...text }];
  });
  return [...fencing, ...nodes.flatMap((node) => powerOnFindings(replica, node))];
}

/** The gaps of the last CIB that was checked. The DC asks every second, also while it is idle. */
const knownGaps = new WeakMap<Cib, ReadonlyMap<NodeName, Judgement>>();

/** Finds the members that no device can fence. A cluster without any device has its own warning. */
function configurationGaps(replica: Replica): ReadonlyMap<NodeName, Judgement> {
  const { cib, view, nodes } = replica;
  const known = knownGaps.get(cib);
  if (known !== undefined) return known;
  const gaps = new Map<NodeName, Judgement>();
  // The cache is keyed by the CIB, and a quarantine has its own finding
  const configured = { ...replica, drills: { ...replica.drills, quarantine: [] } };
  const isChecked = nodes.size > 1 && allFenceDevices(cib.root).length > 0;
  for (const { node: target } of isChecked ? view.members : []) {
    const gap = fencingGap(planQuery(configured, target));
    if (gap !== null) gaps.set(target, { severity: "warning", text: fencingGapText(target, gap) });
  }
  knownGaps.set(cib, gaps);
  return gaps;
}

function miswiredFinding(replica: Replica, node: NodeName, { cause, remedy }: FencingGap): Finding {
  const condition = replica.nodes.get(node)?.condition;
  const waiting =
    condition === "lost" || condition === "fencing"
      ? `. ${node} is lost: unless it reboots, power it off and run \`quorate fence confirm ${node}\``
      : "";
  const text = `${cause}. ${remedy}${waiting}`;
  return { kind: "miswired", severity: "critical", node, resource: null, text };
}

function isolationFinding(node: NodeName): Finding {
  const text =
    `${node} was cut off from its storage or network, and may still hold addresses and run ` +
    "processes. Reboot it, so that it can rejoin";
  return { kind: "node-isolated", severity: "warning", node, resource: null, text };
}

type Judgement = Pick<Finding, "severity" | "text"> | null;

/** Reports a lost node whose last fencing failed or has an unknown result. */
function unfencedText({ nodes, fences }: Replica, node: NodeName): Judgement {
  const condition = nodes.get(node)?.condition;
  if (condition !== "lost" && condition !== "fencing") return null;
  const last = fences.findLast(({ target, outcome }) => target === node && outcome !== "pending");
  if (last === undefined || (last.outcome !== "failed" && last.outcome !== "unknown")) return null;
  const text = `${node} is lost and could not be fenced, so its resources stay DOWN. Power it off, then run \`quorate fence confirm ${node}\``;
  return { severity: "critical", text };
}

function unprovenText(replica: Replica, node: NodeName): Judgement {
  if (!replica.view.members.some((member) => member.node === node)) return null;
  if ((lastDeviceCheck(replica, node)?.failedSinceMs ?? null) === null) return null;
  const text = `${node} cannot be fenced: its fence device failed the last check. For details, run \`quorate fence rehearse\``;
  return { severity: "warning", text };
}
