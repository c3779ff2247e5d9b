/** Makes the report of `quorate preflight`. The facts come from @quorate/machine. */
import { type LinkFacts, checkLinks } from "./check-links.ts";
import { CHECKS, type CheckFault, faultsOf } from "./checks.ts";
import { note, warning } from "./fault.ts";
import { type LinkNeed, type PreflightInput, siteOf } from "./preflight-input.ts";

/** A fault or a passed check, in its released form. */
export type PreflightRow = Pick<CheckFault, "check" | "node" | "level" | "text" | "remedy">;

const LEVELS = ["error", "warning", "ok"];

/** Returns each fault once, worst first, and one row for each check that passed. */
export function evaluatePreflight(input: PreflightInput): readonly PreflightRow[] {
  const site = siteOf(input);
  const found = [...faultsOf(site, "failover"), ...faultsOf(site, "setup")];
  for (const { node, problems } of site.reported) {
    for (const { check, text } of problems) {
      const fault = warning(node, text, "fix this, then check again");
      found.push({ check: Object.hasOwn(CHECKS, check) ? check : "answers", ...fault });
    }
  }
  const rows = new Map<string, PreflightRow>();
  for (const { check, node, level, text, remedy } of found) {
    if (input.newcomer !== undefined && node !== input.newcomer) continue;
    rows.set([check, node, text].join("\n"), { check, node, level, text, remedy });
  }
  for (const [check, { passed }] of Object.entries(CHECKS)) {
    if (site.reported.length === 0 || found.some((one) => one.check === check)) continue;
    const text = passed?.(site) ?? null;
    if (text !== null) rows.set(check, { check, ...note(null, text, null) });
  }
  return [...rows.values()].toSorted(compareRows);
}

/** Returns the faults of one link. `nodes` are on it, and lack `peers` if they are silent. */
export function evaluateLink(link: LinkNeed, nodes: readonly LinkFacts[]): readonly PreflightRow[] {
  const reported = nodes.map(({ node, peers }) => ({
    node,
    peers: (peers ?? []).map((peer) => ({
      ...peer,
      links: peer.links.filter((one) => one.link === link.name),
    })),
  }));
  const untested = reported
    .filter(({ peers }) => nodes.length > 1 && peers.every(({ links }) => links.length === 0))
    .map(({ node }) => warning(node, `has not tested link ${link.name}`, null));
  return [...checkLinks({ reported, links: [link] }), ...untested]
    .map((fault) => ({ check: "links", ...fault }))
    .toSorted(compareRows);
}

/** Orders rows by severity (worst first), then by check, then by node. */
export function compareRows(a: PreflightRow, b: PreflightRow): number {
  const checks = Object.keys(CHECKS);
  return (
    LEVELS.indexOf(a.level) - LEVELS.indexOf(b.level) ||
    checks.indexOf(a.check) - checks.indexOf(b.check) ||
    ([a.node, a.text].join("\n") < [b.node, b.text].join("\n") ? -1 : 1)
  );
}
