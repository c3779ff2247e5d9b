/** Enters a cluster once the joins of other machines have ended. */
import type { JoinClient } from "@quorate/client";
import { sleep } from "@quorate/runtime/timer";

type Entry = Awaited<ReturnType<JoinClient["enterCluster"]>>;

const PAUSE_MS = 500;
/** A join that makes no progress for a minute has been abandoned. */
const POLLS_PER_JOIN_MAX = 120;

/** Each awaited node delays the entry for a limited time, and is reported once. */
export async function enterInTurn(
  enter: (abandoned: readonly string[]) => Promise<Entry>,
  onWait: (nodes: string) => void,
  pause: (ms: number) => Promise<unknown> = sleep,
): Promise<Entry> {
  const polls = new Map<string, number>();
  let entry = await enter([]);
  while (entry.awaited.length > 0) {
    const unreported = entry.awaited.filter((node) => !polls.has(node));
    if (unreported.length > 0) onWait(unreported.join(", "));
    for (const node of entry.awaited) polls.set(node, (polls.get(node) ?? 0) + 1);
    await pause(PAUSE_MS);
    entry = await enter([...polls.keys()].filter((node) => polls.get(node)! >= POLLS_PER_JOIN_MAX));
  }
  return entry;
}
