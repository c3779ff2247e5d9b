import type { ComponentChildren, VNode } from "preact";
import { type Edit, editAction } from "../../src/model/edits.ts";
import { useCluster } from "../state/cluster.ts";
import { href } from "../state/route.ts";
import { FormButtons } from "./settings-form.tsx";

/** A form that opens the preview of `edit`, and returns to the resource once it is applied. */
export function EditForm(props: {
  resource: string;
  edit: Edit;
  children: ComponentChildren;
}): VNode {
  const { propose } = useCluster();
  const back = href(["resources", props.resource]);
  function submit(event: Event): void {
    event.preventDefault();
    propose({ action: editAction(props.resource, props.edit), next: back });
  }
  return (
    <form class="stack" onSubmit={submit}>
      <div class="card">{props.children}</div>
      <FormButtons back={back} />
    </form>
  );
}
