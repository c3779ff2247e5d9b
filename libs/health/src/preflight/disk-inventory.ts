/** The disks that each node has, and what they say about one resource's `device`. Pure. */
import { mayRunOn } from "./allowed-nodes.ts";
import { contentText, differenceOf } from "./check-devices.ts";
import { readShaped } from "./json-shape.ts";
import { DEVICE_FACTS, type Fact } from "./node-facts.ts";
import type { ResourceNeed } from "./resource-needs.ts";

export interface DiskInventory {
  /** The devices that the node was asked about. */
  readonly named: readonly Fact<"devices">[];
  /** All devices except those below another, such as the paths of a multipath device. */
  readonly all: readonly Fact<"devices">[];
  /** False if the time ran out, or a device could not be read. */
  readonly isComplete: boolean;
}

export interface NodeInventory {
  readonly node: string;
  /** Null if the node did not answer. */
  readonly inventory: DiskInventory | null;
}

export interface DiskComparison {
  /** If the nodes that may run the resource see different disks, a line for each. Else empty. */
  readonly differences: readonly string[];
  /** What those nodes read on the device. Null if none can read it. */
  readonly content: Fact<"devices">["content"];
  readonly readers: readonly string[];
  /** Describes the device as the first of them sees it. A copy has the same name and UUID. */
  readonly description: string;
  /** The devices besides `device` that have the recorded UUID, on any node. */
  readonly others: readonly { readonly node: string; readonly device: string }[];
}

/** Returns null if the text is invalid. */
export function readInventory(text: string): DiskInventory | null {
  const shape = { named: DEVICE_FACTS, all: DEVICE_FACTS, isComplete: "boolean" };
  try {
    return readShaped(shape, JSON.parse(text)) as DiskInventory;
  } catch {
    return null;
  }
}

export function compareInventories(
  nodes: readonly NodeInventory[],
  need: ResourceNeed,
  recordedUuid: string,
): DiskComparison {
  const answers = nodes.flatMap(({ node, inventory }) => {
    const device = inventory?.named.find(({ name }) => name === need.name);
    return inventory === null || device === undefined ? [] : { node, device, all: inventory.all };
  });
  const found = answers.filter(({ node, device }) => device.path !== null && mayRunOn(need, node));
  const isDifferent = found.some((one) =>
    found.some((other) => differenceOf(one.device, other.device) !== null),
  );
  const read = found.filter(({ device }) => device.content !== null);
  // While DRBD is down, nothing shows which device lies below it
  const searched = need.name.startsWith("/dev/drbd") ? [] : answers;
  return {
    differences: isDifferent ? found.map(({ node, device }) => `${node}: ${diskText(device)}`) : [],
    content: read[0]?.device.content ?? null,
    readers: read.map(({ node }) => node),
    description: read.map(({ node, device }) => `On ${node} that is ${diskText(device)}.`)[0] ?? "",
    others: searched.flatMap(({ node, device, all }) =>
      all
        .filter((other) => other.content?.id === recordedUuid && !isSameDisk(other, device))
        .map(({ name }) => ({ node, device: name })),
    ),
  };
}

function isSameDisk(one: Fact<"devices">, other: Fact<"devices">): boolean {
  return one.path === other.path || (one.disk !== null && one.disk === other.disk);
}

function diskText({ path, content, disk, bytes }: Fact<"devices">): string {
  const data = content === null ? "unreadable" : contentText(content);
  return [path, data, disk ?? [], bytes === null ? [] : `${bytes} bytes`].flat().join(", ");
}
