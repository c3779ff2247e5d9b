/** Chooses the page for a path. */
import type { Action } from "@quorate/client";
import type { VNode } from "preact";
import { isOffered } from "../../src/model/offered-actions.ts";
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
  const { overview, session } = useCluster();
  const { nodes, resources } = overview;
  const form = (action: Action, content: VNode): VNode =>
    isOffered(action, session) ? content : <NotAllowedPage />;
  const node = nodes.find(({ name }) => name === id);
  const resource = resources.find((row) => row.id === id?.replace(/:\d+$/, ""));
  if (page === "" || page === "login") return <OverviewPage />;
  if (page === "incidents") return id ? <IncidentPage id={id} /> : <IncidentsPage />;
  if (page === "events") return <EventsPage />;
  if (page === "changes") return <ChangesPage />;
  if (page === "new-resource") return form({ kind: "create" }, <NewResourcePage />);
  if (page === "nodes" && node) return <NodePage node={node} />;
  if (page === "resources" && resource && view === "edit")
    return form({ kind: "update", resource: resource.id }, <EditResourcePage row={resource} />);
  if (page === "resources" && resource) return <ResourcePage row={resource} />;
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

function NotAllowedPage(): VNode {
  const { user, roles } = useCluster().session;
  return (
    <Page title="Not allowed">
      <div class="card">
        <Empty>
          {user} ({roles.join(", ")}) may not make this change. <a href="#/">Go to the overview</a>.
        </Empty>
      </div>
    </Page>
  );
}
