/** Whether a failover would work now, with the evidence for each answer. */
import type { NodeReadiness, Readiness, Verdict } from "@quorate/client";
import type { VNode } from "preact";
import type { Condition } from "../../src/model/condition.ts";
import { overallEvidence, presentOutages } from "../../src/model/readiness-summary.ts";
import { ageText, durationText, timeText } from "../format.ts";
import { useCluster } from "../state/cluster.ts";
import type { Loaded } from "../state/use-read.ts";
import { Badge } from "./badge.tsx";
import { Table } from "./layout.tsx";
import { Notice } from "./states.tsx";
import { Links, Message, Output } from "./text.tsx";

export const VERDICTS: Readonly<Record<Verdict, Condition>> = {
  yes: { label: "Would work", tone: "ok" },
  no: { label: "Would fail", tone: "critical" },
  unknown: { label: "Unknown", tone: "warning" },
};
const NEEDS_POWER: Condition = { label: "Not after a power loss", tone: "warning" };
const GUEST_FAULT: Condition = { label: "Guests are not ready", tone: "warning" };

/** Never shows an answer from before the last change. */
export function ReadinessBadge({ loaded }: { loaded: Loaded<Readiness> }): VNode {
  const { isDisconnected } = useCluster();
  if (isDisconnected || loaded.error) return <Badge {...VERDICTS.unknown} />;
  if (loaded.isOutdated || !loaded.data) return <Badge label="Checking" tone="busy" />;
  const evidence = overallEvidence(loaded.data);
  const without = loaded.data.unavailable.map(({ node, state }) => `${node} (${state})`);
  return (
    <span>
      <Badge {...conditionOf(loaded.data)} />{" "}
      {evidence && <Age label={evidence.level} atMs={evidence.atMs} />}
      {without.length > 0 && <small class="muted"> Not counted on: {without.join(", ")}</small>}
    </span>
  );
}

function conditionOf({ verdict, unfencedWithoutPower, nodes, domains }: Readiness): Condition {
  if (verdict === "yes" && unfencedWithoutPower.length > 0) return NEEDS_POWER;
  const hasFailure = [...nodes, ...domains].some((loss) => loss.verdict === "no");
  return verdict === "no" && !hasFailure ? GUEST_FAULT : VERDICTS[verdict];
}

export function ReadinessTable({ nodes }: { nodes: readonly NodeReadiness[] }): VNode {
  const outages = presentOutages(nodes);
  return (
    <>
      {outages.length > 0 && (
        <Notice tone="critical" title="Down already">
          {outages.map((obstacle) => (
            <Cause {...obstacle} />
          ))}
        </Notice>
      )}
      <Table kind="readiness folding" columns={["If lost", "Failover", "What would happen"]}>
        {nodes.map((node) => (
          <Row key={node.node} {...node} />
        ))}
      </Table>
    </>
  );
}

function Row({ node, verdict, evidence, fencing, moves, maxMs, obstacles }: NodeReadiness): VNode {
  const own = obstacles.filter(({ kind }) => kind !== "down");
  return (
    <tr>
      <th scope="row">
        <Links to="nodes" names={[node]} />
      </th>
      <td>
        <Badge {...VERDICTS[verdict]} /> <Age label={evidence.level} atMs={evidence.atMs} />
      </td>
      <td>
        {fencing && (
          <p>
            Fencing <Age label={fencing.state} atMs={fencing.atMs} />
            {fencing.isStatusOnly === true && " (permission to switch not checked)"}
          </p>
        )}
        {moves.map(({ resource, to, evidence: { level, atMs }, isNeedless }) => (
          <p>
            {resource} → {to.join(", ")} <Age label={level} atMs={atMs} />{" "}
            {isNeedless && <span class="tag">needless</span>}
          </p>
        ))}
        {moves.length + own.length === 0 && <p>Nothing would move</p>}
        {maxMs ? <p class="muted">In at most {durationText(maxMs)}</p> : null}
        {own.map((obstacle) => (
          <Cause {...obstacle} />
        ))}
      </td>
    </tr>
  );
}

function Cause({ cause, remedy }: NodeReadiness["obstacles"][number]): VNode {
  return (
    <>
      <p>
        <Message text={cause} />
      </p>
      <Output label="Fix" text={remedy} />
    </>
  );
}

/** The age is measured on the node's clock, because the browser's may be wrong. */
function Age({ label, atMs }: { label: string; atMs: number | null }): VNode {
  const nowMs = useCluster().overview.atMs;
  if (atMs === null) return <small class="age">{label}</small>;
  return (
    <small class="age" title={timeText(atMs)}>
      {label} {ageText(nowMs - atMs)}
    </small>
  );
}
