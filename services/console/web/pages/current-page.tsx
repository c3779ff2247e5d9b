/** Chooses the page for a path. */
import type { VNode } from "preact";
import { Page } from "../components/layout.tsx";
import { Empty } from "../components/states.tsx";
import { useCluster } from "../state/cluster.ts";
import { ChangesPage } from "./changes.tsx";
import { EventsPage } from "./events.tsx";
import { IncidentPage } from "./incident.tsx";
import { IncidentsPage } from "./incidents.tsx";
import { NodePage } from "./node.tsx";
import { OverviewPage } from "./overview.tsx";
import { EditResourcePage, NewResourcePage } from "./resource-editor.tsx";
import { ResourcePage } from "./resource.tsx";

export function CurrentPage({ path: [page, id, view] }: { path: readonly string[] }): VNode {
  const { nodes, resources } = useCluster().overview;
  const node = nodes.find(({ name }) => name === id);
  const resource = resources.find((row) => row.id === id?.replace(/:\d+$/, ""));
  if (page === "" || page === "login") return <OverviewPage />;
  if (page === "incidents") return id ? <IncidentPage id={id} /> : <IncidentsPage />;
  if (page === "events") return <EventsPage />;
  if (page === "changes") return <ChangesPage />;
  if (page === "new-resource") return <NewResourcePage />;
  if (page === "nodes" && node) return <NodePage node={node} />;
  if (page === "resources" && resource)
    return view === "edit" ? <EditResourcePage row={resource} /> : <ResourcePage row={resource} />;
  return (
    <Page title="Not found">
      <div class="card">
        <Empty>
          This cluster has no {id ?? "such page"}. <a href="#/">Go to the overview</a>.
        </Empty>
      </div>
    </Page>
  );
}
