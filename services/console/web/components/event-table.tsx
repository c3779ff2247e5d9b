import type { ClusterEvent, EventSeverity } from "@quorate/client";
import { eventPosition } from "@quorate/core";
import type { VNode } from "preact";
import type { Condition } from "../../src/model/condition.ts";
import { type EventText, eventText } from "../../src/model/event-text.ts";
import { href, useRoute } from "../state/route.ts";
import { Badge } from "./badge.tsx";
import { Table } from "./layout.tsx";
import { Empty } from "./states.tsx";
import { Links, Message, Time } from "./text.tsx";

export const SEVERITIES: Readonly<Record<EventSeverity, Condition>> = {
  info: { label: "Info", tone: "off" },
  warning: { label: "Warning", tone: "warning" },
  error: { label: "Error", tone: "critical" },
  critical: { label: "Critical", tone: "critical" },
};

export function EventTable({ events }: { events: readonly ClusterEvent[] }): VNode {
  const isIncidentPage = useRoute().path[0] === "incidents";
  if (events.length === 0) return <Empty>No events match.</Empty>;
  return (
    <Table kind="events folding" columns={["Time", "Severity", "Type", "Message"]}>
      {events.map((event) => (
        <tr key={eventPosition(event)}>
          <td>
            <Time atMs={event.atMs} />
          </td>
          <td>
            <Badge {...SEVERITIES[event.severity]} />
          </td>
          <td class="muted">{event.type}</td>
          <td>
            <Text {...eventText(event)} />{" "}
            {event.incident && !isIncidentPage && (
              <a href={href(["incidents", event.incident])}>Timeline</a>
            )}
          </td>
        </tr>
      ))}
    </Table>
  );
}

function Text({ message, rest, resource, facts }: EventText): VNode {
  return (
    <>
      <Message text={message} />
      {rest && (
        <details>
          <summary>Show the rest</summary>
          <Message text={rest} />
        </details>
      )}
      {(resource !== null || facts.length > 0) && (
        <p class="row">
          {resource !== null && <Links to="resources" names={[resource]} />}
          {facts.map((fact) => (
            <code>{fact}</code>
          ))}
        </p>
      )}
    </>
  );
}
