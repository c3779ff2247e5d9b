/** One incident: its timeline against the budget, its cause and its events. */
import type { ClusterEvent } from "@quorate/client";
import type { VNode } from "preact";
import { budgetUse } from "../../src/model/budget-use.ts";
import { Badge } from "../components/badge.tsx";
import { EventTable } from "../components/event-table.tsx";
import { Page, Section } from "../components/layout.tsx";
import { Await } from "../components/states.tsx";
import { Command, Message, Output, Time } from "../components/text.tsx";
import { BudgetChart, TimelineChart } from "../components/timeline.tsx";
import { useCluster, useEventRevision } from "../state/cluster.ts";
import { useRead } from "../state/use-read.ts";

export function IncidentPage(props: { id: string }): VNode {
  // Alerts quote the id with the cluster's suffix
  const [id] = props.id.split("-");
  const loaded = useRead("incident", { id }, { revision: useEventRevision(), restMs: 500 });
  const summary = loaded.data?.summary;
  return (
    <Page
      title={summary?.title ?? `Incident ${id}`}
      aside={
        summary && (
          <>
            <Badge {...summary.outcome} />
            <Time atMs={summary.atMs} />
          </>
        )
      }
    >
      <Await loaded={loaded} what="the incident">
        {({ summary: { cause, command }, timeline, events, explanations }) => (
          <>
            <Section title="Timeline">
              <TimelineChart timeline={timeline} />
              {events.some(({ type }) => type === "group.failover-completed") && (
                <Budget events={events} />
              )}
            </Section>
            <Section title="Cause">
              <div class="body stack">
                <p>
                  <Message text={cause} />
                </p>
                {explanations.map(({ resource, lines }) => (
                  <Output label={`quorate why ${resource}`} text={lines.join("\n")} />
                ))}
              </div>
            </Section>
            <Section title="Events" actions={<Command line={command} />}>
              <EventTable events={events} />
            </Section>
          </>
        )}
      </Await>
    </Page>
  );
}

function Budget({ events }: { events: readonly ClusterEvent[] }): VNode {
  const budget = useRead("budget", {}, { revision: useCluster().overview.version });
  return (
    <Await loaded={budget} what="the budget">
      {(data) => <BudgetChart phases={budgetUse(events, data)} />}
    </Await>
  );
}
