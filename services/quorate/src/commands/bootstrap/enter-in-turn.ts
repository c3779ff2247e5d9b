/** Enters a cluster once the joins of other machines have ended. */
import type { JoinClient } from "@quorate/client";
import { sleep } from "@quorate/runtime/timer";

type Entry = Awaited<ReturnType<JoinClient["enterCluster"]>>;

const PAUSE_MS = 500;
/** A join that makes no progress for a minute has been abandoned. */
const POLLS_PER_JOIN_MAX = 120;

/** Each set of awaited nodes delays the entry for a limited time, and is reported once. */
export async function enterInTurn(
  enter: (mayWait: boolean) => Promise<Entry>,
  onWait: (nodes: string) => void,
  pause: (ms: number) => Promise<unknown> = sleep,
): Promise<Entry> {
  const polls = new Map<string, number>();
  let entry = await enter(true);
  while (entry.awaited.length > 0) {
    const nodes = entry.awaited.join(", ");
    const count = (polls.get(nodes) ?? 0) + 1;
    polls.set(nodes, count);
    if (count === 1) onWait(nodes);
    await pause(PAUSE_MS);
    entry = await enter(count < POLLS_PER_JOIN_MAX);
  }
  return entry;
}
