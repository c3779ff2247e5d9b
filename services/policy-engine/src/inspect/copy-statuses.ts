/** Checks the replicated copies anew, and marks those whose fault an administrator has accepted. */
import { type Copy, acceptanceOf, replicationFindings } from "@quorate/health";
import type { Engine } from "@quorate/policy-engine";
import type { Clock } from "@quorate/runtime";
import type { CopyStatus } from "@quorate/wire";

export interface CopyStatusParts {
  readonly engine: Pick<Engine, "replica">;
  readonly clock: Pick<Clock, "wallMs">;
  readonly checkCopies: () => Promise<readonly Copy[]>;
}

export async function copyStatuses(parts: CopyStatusParts): Promise<CopyStatus[]> {
  const { engine, clock, checkCopies } = parts;
  return (await checkCopies()).map((copy) => {
    const [found] = replicationFindings([copy]);
    const acceptance = found && acceptanceOf(found, engine.replica, clock.wallMs());
    return { ...copy, accepted: acceptance !== undefined };
  });
}
