/**
 * Evaluates the facts that the nodes collected. Returns the problems, worst first, then one row for
 * each passed check. Pure; the facts come from `gatherFacts` in @quorate/machine.
 */
import { checkAddresses } from "./check-addresses.ts";
import { clocksText, checkClocks } from "./check-clocks.ts";
import { checkLinks, linksText } from "./check-links.ts";
import {
  checkResponses,
  checkFencing,
  checkSpace,
  checkVersions,
  spaceText,
  versionsText,
} from "./check-machines.ts";
import { checkNames } from "./check-host-names.ts";
import { checkPacemaker } from "./check-pacemaker.ts";
import { checkPauses } from "./check-pause-tolerance.ts";
import { startsText } from "./check-starts.ts";
import { failoverRows } from "./failover-findings.ts";
import { checkTwoNodes } from "./check-two-nodes.ts";
import { checkSystem, firewallText } from "./check-system.ts";
import { checkSbd } from "./check-sbd.ts";
import { type PreflightInput, listed, reportedFacts } from "./preflight-input.ts";
import {
  PREFLIGHT_CHECKS,
  type PreflightCheck,
  type PreflightRow,
  compareRows,
} from "./report-row.ts";

export function evaluatePreflight(input: PreflightInput): readonly PreflightRow[] {
  const { newcomer } = input;
  const found = [
    ...checkResponses(input),
    ...checkNames(input),
    ...checkClocks(input),
    ...checkLinks(input),
    ...failoverRows(input),
    ...checkAddresses(input),
    ...checkPacemaker(input),
    ...checkFencing(input),
    ...checkSbd(input),
    ...checkTwoNodes(input),
    ...checkVersions(input),
    ...checkSpace(input),
    ...checkSystem(input),
    ...checkPauses(input),
  ];
  const bad = new Set(found.map(({ check }) => check));
  const reported = found.filter(({ node }) => newcomer === undefined || node === newcomer);
  const well = PREFLIGHT_CHECKS.filter((check) => !bad.has(check)).flatMap(
    (check): readonly PreflightRow[] => {
      const text = goodText(check, input);
      return text === null ? [] : [{ check, node: null, level: "ok", text, remedy: null }];
    },
  );
  return [...distinct(reported), ...well].toSorted(compareRows);
}

/** Removes duplicate findings, so that each problem is reported once. */
function distinct(rows: readonly PreflightRow[]): readonly PreflightRow[] {
  const byText = new Map(rows.map((row) => [[row.check, row.node, row.text].join("\n"), row]));
  return [...byText.values()].map(({ check, node, level, text, remedy }) => {
    return { check, node, level, text, remedy };
  });
}

/** Returns the summary of a passed check, or null if the check did not apply. */
function goodText(check: PreflightCheck, input: PreflightInput): string | null {
  const reported = reportedFacts(input);
  if (reported.length === 0) return null;
  const { devices, volumeGroups, drbd, addresses, agents } = input.needs;
  switch (check) {
    case "answers":
      return listed(reported.map(({ node }) => node));
    case "names":
      return "host names match the node names and resolve correctly";
    case "clocks":
      return clocksText(input);
    case "links":
      return linksText(input);
    case "firewall":
      return firewallText(input);
    case "devices":
      return countText(devices.length + volumeGroups.length + drbd.length, {
        one: "device, the same on each node that may need it",
        many: "devices, each the same on all nodes that may need it",
      });
    case "addresses":
      return countText(addresses.length, {
        one: "address, which no other machine uses",
        many: "addresses, which no other machine uses",
      });
    case "programs":
      return countText(new Set(agents.map(({ name }) => name)).size, {
        one: "agent is installed, with the programs that it calls",
        many: "agents are installed, with the programs that they call",
      });
    case "starts":
      return startsText(input);
    case "fencing":
      return input.fencing === undefined
        ? null
        : "the fence devices reported the power status of every node";
    case "failover":
      return input.twoNodeGaps === undefined
        ? null
        : "each of the two nodes has a device with which to fence the other";
    case "versions":
      return versionsText(input);
    case "space":
      return spaceText(input);
    case "security":
    case "pauses":
      return null;
  }
}

function countText(
  count: number,
  { one, many }: { readonly one: string; readonly many: string },
): string | null {
  if (count === 0) return null;
  return `${count} ${count === 1 ? one : many}`;
}
