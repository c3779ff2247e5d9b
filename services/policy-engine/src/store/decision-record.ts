/**
 * The stored form of a scheduler decision: a summary (the head), and a compressed document with its
 * input and result. Built in the scheduler's thread.
 */
import { createHash } from "node:crypto";
import { promisify } from "node:util";
import { deflate } from "node:zlib";
import { type Cib, serializeCib } from "@quorate/cib";
import type { DecisionAbout } from "@quorate/policy-engine";
import { type Decision, type DecisionOutline, outlineOf } from "@quorate/scheduler";

export interface DecisionHead {
  /** The wall time given to the scheduler, in milliseconds since the Unix epoch. */
  readonly atMs: number;
  readonly trigger: string;
  /** The transition number, or null if there was nothing to do. */
  readonly transition: number | null;
  /** The number of actions in the graph, excluding pseudo actions. */
  readonly actions: number;
  readonly fencing: readonly string[];
  /** SHA-256 of the decision's `outline` (see `DecisionDocument`). */
  readonly digest: string;
}

export interface DecisionRecord {
  readonly head: DecisionHead;
  /** A DecisionDocument as zlib-compressed JSON. */
  readonly document: Uint8Array;
}

export interface DecisionDocument {
  /** The exact input, including secrets, so that a replay gives the same decision. */
  readonly cib: string;
  readonly outline: DecisionOutline;
}

const compress = promisify<Uint8Array, Buffer>(deflate);

export async function recordDecision({
  cib,
  wallMs,
  about,
  decision,
}: {
  readonly cib: Cib;
  readonly wallMs: number;
  readonly about: DecisionAbout;
  readonly decision: Decision;
}): Promise<DecisionRecord> {
  const outline = outlineOf(decision);
  const document: DecisionDocument = { cib: serializeCib(cib), outline };
  const actions = decision.graph.actions.filter(({ kind }) => kind !== "pseudo").length;
  const head: DecisionHead = {
    atMs: wallMs,
    trigger: about.trigger,
    transition: actions === 0 ? null : about.transition,
    actions,
    fencing: decision.fencing.map(({ node }) => node),
    digest: createHash("sha256").update(JSON.stringify(outline)).digest("hex"),
  };
  return { head, document: await compress(Buffer.from(JSON.stringify(document))) };
}
