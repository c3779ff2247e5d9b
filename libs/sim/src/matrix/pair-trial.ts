/** Draws two lasting faults from a seed, and says what the cluster owes its users after them. */
import { Prng } from "@quorate/core";
import { PRODUCTION_TIMING } from "../world/timing.ts";
import { DEFAULT_SETTINGS, boundMs, isTwoNodeMode, settlingBound } from "./expectation.ts";
import { FAULTS, FAULT_IDS, SHAPES, SHAPE_IDS, type ShapeId, canOccur } from "./table.ts";
import type { Role, Trial, TrialFault } from "./trial.ts";

type Pair = readonly [TrialFault, TrialFault];

/** The tolerances that `quorate init` sets. */
const TOLERANCES_MS = [3_000, 3_000, 10_000, 30_000];
const GAP_MS_MAX = 40_000;
/** When quorum returns, the nodes that are still missing get this long: see docs/pauses.md. */
const OUTAGE_HOLD_MS = PRODUCTION_TIMING.initialDeadTimeMs;

export function pairTrial(seed: number): Trial {
  const prng = new Prng(seed ^ 0x9a12);
  const shape = pick(prng, SHAPE_IDS);
  const pauseToleranceMs = pick(prng, TOLERANCES_MS);
  const isActiveDc = prng.below(2) === 0;
  const roles = rolesOf(shape, isActiveDc);
  const gapMs = prng.below(3) === 0 ? 0 : prng.below(GAP_MS_MAX);
  let faults: Pair;
  do faults = [drawFault(prng, { shape, roles }, 0), drawFault(prng, { shape, roles }, gapMs)];
  while (!canAlarm(faults, roles));
  const settings = { ...DEFAULT_SETTINGS, pauseToleranceMs };
  const boundsMs = faults.map(({ fault }) => boundMs(settlingBound({ fault, shape }), settings));
  return {
    name: `--pairs 1 --start ${seed}`,
    seed,
    shape,
    pauseToleranceMs,
    isActiveDc,
    faults,
    acceptsAlarm: !mustRecover(shape, faults),
    mayBeOff: whoMayBeOff(shape, faults),
    withinMs: boundsMs[0]! + boundsMs[1]! + (interruptsQuorum(faults) ? OUTAGE_HOLD_MS : 0),
    settlesWithinMs: Math.max(...boundsMs),
  };
}

function rolesOf(shape: ShapeId, isActiveDc: boolean): readonly Role[] {
  const { nodes, hasWitness } = SHAPES[shape];
  const all: Role[] = isActiveDc ? ["active"] : ["active", "dc"];
  all.push("standby", "second-standby");
  return hasWitness ? [...all.slice(0, nodes - 1), "witness"] : all.slice(0, nodes);
}

function drawFault(
  prng: Prng,
  { shape, roles }: { readonly shape: ShapeId; readonly roles: readonly Role[] },
  afterMs: number,
): TrialFault {
  const role = pick(prng, roles);
  const victim = role === "second-standby" ? "standby" : role;
  const possible = FAULT_IDS.filter((fault) => canOccur({ fault, shape, victim }));
  return { fault: pick(prng, possible), role, afterMs };
}

/** False if no notifier is left. Only a dead man's switch can report that. */
function canAlarm(faults: Pair, roles: readonly Role[]): boolean {
  const silenced = faults.filter(({ fault }) => /^(power-loss|freeze|notifier)/.test(fault));
  return roles.some((role) => role !== "witness" && !silenced.some((one) => one.role === role));
}

/** True if a working majority remains, or one healthy node of two, and can fence the others. */
function mustRecover(shape: ShapeId, faults: Pair): boolean {
  const [first, second] = faults;
  const serious = faults.filter(({ fault }) => FAULTS[fault].severity !== "tolerated");
  if (serious.length > 0 && faults.some(({ fault }) => FAULTS[fault].needs === "fence-device"))
    return false;
  const { nodes, hasWitness } = SHAPES[shape];
  // The faulty one of two nodes may win a split
  if (first.role === second.role) return nodes > 2 || !faults.some(isSplit);
  if (nodes === 2) return serious.length === 0 && !faults.every(breaksBus);
  // A witness has no gateway
  if (hasWitness && faults.some(({ fault }) => fault.startsWith("fencing-gateway")))
    return serious.length === 0;
  return 2 * (nodes - serious.length) > nodes;
}

function whoMayBeOff(shape: ShapeId, faults: Pair): Trial["mayBeOff"] {
  const [first, second] = faults;
  const { fencing, nodes } = SHAPES[shape];
  const serious = faults.filter(({ fault }) => FAULTS[fault].severity !== "tolerated");
  const areApart = first.role !== second.role;
  // A watchdog resets a node that has lost quorum, unless the node can read its SBD disks
  if (fencing === "watchdog" && areApart && 2 * (nodes - serious.length) <= nodes) return "all";
  const lacksDisks = faults.some(({ fault }) => FAULTS[fault].needs === "fence-device");
  if (fencing === "sbd" && lacksDisks && serious.length > 0) return "all";
  if (!isTwoNodeMode(shape)) return "victim";
  if (areApart && faults.every(breaksBus)) return "either";
  if (!faults.some(isSplit)) return "victim";
  // The winner of the split may have a serious fault of its own
  return serious.length === 2 ? "all" : "either";
}

/** True if the link of one node flaps while another node has a fault too. */
function interruptsQuorum([first, second]: Pair): boolean {
  const isFlapping = ({ fault }: TrialFault): boolean => fault.startsWith("link-flapping");
  return first.role !== second.role && (isFlapping(first) || isFlapping(second));
}

function isSplit({ fault }: TrialFault): boolean {
  return FAULTS[fault].isSplit === true;
}

function breaksBus({ fault }: TrialFault): boolean {
  return fault.startsWith("nats-server");
}

function pick<T>(prng: Prng, choices: readonly T[]): T {
  return choices[prng.below(choices.length)]!;
}
