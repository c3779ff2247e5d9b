/** Authorizes and validates a client's CIB change, then submits it to the log. */
import { type Caller, admitChange, isRestricted, mayHaveMask } from "@quorate/access";
import { type CibOperation, type XmlElement, epochText, requireLoadableSize } from "@quorate/cib";
import { type Engine, admitCibOperation, asReadNow, isLoggedAsPatch } from "@quorate/policy-engine";
import { QuorateError, isQuorateError } from "@quorate/core";
import type { Command } from "@quorate/replica";
import type { Clock, Logger } from "@quorate/runtime";
import type { Analyst } from "../analysis/analyst.ts";
import { describeChange } from "../history/describe-change.ts";
import { type AgentSecrets, UNKNOWN_AGENTS } from "../node/agent-secrets.ts";
import type { DiskWatch } from "../store/disk-watch.ts";
import { isSlowToCheck, storePatch } from "./store-patch.ts";
import type { Requests } from "./submit-to-log.ts";
import { warmChecks } from "./warm-checks.ts";

type CibCommand = Extract<Command, { kind: "cib" }>;

/**
 * The maximum number of attempts at a CIB replace that is not logged as a patch. The log refuses it
 * if the status section changes before it is committed.
 */
const TRIES_MAX = 4;

export interface CibChangerParts {
  readonly engine: Pick<Engine, "replica">;
  readonly requests: Pick<Requests, "submit" | "ask">;
  readonly disk: Pick<DiskWatch, "demandRoom">;
  readonly reviewer: Pick<Analyst, "run">;
  readonly clock: Clock;
  readonly log: Logger;
  /**
   * Looks up the parameters that agents mark as private. If absent, every resource parameter counts
   * as private.
   */
  readonly agentSecrets?: AgentSecrets;
}

/**
 * Resolves with the warnings when the change is committed and applied. `edited` is the document of
 * a replacement that this node has planned.
 */
export type ChangeCib = (
  asked: CibOperation,
  who: {
    readonly by: string;
    readonly caller: Caller;
    readonly isCancelled?: () => boolean;
    readonly sparesUsers?: boolean;
    /** See `PatchJob`. */
    readonly keepsProperties?: boolean;
  },
  edited?: XmlElement,
) => Promise<readonly string[]>;

export function createCibChanger(parts: CibChangerParts): ChangeCib {
  const { engine, requests, disk, clock, log, agentSecrets = UNKNOWN_AGENTS } = parts;
  const { replica } = engine;

  async function prepare(
    asked: CibOperation,
    { describes }: { readonly describes: boolean },
  ): Promise<Pick<CibCommand, "operation" | "description">> {
    const { cib } = replica;
    const admitted = admitCibOperation(replica, asked);
    if (!admitted.ok) throw new QuorateError("QUORATE_CIB_INVALID", admitted.error.join("\n"));
    const { operation, result } = admitted.value;
    if (!describes || result === null) return { operation };
    const changes = await describeChange(cib, result, agentSecrets);
    return changes === ""
      ? { operation }
      : { operation, description: { base: epochText(cib.version), changes } };
  }

  const change: ChangeCib = async (asked, who, edited) => {
    const { by, caller, keepsProperties = false } = who;
    disk.demandRoom();
    await warmChecks(replica.cib.root);
    const isSlow = edited === undefined && isSlowToCheck(replica.cib, asked, caller);
    // Only a patch is made again if a property changes before the commit
    if (isLoggedAsPatch(replica, asked, { needsPatch: isSlow || keepsProperties }))
      return storePatch(asked, { ...parts, ...who, replica, agentSecrets }, edited);
    requireLoadableSize(asked.xml);
    let operation = await admitChangeOf(parts, asked, caller);
    for (let tries = 1; operation !== null; tries += 1) {
      const epoch = epochText(replica.cib.version);
      let prepared = await prepare(operation, { describes: true });
      if (epochText(replica.cib.version) !== epoch) {
        // Describing may wait for agents. Rights and secrets may have changed meanwhile
        operation = await admitChangeOf(parts, asked, caller);
        if (operation === null) return [];
        prepared = await prepare(operation, { describes: false });
      }
      try {
        await requests.submit((requestId) => ({
          kind: "cib",
          atMs: clock.wallMs(),
          requestId,
          by,
          ...prepared,
        }));
        return [];
      } catch (error) {
        const isStale = isQuorateError(error) && error.code === "QUORATE_CIB_STALE";
        if (
          !isStale ||
          tries === TRIES_MAX ||
          asReadNow(prepared.operation, replica.cib) === prepared.operation
        )
          throw error;
      }
    }
    return [];
  };

  return async (asked, who, edited) => {
    try {
      return await change(asked, who, edited);
    } catch (error) {
      if (isQuorateError(error)) {
        const { section, kind } = asked;
        // Other messages may quote the submitted XML, and with it a secret
        const reason = error.code === "QUORATE_FORBIDDEN" ? { reason: error.message } : {};
        log.warn(
          { by: who.by, section, kind, code: error.code, ...reason },
          "CIB change not accepted",
        );
      }
      throw error;
    }
  };
}

/** Returns the operation to submit, or null if it would change nothing. */
async function admitChangeOf(
  { engine: { replica }, requests, agentSecrets = UNKNOWN_AGENTS }: CibChangerParts,
  asked: CibOperation,
  caller: Caller,
): Promise<CibOperation | null> {
  const askAgents = isRestricted(replica.cib, caller) ? agentSecrets : UNKNOWN_AGENTS;
  const privateParameters = await askAgents(replica.cib.root);
  // Catch up with the leader first. Access rights and the real values of masked secrets must come
  // from the latest CIB.
  if (caller.kind === "user" || mayHaveMask(asked))
    await requests.ask((requestId) => ({ kind: "read", requestId }));
  const { cib } = replica;
  const operation = caller.kind === "user" ? asReadNow(asked, cib) : asked;
  const admitted = admitChange({ cib, operation, caller, privateParameters });
  if (!admitted.ok) throw new QuorateError(admitted.error.code, admitted.error.message);
  return admitted.value;
}
