/** Warns about SBD disks that are unusable while the remaining ones can still fence the node. */
import { sbdStatusErrors } from "@quorate/fencing-gateway";
import type { PreflightInput } from "./preflight-input.ts";
import type { PreflightRow } from "./report-row.ts";

export function checkSbd({ fencing = [] }: PreflightInput): readonly PreflightRow[] {
  return fencing.flatMap(({ node, device, isProven, detail }) => {
    const errors = isProven ? sbdStatusErrors(detail) : null;
    if (errors === null) return [];
    const text = `${device} has no spare disk to fence it: ${errors}`;
    const remedy = "repair the disk; to find the nodes that lack it: quorate sbd list";
    return { check: "fencing", node, level: "warning", text, remedy };
  });
}
