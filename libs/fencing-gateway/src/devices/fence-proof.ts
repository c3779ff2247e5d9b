/**
 * When the way to fence a node was last proven: a transient attribute of that node, so that every
 * node can tell. The DC writes it, and version 0.1.0 keeps it like any other attribute.
 */
import type { WallMs } from "@quorate/core";

export const PROOF_ATTRIBUTE = "fencing-proof";

export interface FenceProof {
  /** Whole seconds. Null: it never was. */
  readonly provenAtMs: WallMs | null;
  /** Whole seconds. Null: it works. */
  readonly failedSinceMs: WallMs | null;
  /** What went wrong. */
  readonly detail: string;
}

const DETAIL_MAX = 300;
const WRITTEN = /^(?:proven=(\d{1,12}))? ?(?:failed=(\d{1,12})(?: (.*))?)?$/s;

/** `proven=1766205000`, and `failed=1766208600 pdu: no answer` behind it since it does not work. */
export function proofText({ provenAtMs, failedSinceMs, detail }: FenceProof): string {
  const proven = provenAtMs === null ? [] : [`proven=${Math.floor(provenAtMs / 1_000)}`];
  if (failedSinceMs === null) return proven.join("");
  const said = detail.replaceAll(/\s+/g, " ").slice(0, DETAIL_MAX);
  return [...proven, `failed=${Math.floor(failedSinceMs / 1_000)}`, said].join(" ").trimEnd();
}

/** Null: nothing is known. */
export function readProof(text: string | null | undefined): FenceProof | null {
  const match = WRITTEN.exec(text ?? "");
  const [, proven, failed, detail = ""] = match ?? [];
  if (proven === undefined && failed === undefined) return null;
  const timeOf = (seconds: string | undefined): WallMs | null =>
    seconds === undefined ? null : Number(seconds) * 1_000;
  return { provenAtMs: timeOf(proven), failedSinceMs: timeOf(failed), detail };
}
