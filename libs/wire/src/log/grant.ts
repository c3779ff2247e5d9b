/** Converts the grants of the holder ledger to and from protobuf. */
import type { Grant } from "@quorate/replica";
import type { GrantProto } from "../gen/quorate/policy/v1/command.ts";
import { fieldsOf, text } from "../wire-field.ts";

const inGrant = fieldsOf("Grant");

export function grantToProto({
  resource,
  node,
  role,
  grant,
  source,
  disks = [],
}: Grant): GrantProto {
  return {
    resource: text(resource, inGrant("resource")),
    node: text(node, inGrant("node")),
    isPromotion: role === "promoted",
    transitionKey: text(grant, inGrant("transition_key")),
    source: source ?? null,
    disks: [...disks],
  };
}

export function grantFromProto(proto: GrantProto): Grant {
  const source = proto.source ?? null;
  return {
    resource: text(proto.resource, inGrant("resource")),
    node: text(proto.node, inGrant("node")),
    role: proto.isPromotion ? "promoted" : "started",
    grant: text(proto.transitionKey, inGrant("transition_key")),
    ...(source === null ? {} : { source }),
    ...(proto.disks.length === 0 ? {} : { disks: [...proto.disks] }),
  };
}
