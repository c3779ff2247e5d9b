/** Warns that a new resource will wait for the stop of a deleted one. Pure. */
import { type Cib, type XmlElement, child, clusterValue, descendants } from "@quorate/cib";
import type { Facts, InstanceState } from "./planning.ts";

const AGENT = ["class", "provider", "type"] as const;

/** `after` is the root of the changed CIB, and `facts` describe the one before. */
export function successorWarnings(before: Cib, after: XmlElement, facts: Facts): readonly string[] {
  const [old, now] = [primitivesIn(before.root), primitivesIn(after)];
  const created = [...now].filter(([id, one]) => !old.has(id) && !isDevice(one));
  if (created.length === 0 || !clusterValue(before, "stop-orphan-resources")) return [];
  const isDeleted = (id: string): boolean => !old.has(id) && !now.has(id);
  const histories = [...descendants(child(before.root, "status") ?? before.root)].filter(
    (one) => one.name === "lrm_resource" && isDeleted(primitiveOf(idOf(one))) && !isDevice(one),
  );
  if (histories.length === 0) return [];
  const { resources, nodes } = facts.state();
  const active = resources.filter(({ runningOn }) => runningOn.length > 0);
  const isLeftRunning = ({ managed, blocked, runningOn }: InstanceState): boolean =>
    !managed ||
    blocked ||
    nodes
      .filter(({ name }) => runningOn.includes(name))
      .some(({ maintenance, online, unclean }) => maintenance || (!online && unclean !== true));
  const byId = new Map(histories.map((one) => [primitiveOf(idOf(one)), one]));
  return [...byId].flatMap(([id, history]) => {
    const copies = active.filter(({ configId }) => primitiveOf(configId) === id);
    const node = copies[0]?.runningOn[0];
    if (node === undefined) return [];
    const isAlike = (one: XmlElement): boolean =>
      AGENT.every((name) => one.attributes[name] === history.attributes[name]);
    const delaysAll = !copies.every(isLeftRunning);
    const [first] = created.filter(([, one]) => delaysAll || isAlike(one));
    if (first === undefined) return [];
    const scope = delaysAll ? "No resource" : "No resource with its agent that was";
    return (
      `${first[0]} will wait: the deleted resource ${id} may still run on ${node}. ` +
      `${scope} created since its deletion starts until it has stopped. If you have stopped it ` +
      `by hand, run \`quorate resource confirm-stopped ${id} --node ${node}\``
    );
  });
}

function primitivesIn(root: XmlElement): ReadonlyMap<string, XmlElement> {
  const primitives = (element: XmlElement): readonly XmlElement[] =>
    element.name === "primitive" ? [element] : element.children.flatMap(primitives);
  const resources = child(child(root, "configuration") ?? root, "resources");
  return new Map((resources === null ? [] : primitives(resources)).map((one) => [idOf(one), one]));
}

function isDevice({ attributes }: XmlElement): boolean {
  return attributes["class"] === "stonith";
}

function idOf({ attributes }: XmlElement): string {
  return attributes["id"] ?? "";
}

function primitiveOf(id: string): string {
  return id.replace(/:\d+$/, "");
}
