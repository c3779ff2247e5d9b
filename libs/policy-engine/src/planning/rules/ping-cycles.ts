/** Suspends each ping rule that would act on itself: it reads full connectivity on all nodes. */
import { pingCycles } from "@quorate/cib";
import type { AssumedAttribute } from "@quorate/scheduler";
import type { Snapshot } from "./rule.ts";

export function suspendPingCycles({ configuration }: Snapshot): readonly AssumedAttribute[] {
  return pingCycles(configuration).map(({ location, constraint, ping }) => ({
    constraint: location,
    ...(constraint === null && { onlyFor: ping.id }),
    name: ping.attribute,
    value: ping.bestValue,
  }));
}
