/** Gives a resource, template, constraint or tag another id, and updates the references to it. */
import type { RenameIntent } from "./intent.ts";
import type { Planning } from "./planning.ts";
import { RESOURCE_ATTRIBUTES, referencesTo } from "./references.ts";
import { oneWithId, refuse } from "./refusal.ts";
import { allResources, nodesOf } from "./resources.ts";

export function renameElement({ draft, facts }: Planning, { id, to }: RenameIntent): void {
  const resources = allResources(draft);
  const others = ["resources", "constraints", "tags"].flatMap((section) => draft.items(section));
  const all = [...resources, ...others];
  const element = oneWithId(all, id, { what: "resource, constraint or tag" });
  // The cluster would start the new resource without waiting for the old one to stop
  const parts = new Set(element.all("primitive").map((one) => one.id));
  const nodes = nodesOf(facts.state().resources.filter(({ configId }) => parts.has(configId)));
  if (nodes.length > 0)
    refuse("unsafe", `${id} runs on ${nodes.join(", ")}: stop it before you rename it`);
  element.write("id", draft.newId(to));
  for (const reference of referencesTo(draft, id)) {
    const names = reference.name.endsWith("_ref") ? ["id"] : RESOURCE_ATTRIBUTES;
    for (const name of names) if (reference.get(name) === id) reference.write(name, to);
  }
  for (const one of resources) if (one.get("template") === id) one.write("template", to);
  for (const permission of draft.items("acls").flatMap((one) => one.named("acl_permission")))
    if (permission.get("reference") === id) permission.write("reference", to);
  for (const level of draft.items("fencing-topology")) {
    const devices = (level.get("devices") ?? "").split(",");
    if (devices.includes(id)) level.write("devices", devices.with(devices.indexOf(id), to).join());
  }
}
