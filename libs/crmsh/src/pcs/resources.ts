/** Finds resources in a draft, and tells where they run. */
import type { Call } from "./call.ts";
import type { Draft, DraftElement } from "./draft.ts";
import { refuse } from "./refusal.ts";
import { suggestion } from "./words.ts";
import type { PcsInstance } from "./world.ts";

export const CLONES: readonly string[] = ["clone", "master"];
export const RESOURCES: readonly string[] = ["primitive", "group", "bundle", ...CLONES];

export function allResources(draft: Draft): DraftElement[] {
  return draft.items("resources").flatMap((one) => one.all(...RESOURCES));
}

/** Returns the resource with this id, which must be an element of one of the `kinds`. */
export function resourceOf(
  draft: Draft,
  id: string,
  kinds: readonly string[] = RESOURCES,
): DraftElement {
  const all = allResources(draft);
  const found = all.find((one) => one.id === id);
  const ids = all.map((one) => one.id);
  if (found === undefined) refuse("notFound", `there is no resource ${id}${suggestion(id, ids)}`);
  if (kinds.includes(found.name)) return found;
  const wanted = kinds.filter((kind) => kind !== "master").join(" or ");
  return refuse("usage", `${id} is a ${found.name}, but a ${wanted} is expected`);
}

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
  const members = ids.flatMap((id) => {
    const tag = call.draft.items("tags").find((one) => one.id === id);
    return tag?.children.map((one) => one.id) ?? id;
  });
  return [...new Set(members)].map((id) => subjectOf(call, id));
}

export function isDevice(resource: DraftElement): boolean {
  return resource.get("class") === "stonith";
}

/** Returns the resources that contain this one, innermost first. */
export function ancestorsOf({ parent }: DraftElement): DraftElement[] {
  return parent !== null && RESOURCES.includes(parent.name) ? [parent, ...ancestorsOf(parent)] : [];
}

export function cloneAround(resource: DraftElement): DraftElement | undefined {
  return ancestorsOf(resource).find(({ name }) => CLONES.includes(name));
}

/** Returns the instances of all primitives in a resource. */
export function instancesOf(call: Call, resource: DraftElement): readonly PcsInstance[] {
  const ids = new Set(resource.all("primitive").map(({ id }) => id));
  return call.world.state(call.root).resources.filter(({ configId }) => ids.has(configId));
}

export function nodesOf(instances: readonly PcsInstance[]): readonly string[] {
  return [...new Set(instances.flatMap(({ runningOn }) => runningOn))];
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

export function knownNode(call: Call, name: string): string {
  const names = nodeNames(call);
  if (names.includes(name)) return name;
  return refuse("notFound", `there is no node ${name}${suggestion(name, names)}`);
}
