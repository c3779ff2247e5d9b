/**
 * Finds the reasons why a cluster of two nodes cannot fail over. `quorate join`, `status` and
 * `preflight` all report these. Source: docs/adr/0029-two-nodes.md, rule 4.
 */
import { type Cib, clusterValue, isSelfFencing } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import {
  type FenceLevel,
  describeDevice,
  fenceDevices,
  fencePlan,
  isFencingEnabled,
  statedPoweredByTarget,
  switchingLevels,
  peerFencingPlan,
} from "@quorate/fencing-gateway";
import type { Finding } from "../condition.ts";
import { finding } from "../finding.ts";

/** With `bmc-only`, failover fails only if a node loses its power. The other kinds rule it out. */
export type TwoNodeGapKind = "mode-off" | "fencing-disabled" | DeviceGapKind;
type DeviceGapKind = "no-device" | "watchdog-only" | "storage-only" | "bmc-only";

export interface TwoNodeGap {
  readonly kind: TwoNodeGapKind;
  /** The failure that the cluster does not survive, and the cause. */
  readonly text: string;
  /** The remedy, such as a device to add or a command to run. It has no final period. */
  readonly remedy: string;
}

export interface TwoNodeCluster {
  readonly cib: Cib;
  /** The whole member list, including nodes that are down or have no vote. */
  readonly nodes: readonly { readonly name: NodeName; readonly isWitness: boolean }[];
}

const ENABLE = "quorate property set two-node=true";
const ADD_DEVICE = "Add a fence device that cuts power, or SBD";
const DEVICE_GAPS: Readonly<Record<DeviceGapKind, (nodes: string) => Omit<TwoNodeGap, "kind">>> = {
  "no-device": (nodes) => ({
    text: `no fence device can cut the power of ${nodes}`,
    remedy: `${ADD_DEVICE}: quorate fence create`,
  }),
  "watchdog-only": (nodes) => ({
    text: `only a watchdog fences ${nodes}, which is not enough for two nodes`,
    remedy: `${ADD_DEVICE}, or add a witness`,
  }),
  "storage-only": (nodes) => ({
    text: `the fence devices of ${nodes} cut only storage or a network, not the power`,
    remedy: `${ADD_DEVICE}, or add a witness`,
  }),
  "bmc-only": (nodes) => ({
    text: `only a BMC fences ${nodes}, and a BMC loses power with its host`,
    remedy: "Add a switched PDU or SBD as a second level: see docs/two-nodes.md",
  }),
};

/** Returns null unless the cluster has exactly two nodes, of which neither is a witness. */
export function twoNodeGaps(cluster: TwoNodeCluster): readonly TwoNodeGap[] | null {
  const { cib, nodes } = cluster;
  if (nodes.length !== 2 || nodes.some(({ isWitness }) => isWitness)) return null;
  const names = nodes.map(({ name }) => name).toSorted();
  return [...modeGaps(cluster), ...fencingGaps(cib, names)];
}

/** True if the gap prevents failover even after a crash or a network failure. */
export function preventsFailover({ kind }: { readonly kind: string }): boolean {
  return kind !== "bmc-only";
}

type ReportedGap = Readonly<Record<keyof TwoNodeGap, string>>;

export function twoNodeGapFinding(gap: ReportedGap): Finding {
  const effect = preventsFailover(gap) ? "NO FAILOVER" : "NO FAILOVER AFTER A POWER LOSS";
  return finding("two-node-gap", { effect, cause: gap.text, advice: gap.remedy });
}

export function twoNodeGapText(gap: ReportedGap): string {
  return twoNodeGapFinding(gap).text;
}

function modeGaps({ cib }: TwoNodeCluster): readonly TwoNodeGap[] {
  if (clusterValue(cib, "two-node")) return [];
  const text = "two-node mode is off, so neither node has quorum without the other";
  const remedy = `Add a witness, or run \`${ENABLE}\``;
  return [{ kind: "mode-off", text, remedy }];
}

function fencingGaps(cib: Cib, names: readonly NodeName[]): readonly TwoNodeGap[] {
  if (!isFencingEnabled(cib.root)) {
    const text = "fencing is disabled, and a node continues alone only after fencing the other";
    const remedy = `${ADD_DEVICE}, and run \`quorate property set stonith-enabled=true\``;
    return [{ kind: "fencing-disabled", text, remedy }];
  }
  const kinds = names.map((name) => deviceGapOf(cib, name));
  return [...new Set(kinds)]
    .filter((kind) => kind !== null)
    .map((kind) => {
      const affected = names.filter((_, at) => kinds[at] === kind);
      return { kind, ...DEVICE_GAPS[kind](affected.join(" and ")) };
    });
}

function deviceGapOf(cib: Cib, target: NodeName): DeviceGapKind | null {
  const devices = fenceDevices(cib.root);
  const plan = peerFencingPlan(cib, target, devices);
  if (plan.length > 0)
    return switchingLevels(plan).every((level) => needsBmc(cib, level)) ? "bmc-only" : null;
  if (switchingLevels(fencePlan({ cib, target, devices })).length > 0) return "storage-only";
  return isSelfFencing(cib.root, target) ? "watchdog-only" : "no-device";
}

/** True if one of the level's requests, which must all succeed, can go only to a BMC. */
function needsBmc(cib: Cib, level: FenceLevel): boolean {
  return level.some((devices) =>
    devices.every(
      (device) =>
        statedPoweredByTarget(cib, device) ?? describeDevice(device).addressing === "one-machine",
    ),
  );
}
