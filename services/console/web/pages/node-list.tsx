/** The overview's nodes, grouped by failure domain if any are declared. */
import type { Readiness } from "@quorate/client";
import type { VNode } from "preact";
import { nodeGroups } from "../../src/model/node-groups.ts";
import type { NodeRow } from "../../src/model/overview.ts";
import { worstFirst } from "../../src/model/problems-first.ts";
import { PowerButton } from "../actions/power-button.tsx";
import { Badge } from "../components/badge.tsx";
import { DomainBadge } from "../components/domain-readiness.tsx";
import { Section } from "../components/layout.tsx";
import { countText } from "../format.ts";
import { useCluster } from "../state/cluster.ts";
import { href } from "../state/route.ts";
import type { Loaded } from "../state/use-read.ts";

export function NodeList({ readiness }: { readiness: Loaded<Readiness> }): VNode {
  const { nodes } = useCluster().overview;
  const groups = nodeGroups(nodes);
  if (groups.length === 0) {
    return (
      <Section title="Nodes" aside={nodes.length}>
        <Tiles nodes={nodes} />
      </Section>
    );
  }
  const details = <a href="#/readiness">What each loss would do</a>;
  return (
    <Section title="Nodes" aside={nodes.length} actions={details}>
      <div class="domains">
        {groups.map(({ domain, nodes: members }) => {
          const title = domain ?? "In no domain";
          return (
            <div key={title} role="group" aria-label={title}>
              <div class="heading">
                <h3>{title}</h3>
                {domain !== null && <DomainBadge domain={domain} loaded={readiness} />}
              </div>
              <Tiles nodes={members} />
            </div>
          );
        })}
      </div>
    </Section>
  );
}

function Tiles({ nodes }: { nodes: readonly NodeRow[] }): VNode {
  const { dc, summary } = useCluster().overview;
  return (
    <ul class="nodes">
      {(summary === null ? nodes : worstFirst(nodes)).map((node) => (
        <li key={node.name} class={node.tone}>
          <span>
            <a href={href(["nodes", node.name])}>{node.name}</a>{" "}
            {node.name === dc && <span class="tag">DC</span>}
          </span>
          <Badge label={node.label} tone={node.tone} />
          <small>
            {node.isUnseen && "last known: "}
            {countText(node.resourceCount, "resource")}
          </small>
          <PowerButton node={node} />
        </li>
      ))}
    </ul>
  );
}
