/** Answers `crm node show NODE` and `crm node server` from the CIB. Pure. */
import {
  type XmlElement,
  attribute,
  child,
  children,
  configuredNodes,
  readNvpairs,
} from "@quorate/cib";
import { CommandFailure, EXIT, spelledNode } from "@quorate/cli";

export function nodeLines(root: XmlElement, given: string): readonly string[] {
  return nodesOf(root, [given]).flatMap((node) => {
    const name = nameOf(node);
    const id = attribute(node, "id");
    const state = child(root, "status")?.children.find((one) => attribute(one, "uname") === name);
    const isOffline = state !== undefined && /^(?:offline|0)$/.test(attribute(state, "crmd") ?? "");
    const type = `${attribute(node, "type") ?? "member"}${isOffline ? "(offline)" : ""}`;
    const pairs = children(node, "instance_attributes").flatMap((set) => [...readNvpairs(set)]);
    const head = `${id === name ? name : `${name}(${id})`}: ${type}`;
    return [head, ...pairs.map((pair) => `    ${pair.join("=")}`)];
  });
}

/** A cluster node is reached by its name. */
export function serverLines(root: XmlElement, names: readonly string[]): readonly string[] {
  return nodesOf(root, names).map(nameOf);
}

/** Returns the named nodes, or all nodes if none is named. */
function nodesOf(root: XmlElement, given: readonly string[]): readonly XmlElement[] {
  const all = configuredNodes(root);
  const names = given.map((name) => spelledNode(name, all.map(nameOf)));
  const unknown = names.find((name) => !all.some((node) => nameOf(node) === name));
  if (unknown !== undefined) throw new CommandFailure(EXIT.notFound, `there is no node ${unknown}`);
  return all.filter((node) => names.length === 0 || names.includes(nameOf(node)));
}

function nameOf(node: XmlElement): string {
  return attribute(node, "uname") ?? attribute(node, "id") ?? "";
}
