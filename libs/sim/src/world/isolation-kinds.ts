/** The kinds of simulated devices that isolate, and their faults. */
import { Prng } from "@quorate/core";

/**
 * - `provides`: fence_mpath with `provides=unfencing`.
 * - `implied`: fence_mpath without it.
 * - `unlisted-key`: the same with an unlisted agent, whose metadata has an automatic `on`.
 * - `unlisted-port`: an unlisted agent without `reboot`, which closes a switch port.
 */
export const ISOLATIONS = ["provides", "implied", "unlisted-key", "unlisted-port"] as const;
export type Isolation = (typeof ISOLATIONS)[number];

/** True if the cluster knows the agent only from its metadata, which a background task reads. */
export function isUnlisted(isolation: Isolation): boolean {
  return isolation.startsWith("unlisted");
}

/** The device faults that the cluster can cope with. No status reveals a wrong key. */
const FAULTS = [
  "login",
  "unreachable",
  "hangs",
  "drops",
  "idle",
  "garbage",
  "slow",
  "late",
] as const;

export function drawStorageFault(seed: number): (typeof FAULTS)[number] {
  return FAULTS[new Prng(seed ^ 0x150_1a7e).below(FAULTS.length)]!;
}
