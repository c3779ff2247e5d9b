/** Translates the DC's unfinished work. Null means that it is unknown. */
import type { DcWork } from "@quorate/cib";
import type { DcWorkResponseProto } from "../gen/quorate/policy/v1/inspect_service.ts";
import { cibVersionFromProto, cibVersionToProto } from "../log/cib-operation.ts";

export function dcWorkToProto(work: DcWork | null): DcWorkResponseProto {
  if (work === null) return { known: false, version: null, resources: [], idle: false };
  const version = work.version && cibVersionToProto(work.version);
  return { known: true, version, resources: [...work.resources], idle: work.isIdle };
}

export function dcWorkFromProto({
  known,
  version,
  resources,
  idle,
}: DcWorkResponseProto): DcWork | null {
  if (!known) return null;
  return { version: version ? cibVersionFromProto(version) : null, resources, isIdle: idle };
}
