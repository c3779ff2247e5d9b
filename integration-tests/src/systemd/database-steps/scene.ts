/** The input of a step, and the actions that several steps share. */
import type { Prng } from "@quorate/core";
import { expect } from "vitest";
import type { SystemdMachine } from "../machines/machine.ts";
import { expectNoLoss } from "./rows.ts";
import {
  type BusyDatabase,
  awaitPromotable,
  awaitReplication,
  findPrimary,
  report,
  waitFor,
} from "./site.ts";

/** The roles are those at the beginning of the step. */
export interface Scene extends BusyDatabase {
  readonly primary: SystemdMachine;
  readonly replica: SystemdMachine;
  readonly otherReplica: SystemdMachine;
  readonly prng: Prng;
}

/** How long an incomplete set of servers gets to promote the wrong copy: over a monitor interval. */
export const ELECTION_MS = 20_000;

/** Returns the primary that appears within `limitMs`, if any. It must have every row. */
export async function allowPromotion(
  scene: Scene,
  limitMs: number,
): Promise<SystemdMachine | null> {
  const endMs = performance.now() + limitMs;
  const { primary } = await waitFor(scene, "the status", async () => {
    const found = await findPrimary(scene);
    return (found !== null || performance.now() > endMs) && { primary: found };
  });
  report(`  ${primary?.name ?? "no server"} was promoted`);
  return primary && expectNoLoss(scene);
}

export async function switchOver(scene: Scene): Promise<void> {
  const { server, replica } = scene;
  await awaitPromotable(scene, replica);
  await replica.must(`quorate resource move ${server.clone} ${replica.name}`);
  expect((await awaitReplication(scene)).name).toBe(replica.name);
}

/** Runs a subcommand of `quorate database`, and returns its output. */
export async function runCommand(machine: SystemdMachine, words: string): Promise<string> {
  report(`  ${machine.name}# quorate database ${words}`);
  const output = await machine.must(`quorate database ${words}`);
  for (const line of output.trimEnd().split("\n")) report(`    ${line}`);
  return output;
}
