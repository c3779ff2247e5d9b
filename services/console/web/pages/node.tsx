import type { VNode } from "preact";
import type { NodeRow } from "../../src/model/overview.ts";
import { ActionButton } from "../actions/action-button.tsx";
import { PowerButton } from "../actions/power-button.tsx";
import { Badge } from "../components/badge.tsx";
import { Conditions } from "../components/conditions.tsx";
import { Facts, Page, Section } from "../components/layout.tsx";
import { ReadinessTable } from "../components/readiness.tsx";
import { ResourceTable } from "../components/resource-table.tsx";
import { Await, Empty, Notice } from "../components/states.tsx";
import { useCluster, useEventRevision, useReadiness } from "../state/cluster.ts";
import { href } from "../state/route.ts";
import { useRead } from "../state/use-read.ts";

export function NodePage({ node }: { node: NodeRow }): VNode {
  const { name, label, tone, standby, maintenance, unclean, reason, links } = node;
  const { overview } = useCluster();
  const readiness = useReadiness();
  const rows = overview.resources.filter(({ nodes }) => nodes.includes(name));
  const problems = overview.problems.filter((one) => one.node === name);
  const notes = overview.notes.filter((one) => one.node === name);
  const networkStates = node.networks.map(({ network, card, ...condition }) => [
    `Network ${network}${card ? ` on ${card}` : ""}`,
    <Badge {...condition} />,
  ]);
  const linkStates = links.map((link) => [
    `Link ${link.name} from ${overview.node}`,
    link.up ? <Badge label="Up" tone="ok" /> : <Badge label="Down" tone="critical" />,
  ]);
  return (
    <Page
      title={name}
      aside={<Badge label={label} tone={tone} />}
      actions={
        <>
          {unclean && <ActionButton kind="confirm-fence" node={name} />}
          <ActionButton kind={standby ? "online" : "standby"} node={name} />
          <ActionButton kind={maintenance ? "maintenance-off" : "maintenance-on"} node={name} />
          <PowerButton node={node} />
        </>
      }
    >
      {reason && (
        <Notice tone={tone} title={label}>
          <p>{reason}</p>
        </Notice>
      )}
      {problems.length > 0 && <Conditions title="Problems" rows={problems} />}
      <Facts
        items={{
          Address: <Address node={name} />,
          Version: node.version ?? <span class="muted">unknown</span>,
          "Designated Controller": overview.dc === name ? "Yes" : "No",
          ...Object.fromEntries([...linkStates, ...networkStates]),
          History: <a href={href(["events"], { node: name })}>Events of {name}</a>,
        }}
      />
      <Section title="Failover readiness" aside={readiness.isOutdated && "checking"}>
        <Await loaded={readiness} what="the readiness">
          {({ nodes }) => {
            const own = nodes.filter((one) => one.node === name);
            return own.length > 0 ? (
              <ReadinessTable nodes={own} />
            ) : (
              <Empty>{name} is not up.</Empty>
            );
          }}
        </Await>
      </Section>
      <Section title="Resources">
        {rows.length > 0 ? (
          <ResourceTable rows={rows} />
        ) : (
          <Empty>No resource runs on {name}.</Empty>
        )}
      </Section>
      {notes.length > 0 && <Conditions title="Notes" rows={notes} />}
    </Page>
  );
}

function Address({ node }: { node: string }): VNode {
  const revision = useEventRevision(({ type }) => type === "cluster.document-changed");
  const { data, error } = useRead("addresses", {}, { revision });
  const address = data?.find(({ name }) => name === node)?.address;
  return address ? <>{address}</> : <span class="muted">{data || error ? "unknown" : "…"}</span>;
}
