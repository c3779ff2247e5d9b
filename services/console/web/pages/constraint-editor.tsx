/** The pages that add and change a constraint of a resource. */
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import type { ConstraintRow } from "../../src/model/constraint-rows.ts";
import { type ConstraintType, type Values, changedValues } from "../../src/model/edits.ts";
import type { ResourceRow } from "../../src/model/overview.ts";
import { EditForm } from "../actions/edit-form.tsx";
import { Field, Fields, type Setting } from "../actions/settings-form.tsx";
import { Page } from "../components/layout.tsx";
import { type Choice, Select } from "../components/select.tsx";
import { Await, Empty } from "../components/states.tsx";
import { useCluster } from "../state/cluster.ts";
import { useRead } from "../state/use-read.ts";

const SCORE: Setting = {
  name: "score",
  shortDescription: "INFINITY means must, -INFINITY must not. A number in between is a preference",
};
const KIND: Setting = {
  name: "kind",
  options: ["Mandatory", "Optional", "Serialize"],
  shortDescription: "Optional applies only if both start or stop at the same time",
};
const SYMMETRICAL: Setting = {
  name: "symmetrical",
  type: "boolean",
  shortDescription: "Whether they stop in the reverse order",
};

export function NewConstraintPage({ row }: { row: ResourceRow }): VNode {
  const { nodes, resources } = useCluster().overview;
  const { id } = row;
  const others = resources
    .filter((one) => one.id !== id && !one.parents.includes(id) && !row.parents.includes(one.id))
    .map((one) => one.id);
  const [type, setType] = useState<ConstraintType>("location");
  const [node, setNode] = useState(nodes[0]?.name ?? "");
  const [other, setOther] = useState(others[0] ?? "");
  const [score, setScore] = useState("INFINITY");
  const [kind, setKind] = useState("");
  const attributes: Readonly<Record<ConstraintType, Values>> = {
    location: { rsc: id, node, score },
    colocation: { rsc: id, "with-rsc": other, score },
    // oxlint-disable-next-line unicorn/no-thenable -- the CIB's name for the attribute
    order: { ...(kind && { kind }), first: other, then: id },
  };
  const types: readonly Choice[] = [
    ["location", `Location: ${id} on a node`],
    ["colocation", `Colocation: ${id} with another resource`],
    ["order", `Order: ${id} after another resource`],
  ];
  return (
    <Page title={`New constraint of ${id}`}>
      <EditForm resource={id} edit={{ kind: "add-constraint", type, attributes: attributes[type] }}>
        <div class="filters row">
          <Select
            label="Type"
            value={type}
            choices={others.length > 0 ? types : types.slice(0, 1)}
            onChange={(chosen) => setType(chosen as ConstraintType)}
          />
          {type === "location" ? (
            <Select
              label="Node"
              value={node}
              choices={nodes.map(({ name }) => name)}
              onChange={setNode}
            />
          ) : (
            <Select label="Other resource" value={other} choices={others} onChange={setOther} />
          )}
        </div>
        <div class="fields">
          {type === "order" ? (
            <Field setting={KIND} value={kind} onChange={setKind} />
          ) : (
            <Field setting={SCORE} value={score} onChange={setScore} isEnforced />
          )}
        </div>
      </EditForm>
    </Page>
  );
}

export function EditConstraintPage({ resource, id }: { resource: string; id: string }): VNode {
  const definition = useRead("definition", { resource });
  const row = definition.data?.constraints.find((one) => one.id === id);
  return (
    <Page title={`Edit ${id}`} aside={<span class="muted">{row?.text}</span>}>
      <Await loaded={definition} what="the constraint">
        {() =>
          row ? (
            <ConstraintForm resource={resource} row={row} />
          ) : (
            <Empty>
              {resource} has no constraint {id}.
            </Empty>
          )
        }
      </Await>
    </Page>
  );
}

function ConstraintForm({ resource, row }: { resource: string; row: ConstraintRow }): VNode {
  const [values, setValues] = useState(row.settings);
  const settings = changedValues(row.settings, values);
  const known = [SCORE, KIND, SYMMETRICAL].filter(({ name }) => name in row.settings);
  return (
    <EditForm resource={resource} edit={{ kind: "update-constraint", id: row.id, settings }}>
      <Fields known={known} values={values} onChange={setValues} />
    </EditForm>
  );
}
