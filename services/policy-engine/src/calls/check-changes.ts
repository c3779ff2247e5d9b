/** CibService.Check: makes the checks of real changes, so that a dry run fails when they would. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { refusalOf } from "@quorate/access";
import { QuorateError } from "@quorate/core";
import { type CibPatch, patchedCib } from "@quorate/replica";
import type { CheckRequestProto } from "@quorate/wire";
import type { CibOperation } from "@quorate/cib";
import { type CheckContext, authorizeChange } from "./store-patch.ts";

const OPERATIONS_MAX = 16;
const CALLS_MAX = 1_000;

interface Changes extends Pick<CheckRequestProto, "calls"> {
  readonly operations: readonly CibOperation[];
}

/**
 * Returns the operations that would change something, with their secrets unmasked.
 * @throws QuorateError the error of the first change that would be refused
 */
export async function checkChanges(
  { operations, calls }: Changes,
  context: CheckContext,
): Promise<readonly CibOperation[]> {
  if (operations.length > OPERATIONS_MAX || calls.length > CALLS_MAX) {
    const message = `at most ${OPERATIONS_MAX} operations and ${CALLS_MAX} calls can be checked`;
    throw new QuorateError("QUORATE_USAGE", message);
  }
  const { replica, caller } = context;
  let { cib } = replica;
  const admitted: CibOperation[] = [];
  for (const asked of operations) {
    // The checks run beside the policy loop, and must not hold it up
    await nextTurn();
    const authorized = await authorizeChange(cib, asked, context);
    if (authorized === null) continue;
    const { operation, patch } = authorized;
    if (patch.ok) cib = patchedCib(cib, JSON.parse(patch.value.json) as CibPatch);
    admitted.push(operation);
  }
  for (const { method, resource, node, name, value } of calls) {
    await nextTurn();
    const subject = { resource: resource ?? undefined, node, name: name ?? undefined, value };
    const path = `/quorate.policy.v1.PolicyService/${method}`;
    const refused = refusalOf({ path, subject }, caller, replica.cib);
    if (refused !== null) throw new QuorateError("QUORATE_FORBIDDEN", refused);
  }
  return admitted;
}
