/** Submits a client's CIB change to the log as a patch. */
import { randomUUID } from "node:crypto";
import { type Caller, isRestricted, mayHaveMask } from "@quorate/access";
import {
  type Cib,
  type CibOperation,
  type XmlElement,
  agentName,
  replacesDocument,
  requireLoadableSize,
  resourcesOf,
} from "@quorate/cib";
import { type LogIndex, QuorateError, isQuorateError } from "@quorate/core";
import { ATTEMPTS_MAX } from "@quorate/operations";
import {
  type CibPatch,
  PATCH_PART_LENGTH,
  type Replica,
  changedAttributes,
  isSameEpoch,
  patchParts,
  revisionIndex,
} from "@quorate/replica";
import type { Clock } from "@quorate/runtime";
import type { Analyst } from "../analysis/analyst.ts";
import { describeEntries } from "../history/describe-change.ts";
import type { AgentSecrets } from "../node/agent-secrets.ts";
import {
  type AuthorizedChange,
  type PreparedPatch,
  patchOfEdit,
  patchOfOperation,
} from "./prepare-patch.ts";
import { type Requests, refusalError } from "./submit-to-log.ts";

export interface CheckContext {
  readonly replica: Pick<Replica, "cib" | "featureLevel">;
  readonly caller: Caller;
  readonly agentSecrets: AgentSecrets;
  /** Makes the checks that would hold up the policy loop. */
  readonly reviewer: Pick<Analyst, "run">;
  /** See `PatchJob`. */
  readonly keepsProperties?: boolean;
}

interface StoreContext extends CheckContext {
  readonly replica: Replica;
  readonly requests: Requests;
  readonly clock: Clock;
  readonly by: string;
  readonly isCancelled?: () => boolean;
  /** See `CibPatch`. */
  readonly sparesUsers?: boolean;
}

/** In resources. The check of a restricted user's rights reads the whole CIB several times. */
const QUICKLY_AUTHORIZED_MAX = 1_500;

/**
 * Resolves with the warnings when the change is applied on this node. `edited` is the operation's
 * document, if this node has planned it. After a concurrent change of the configuration, the
 * operation is judged anew.
 */
export async function storePatch(
  operation: CibOperation,
  context: StoreContext,
  edited?: XmlElement,
): Promise<readonly string[]> {
  const { replica, requests, caller } = context;
  const catchUp = (): Promise<unknown> =>
    requests.ask((requestId) => ({ kind: "read", requestId }));
  requireCurrentAttributes(replica.cib, edited);
  const isTrusted = edited !== undefined && !isRestricted(replica.cib, caller);
  const ofEdit = isTrusted ? patchOfEdit(replica, edited) : null;
  if (ofEdit !== null && (await commit(ofEdit, revisionIndex(replica), context))) return [];
  // Access rights and the real values of masked secrets must come from the latest CIB
  if (caller.kind === "user" || mayHaveMask(operation)) await catchUp();
  const { version } = replica.cib;
  // Only an administrator's document may claim a later version, and so override another change
  const isPinned = replacesDocument(operation) && isRestricted(replica.cib, caller);
  for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt += 1) {
    if (isPinned && !isSameEpoch(version, replica.cib.version)) break;
    requireCurrentAttributes(replica.cib, edited);
    const base = revisionIndex(replica);
    const authorized = await authorizeChange(replica.cib, operation, context);
    if (authorized === null) return [];
    const { patch, warnings } = authorized;
    if (!patch.ok) {
      await catchUp();
      if (base === revisionIndex(replica)) throw refusalError(patch.error);
    } else if (await commit(patch.value, base, context)) return warnings;
  }
  const message = "other clients keep modifying the CIB; nothing was changed. Try again";
  throw new QuorateError("QUORATE_CIB_STALE", message);
}

/**
 * An edit only copies the attributes of `<cib>`, and a change of those keeps the epoch. Storing
 * outdated ones would undo that change, so the edit must be made again.
 */
function requireCurrentAttributes(cib: Cib, edited: XmlElement | undefined): void {
  if (edited === undefined || changedAttributes(cib.root, edited).length === 0) return;
  throw new QuorateError("QUORATE_CIB_STALE", "another client has changed the CIB meanwhile");
}

/** True if checking the operation would hold up the policy loop. */
export function isSlowToCheck(cib: Cib, operation: CibOperation, caller: Caller): boolean {
  if (operation.xml.length > PATCH_PART_LENGTH) return true;
  return isRestricted(cib, caller) && resourcesOf(cib.root).length > QUICKLY_AUTHORIZED_MAX;
}

/** Runs `patchOfOperation`, in the reviewer's thread if it is slow. */
export async function authorizeChange(
  cib: Cib,
  operation: CibOperation,
  {
    replica: { featureLevel },
    caller,
    agentSecrets,
    reviewer,
    keepsProperties = false,
  }: CheckContext,
): Promise<AuthorizedChange | null> {
  requireLoadableSize(operation.xml);
  const namesOf = isRestricted(cib, caller) ? await agentSecrets(cib.root) : null;
  const privateNames = new Map(
    namesOf && resourcesOf(cib.root).map((one) => [agentName(one), namesOf(one)] as const),
  );
  const job = { operation, caller, privateNames, keepsProperties, featureLevel };
  return isSlowToCheck(cib, operation, caller)
    ? reviewer.run("patch", cib, job)
    : patchOfOperation(cib, job);
}

/** Returns false, and has changed nothing, if the configuration is no longer that of `base`. */
async function commit(
  { json, changed }: PreparedPatch,
  base: LogIndex,
  { requests, clock, agentSecrets, by, isCancelled, sparesUsers = false }: StoreContext,
): Promise<boolean> {
  const changes =
    typeof changed === "number"
      ? `${changed} resources, constraints and other entries`
      : await describeEntries(changed, agentSecrets);
  const patch = { kind: "cibPatch", patchId: randomUUID(), base, by, changes } as const;
  const text = sparesUsers
    ? JSON.stringify({ ...(JSON.parse(json) as CibPatch), sparesUsers })
    : json;
  try {
    for (const part of patchParts(text)) {
      if (isCancelled?.() === true)
        throw new QuorateError("QUORATE_DISCONNECTED", "the caller has stopped waiting");
      await requests.submit((requestId) => ({
        ...patch,
        ...part,
        requestId,
        atMs: clock.wallMs(),
      }));
    }
    return true;
  } catch (error) {
    if (isQuorateError(error) && error.code === "QUORATE_CIB_STALE") return false;
    throw error;
  }
}
