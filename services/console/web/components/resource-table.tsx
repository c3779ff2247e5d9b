import type { VNode } from "preact";
import { useMemo } from "preact/hooks";
import type { ResourceRow } from "../../src/model/overview.ts";
import { href } from "../state/route.ts";
import { Badge } from "./badge.tsx";
import { Table } from "./layout.tsx";
import { Links } from "./text.tsx";

export function ResourceTable({ rows }: { rows: readonly ResourceRow[] }): VNode {
  // An event alone does not change the rows, and must not render a thousand of them again
  return useMemo(() => {
    const shown = new Set(rows.map(({ id }) => id));
    return (
      <Table kind="resources" columns={["Resource", "State", "Nodes", "Agent"]}>
        {rows.map(
          ({ id, parents, label, tone, nodes, promotedOn, agent, kind, migration, isUnknown }) => (
            <tr key={id}>
              <th
                scope="row"
                class={`depth-${parents.filter((parent) => shown.has(parent)).length}`}
              >
                <a href={href(["resources", id])}>{id}</a>
              </th>
              <td>
                <Badge label={label} tone={tone} />
              </td>
              <td>
                {isUnknown && <span class="muted">last known: </span>}
                {migration ? <MigrationEnds {...migration} /> : <Links to="nodes" names={nodes} />}
                {promotedOn.length > 0 && `; promoted on ${promotedOn.join(", ")}`}
              </td>
              <td class="muted">{agent ?? kind}</td>
            </tr>
          ),
        )}
      </Table>
    );
  }, [rows]);
}

export function MigrationEnds({ source, target }: NonNullable<ResourceRow["migration"]>): VNode {
  return (
    <>
      from <Links to="nodes" names={[source]} /> to <Links to="nodes" names={[target]} />
    </>
  );
}
