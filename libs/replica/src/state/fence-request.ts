/**
 * Stores a manual request to fence a node: the transient attribute `terminate`, and the requester.
 */
import { type XmlElement, attribute } from "@quorate/cib";
import type { Command } from "./command.ts";
import type { Replica } from "./replica.ts";
import {
  changeNodeState,
  transientAttributes,
  withFenceReason,
  withTransientAttributes,
} from "./status-section.ts";

type AttributeChange = Extract<Command, { kind: "attribute" }>;

export const FENCE_REQUEST = "terminate";

/** Stores the request until the node is fenced or the attribute is removed. */
export function applyFenceRequest(replica: Replica, command: AttributeChange): void {
  const record = replica.nodes.get(command.node);
  if (record === undefined || command.name !== FENCE_REQUEST) return;
  const { order: _old, ...rest } = record;
  const order = command.value === null ? undefined : command.order;
  replica.nodes.set(command.node, order === undefined ? rest : { ...rest, order });
  const reason = order === undefined ? null : `fencing was asked for by ${order.by}`;
  replica.cib = changeNodeState(replica.cib, command.node, (state) =>
    attribute(state, "in_ccm") === "true"
      ? withFenceReason(state, reason)
      : withoutFenceRequest(state),
  );
}

/**
 * Removes the `terminate` attribute, which is needed only while the node is a member. Like
 * Pacemaker, the scheduler treats an offline node with this attribute as already fenced, and would
 * start second copies of the node's resources.
 */
export function withoutFenceRequest(state: XmlElement): XmlElement {
  const values = transientAttributes(state);
  if (!values.has(FENCE_REQUEST)) return state;
  return withTransientAttributes(
    state,
    new Map([...values].filter(([name]) => name !== FENCE_REQUEST)),
  );
}
