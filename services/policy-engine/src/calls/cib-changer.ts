/** Changes of the CIB that clients ask for: judged by who asks, prepared, and handed to the log. */
import { type Caller, judgedText, refusalOfChange, unmasked } from "@quorate/access";
import {
  type Cib,
  type CibOperation,
  applyOperation,
  earlyErrors,
  equalElements,
  liveErrors,
  parseXml,
  pauseToleranceErrors,
} from "@quorate/cib";
import type { Engine } from "@quorate/policy-engine";
import { type Issue, QuorateError, UNFENCING_LEVEL, isQuorateError } from "@quorate/core";
import { watchdogErrors } from "@quorate/fencing-gateway";
import type { Clock } from "@quorate/runtime";
import type { DiskWatch } from "../store/disk-watch.ts";
import { configurationText } from "../store/initial-cib.ts";
import type { Requests } from "./requests.ts";
import { asReadNow } from "./whole-document.ts";

/** The status may change again while a change is on its way into the log. */
const TRIES_MAX = 4;

export interface CibChangerParts {
  readonly engine: Pick<Engine, "replica">;
  readonly requests: Pick<Requests, "submit" | "ask">;
  readonly disk: Pick<DiskWatch, "demandRoom">;
  readonly clock: Clock;
}

/** Resolves when the change is committed and applied. */
export type ChangeCib = (
  asked: CibOperation,
  who: { readonly by: string; readonly caller: Caller },
) => Promise<void>;

export function createCibChanger({ engine, requests, disk, clock }: CibChangerParts): ChangeCib {
  const { replica } = engine;

  function refusedIn({ root }: Cib): string[] {
    const early = replica.featureLevel < UNFENCING_LEVEL ? earlyErrors(root) : [];
    const ofWatchdogs = watchdogErrors(root, replica.cib.root);
    return [...liveErrors(root), ...early, ...ofWatchdogs, ...pauseToleranceErrors(root)].map(
      lineOf,
    );
  }

  /**
   * What this release cannot run is refused before it becomes an entry, unless it stands in the CIB
   * already; whether the change itself is good, the log decides. The status section of a whole
   * document would be ignored: it is not sent.
   */
  function prepare(asked: CibOperation): CibOperation {
    const operation = asReadNow(asked, replica.cib);
    const changed = applyOperation(replica.cib, operation);
    if (!changed.ok) return operation;
    const refused = refusedIn(changed.value);
    const standing = new Set(refused.length === 0 ? [] : refusedIn(replica.cib));
    const problems = refused.filter((line) => !standing.has(line));
    if (problems.length > 0) throw new QuorateError("QUORATE_CIB_INVALID", problems.join("\n"));
    if (operation.kind !== "replace" || operation.section !== "all") return operation;
    const document = parseXml(operation.xml);
    return document.ok
      ? { ...operation, xml: configurationText({ root: document.value }) }
      : operation;
  }

  /**
   * What a user asks for, or null when that is what the CIB has. Judged by what all have, not by
   * what this node had a while ago; what cannot be judged here must not reach the log, as it might
   * be done there.
   */
  async function askedByUser(asked: CibOperation, caller: Caller): Promise<CibOperation | null> {
    await requests.ask((requestId) => ({ kind: "read", requestId }));
    const { cib } = replica;
    const judged = applyOperation(
      cib,
      asReadNow({ ...asked, xml: judgedText(asked.xml, cib) }, cib),
    );
    if (!judged.ok)
      throw new QuorateError(judged.error.code, judged.error.issues.map(lineOf).join("\n"));
    const refused = refusalOfChange(cib, judged.value, caller);
    if (refused !== null) throw new QuorateError("QUORATE_FORBIDDEN", refused);
    if (equalElements(judged.value.root, cib.root)) return null;
    const complete = { ...asked, xml: unmasked(asked.xml, cib) };
    return complete.kind === "replace" ? { ...complete, force: false } : complete;
  }

  return async (asked, { by, caller }) => {
    disk.demandRoom();
    const operation = caller.kind === "user" ? await askedByUser(asked, caller) : asked;
    if (operation === null) return;
    for (let tries = 1; ; tries += 1) {
      const prepared = prepare(operation);
      try {
        await requests.submit((requestId) => ({
          kind: "cib",
          atMs: clock.wallMs(),
          requestId,
          by,
          operation: prepared,
        }));
        return;
      } catch (error) {
        const isStale = isQuorateError(error) && error.code === "QUORATE_CIB_STALE";
        if (!isStale || tries === TRIES_MAX || asReadNow(prepared, replica.cib) === prepared)
          throw error;
      }
    }
  };
}

function lineOf({ path, message }: Issue): string {
  return `${path}: ${message}`;
}
