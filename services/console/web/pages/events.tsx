import { EVENT_FAMILIES, eventPosition } from "@quorate/core";
import type { VNode } from "preact";
import { EventTable } from "../components/event-table.tsx";
import { Page } from "../components/layout.tsx";
import { type Choice, Select } from "../components/select.tsx";
import { Await } from "../components/states.tsx";
import { useCluster, useEventRevision } from "../state/cluster.ts";
import { href, setFilters, useRoute } from "../state/route.ts";
import { useRead } from "../state/use-read.ts";

const SEVERITIES: readonly Choice[] = [
  ["warning", "Warning or worse"],
  ["error", "Error or worse"],
  ["critical", "Critical"],
];

export function EventsPage(): VNode {
  const { nodes, resources } = useCluster().overview;
  const { query } = useRoute();
  // A search may read all retained events, which must not slow a failover down
  const restMs = query["q"] ? 3_000 : 100;
  const loaded = useRead("events", query, { revision: useEventRevision(), restMs });
  const older = loaded.data?.nextPage;
  const filter = (label: string, name: string, choices: readonly Choice[]): VNode => (
    <Select
      label={label}
      value={query[name]}
      choices={[["", "All"], ...choices]}
      onChange={(value) => setFilters({ [name]: value, before: "" })}
    />
  );
  return (
    <Page title="Events">
      <div class="card">
        <div class="filters row" role="search">
          <input
            type="search"
            aria-label="Search events"
            placeholder="Search by text"
            maxLength={255}
            key={query["q"]}
            defaultValue={query["q"] ?? ""}
            onChange={(event) => setFilters({ q: event.currentTarget.value, before: "" })}
          />
          {filter("Severity", "severityMin", SEVERITIES)}
          {filter(
            "Type",
            "type",
            EVENT_FAMILIES.map((family) => [`${family}.*`, family]),
          )}
          {filter(
            "Node",
            "node",
            nodes.map(({ name }) => name),
          )}
          {filter(
            "Resource",
            "resource",
            resources.map(({ id }) => id),
          )}
        </div>
        <Await loaded={loaded} what="the events">
          {({ events }) => <EventTable events={events} />}
        </Await>
      </div>
      <div class="actions">
        {query["before"] && (
          <a class="button" href={href(["events"], { ...query, before: "" })}>
            Newest events
          </a>
        )}
        {older && (
          <a class="button" href={href(["events"], { ...query, before: eventPosition(older) })}>
            Older events
          </a>
        )}
      </div>
    </Page>
  );
}
