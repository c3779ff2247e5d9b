/** Converts the revisions and changes of the configuration history to and from protobuf. */
import type { CibVersion, ConfigChange } from "@quorate/cib";
import {
  ChangeKindProto,
  type ChangeProto,
  type RevisionProto,
} from "../gen/quorate/cib/v1/history_service.ts";
import { cibVersionFromProto, cibVersionToProto } from "../log/cib-operation.ts";

/** One change of the configuration. */
export interface Revision {
  /** The version after the change. Adding or removing a node does not raise the version. */
  readonly version: CibVersion;
  readonly previous: CibVersion;
  readonly atMs: number;
  readonly by: string;
  /** The log index, which is also the `index` of the change's event. */
  readonly index: number;
  readonly changes: readonly ConfigChange[];
  /** The number of changes that were left out of `changes`. */
  readonly omitted: number;
}

const KINDS: Readonly<Record<ConfigChange["kind"], ChangeKindProto>> = {
  added: ChangeKindProto.ADDED,
  removed: ChangeKindProto.REMOVED,
  changed: ChangeKindProto.CHANGED,
};

export function configChangeToProto(change: ConfigChange): ChangeProto {
  return { ...change, kind: KINDS[change.kind] };
}

export function configChangeFromProto(proto: ChangeProto): ConfigChange {
  const { subject, setting, before = null, after = null, isMasked } = proto;
  const kind = (["added", "removed"] as const).find((one) => KINDS[one] === proto.kind);
  return { kind: kind ?? "changed", subject, setting, before, after, isMasked };
}

export function revisionToProto(revision: Revision): RevisionProto {
  return {
    ...revision,
    version: cibVersionToProto(revision.version),
    previous: cibVersionToProto(revision.previous),
    changes: revision.changes.map(configChangeToProto),
  };
}

export function revisionFromProto(proto: RevisionProto): Revision {
  return {
    ...proto,
    version: cibVersionFromProto(proto.version),
    previous: cibVersionFromProto(proto.previous),
    changes: proto.changes.map(configChangeFromProto),
  };
}
