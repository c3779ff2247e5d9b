/** Chooses the page for a path. */
import { type Ability, isAble } from "@quorate/core";
import type { VNode } from "preact";
import type { ResourceRow } from "../../src/model/overview.ts";
import { Page } from "../components/layout.tsx";
import { Empty } from "../components/states.tsx";
import { useCluster } from "../state/cluster.ts";
import { ChangesPage } from "./changes.tsx";
import { EditConstraintPage, NewConstraintPage } from "./constraint-editor.tsx";
import { EventsPage } from "./events.tsx";
import { IncidentPage } from "./incident.tsx";
import { IncidentsPage } from "./incidents.tsx";
import { NodePage } from "./node.tsx";
import { EditOperationPage, NewOperationPage } from "./operation-editor.tsx";
import { OverviewPage } from "./overview.tsx";
import { ReadinessPage } from "./readiness.tsx";
import { EditResourcePage, NewResourcePage } from "./resource-editor.tsx";
import { ResourceLogPage } from "./resource-operations.tsx";
import { ResourcePage } from "./resource.tsx";
import { RollingPage } from "./rolling.tsx";
import { SettingsPage } from "./settings.tsx";

export function CurrentPage({ path: [page, id, ...rest] }: { path: readonly string[] }): VNode {
  const { nodes, resources } = useCluster().overview;
  const node = nodes.find(({ name }) => name === id);
  const resource = resources.find((row) => row.id === id?.replace(/:\d+$/, ""));
  if (page === "" || page === "login") return <OverviewPage />;
  if (page === "incidents") return id ? <IncidentPage id={id} /> : <IncidentsPage />;
  if (page === "readiness") return <ReadinessPage />;
  if (page === "rolling") return <RollingPage />;
  if (page === "events") return <EventsPage />;
  if (page === "changes") return <ChangesPage />;
  if (page === "settings") return <SettingsPage />;
  if (page === "new-resource") return <Form needs={["create"]} page={<NewResourcePage />} />;
  if (page === "nodes" && node) return <NodePage node={node} />;
  if (page === "resources" && resource) return resourceView(resource, rest);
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

function resourceView(row: ResourceRow, [view, id]: readonly string[]): VNode {
  const resource = row.id;
  if (view === "log") return <ResourceLogPage resource={resource} />;
  if (view === "edit")
    return <Form needs={["edit", resource]} page={<EditResourcePage row={row} />} />;
  if (view === "operation") {
    const page = id ? (
      <EditOperationPage resource={resource} id={id} />
    ) : (
      <NewOperationPage resource={resource} />
    );
    return <Form needs={["edit-operations", resource]} page={page} />;
  }
  if (view === "constraint" && id)
    return (
      <Form
        needs={["edit-constraint", id]}
        page={<EditConstraintPage resource={resource} id={id} />}
      />
    );
  if (view === "constraint")
    return <Form needs={["constrain", resource]} page={<NewConstraintPage row={row} />} />;
  return <ResourcePage row={row} />;
}

/** Shows a form only to users who may make its change. */
function Form(props: { needs: readonly [ability: Ability, subject?: string]; page: VNode }): VNode {
  const { user, roles, abilities } = useCluster().session;
  if (isAble(abilities, ...props.needs)) return props.page;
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
