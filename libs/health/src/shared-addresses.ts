/** Finds the IP addresses that a change newly gives to a second owner. Pure. */
import {
  type DocumentPair,
  type XmlElement,
  attribute,
  changedResources,
  configuredNodes,
  effectiveMeta,
  makeCib,
  plainParameters,
  resourcesOf,
  templateOf,
} from "@quorate/cib";
import type { Issue, NodeName } from "@quorate/core";
import { permittedNodes } from "@quorate/scheduler";
import type { ChangeConflict } from "./change-conflict.ts";
import { addressKey } from "./preflight/network.ts";

/** A node's own address, from the cluster's network configuration. */
export interface NodeAddress {
  readonly node: NodeName;
  readonly address: string;
}

interface ServiceAddress {
  readonly element: XmlElement;
  readonly id: string;
  readonly ip: string;
  readonly key: string;
}

const FINDINGS_MAX = 10;

/** `after` must be a whole, valid CIB. */
export function sharedAddresses(change: DocumentPair, nowMs: number): readonly ChangeConflict[] {
  const pairs = rivalPairs(change.after);
  if (pairs.length === 0) return [];
  const keyOf = (pair: readonly ServiceAddress[]): string =>
    pair
      .map(({ id, key }) => `${id} ${key}`)
      .toSorted()
      .join();
  const known = new Set(rivalPairs(change.before).map(keyOf));
  const added = pairs.filter((pair) => !known.has(keyOf(pair))).slice(0, FINDINGS_MAX);
  if (added.length === 0) return [];
  const permitted = permittedNodes(makeCib(change.after), nowMs);
  const hasNodes = configuredNodes(change.after).length > 0;
  return added.map(([first, second]) => {
    const [one = [], other = []] = [first, second].map(({ id }) => permitted.get(id)?.nodes);
    return {
      message:
        `${first.id} and ${second.id} would both hold ${second.ip}, and the stop of one would ` +
        "remove it for both. Choose another address, or disable one of them",
      // Nodes in separate networks may use one address
      isCertain: !hasNodes || one.some((node) => other.includes(node)),
    };
  });
}

/** Returns an issue for each resource that the change gives a node's own address. */
export function nodeAddressIssues(
  { before, after }: DocumentPair,
  nodes: readonly NodeAddress[],
): readonly Issue[] {
  const changed = serviceAddresses(after, changedResources(before, after));
  if (changed.length === 0) return [];
  const owners = new Map(nodes.map(({ node, address }) => [addressKey(address), node]));
  const known = new Map(serviceAddresses(before, resourcesOf(before)).map((one) => [one.id, one]));
  return changed
    .filter(({ id, key }) => owners.has(key) && known.get(id)?.key !== key)
    .map(({ element: { place }, id, ip, key }) => {
      const message =
        `${id}: ${ip} is the address of the node ${owners.get(key)}, which would lose it. ` +
        "Give the service an address of its own";
      return { severity: "warning", path: "", place, message };
    });
}

/** Pairs each enabled resource with the first one that has its address. */
function rivalPairs(root: XmlElement): readonly (readonly [ServiceAddress, ServiceAddress])[] {
  const byAddress = Map.groupBy(serviceAddresses(root, resourcesOf(root)), ({ key }) => key);
  const isEnabled = ({ id }: ServiceAddress): boolean =>
    effectiveMeta(makeCib(root), id, "target-role")?.toLowerCase() !== "stopped";
  return [...byAddress.values()]
    .filter(({ length }) => length > 1)
    .map((all) => all.filter(isEnabled))
    .flatMap(([first, ...others]) => others.map((other) => [first!, other] as const));
}

/** An address on `lo` or in a network namespace may exist elsewhere too, so it is left out. */
function serviceAddresses(
  root: XmlElement,
  resources: readonly XmlElement[],
): readonly ServiceAddress[] {
  return resources.flatMap((element) => {
    const template = templateOf(root, element);
    const type = attribute(template ?? element, "type") ?? "";
    if (element.name !== "primitive" || !/^IPaddr2?$/.test(type)) return [];
    const parameters = plainParameters(root, template === null ? [element] : [template, element]);
    const { ip = "", nic = "", network_namespace: namespace = "" } = parameters;
    const key = addressKey(ip.trim());
    // A link-local address belongs to its interface
    if (key === null || /^lo(?::|$)/.test(nic) || namespace !== "" || /^fe80:/i.test(ip)) return [];
    return { element, id: attribute(element, "id") ?? "", ip, key };
  });
}
