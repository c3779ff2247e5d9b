/** Marks the resources whose state a node without quorum cannot know. Pure. */
import type { NodeName } from "@quorate/core";
import type { ResourceStatus } from "@quorate/wire";

/**
 * Without quorum, no result of another node arrives. A reachable one may have stopped its
 * resources, and the others may have started any. The role stays: agents find their primary by it.
 */
export function withUnseen(resource: ResourceStatus, self: NodeName): ResourceStatus {
  if (resource.kind !== "primitive") {
    const children = resource.children.map((inner) => withUnseen(inner, self));
    return { ...resource, children, ...(children.some((one) => one.unseen) && { unseen: true }) };
  }
  const { nodes, disabled } = resource;
  const isSeen = nodes.includes(self) || (disabled && nodes.length === 0);
  return isSeen ? resource : { ...resource, unseen: true };
}
