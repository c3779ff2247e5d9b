/** CibService.Check: makes the checks of real changes, so that a dry run fails when they would. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { type Caller, admitChange, isRestricted, refusalOf } from "@quorate/access";
import { QuorateError } from "@quorate/core";
import { admitCibOperation, asReadNow } from "@quorate/policy-engine";
import type { Replica } from "@quorate/replica";
import type { CheckRequestProto } from "@quorate/wire";
import type { CibOperation } from "@quorate/cib";
import { type AgentSecrets, UNKNOWN_AGENTS } from "../node/agent-secrets.ts";

const OPERATIONS_MAX = 16;
const CALLS_MAX = 1_000;

interface Changes extends Pick<CheckRequestProto, "calls"> {
  readonly operations: readonly CibOperation[];
}

export interface CheckContext {
  readonly replica: Pick<Replica, "cib" | "featureLevel">;
  readonly caller: Caller;
  readonly agentSecrets: AgentSecrets;
}

/**
 * Returns the operations that would change something, with their secrets unmasked.
 * @throws QuorateError the error of the first change that would be refused
 */
export async function checkChanges(
  { operations, calls }: Changes,
  { replica, caller, agentSecrets }: CheckContext,
): Promise<readonly CibOperation[]> {
  if (operations.length > OPERATIONS_MAX || calls.length > CALLS_MAX) {
    const message = `at most ${OPERATIONS_MAX} operations and ${CALLS_MAX} calls can be checked`;
    throw new QuorateError("QUORATE_USAGE", message);
  }
  let { cib } = replica;
  const askAgents = isRestricted(cib, caller) ? agentSecrets : UNKNOWN_AGENTS;
  const privateParameters = await askAgents(cib.root);
  const admitted: CibOperation[] = [];
  for (const asked of operations) {
    // The checks run beside the policy loop, and must not hold it up
    await nextTurn();
    const operation = asReadNow(asked, cib);
    const allowed = admitChange({ cib, operation, caller, privateParameters });
    if (!allowed.ok) throw new QuorateError(allowed.error.code, allowed.error.message);
    if (allowed.value === null) continue;
    const valid = admitCibOperation({ cib, featureLevel: replica.featureLevel }, allowed.value);
    if (!valid.ok) throw new QuorateError("QUORATE_CIB_INVALID", valid.error.join("\n"));
    cib = valid.value.result ?? cib;
    admitted.push(allowed.value);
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
