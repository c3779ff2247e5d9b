/** The initial CIB of a simulated cluster: groups with a preferred node each, and fence devices. */
import { type Cib, parseCib } from "@quorate/cib";
import { type NodeName, assert } from "@quorate/core";
import { type ClusterOptions, FIXED_OPTIONS } from "./cluster-options.ts";
import type { DevicePlan, PlannedDevice } from "./fence-device-wiring.ts";
import { QUICK_TIMING, type Timing } from "./timing.ts";

export interface SimulatedCibOptions {
  readonly nodes: readonly NodeName[];
  readonly groups: number;
  readonly plan: DevicePlan;
  /**
   * Deliberate bug: omits the fencing topology that groups the devices of redundant power supplies.
   */
  readonly withoutTopology?: boolean;
  /** Enables watchdog self-fencing. Default: no. */
  readonly watchdogs?: boolean;
  /** Whether to configure fence devices. Default: yes. */
  readonly fenceDevice?: boolean;
  /** The value of `pause-tolerance`. The default, 0, omits the property. */
  readonly pauseToleranceMs?: number;
  /** If true, the fence devices have a monitor, and their failures do not expire. Default: no. */
  readonly monitoredDevices?: boolean;
  /** Sets the property `two-node`. Default: no. */
  readonly twoNodes?: boolean;
  /** Default: `QUICK_TIMING`. */
  readonly timing?: Timing;
  /** Default: `FIXED_OPTIONS`. */
  readonly options?: ClusterOptions;
}

export const OPTIONS_SET = "cib-bootstrap-options";

export function toleranceXml(toleranceMs: number): string {
  return `<nvpair id="o6" name="pause-tolerance" value="${toleranceMs}ms"/>`;
}

/** The constraint that says where a group prefers to run. */
export function homeXml(group: number, node: NodeName): string {
  return `<rsc_location id="home-g${group}" rsc="g${group}" node="${node}" score="100"/>`;
}

export function simulatedCib({
  nodes,
  groups,
  plan,
  withoutTopology = false,
  watchdogs = false,
  fenceDevice = true,
  pauseToleranceMs = 0,
  monitoredDevices = false,
  twoNodes = false,
  timing = QUICK_TIMING,
  options = FIXED_OPTIONS,
}: SimulatedCibOptions): string {
  const numbers = Array.from({ length: groups }, (_, group) => group);
  const timeout = `timeout="${seconds(timing.operationTimeoutMs)}"`;
  const onFail = options.onFail === null ? "" : ` on-fail="${options.onFail}"`;
  const monitor = `interval="${seconds(timing.monitorIntervalMs)}" ${timeout}${onFail}`;
  const primitive = (id: string): string =>
    `<primitive id="${id}" class="ocf" provider="quorate" type="Simulated"><operations><op id="${id}-monitor" name="monitor" ${monitor}/><op id="${id}-start" name="start" interval="0" ${timeout}/><op id="${id}-stop" name="stop" interval="0" ${timeout}/></operations></primitive>`;
  const group = (n: number): string =>
    `<group id="g${n}">${primitive(`g${n}-ip`)}${primitive(`g${n}-fs`)}</group>`;
  const home = (n: number): string => homeXml(n, nodes[n % nodes.length]!);
  const tolerance = pauseToleranceMs === 0 ? "" : toleranceXml(pauseToleranceMs);
  const watchdog = watchdogs ? '<nvpair id="o5" name="stonith-watchdog-timeout" value="-1"/>' : "";
  const mode = twoNodes ? '<nvpair id="o-two-node" name="two-node" value="true"/>' : "";
  const { priorityFencingDelayMs: delayMs } = options;
  const properties = pairsXml({
    ...options.properties,
    "crash-reports": "true",
    "stonith-timeout": seconds(timing.fenceTimeoutMs),
    ...(delayMs === 0 ? {} : { "priority-fencing-delay": seconds(delayMs) }),
  });
  const defaults = pairsXml({
    "resource-stickiness": options.stickiness,
    "failure-timeout": seconds(options.failureTimeoutMs),
    ...options.defaults,
  });
  const topology = withoutTopology ? "" : topologyXml(plan);
  return `<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9"><configuration><crm_config><cluster_property_set id="${OPTIONS_SET}"><nvpair id="o1" name="stonith-enabled" value="true"/><nvpair id="o2" name="stonith-action" value="${plan.action}"/>${properties}${watchdog}${tolerance}${mode}</cluster_property_set><cluster_property_set id="clients"/></crm_config><nodes/><resources>${numbers.map(group).join("")}${fenceDevice ? devicesXml(plan, monitoredDevices) : ""}</resources><constraints>${numbers.map(home).join("")}${plan.devices.map(placesXml).join("")}</constraints>${topology}<rsc_defaults><meta_attributes id="d1">${defaults}</meta_attributes></rsc_defaults></configuration><status/></cib>`;
}

