/**
 * Generates the faults to inject while events are sent. Pure: the same seed gives the same plan.
 *
 * The cluster, the web server and the mail server each have at most one fault at a time. So two of
 * the three nodes always work, and each recipient has healthy periods.
 */
import { SeededRandom } from "../chaos/seeded-random.ts";
import { type NotifyFault, type PlannedFault, WEB_FAULTS } from "./fault.ts";

interface Range {
  readonly least: number;
  readonly most: number;
}

interface Draw {
  readonly forMs: number;
  readonly fault: NotifyFault;
  /** The minimum time between the end of this fault and the next fault of the same component. */
  readonly recoveryMs: number;
}

const PAUSE_MS: Range = { least: 500, most: 4_000 };
/** systemd's restart delay. */
const AT_ONCE_MS = 100;
const PROGRAM_RECOVERY_MS = 4_000;
/** The time for a fenced node to be powered on, boot and rejoin. */
const POWER_RECOVERY_MS = 20_000;
const VICTIMS = ["dc", "dc", "dc", "node1", "node2", "node3"] as const;
const PROGRAMS = ["notifier", "notifier", "policy-engine", "nats-server"] as const;
/**
 * Only one in this many cluster faults is a power loss, because recovery from a power loss is slow.
 */
const POWER_OFF_EVERY = 5;

export function planFaults({ seed, ms }: { seed: number; ms: number }): readonly PlannedFault[] {
  const random = new SeededRandom(seed);
  const lanes = [drawOfCluster, drawOfWeb, drawOfMail].map((draw) => {
    const planned: PlannedFault[] = [];
    let atMs = random.between(PAUSE_MS);
    while (atMs < ms) {
      const { forMs, fault, recoveryMs } = draw(random);
      if (atMs + forMs <= ms) planned.push({ atMs, forMs, fault });
      atMs += forMs + recoveryMs + random.between(PAUSE_MS);
    }
    return planned;
  });
  return lanes.flat().toSorted((a, b) => a.atMs - b.atMs);
}

function drawOfCluster(random: SeededRandom): Draw {
  const victim = random.pick(VICTIMS);
  if (random.below(POWER_OFF_EVERY) === 0) {
    const forMs = random.between({ least: 1_000, most: 4_000 });
    return { forMs, fault: { kind: "power-off", victim }, recoveryMs: POWER_RECOVERY_MS };
  }
  const isAtOnce = random.below(2) === 0;
  const forMs = isAtOnce ? AT_ONCE_MS : random.between({ least: 200, most: 5_000 });
  const program = random.pick(PROGRAMS);
  return { forMs, fault: { kind: "kill", victim, program }, recoveryMs: PROGRAM_RECOVERY_MS };
}

function drawOfWeb(random: SeededRandom): Draw {
  const forMs = random.between({ least: 300, most: 6_000 });
  return { forMs, fault: { kind: "web", how: random.pick(WEB_FAULTS) }, recoveryMs: 0 };
}

function drawOfMail(random: SeededRandom): Draw {
  const forMs = random.between({ least: 300, most: 6_000 });
  const how = random.pick(["killed", "hang"]);
  return { forMs, fault: { kind: "mail", how }, recoveryMs: 2_000 };
}
