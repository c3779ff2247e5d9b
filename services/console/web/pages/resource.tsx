/** One resource: its state, placement, operations and settings. */
import type { VNode } from "preact";
import { editAction } from "../../src/model/edits.ts";
import { isOffered } from "../../src/model/offered-actions.ts";
import type { ResourceRow } from "../../src/model/overview.ts";
import type { ResourceDefinition } from "../../src/model/resource-definition.ts";
import { ActionButton } from "../actions/action-button.tsx";
import { Badge } from "../components/badge.tsx";
import { Conditions } from "../components/conditions.tsx";
import { DatabaseCopies } from "../components/database-copies.tsx";
import { Facts, Page, Section, Table } from "../components/layout.tsx";
import { MigrationEnds, ResourceTable } from "../components/resource-table.tsx";
import { Await, Empty } from "../components/states.tsx";
import { Links } from "../components/text.tsx";
import { withVisibleEnds } from "../format.ts";
import { useCluster } from "../state/cluster.ts";
import { href } from "../state/route.ts";
import { useRead } from "../state/use-read.ts";
import { ConfiguredOperations, Constraints } from "./resource-configuration.tsx";
import { Operations } from "./resource-operations.tsx";
import { Placement } from "./resource-placement.tsx";

export function ResourcePage({ row }: { row: ResourceRow }): VNode {
  const { id, label, tone, nodes, promotedOn, parents, agent, kind, disabled } = row;
  const { overview, session } = useCluster();
  const definition = useRead("definition", { resource: id }, { revision: overview.version });
  const { description = "", moves = [], meta } = definition.data ?? {};
  const isMaintenance = /^(?:true|yes|on|y|1)$/i.test(meta?.["maintenance"] ?? "");
  const members = overview.resources.filter((other) => other.parents.includes(id));
  const problems = overview.problems.filter(
    ({ resource }) => resource === (parents[0] ?? id) || resource === id,
  );
  return (
    <Page
      title={id}
      aside={<Badge label={label} tone={tone} />}
      actions={
        <>
          <ActionButton kind="move" resource={id} />
          <ActionButton kind="ban" resource={id} node={nodes[0] ?? overview.node} />
          {moves.length > 0 && <ActionButton kind="clear" resource={id} />}
          <ActionButton kind={disabled ? "enable" : "disable"} resource={id} />
          <ActionButton kind="cleanup" resource={id} />
          <ActionButton kind={isMaintenance ? "maintenance-off" : "maintenance-on"} resource={id} />
          {isOffered({ kind: "update", resource: id }, session) && (
            <a class="button" href={href(["resources", id, "edit"])}>
              Edit
            </a>
          )}
          <ActionButton {...editAction(id, { kind: "delete", ids: [id] })} next="#/" />
        </>
      }
    >
      {description && <p class="muted">{description}</p>}
      {problems.length > 0 && <Conditions title="Problems" rows={problems} />}
      <Facts
        items={{
          ...(row.migration
            ? { Migrates: <MigrationEnds {...row.migration} /> }
            : { [row.isUnknown ? "Last ran on" : "Runs on"]: <Links to="nodes" names={nodes} /> }),
          ...(promotedOn.length > 0 && { "Promoted on": <Links to="nodes" names={promotedOn} /> }),
          [agent ? "Agent" : "Kind"]: agent ?? kind,
          ...(parents.length > 0 && { "Member of": <Links to="resources" names={parents} /> }),
          History: <a href={href(["events"], { resource: id })}>Events of {id}</a>,
        }}
      />
      {row.isDatabase && <DatabaseCopies resource={id} />}
      {members.length > 0 && (
        <Section title="Members">
          <ResourceTable rows={members} />
        </Section>
      )}
      <Placement resource={id} />
      <Section title="Settings">
        <Await loaded={definition} what="the settings">
          {(data) => <Settings {...data} />}
        </Await>
      </Section>
      {definition.data && agent !== null && (
        <ConfiguredOperations resource={id} definition={definition.data} />
      )}
      {definition.data && <Constraints resource={id} definition={definition.data} />}
      <Operations resource={id} />
    </Page>
  );
}

function Settings({ parameters, meta }: ResourceDefinition): VNode {
  const rows = [
    ...Object.entries(parameters),
    ...Object.entries(meta).map(([name, value]) => [`meta ${name}`, value]),
  ];
  if (rows.length === 0) return <Empty>No parameters or meta attributes are set directly.</Empty>;
  return (
    <Table kind="settings" columns={["Name", "Value"]}>
      {rows.map(([name, value]) => (
        <tr>
          <th scope="row">{name}</th>
          <td>
            <code>{withVisibleEnds(value!)}</code>
          </td>
        </tr>
      ))}
    </Table>
  );
}
