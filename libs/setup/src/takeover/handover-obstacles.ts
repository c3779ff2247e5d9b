/** Finds the parts of a CIB that cannot pass safely from one cluster manager to the other. Pure. */
import {
  type Cib,
  type XmlElement,
  attribute,
  child,
  clusterValue,
  configuredWait,
  descendants,
  equalElements,
  secretUses,
  withPacemaker3Defaults,
} from "@quorate/cib";
import {
  allFenceDevices,
  builtInDeviceParameters,
  describeDevice,
  fencingErrors,
  isSbd,
} from "@quorate/fencing-gateway";
import { preflightNeeds } from "@quorate/health";
import { MAINTENANCE, propertyPairs } from "./handover-cib.ts";

export interface Obstacle {
  readonly text: string;
  readonly remedy: string;
}

export const WITH_OUTAGE = "migrate with an outage instead: quorate import";
const LOCK_MANAGER_AGENTS = /^(?:controld|o2cb|clvm|clvmd|lvmlockd)$/;
const CLUSTER_FILE_SYSTEMS = /^(?:gfs2?|ocfs2)$/;
const CLASSES = /^(?:ocf|lsb|systemd|service)$/;

/** Returns the reasons against taking over a running Pacemaker with this CIB. */
export function takeoverObstacles(cib: Cib): readonly Obstacle[] {
  const found = [...commonObstacles(cib, WITH_OUTAGE)];
  for (const { resource, standard, type, parameters } of preflightNeeds(cib, []).agents) {
    if (LOCK_MANAGER_AGENTS.test(type) || CLUSTER_FILE_SYSTEMS.test(parameters["fstype"] ?? "")) {
      const text = `${resource} needs a lock manager (DLM), which cannot run without Corosync`;
      found.push({ text, remedy: "keep this cluster on Pacemaker" });
    }
    if (!CLASSES.test(standard)) {
      const text = `${resource} has the class ${standard}, which Quorate cannot run`;
      found.push({ text, remedy: "use an OCF agent or a systemd unit" });
    }
  }
  for (const { message } of fencingErrors(cib.root))
    found.push({ text: message, remedy: "correct or remove that device" });
  for (const pair of pairsOf(cib).filter((one) => attribute(one, "value") === "lrm://")) {
    const text = `${attribute(pair, "id") ?? ""} is a CIB secret, which Quorate cannot read`;
    found.push({ text, remedy: "move it into the CIB: cibsecret unstash RESOURCE PARAMETER" });
  }
  for (const { resource, parameter } of secretUses(cib.root)) {
    const text = `${parameter} of ${attribute(resource, "id")} begins with secret:, which Quorate takes for a reference`;
    found.push({ text, remedy: "change that value" });
  }
  return found;
}

/** Returns the reasons against handing this CIB back to a Pacemaker of this major version. */
export function undoObstacles(cib: Cib, major: number): readonly Obstacle[] {
  const found = [...commonObstacles(cib, "remove it from the configuration for the undo")];
  for (const { id, agent, parameters } of allFenceDevices(cib.root)) {
    if (builtInDeviceParameters(agent) !== null && !isSbd({ agent })) {
      const text = `${id} uses ${agent}, which only Quorate has`;
      found.push({ text, remedy: "configure the device with a fence_* agent" });
    }
    if (Object.values(parameters).some((value) => value.startsWith("secret:"))) {
      const text = `${id} reads a parameter from a secret file, which Pacemaker cannot do`;
      found.push({ text, remedy: "write the value into the CIB" });
    }
  }
  for (const { resource, parameter } of secretUses(cib.root)) {
    const text = `${attribute(resource, "id")} reads ${parameter} from a secret, which Pacemaker cannot do`;
    found.push({ text, remedy: "write the value into the CIB" });
  }
  const converted = withPacemaker3Defaults(cib.root);
  const isSame = ["resources", "rsc_defaults"].every((name) =>
    equalElements(sectionOf(cib.root, name), sectionOf(converted.root, name)),
  );
  if (major >= 3 && (!isSame || converted.issues.length > 0)) {
    found.push({
      text: "Pacemaker 3 would read a clone or a negative migration-threshold differently",
      remedy: "set globally-unique wherever clone-node-max exceeds 1; use positive thresholds",
    });
  }
  return found;
}

function commonObstacles(cib: Cib, remedy: string): readonly Obstacle[] {
  const found: Obstacle[] = [];
  const devices = allFenceDevices(cib.root);
  const hasWatchdog = clusterValue(cib, "have-watchdog") || configuredWait(cib.root) !== 0;
  if (hasWatchdog || devices.some(isSbd)) {
    const text =
      "the cluster fences with SBD or a watchdog, which cannot be handed over while armed";
    found.push({ text, remedy });
  }
  const needsUnfencing = pairsOf(cib).some(
    (pair) =>
      ["provides", "requires"].includes(attribute(pair, "name") ?? "") &&
      attribute(pair, "value")?.toLowerCase() === "unfencing",
  );
  const usesReservations = devices
    .map(describeDevice)
    .some((one) => one.needsUnfencing && one.unfencesOnTarget);
  if (needsUnfencing || usesReservations) {
    const text = "the cluster uses unfencing, and unfencing the nodes again restarts resources";
    found.push({ text, remedy });
  }
  if (!clusterValue(cib, "enable-startup-probes")) {
    const text = "enable-startup-probes is off, so the running resources would not be found";
    found.push({ text, remedy: "remove that property" });
  }
  if (hasAmbiguousMaintenance(cib)) {
    const text = `${MAINTENANCE} is set several times, or depends on a rule`;
    found.push({ text, remedy: "keep at most one such property, in a set without a rule" });
  }
  return found;
}

function hasAmbiguousMaintenance({ root }: Cib): boolean {
  const pairs = propertyPairs(root, MAINTENANCE);
  const isRuled = sectionOf(root, "crm_config").children.some(
    (set) => child(set, "rule") !== null && pairs.some((pair) => set.children.includes(pair)),
  );
  return pairs.length > 1 || isRuled;
}

function pairsOf({ root }: Cib): readonly XmlElement[] {
  return [...descendants(child(root, "configuration") ?? root)].filter(
    ({ name }) => name === "nvpair",
  );
}

function sectionOf(root: XmlElement, name: string): XmlElement {
  const section = child(child(root, "configuration") ?? root, name);
  return section ?? { name, attributes: {}, children: [], place: null };
}
