/** Applies the replication check of `quorate resource move` to an action. */
import { QuorateError } from "@quorate/core";
import { type Switchover, blocksWork, switchoverFindings } from "@quorate/health";
import { type CopyStatusParts, copyStatuses } from "../inspect/copy-statuses.ts";

const ADVICE =
  "Nothing was changed. Repair that copy, or use `quorate resource move --force` to risk an " +
  "outage or lost data";

/**
 * Returns the warnings.
 * @throws QuorateError QUORATE_UNSAFE if a copy is not fit for promotion, unless `force` is set
 */
export async function checkSwitchovers(
  parts: CopyStatusParts,
  switchovers: readonly Switchover[],
  { force }: { readonly force: boolean },
): Promise<readonly string[]> {
  if (switchovers.length === 0) return [];
  const found = switchoverFindings(switchovers, await copyStatuses(parts));
  const blocker = force ? undefined : found.find(blocksWork);
  if (blocker !== undefined)
    throw new QuorateError("QUORATE_UNSAFE", `${blocker.summary}. ${ADVICE}`);
  return found.map(({ summary }) => summary);
}