function pairsXml(pairs: Readonly<Record<string, string>>): string {
  const xml = ([name, value]: [string, string]): string =>
    `<nvpair id="set-${name}" name="${name}" value="${value}"/>`;
  return Object.entries(pairs).map(xml).join("");
}

function seconds(timeMs: number): string {
  return `${timeMs / 1_000}s`;
}

/**
 * Returns the XML of the fence devices. A single device that fences all nodes is cloned. Otherwise
 * each device is a plain primitive.
 */
function devicesXml({ layout, devices }: DevicePlan, isMonitored: boolean): string {
  const all = devices.map(({ id, feeds }) => {
    const hosts = `<nvpair id="${id}-hosts" name="pcmk_host_list" value="${feeds.join(" ")}"/>`;
    const effect = `<nvpair id="${id}-effect" name="quorate_effect" value="ends-boot"/>`;
    const status = `<nvpair id="${id}-status" name="quorate_confirmation" value="status"/>`;
    const parameters = `<instance_attributes id="${id}-parameters">${hosts}${effect}${status}</instance_attributes>`;
    const monitor = `<meta_attributes id="${id}-failures"><nvpair id="${id}-kept" name="failure-timeout" value="0"/></meta_attributes><operations><op id="${id}-monitor" name="monitor" interval="3s" timeout="5s"/></operations>`;
    return `<primitive id="${id}" class="stonith" type="fence_simulated">${parameters}${isMonitored ? monitor : ""}</primitive>`;
  });
  return layout === "one" ? `<clone id="fencing">${all.join("")}</clone>` : all.join("");
}

/**
 * Keeps each device away from the nodes that cannot reach it. The score is finite, because those
 * nodes reach it once too few others are left, and -INFINITY would forbid them to try.
 */
function placesXml({ id, unreachedFrom }: PlannedDevice): string {
  const places = [...unreachedFrom].map(
    (node) => `<rsc_location id="far-${id}-${node}" rsc="${id}" node="${node}" score="-1000"/>`,
  );
  return places.join("");
}

function topologyXml({ layout }: DevicePlan): string {
  if (layout !== "pair" && layout !== "levels") return "";
  const level = (index: number, devices: string): string =>
    `<fencing-level id="level-${index}" target-pattern="." index="${index}" devices="${devices}"/>`;
  const second = layout === "levels" ? level(2, "board") : "";
  return `<fencing-topology>${level(1, "left,right")}${second}</fencing-topology>`;
}

/** Returns the CIB with `provides=unfencing` set on the fence device. */
export function withUnfencing(cib: string): string {
  const provides = `<nvpair id="pdu-provides" name="provides" value="unfencing"/>`;
  const device = `type="fence_simulated">`;
  const meta = `<meta_attributes id="pdu-meta">${provides}</meta_attributes>`;
  return cib.replace(device, `${device}${meta}`);
}

/** The CIB of a node before its first log entry. */
export const EMPTY_CIB: Cib = emptyDocument("");
/**
 * An empty CIB with `crm_feature_set`, without which the scheduler ignores per-operation fail
 * counts.
 */
export const EMPTY_CIB_WITH_FAIL_COUNTS: Cib = emptyDocument(' crm_feature_set="3.16.1"');

function emptyDocument(attributes: string): Cib {
  const parsed = parseCib(
    `<cib admin_epoch="0" epoch="0" num_updates="0" validate-with="pacemaker-3.9"${attributes}><configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>`,
  );
  assert(parsed.ok, "the empty document is valid");
  return parsed.value.cib;
}
