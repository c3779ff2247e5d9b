/** The first page: problems, then the state of the cluster, its nodes and its resources. */
import type { ClusterEvent, Readiness } from "@quorate/client";
import { compareEvents, eventPosition } from "@quorate/core";
import type { VNode } from "preact";
import { ActionButton } from "../actions/action-button.tsx";
import { Badge } from "../components/badge.tsx";
import { Conditions, PROBLEMS_SHOWN } from "../components/conditions.tsx";
import { DomainTable } from "../components/domain-readiness.tsx";
import { EventTable } from "../components/event-table.tsx";
import { Facts, Page, Section } from "../components/layout.tsx";
import { ReadinessBadge, ReadinessTable } from "../components/readiness.tsx";
import { Await, Notice } from "../components/states.tsx";
import { Links } from "../components/text.tsx";
import { useCluster, useEventRevision, useReadiness } from "../state/cluster.ts";
import { type Loaded, useRead } from "../state/use-read.ts";
import { NodeList } from "./node-list.tsx";
import { ResourceList } from "./resource-list.tsx";
import { RunNotice } from "./rolling.tsx";

const EVENTS_SHOWN = 6;
const DAY_MS = 86_400_000;

export function OverviewPage(): VNode {
  const { dc, votes, haveQuorum, nodes, isMaintenance, summary } = useCluster().overview;
  const readiness = useReadiness();
  const voteText = `${votes.present} of ${votes.expected} votes`;
  return (
    <Page
      title="Overview"
      aside={isMaintenance && <Badge label="Maintenance: nothing is recovered" tone="warning" />}
      actions={<ActionButton kind={isMaintenance ? "maintenance-off" : "maintenance-on"} />}
    >
      <RunNotice />
      <Problems />
      <Facts
        items={{
          Quorum: (
            <>
              <Badge label={voteText} tone={haveQuorum ? "ok" : "critical"} />{" "}
              <small>{votes.needed} needed</small>
            </>
          ),
          "Designated Controller": <Links to="nodes" names={dc === null ? [] : [dc]} />,
          "Nodes online": `${nodes.filter(({ online }) => online).length} of ${nodes.length}`,
          "A failover now": <ReadinessBadge loaded={readiness} />,
        }}
      />
      <ResourceSummary />
      <NodeList readiness={readiness} />
      <ResourceList />
      {/* The table names every resource, so a large cluster leaves it to the readiness page */}
      {haveQuorum && summary === null && <Obstacles readiness={readiness} />}
      {haveQuorum && <DomainObstacles readiness={readiness} />}
      <Notes />
      <LatestEvents />
    </Page>
  );
}

function Problems(): VNode | null {
  const { overview, isDisconnected } = useCluster();
  const rows = overview.problems;
  if (rows.length > 0) return <Conditions title="Problems" rows={rows} />;
  return isDisconnected ? null : <Notice tone="ok" title="No problems" />;
}

function Notes(): VNode | null {
  const rows = useCluster().overview.notes;
  return rows.length === 0 ? null : <Conditions title="Notes" rows={rows} />;
}

function ResourceSummary(): VNode | null {
  const { summary } = useCluster().overview;
  if (summary === null) return null;
  return (
    <Section title="Resource summary">
      <ul class="counts">
        {summary.map(({ label, tone, count }) => (
          <li key={label}>
            <Badge label={`${count} ${label.toLowerCase()}`} tone={tone} />
          </li>
        ))}
      </ul>
    </Section>
  );
}

/** Shows the last day's warnings, and the steps of a failover as they happen. */
function LatestEvents(): VNode {
  const { events, overview } = useCluster();
  const isNotable = ({ type, severity }: ClusterEvent): boolean =>
    severity !== "info" || type === "node.suspect";
  const stored = useRead(
    "events",
    { severityMin: "warning" },
    { revision: useEventRevision(isNotable), restMs: 5_000 },
  );
  const recent = [...events.filter(isNotable), ...(stored.data?.events ?? [])].filter(
    ({ atMs }) => atMs > overview.atMs - DAY_MS,
  );
  const notable = [
    ...new Map(recent.map((event) => [eventPosition(event), event])).values(),
  ].toSorted((a, b) => compareEvents(b, a));
  const newest = events.find(isNotable);
  return (
    <>
      <p class="visually-hidden" role="status">
        {newest && <span key={eventPosition(newest)}>{newest.message}</span>}
      </p>
      {notable.length > 0 && (
        <Section title="Latest events" actions={<a href="#/events">All events</a>}>
          <EventTable events={notable.slice(0, EVENTS_SHOWN)} />
        </Section>
      )}
    </>
  );
}

function Obstacles({ readiness }: { readiness: Loaded<Readiness> }): VNode | null {
  const failing = readiness.data?.nodes.filter(({ verdict }) => verdict !== "yes") ?? [];
  if (failing.length === 0 && !readiness.error) return null;
  const shown = failing.slice(0, PROBLEMS_SHOWN);
  const part =
    shown.length < failing.length && `${shown.length} of ${failing.length} affected nodes`;
  return (
    <Section
      title="Failover readiness"
      aside={part}
      actions={<a href="#/readiness">Whole report</a>}
    >
      <Await loaded={readiness} what="the readiness">
        {() => <ReadinessTable nodes={shown} />}
      </Await>
    </Section>
  );
}

function DomainObstacles({ readiness }: { readiness: Loaded<Readiness> }): VNode | null {
  const failing = readiness.data?.domains.filter(({ verdict }) => verdict !== "yes") ?? [];
  if (failing.length === 0 || readiness.error) return null;
  const shown = failing.slice(0, PROBLEMS_SHOWN);
  const part = shown.length < failing.length && `${shown.length} of ${failing.length}`;
  return (
    <Section title="Failure domains at risk" aside={part}>
      <DomainTable domains={shown} />
    </Section>
  );
}
