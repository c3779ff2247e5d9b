/**
 * Converts the DC's authority (the Raft term and membership view attached to each command) to and
 * from protobuf.
 */
import type { Authority } from "@quorate/core";
import type { AuthorityProto } from "../gen/quorate/core/v1/authority.ts";
import { count, countFromOne, fieldsOf, present, type Field } from "../wire-field.ts";

const at = fieldsOf("Authority");

export function authorityToProto(authority: Authority): AuthorityProto {
  return { term: count(authority.term, at("term")), view: count(authority.view, at("view")) };
}

/**
 * Decodes the DC's authority (term and view) in a reply. Term 0 means that the replying service has
 * not seen any DC's authority yet.
 */
export function authorityFromProto(
  proto: AuthorityProto | null | undefined,
  field: Field,
): Authority {
  const { term, view } = present(proto, field);
  return { term, view };
}

/**
 * Decodes the DC's authority (term and view) in a command, where a missing value or term 0 is an
 * error.
 */
export function commandAuthorityFromProto(
  proto: AuthorityProto | null | undefined,
  field: Field,
): Authority {
  const authority = authorityFromProto(proto, field);
  countFromOne(authority.term, at("term"));
  return authority;
}
