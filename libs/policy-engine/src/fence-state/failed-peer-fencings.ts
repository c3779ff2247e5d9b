/**
 * The failed attempts of one of two nodes to fence its peer. They happen without quorum, and are
 * therefore not in the ledger. The node notes them in its own attribute once it has quorum again.
 */
import type { Cib } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import { type FenceRecord, transientAttribute } from "@quorate/replica";
import { privateName } from "../node-state/private-attributes.ts";

export const FAILED_FENCINGS_ATTRIBUTE: string = privateName("quorate-failed-fencings");

/** Consecutive failures. The other fields describe the last one. */
export interface FailedFencings extends Pick<
  FenceRecord,
  "target" | "devices" | "startedAtMs" | "detail"
> {
  readonly count: number;
}

const WRITTEN = /^(\d{1,9}) (\d{1,16}) (\S+) (\S+) (.*)$/s;
const DETAIL_LENGTH_MAX = 200;

export function failedFencingsText(failed: FailedFencings): string {
  const { count, startedAtMs, target, devices, detail } = failed;
  const summary = detail.replaceAll(/[\s\p{Cc}]+/gu, " ").slice(0, DETAIL_LENGTH_MAX);
  return [count, Math.floor(startedAtMs), target, devices.join(","), summary].join(" ");
}

export function failedPeerFencings(
  cib: Cib,
  nodes: readonly NodeName[],
): readonly FailedFencings[] {
  return nodes.flatMap((node) => {
    const text = transientAttribute(cib, node, FAILED_FENCINGS_ATTRIBUTE) ?? "";
    const [, count, atMs, target = "", devices = "", detail = ""] = WRITTEN.exec(text) ?? [];
    if (count === undefined) return [];
    const last = { target, devices: devices.split(","), startedAtMs: Number(atMs), detail };
    return [{ ...last, count: Number(count) }];
  });
}
