/** Checks the replicated copies anew, and marks those whose fault an administrator has accepted. */
import { type Finding, acceptanceOf, faultFindings, replicationFindings } from "@quorate/health";
import type { CheckedCopies, Engine } from "@quorate/policy-engine";
import type { Clock } from "@quorate/runtime";
import type { CopyStatus } from "@quorate/wire";

export interface CopyStatusParts {
  readonly engine: Pick<Engine, "replica">;
  readonly clock: Pick<Clock, "wallMs">;
  readonly checkCopies: () => Promise<CheckedCopies>;
}

export async function copyStatuses(
  parts: CopyStatusParts,
): Promise<(CopyStatus & Required<Pick<CopyStatus, "faults">>)[]> {
  const { engine, clock, checkCopies } = parts;
  const isAccepted = ([found]: readonly Finding[]): boolean =>
    found !== undefined && acceptanceOf(found, engine.replica, clock.wallMs()) !== undefined;
  return (await checkCopies()).copies.map((copy) => ({
    ...copy,
    accepted: isAccepted(replicationFindings([copy])),
    faults: (copy.faults ?? []).map((fault) => {
      return { ...fault, accepted: isAccepted(faultFindings([{ ...copy, faults: [fault] }])) };
    }),
  }));
}
