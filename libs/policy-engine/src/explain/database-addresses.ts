/** Finds the floating addresses of a database, and where they run. Pure. */
import {
  type Cib,
  type XmlElement,
  children,
  configurationOf,
  findById,
  plainParameters,
} from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { isActiveOn } from "@quorate/replica";
import { addressedServices } from "../resource-state/addressed-services.ts";
import { floatingAddresses } from "../resource-state/floating-addresses.ts";

export interface DatabaseAddress {
  readonly resource: ResourceId;
  readonly ip: string;
  /** `write` follows the primary, and `read` the agent's `readable_attribute`. */
  readonly purpose: "write" | "read";
  /** Null if it is stopped. */
  readonly node: NodeName | null;
}

export function databaseAddresses(
  cib: Cib,
  { name, clone }: { readonly name: ResourceId; readonly clone: ResourceId },
  members: readonly NodeName[],
): readonly DatabaseAddress[] {
  const readers = readersOf(configurationOf(cib.root), name);
  const forReads = floatingAddresses(cib).filter(
    ({ id, top }) => readers.includes(id) || readers.includes(top),
  );
  const forWrites = addressedServices(cib)
    .flatMap(({ primaries, addresses }) => (primaries.includes(clone) ? addresses : []))
    .filter((address) => !forReads.includes(address));
  return [...forWrites, ...forReads].map((address) => ({
    resource: address.id,
    ip: address.ip,
    purpose: forReads.includes(address) ? "read" : "write",
    node: members.find((node) => isActiveOn(cib, address.id, node)) ?? null,
  }));
}

/** Returns the resources that have a location rule on the database's readable attribute. */
function readersOf(configuration: XmlElement, name: ResourceId): readonly string[] {
  const primitive = findById(configuration, name);
  const readable = primitive && plainParameters(configuration, [primitive])["readable_attribute"];
  if (!readable) return [];
  const mentions = (element: XmlElement): boolean =>
    element.attributes["attribute"] === readable ||
    element.attributes["score-attribute"] === readable ||
    element.children.some(mentions);
  return children(configuration, "constraints")
    .flatMap((constraints) => children(constraints, "rsc_location"))
    .filter(mentions)
    .flatMap(({ attributes }) => attributes["rsc"] ?? []);
}
