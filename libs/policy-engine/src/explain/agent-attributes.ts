/**
 * Gives a cluster on which nothing runs the node attributes that its agents would set, such as
 * connectivity and promotion scores. Without them, rules would keep resources from starting.
 */
import { type Cib, type XmlElement, attribute, children, descendants } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import {
  changeNodeState,
  nodeState,
  transientAttributes,
  withTransientAttributes,
} from "@quorate/replica";

type Pair = readonly [name: string, value: string];

/** The attributes that record a failure or an administrator's order. */
const NOT_OF_AGENTS =
  /^(?:#|fail-count-|last-failure-|(?:shutdown|terminate|standby|maintenance)$)/;

/**
 * Copies the attributes from `present` to `fresh`. If no node has the attribute of a ping resource
 * yet, every node is assumed to reach all of its hosts.
 */
export function withAgentAttributes(fresh: Cib, present: Cib, nodes: readonly NodeName[]): Cib {
  const known = nodes.map((node) => attributesOf(present, node));
  const names = new Set(known.flat().map(([name]) => name));
  const assumed = pingAttributes(present).filter(([name]) => !names.has(name));
  return nodes.reduce(
    (cib, node, index) =>
      changeNodeState(cib, node, (state) =>
        withTransientAttributes(state, new Map([...assumed, ...known[index]!])),
      ),
    fresh,
  );
}

function attributesOf(cib: Cib, node: NodeName): readonly Pair[] {
  const state = nodeState(cib, node);
  const all = state === null ? [] : [...transientAttributes(state)];
  return all.filter(([name]) => !NOT_OF_AGENTS.test(name));
}

function pingAttributes({ root }: Cib): readonly Pair[] {
  return [...descendants(root)].filter(isPing).map((primitive) => {
    const pairs = children(primitive, "instance_attributes").flatMap((set) => set.children);
    const parameter = (name: string): string | null => {
      const pair = pairs.find((one) => attribute(one, "name") === name);
      return pair === undefined ? null : attribute(pair, "value");
    };
    const hostCount = (parameter("host_list") ?? "").trim().split(/\s+/).length;
    return [parameter("name") ?? "pingd", String(hostCount * Number(parameter("multiplier") ?? 1))];
  });
}

function isPing(element: XmlElement): boolean {
  return element.name === "primitive" && /^pingd?$/.test(attribute(element, "type") ?? "");
}
