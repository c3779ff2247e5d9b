/** A resource's configured operations and constraints, with the buttons that change them. */
import type { VNode } from "preact";
import { isAble } from "@quorate/core";
import { type Values, editAction, withoutEmpty } from "../../src/model/edits.ts";
import type { ResourceDefinition } from "../../src/model/resource-definition.ts";
import { ActionButton } from "../actions/action-button.tsx";
import { Section, Table } from "../components/layout.tsx";
import { Empty } from "../components/states.tsx";
import { useCluster } from "../state/cluster.ts";
import { href } from "../state/route.ts";

interface Props {
  readonly resource: string;
  readonly definition: ResourceDefinition;
}

export function ConfiguredOperations({ resource, definition: { operations } }: Props): VNode {
  const mayEdit = isAble(useCluster().session.abilities, "edit-operations", resource);
  const path = ["resources", resource, "operation"];
  return (
    <Section
      title="Configured operations"
      actions={
        mayEdit && (
          <a class="button" href={href(path)}>
            New operation
          </a>
        )
      }
    >
      {operations.length === 0 ? (
        <Empty>No operations are set directly.</Empty>
      ) : (
        <Table kind="editable folding" columns={["Action", "Options"]}>
          {operations.map(({ id, name, options }) => (
            <tr key={id}>
              <th scope="row">{name}</th>
              <td>
                <div class="row">
                  <Pairs values={options} />
                  <div class="actions">
                    {mayEdit && <EditLink path={path} id={id} />}
                    <ActionButton
                      {...editAction(resource, { kind: "remove-operation", id })}
                      of={id}
                    />
                  </div>
                </div>
              </td>
            </tr>
          ))}
        </Table>
      )}
    </Section>
  );
}

export function Constraints({ resource, definition: { constraints } }: Props): VNode {
  const { abilities } = useCluster().session;
  const path = ["resources", resource, "constraint"];
  const mayAdd = isAble(abilities, "constrain", resource);
  return (
    <Section
      title="Constraints"
      actions={
        mayAdd && (
          <a class="button" href={href(path)}>
            New constraint
          </a>
        )
      }
    >
      {constraints.length === 0 ? (
        <Empty>No constraint names {resource}.</Empty>
      ) : (
        <Table kind="editable folding" columns={["Constraint", "Meaning"]}>
          {constraints.map(({ id, text, settings }) => (
            <tr key={id}>
              <th scope="row">{id}</th>
              <td>
                <div class="row">
                  <span>{text}</span>
                  <Pairs values={withoutEmpty(settings)} />
                  <div class="actions">
                    {Object.keys(settings).length > 0 &&
                      isAble(abilities, "edit-constraint", id) && <EditLink path={path} id={id} />}
                    <ActionButton
                      {...editAction(resource, { kind: "delete", ids: [id], only: "constraints" })}
                      of={id}
                    />
                  </div>
                </div>
              </td>
            </tr>
          ))}
        </Table>
      )}
    </Section>
  );
}

function EditLink({ path, id }: { path: readonly string[]; id: string }): VNode {
  return (
    <a class="button" href={href([...path, id])} aria-label={`Edit ${id}`}>
      Edit
    </a>
  );
}

function Pairs({ values }: { values: Values }): VNode {
  const pairs = Object.entries(values).map(([name, value]) => `${name}=${value}`);
  return <code>{pairs.join(" ")}</code>;
}
