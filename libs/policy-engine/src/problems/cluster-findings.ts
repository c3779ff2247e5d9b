/** Finds fencing problems in the replicated state. Runs on the DC. */
import type { Finding, NodeName } from "@quorate/core";
import { isFencingEnabled } from "@quorate/fencing-gateway";
import { lastDeviceCheck } from "../device-checks/check-schedule.ts";
import type { Replica } from "@quorate/replica";

export function clusterFindings(replica: Replica): readonly Finding[] {
  if (!isFencingEnabled(replica.cib.root)) return [];
  return [...replica.nodes.keys()].flatMap((node) => {
    const text = unfencedText(replica, node) ?? unprovenText(replica, node);
    return text === null ? [] : [{ kind: "fencing", node, resource: null, ...text }];
  });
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
