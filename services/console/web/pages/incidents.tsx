import type { VNode } from "preact";
import { affectsIncidents } from "../../src/model/incident-events.ts";
import { Badge } from "../components/badge.tsx";
import { Page, Table } from "../components/layout.tsx";
import { Await, Empty } from "../components/states.tsx";
import { Links, Time } from "../components/text.tsx";
import { useEventRevision } from "../state/cluster.ts";
import { href } from "../state/route.ts";
import { useRead } from "../state/use-read.ts";

export function IncidentsPage(): VNode {
  const revision = useEventRevision(affectsIncidents);
  const loaded = useRead("incidents", {}, { revision, restMs: 1_000 });
  return (
    <Page title="Incidents">
      <div class="card">
        <Await loaded={loaded} what="the incidents">
          {(incidents) =>
            incidents.length === 0 ? (
              <Empty>
                No incidents. A lost node or a failed resource appears here, with its timeline.
              </Empty>
            ) : (
              <Table
                kind="incidents folding"
                columns={["Began", "Incident", "Outcome", "Resources"]}
              >
                {incidents.map(({ id, atMs, title, outcome, resources }) => (
                  <tr key={id}>
                    <td>
                      <Time atMs={atMs} />
                    </td>
                    <th scope="row">
                      <a href={href(["incidents", id])}>{title}</a>
                    </th>
                    <td>
                      <Badge {...outcome} />
                    </td>
                    <td>
                      <Links to="resources" names={resources} />
                    </td>
                  </tr>
                ))}
              </Table>
            )
          }
        </Await>
      </div>
    </Page>
  );
}
