/**
 * The file system resources that were configured before the cluster counted disks. Two of them with
 * one UUID may be copies that have always worked, so they are exempt until the `device` or the
 * UUID of either one changes. Source: docs/internals/disks.md.
 */
import {
  type Cib,
  type XmlElement,
  child,
  children,
  configurationOf,
  descendants,
  expandReferences,
  referenceResolver,
} from "@quorate/cib";
import { DISK_LEVEL, type ResourceId } from "@quorate/core";
import { usesDisk } from "@quorate/ocf";
import type { Replica } from "./replica.ts";

/** Call when the feature level reaches `DISK_LEVEL`. */
export function noteEarlierDevices({ notes, cib }: Replica): void {
  for (const [id, devices] of devicesOf(cib)) notes.earlierDevices.set(id, devices);
}

/** Call after every command. `before` is the CIB that the command has found. */
export function pruneEarlierDevices({ notes, cib, featureLevel }: Replica, before: Cib): void {
  if (featureLevel < DISK_LEVEL || notes.earlierDevices.size === 0) return;
  if (configurationOf(cib.root) === configurationOf(before.root)) return;
  const current = devicesOf(cib);
  for (const [id, devices] of notes.earlierDevices)
    if (current.get(id) !== devices) notes.earlierDevices.delete(id);
}

/** Returns all values that `device` can have, as one text for each file system resource. */
function devicesOf({ root }: Cib): ReadonlyMap<ResourceId, string> {
  const configuration = configurationOf(root);
  const resolve = referenceResolver(configuration);
  const all = [...descendants(child(configuration, "resources") ?? configuration)];
  const named = (wanted: string): readonly XmlElement[] =>
    all.filter(({ name }) => name === wanted);
  const templates = new Map(named("template").map((one) => [one.attributes["id"], one]));
  return new Map(
    named("primitive").flatMap((primitive) => {
      const template = templates.get(primitive.attributes["template"]) ?? primitive;
      const { class: kind = "", type = "" } = template.attributes;
      if (!usesDisk({ class: kind, type })) return [];
      const values = [...new Set([primitive, template])]
        .flatMap((owner) => children(owner, "instance_attributes"))
        .flatMap((set) => expandReferences(set, resolve).children)
        .filter(({ attributes }) => attributes["name"] === "device")
        .map(({ attributes }) => attributes["value"] ?? "");
      return values.length === 0 ? [] : [[primitive.attributes["id"]!, values.join("\n")] as const];
    }),
  );
}
