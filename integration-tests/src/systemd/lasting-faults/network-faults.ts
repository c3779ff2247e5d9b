/** Faults of the network between the nodes. Clients, BMCs and the pager remain reachable. */
import { FAULT_PARAMETERS } from "@quorate/sim";
import type { PacketKind, PacketLoss } from "../../testbed/machine.ts";
import { until } from "../../testbed/until.ts";
import { droppedPackets, setLastingLosses } from "../machines/network.ts";
import {
  EFFECT_WAIT,
  type Injector,
  type Target,
  type Work,
  allOf,
  repeatDuring,
} from "./injector.ts";
import { SETTINGS } from "./lab.ts";

type Directions = readonly PacketLoss["direction"][];

const BOTH: Directions = ["in", "out"];
const BUS: readonly PacketKind[] = [{ tcpPort: 4222 }, { tcpPort: 6222 }];
const PACKET_BYTES_MAX = 1_400;
const CHANGE_MS = 20_000;

export const cutLink: Injector = dropping(BOTH);
export const deafen: Injector = dropping(["in"]);
export const mute: Injector = dropping(["out"]);
export const blockUdp: Injector = dropping(BOTH, ["udp"]);
export const blockBus: Injector = dropping(BOTH, BUS);

export const dropLargePackets: Injector = (target, work) =>
  dropping(BOTH, [{ longerThan: PACKET_BYTES_MAX }])(target, async () => {
    // An idle cluster may send no packet of this size. The change may never be acknowledged
    const text = `$(head -c ${PACKET_BYTES_MAX} /dev/urandom | base64 --wrap=0)`;
    const change = `quorate resource set-meta bmc-${target.victim.name} description x${text}`;
    await allOf([target.peers[0]!.run(change, CHANGE_MS), work()]);
  });

export const flapLink: Injector = flapping(FAULT_PARAMETERS.flapping);
export const flapLinkSlowly: Injector = flapping({
  downMs: SETTINGS.pauseToleranceMs + FAULT_PARAMETERS.flappingSlowly.downMs,
  upMs: FAULT_PARAMETERS.flappingSlowly.upMs,
});

function dropping(directions: Directions, kinds?: readonly PacketKind[]): Injector {
  return (target, work) =>
    expectDrops(target, () => dropDuring(target, lossesOf(target, directions, kinds), work));
}

function flapping({ downMs, upMs }: { readonly downMs: number; readonly upMs: number }): Injector {
  return (target, work) => {
    const cycle = async (pause: (ms: number) => Promise<void>): Promise<void> => {
      await dropDuring(target, lossesOf(target, BOTH), () => pause(downMs));
      await pause(upMs);
    };
    return expectDrops(target, () => repeatDuring(cycle, work));
  };
}

function lossesOf(
  { peers }: Target,
  directions: Directions,
  kinds?: readonly PacketKind[],
): readonly PacketLoss[] {
  const all = peers.flatMap(({ address }) =>
    directions.map((direction) => ({ direction, peer: address, percent: 100 })),
  );
  return kinds?.flatMap((only) => all.map((loss) => ({ ...loss, only }))) ?? all;
}

async function dropDuring(
  { victim }: Target,
  losses: readonly PacketLoss[],
  work: Work,
): Promise<void> {
  try {
    await setLastingLosses(victim.name, losses);
    await work();
  } finally {
    await setLastingLosses(victim.name, []);
  }
}

/** Checks that the victim's switch port begins to drop packets while `work` runs. */
async function expectDrops({ victim }: Target, work: Work): Promise<void> {
  const before = droppedPackets(victim.name);
  const hasDropped = (): boolean => droppedPackets(victim.name) > before;
  await allOf([work(), until("a dropped packet", hasDropped, EFFECT_WAIT)]);
}
