/** The pages that add and change an operation of a resource. */
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { type Values, changedValues, withoutEmpty } from "../../src/model/edits.ts";
import type { OperationRow } from "../../src/model/resource-definition.ts";
import { EditForm } from "../actions/edit-form.tsx";
import { Fields, type Setting } from "../actions/settings-form.tsx";
import { Page } from "../components/layout.tsx";
import { Select } from "../components/select.tsx";
import { Await, Empty } from "../components/states.tsx";
import { useRead } from "../state/use-read.ts";

const NAMES = ["monitor", "start", "stop", "promote", "demote", "migrate_to", "migrate_from"];
const OPTIONS: readonly Setting[] = [
  { name: "interval", shortDescription: "How often a monitor runs, such as 10s" },
  { name: "timeout", shortDescription: "How long the agent may take, such as 20s" },
  {
    name: "on-fail",
    options: ["restart", "stop", "block", "demote", "standby", "fence", "ignore"],
    shortDescription: "What the cluster does after a failure",
  },
  {
    name: "role",
    options: ["Started", "Promoted", "Unpromoted", "Stopped"],
    shortDescription: "The role in which a monitor runs",
  },
  { name: "enabled", type: "boolean", shortDescription: "Whether a monitor runs at all" },
];

export function NewOperationPage({ resource }: { resource: string }): VNode {
  const [name, setName] = useState("monitor");
  const [values, setValues] = useState<Values>({});
  const options = withoutEmpty(values);
  return (
    <Page title={`New operation of ${resource}`}>
      <EditForm resource={resource} edit={{ kind: "add-operation", resource, name, options }}>
        <div class="filters row">
          <Select label="Action" value={name} choices={NAMES} onChange={setName} />
        </div>
        <Fields known={OPTIONS} values={values} onChange={setValues} />
      </EditForm>
    </Page>
  );
}

export function EditOperationPage({ resource, id }: { resource: string; id: string }): VNode {
  const definition = useRead("definition", { resource });
  const operation = definition.data?.operations.find((one) => one.id === id);
  return (
    <Page title={`Edit ${operation?.name ?? "an operation"} of ${resource}`}>
      <Await loaded={definition} what="the operation">
        {() =>
          operation ? (
            <OperationForm resource={resource} operation={operation} />
          ) : (
            <Empty>
              {resource} has no operation {id}.
            </Empty>
          )
        }
      </Await>
    </Page>
  );
}

function OperationForm(props: { resource: string; operation: OperationRow }): VNode {
  const { id, options } = props.operation;
  const [values, setValues] = useState(options);
  const settings = changedValues(options, values);
  return (
    <EditForm resource={props.resource} edit={{ kind: "update-operation", id, settings }}>
      <Fields known={OPTIONS} values={values} onChange={setValues} />
    </EditForm>
  );
}
