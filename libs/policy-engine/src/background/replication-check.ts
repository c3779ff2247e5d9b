/** Asks the nodes for their copies of replicated data, and judges the answers (ADR 0047). */
import type { NodeName, ResourceId, Timers } from "@quorate/core";
import {
  type Copy,
  type CopyId,
  type CopyReading,
  type ReadCopy,
  isSameCopy,
  judgeCopies,
} from "@quorate/health";
import type { Replica } from "@quorate/replica";
import { copiesOfMembers } from "../resource-state/recorded-copies.ts";

/** By primitive. */
export type CopyReadings = Readonly<Record<ResourceId, CopyReading>>;

/** Calls `onDone` once, with readings that were all taken after this call. */
export type CheckReplication = (onDone: (copies: readonly Copy[]) => void) => void;

export interface ReplicationCheckParts {
  readonly engine: { readonly replica: Pick<Replica, "cib" | "view"> };
  readonly timers: Pick<Timers, "after">;
  /** Calls `onAnswer` at most once. */
  readonly ask: (node: NodeName, onAnswer: (answer: CopyReadings) => void) => void;
}

export const COPY_ANSWER_MS = 12_000;
/**
 * A busy primary is always ahead. So a replica is read again after each of these pauses, and is
 * current once it has reached the position that the primary had at first.
 */
const CATCH_UP_PAUSES_MS = [100, 900, 2_000];
const SILENT: CopyReading = { kind: "failed", cause: "its node did not report on it" };

export function createReplicationCheck(parts: ReplicationCheckParts): CheckReplication {
  return (onDone) => {
    function judge(all: readonly ReadCopy[], [pauseMs, ...pauses]: readonly number[]): void {
      const copies = judgeCopies(all);
      const lagging = copies.filter(({ state }) => state === "lagging");
      if (lagging.length === 0 || pauseMs === undefined) return onDone(copies);
      parts.timers.after(pauseMs, () =>
        read(parts, lagging, (newer) => {
          const merged = all.map((old) => newer.find((one) => isSameCopy(one, old)) ?? old);
          judge(merged, pauses);
        }),
      );
    }
    read(parts, copiesOfMembers(parts.engine.replica), (all) => judge(all, CATCH_UP_PAUSES_MS));
  };
}

function read(
  { timers, ask }: ReplicationCheckParts,
  copies: readonly CopyId[],
  onRead: (all: readonly ReadCopy[]) => void,
): void {
  if (copies.length === 0) return onRead([]);
  const nodes = new Set(copies.map(({ node }) => node));
  const answers = new Map<NodeName, CopyReadings>();
  const readingOf = ({ node, primitive }: CopyId): CopyReading =>
    answers.get(node)?.[primitive] ?? SILENT;
  let isOver = false;
  const finish = (): void => {
    if (isOver) return;
    isOver = true;
    cancel();
    onRead(copies.map((copy) => ({ ...copy, reading: readingOf(copy) })));
  };
  const cancel = timers.after(COPY_ANSWER_MS, finish);
  for (const node of nodes) {
    ask(node, (answer) => {
      answers.set(node, answer);
      if (answers.size === nodes.size) finish();
    });
  }
}
