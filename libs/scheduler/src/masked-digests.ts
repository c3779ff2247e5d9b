/**
 * Prepares a CIB with masked secrets for the scheduler. Its digests are masked too, and would look
 * like a change of parameters that restarts the resource. Pure.
 */
import { type Cib, SECRET_MASK, type XmlElement, updateStatus, withAttributes } from "@quorate/cib";
import type { Cluster } from "./model/cluster.ts";
import { findNode } from "./model/find-node.ts";
import type { Node, Resource } from "./model/working-types.ts";
import { deviceDigests } from "./read/history/device-digests.ts";
import { presentDigest } from "./read/history/digests.ts";
import { readHistoryEntry } from "./read/history/history-entry.ts";
import { readCluster } from "./read/history/read-cluster.ts";

/**
 * Replaces each masked digest by that of the masked parameters. The scheduler then assumes that the
 * resource runs with its configured parameters, and still notices a later change of them.
 */
export function withAssumedDigests(cib: Cib, nowMs: number): Cib {
  let cluster: Cluster | undefined;
  const read = (): Cluster => (cluster ??= readCluster(cib, nowMs).cluster);
  const visit = (element: XmlElement, uname: string, parentId: string): XmlElement => {
    const { attributes } = element;
    if (attributes["op-digest"] === SECRET_MASK) {
      const resource = primitiveOf(read(), parentId);
      if (resource === undefined) return element;
      return withEntryDigests(read(), element, { resource, node: findNode(read(), uname) });
    }
    if (attributes["name"] === "#digests-all" && attributes["value"] === SECRET_MASK) {
      const node = findNode(read(), uname);
      const devices = node === null ? [] : deviceDigests(read(), node);
      return withAttributes(element, { value: devices.map(({ all }) => `${all},`).join("") });
    }
    const children = element.children.map((one) =>
      visit(one, attributes["uname"] ?? uname, attributes["id"] ?? ""),
    );
    const isSame = children.every((one, at) => one === element.children[at]);
    return isSame ? element : { ...element, children };
  };
  const { root } = updateStatus(cib, (status) => visit(status, "", ""));
  if (root === cib.root) return cib;
  return { ...cib, root: withAttributes(root, { num_updates: String(cib.version.numUpdates) }) };
}

function primitiveOf(cluster: Cluster, historyId: string): Resource | undefined {
  const id = historyId.replace(/:\d+$/, "");
  return cluster.allResources.find(({ kind, configId }) => kind === "primitive" && configId === id);
}

function withEntryDigests(
  cluster: Cluster,
  element: XmlElement,
  { resource, node }: { readonly resource: Resource; readonly node: Node | null },
): XmlElement {
  const entry = readHistoryEntry(element);
  if (entry === null) return element;
  const operation = { task: entry.task, intervalMs: entry.intervalMs, node };
  const { "op-restart-digest": restart, "op-force-restart": names } = element.attributes;
  const only = names === undefined ? {} : { only: new Set(names.split(" ").filter(Boolean)) };
  return withAttributes(element, {
    "op-digest": presentDigest(cluster, resource, operation),
    "op-restart-digest":
      restart === undefined ? null : presentDigest(cluster, resource, { ...operation, ...only }),
  });
}
