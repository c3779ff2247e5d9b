/** Asks the nodes for their copies of replicated data, and judges the answers (ADR 0047). */
import type { NodeName, ResourceId, Timers } from "@quorate/core";
import {
  type Copy,
  type CopyId,
  type CopyReading,
  type InspectedCopy,
  type ReadCopy,
  findCopy,
  inspectCopies,
  judgeCopies,
  withFaults,
} from "@quorate/health";
import type { Replica } from "@quorate/replica";
import { copiesOfMembers, databasesOfMembers } from "../resource-state/recorded-copies.ts";

/** By primitive. */
export type CopyReadings = Readonly<Record<ResourceId, CopyReading>>;

/**
 * Calls `onDone` once, with readings that were all taken after this call. `copies` has the running
 * copies, and `inspected` the facts about those of databases, which may also be stopped.
 */
export type CheckReplication = (
  onDone: (copies: readonly Copy[], inspected: readonly InspectedCopy[]) => void,
) => void;

interface Question {
  readonly running: readonly CopyId[];
  readonly stopped: readonly CopyId[];
  readonly positionsOnly: boolean;
}

export interface ReplicationCheckParts {
  readonly engine: { readonly replica: Pick<Replica, "cib" | "view"> };
  readonly timers: Pick<Timers, "after">;
  /** Calls `onAnswer` at most once. */
  readonly ask: (
    node: NodeName,
    request: Pick<Question, "positionsOnly">,
    onAnswer: (answer: CopyReadings) => void,
  ) => void;
}

export const COPY_ANSWER_MS = 12_000;
/**
 * A busy primary is always ahead. So a replica is read again after each of these pauses, and is
 * current once it has reached the position that the primary had at first.
 */
const CATCH_UP_PAUSES_MS = [100, 900, 2_000];
const SILENT: CopyReading = { kind: "failed", cause: "its node did not report on it" };
/** A node on which no copy runs must not hold up the check. */
const STOPPED_ANSWER_MS = 1_000;

export function createReplicationCheck(parts: ReplicationCheckParts): CheckReplication {
  return (onDone) => {
    const { replica } = parts.engine;
    const running = copiesOfMembers(replica);
    const stopped = databasesOfMembers(replica).filter((one) => !findCopy(running, one));

    function judge(
      all: readonly ReadCopy[],
      inspected: readonly InspectedCopy[],
      [pauseMs, ...pauses]: readonly number[],
    ): void {
      const copies = judgeCopies(all);
      const lagging = copies.filter(({ state }) => state === "lagging");
      if (lagging.length === 0 || pauseMs === undefined)
        return onDone(withFaults(copies, inspected), inspected);
      parts.timers.after(pauseMs, () =>
        read(parts, { running: lagging, stopped: [], positionsOnly: true }, (newer) => {
          const merged = all.map((old) => findCopy(newer, old) ?? old);
          judge(merged, inspected, pauses);
        }),
      );
    }

    read(parts, { running, stopped, positionsOnly: false }, (all) =>
      judge(all.slice(0, running.length), inspectCopies(all), CATCH_UP_PAUSES_MS),
    );
  };
}

/** Passes on the readings of `running`, and then those of `stopped`. */
function read(
  { timers, ask }: ReplicationCheckParts,
  { running, stopped, positionsOnly }: Question,
  onRead: (all: readonly ReadCopy[]) => void,
): void {
  const copies = [...running, ...stopped];
  if (copies.length === 0) return onRead([]);
  const nodes = new Set(copies.map(({ node }) => node));
  const answers = new Map<NodeName, CopyReadings>();
  const readingOf = ({ node, primitive }: CopyId): CopyReading =>
    answers.get(node)?.[primitive] ?? SILENT;
  let isOver = false;
  const finish = (): void => {
    if (isOver) return;
    isOver = true;
    for (const cancel of cancels) cancel();
    onRead(copies.map((copy) => ({ ...copy, reading: readingOf(copy) })));
  };
  const cancels = [timers.after(COPY_ANSWER_MS, finish)];
  for (const node of nodes) {
    ask(node, { positionsOnly }, (answer) => {
      answers.set(node, answer);
      if (answers.size === nodes.size) finish();
      else if (!isOver && running.every((copy) => answers.has(copy.node)))
        cancels.push(timers.after(STOPPED_ANSWER_MS, finish));
    });
  }
}
