/** Whether a failover would work now. */
import type { NodeReadiness, Readiness, Verdict } from "@quorate/client";
import type { VNode } from "preact";
import type { Condition } from "../../src/model/condition.ts";
import { durationText } from "../format.ts";
import { useCluster } from "../state/cluster.ts";
import type { Loaded } from "../state/use-read.ts";
import { Badge } from "./badge.tsx";
import { Table } from "./layout.tsx";
import { Links, Message, Output } from "./text.tsx";

const VERDICTS: Readonly<Record<Verdict, Condition>> = {
  yes: { label: "Would work", tone: "ok" },
  no: { label: "Would fail", tone: "critical" },
  unknown: { label: "Unknown", tone: "warning" },
};

/** Never shows an answer from before the last change. */
export function ReadinessBadge({ loaded }: { loaded: Loaded<Readiness> }): VNode {
  const { isDisconnected } = useCluster();
  if (isDisconnected || loaded.error) return <Badge {...VERDICTS.unknown} />;
  if (loaded.isOutdated || !loaded.data) return <Badge label="Checking" tone="busy" />;
  return <Badge {...VERDICTS[loaded.data.verdict]} />;
}

export function ReadinessTable({ nodes }: { nodes: readonly NodeReadiness[] }): VNode {
  return (
    <Table kind="readiness folding" columns={["If lost", "Failover", "What would happen"]}>
      {nodes.map(({ node, verdict, moves, maxMs, obstacles }) => (
        <tr key={node}>
          <th scope="row">
            <Links to="nodes" names={[node]} />
          </th>
          <td>
            <Badge {...VERDICTS[verdict]} />
          </td>
          <td>
            {moves.map(({ resource, to }) => `${resource} → ${to.join(", ")}`).join("; ")}
            {moves.length + obstacles.length === 0 && "Nothing would move"}
            {maxMs ? <span class="muted"> in at most {durationText(maxMs)}</span> : null}
            {obstacles.map(({ cause, remedy }) => (
              <>
                <p>
                  <Message text={cause} />
                </p>
                <Output label="Fix" text={remedy} />
              </>
            ))}
          </td>
        </tr>
      ))}
    </Table>
  );
}
