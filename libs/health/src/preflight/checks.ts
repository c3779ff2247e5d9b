/** The table of machine checks. `quorate preflight`, `join` and `readiness` filter its faults. */
import * as addresses from "./check-addresses.ts";
import * as clocks from "./check-clocks.ts";
import * as devices from "./check-devices.ts";
import * as fencing from "./check-fencing.ts";
import * as names from "./check-host-names.ts";
import * as links from "./check-links.ts";
import * as machines from "./check-machines.ts";
import { checkPauses } from "./check-pause-tolerance.ts";
import * as programs from "./check-programs.ts";
import * as starts from "./check-starts.ts";
import * as system from "./check-system.ts";
import type { Fault } from "./fault.ts";
import { nodesText } from "./lists.ts";
import type { Site } from "./preflight-input.ts";

/** `known` holds the faults of the earlier rules. */
type Rule = (site: Site, known: readonly Fault[]) => Iterable<Fault>;

interface Check {
  /** The rules that can find an obstacle to a start or to a fencing. */
  readonly failover?: readonly Rule[];
  /** The rules that only the preflight report needs. */
  readonly setup?: readonly Rule[];
  /** Returns the summary if the check finds nothing, or null if it did not apply. */
  readonly passed?: (site: Site) => string | null;
}

/** In report order. */
export const CHECKS: Readonly<Record<string, Check>> = {
  answers: { setup: [machines.checkResponses], passed: ({ reported }) => nodesText(reported) },
  names: {
    failover: [names.checkServerNames],
    setup: [names.checkNames],
    passed: () => names.PASSED,
  },
  clocks: { setup: [clocks.checkClocks], passed: clocks.clocksText },
  links: { setup: [links.checkLinks], passed: links.linksText },
  firewall: { setup: [system.checkFirewall], passed: system.firewallText },
  devices: { failover: [devices.checkDevices], passed: devices.devicesText },
  addresses: {
    failover: [addresses.checkInterfaces],
    setup: [addresses.checkAddresses],
    passed: addresses.addressesText,
  },
  programs: {
    failover: [programs.checkAgents, fencing.checkFenceAgents],
    setup: [programs.checkAgentSetup, programs.checkNodePrograms],
    passed: programs.programsText,
  },
  starts: { failover: [starts.checkStarts], passed: starts.startsText },
  fencing: {
    failover: [fencing.checkFenceSecrets],
    setup: [fencing.checkFenceDevices],
    passed: fencing.fencingText,
  },
  failover: { setup: [fencing.checkTwoNodes], passed: fencing.twoNodesText },
  versions: { setup: [machines.checkVersions], passed: machines.versionsText },
  space: { setup: [machines.checkSpace], passed: machines.spaceText },
  security: { setup: [system.checkSecurity] },
  pauses: { setup: [checkPauses] },
};

export type CheckFault = Fault & { readonly check: string };

export function faultsOf(site: Site, scope: "failover" | "setup"): readonly CheckFault[] {
  let found: readonly CheckFault[] = [];
  for (const [check, { [scope]: rules = [] }] of Object.entries(CHECKS))
    for (const rule of rules)
      found = found.concat(Array.from(rule(site, found), (fault) => ({ check, ...fault })));
  return found;
}
