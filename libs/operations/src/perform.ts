/**
 * The steps of every change: read the CIB, plan, validate, store, and start again if another client
 * was faster. A node runs them for the API and for the command. The command runs them itself on a
 * file, or if the node declines. All effects are the host's.
 */
import {
  type Cib,
  type XmlElement,
  clusterValue,
  configurationOf,
  equalElements,
  makeCib,
  withSection,
} from "@quorate/cib";
import { QuorateError, isQuorateError } from "@quorate/core";
import { preparedFrom } from "./apply-file.ts";
import type { ChangeHost, ChangeRequest, Performed, Prepared } from "./change.ts";
import { prepareChecked, prepareUnchecked } from "./check-change.ts";
import { sparesUsers } from "./ordered-deletion.ts";
import { type Plan, replacementBy } from "./plan.ts";
import { refuseOutages } from "./refuse-outages.ts";

/** The report that the command prints about a change. A node sends it as JSON. */
export interface ChangeDetails extends Pick<Plan, "pairs" | "moves" | "cleared"> {
  readonly enablesTwoNode: boolean;
}

/** An attempt fails if another client modifies the CIB between the read and the write. */
export const ATTEMPTS_MAX = 10;

/**
 * `beforeStoring` sees each attempt's plan, and may throw to prevent it.
 * @throws Refusal, ChangeRefused, or the host's errors
 */
export async function performAtOnce(
  request: ChangeRequest,
  host: ChangeHost,
  beforeStoring?: (prepared: Prepared) => Promise<void>,
): Promise<Performed> {
  const withoutOutages = async (prepared: Prepared): Promise<Prepared> => {
    await refuseOutages(prepared, request, host);
    return prepared;
  };
  let last: Prepared | null = null;
  for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt += 1) {
    const before = await host.read(attempt);
    try {
      if (request.intents.some(({ kind }) => kind === "apply") && host.planApplication)
        last = preparedFrom(before, await host.planApplication(before, request));
      else if (request.refuses === "unchecked")
        last = await withoutOutages(prepareUnchecked(before, request, host));
      else
        last =
          carriedOver(last, before) ??
          (await withoutOutages(await prepareChecked(before, request, host)));
      await beforeStoring?.(last);
      const version = request.dryRun
        ? null
        : await host.store(last.changes, last.transient, last.root, {
            sparesUsers: sparesUsers(request.intents),
          });
      return { ...last, version };
    } catch (error) {
      if (!isQuorateError(error) || error.code !== "QUORATE_CIB_STALE") throw error;
    }
  }
  const message = "other clients keep modifying the CIB; nothing was changed. Try again";
  throw new QuorateError("QUORATE_CIB_STALE", message);
}

export function detailsOf({ before, root, pairs, moves, cleared }: Prepared): ChangeDetails {
  return { pairs, moves, cleared, enablesTwoNode: enablesTwoNode(before.root, root) };
}

export function enablesTwoNode(before: XmlElement, after: XmlElement): boolean {
  return !clusterValue(makeCib(before), "two-node") && clusterValue(makeCib(after), "two-node");
}

/**
 * Keeps the last attempt's plan if only the status has changed since. Validation is slow, so
 * repeating it would lose the race against a busy cluster every time.
 */
function carriedOver(last: Prepared | null, before: Cib): Prepared | null {
  if (last === null) return null;
  if (!equalElements(configurationOf(last.before.root), configurationOf(before.root))) return null;
  const root = withSection(before.root, configurationOf(last.root));
  return { ...last, before, root, changes: [replacementBy(root)] };
}
