/** Warns of a group whose units may not stop within the time of a shutdown. */
import {
  type XmlElement,
  agentName,
  attribute,
  children,
  configurationOf,
  definitionsOf,
  descendants,
} from "@quorate/cib";
import type { Issue } from "@quorate/core";
import { type UnitStatus, slowGroupWarning } from "@quorate/ocf";
import type { ServiceUnits } from "./service-units.ts";

/** Checks the groups that gain a member, or in which a member gets another agent. */
export async function slowGroupWarnings(
  { before, after }: { readonly before: XmlElement; readonly after: XmlElement },
  ask: (definitions: readonly XmlElement[]) => Promise<ServiceUnits>,
): Promise<readonly Issue[]> {
  const old = new Set(membersOf(before).map(keyOf));
  const grown = [...Map.groupBy(membersOf(after), ({ group }) => group)].filter(([, members]) =>
    members.some((member) => !old.has(keyOf(member))),
  );
  const services = await ask(grown.flatMap(([, members]) => members.map((it) => it.definition)));
  const unitsOf = ({ definition }: Member): readonly UnitStatus[] => {
    const service = services.get(agentName(definition));
    return service?.unit ? [service.unit, ...service.related] : [];
  };
  return grown.flatMap(([group, members]): Issue[] => {
    const text = slowGroupWarning(new Map(members.map((one) => [one.id, unitsOf(one)])));
    if (text === null) return [];
    const message = `${attribute(group, "id")}: ${text}`;
    return [{ severity: "warning", path: "", place: group.place, message }];
  });
}

interface Member {
  readonly group: XmlElement;
  readonly id: string;
  /** The primitive, or its template. */
  readonly definition: XmlElement;
}

function membersOf(root: XmlElement): readonly Member[] {
  const groups = children(configurationOf(root), "resources")
    .flatMap((section) => [...descendants(section)])
    .filter(({ name }) => name === "group");
  return groups.flatMap((group) =>
    children(group, "primitive").map((primitive) => ({
      group,
      id: attribute(primitive, "id") ?? "",
      definition: definitionsOf(root, [primitive])[0]!,
    })),
  );
}

function keyOf({ group, id, definition }: Member): string {
  return `${attribute(group, "id")} ${id} ${agentName(definition)}`;
}
