/**
 * Evaluates the facts that the nodes collected. Returns the problems, worst first, then one row for
 * each passed check. Pure; the facts come from `gatherFacts` in @quorate/machine.
 */
import { judgeAddresses } from "./judge-addresses.ts";
import { clocksText, judgeClocks } from "./judge-clocks.ts";
import { judgeDevices } from "./judge-devices.ts";
import { judgeLinks, linksText } from "./judge-links.ts";
import {
  judgeAnswers,
  judgeFencing,
  judgeSpace,
  judgeVersions,
  spaceText,
  versionsText,
} from "./judge-machines.ts";
import { judgeNames } from "./judge-names.ts";
import { judgePauses } from "./judge-pauses.ts";
import { judgePrograms } from "./judge-programs.ts";
import { type PreflightInput, listed, toldFacts } from "./report.ts";
import { PREFLIGHT_CHECKS, type PreflightCheck, type PreflightRow, compareRows } from "./row.ts";

export function judgePreflight(input: PreflightInput): readonly PreflightRow[] {
  const { newcomer } = input;
  const found = [
    ...judgeAnswers(input),
    ...judgeNames(input),
    ...judgeClocks(input),
    ...judgeLinks(input),
    ...judgeDevices(input),
    ...judgeAddresses(input),
    ...judgePrograms(input),
    ...judgeFencing(input),
    ...judgeVersions(input),
    ...judgeSpace(input),
    ...judgePauses(input),
  ];
  const bad = new Set(found.map(({ check }) => check));
  const told = found.filter(({ node }) => newcomer === undefined || node === newcomer);
  const well = PREFLIGHT_CHECKS.filter((check) => !bad.has(check)).flatMap(
    (check): readonly PreflightRow[] => {
      const text = goodText(check, input);
      return text === null ? [] : [{ check, node: null, level: "ok", text, remedy: null }];
    },
  );
  return [...distinct(told), ...well].toSorted(compareRows);
}

/** Removes duplicate findings, so that each problem is reported once. */
function distinct(rows: readonly PreflightRow[]): readonly PreflightRow[] {
  const byText = new Map(rows.map((row) => [[row.check, row.node, row.text].join("\n"), row]));
  return [...byText.values()];
}

/** Returns the summary of a passed check, or null if the check did not apply. */
function goodText(check: PreflightCheck, input: PreflightInput): string | null {
  const told = toldFacts(input);
  if (told.length === 0) return null;
  const { devices, volumeGroups, drbd, addresses, agents } = input.needs;
  switch (check) {
    case "answers":
      return listed(told.map(({ node }) => node));
    case "names":
      return "host names match the node names and resolve correctly";
    case "clocks":
      return clocksText(input);
    case "links":
      return linksText(input);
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
    case "fencing":
      return input.fencing === undefined
        ? null
        : "the fence devices reported the power status of every node";
    case "versions":
      return versionsText(input);
    case "space":
      return spaceText(input);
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
