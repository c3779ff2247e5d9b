/** Resolves the resources that a pcs command names, and tells where they run. */
import {
  type DraftElement,
  RESOURCES,
  nodesOf,
  refuse,
  resourceOf,
  withTagsExpanded,
} from "@quorate/operations";
import type { Call } from "./call.ts";
import type { PcsInstance } from "./world.ts";

/** Like `resourceOf`, and checks that `stonith` names a fence device and `resource` does not. */
export function subjectOf(
  call: Call,
  id: string,
  kinds: readonly string[] = RESOURCES,
): DraftElement {
  const resource = resourceOf(call.draft, id, kinds);
  if (call.isStonith && !isDevice(resource))
    refuse("usage", `${id} is not a fence device; use \`pcs resource\``);
  if (!call.isStonith && isDevice(resource))
    call.older(`the fence device ${id} in \`pcs resource\``, "`pcs stonith`");
  return resource;
}

/** Resolves ids of resources and of tags. */
export function subjectsOf(call: Call, ids: readonly string[]): DraftElement[] {
  return withTagsExpanded(call.draft, ids).map((id) => subjectOf(call, id));
}

export function isDevice(resource: DraftElement): boolean {
  return resource.get("class") === "stonith";
}

/** Returns the instances of all primitives in a resource. */
export function instancesOf(call: Call, resource: DraftElement): readonly PcsInstance[] {
  const ids = new Set(resource.all("primitive").map(({ id }) => id));
  return call.world.state(call.root).resources.filter(({ configId }) => ids.has(configId));
}

export function runningOn(call: Call, id: string): readonly string[] {
  return nodesOf(instancesOf(call, resourceOf(call.draft, id)));
}

export function expectRunning(call: Call, ids: readonly string[]): void {
  for (const id of ids.filter((one) => runningOn(call, one).length === 0))
    refuse("unsafe", `the change is stored, but ${id} is not running; see \`quorate why ${id}\``);
}

export function expectStopped(call: Call, ids: readonly string[]): void {
  for (const id of ids.filter((one) => runningOn(call, one).length > 0))
    refuse("unsafe", `${id} is disabled, but still running; see \`quorate why ${id}\``);
}

export function nodeNames(call: Call): readonly string[] {
  return call.world.state(call.root).nodes.map(({ name }) => name);
}
