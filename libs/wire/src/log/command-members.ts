/** Converts the log command that changes the member list to and from protobuf. */
import type { Command, MemberChange, MemberList } from "@quorate/replica";
import type { WallMs } from "@quorate/core";
import {
  MemberChangeProto,
  type MemberListProto,
  type MembersChangedProto,
} from "../gen/quorate/policy/v1/command.ts";
import { fieldsOf, invalid, mapFromProto, mapToProto, text } from "../wire-field.ts";

type ChangeMembers = Extract<Command, { kind: "members" }>;

const at = fieldsOf("MembersChanged");

const CHANGES: Readonly<Record<MemberChange, MemberChangeProto>> = {
  add: MemberChangeProto.ADD,
  remove: MemberChangeProto.REMOVE,
  replace: MemberChangeProto.REPLACE,
  promote: MemberChangeProto.PROMOTE,
  demote: MemberChangeProto.DEMOTE,
};

export function memberChangeToProto(change: MemberChange): MemberChangeProto {
  return CHANGES[change];
}

export function memberChangeFromProto(proto: MemberChangeProto): MemberChange {
  const names = Object.keys(CHANGES) as MemberChange[];
  const change = names.find((name) => CHANGES[name] === proto);
  if (change === undefined) throw invalid(at("change"), "has an unknown value");
  return change;
}

export function membersToProto(command: ChangeMembers): MembersChangedProto {
  const { requestId, change, node, by, members } = command;
  return {
    requestId: text(requestId, at("request_id")),
    change: memberChangeToProto(change),
    node: text(node, at("node")),
    by,
    members: members === undefined ? null : { members: mapToProto(members) },
  };
}

export function membersFromProto(proto: MembersChangedProto, atMs: WallMs): ChangeMembers {
  return {
    kind: "members",
    atMs,
    requestId: text(proto.requestId, at("request_id")),
    change: memberChangeFromProto(proto.change),
    node: text(proto.node, at("node")),
    by: proto.by,
    ...(proto.members === null ? {} : { members: listFromProto(proto.members) }),
  };
}

function listFromProto({ members }: MemberListProto): MemberList {
  const entries = Object.entries(mapFromProto(members));
  return Object.fromEntries(
    entries.map(([node, { storeId, votes }]) => [
      node,
      { storeId: text(storeId, at("members")), votes },
    ]),
  );
}
