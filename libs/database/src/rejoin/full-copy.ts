/**
 * Replaces the data with a base backup, and keeps the old data. Invariant: at any moment, either
 * the old data or a complete copy can be found, and only an unfinished download is ever deleted.
 */
import { reasonOf } from "@quorate/core";
import type { Task } from "../task.ts";
import { host } from "./ports.ts";
import { demand } from "./refusal.ts";

export interface FullCopy {
  readonly data: string;
  readonly system: string;
  /** If true, only a primary that the cluster has promoted may be the source. */
  readonly needsProof: boolean;
}

const MIB = 2 ** 20;

/** Returns the directory with the old data. */
export function* copyInFull(job: FullCopy): Task<string> {
  yield* host.discardDownload();
  const neededBytes = yield* host.dataBytes();
  const remedy = `Make room, for example by deleting ${job.data}.lost*`;
  const hasRoom = (yield* host.freeBytes()) > neededBytes;
  demand(hasRoom, `a copy needs ${Math.ceil(neededBytes / MIB)} MiB. ${remedy}`);
  yield* host.say("Copying the data from the primary");
  let isHalfRewound;
  try {
    isHalfRewound = yield* download(job);
  } catch (error) {
    yield* host.discardDownload();
    throw error;
  }
  const kept = yield* host.setDataAside();
  yield* host.finishReplacement();
  if (isHalfRewound) {
    const saved = yield* host.unmark();
    yield* host.say(`The previous data is half rewound, and unusable. Its WAL is in ${saved}`);
  }
  return kept;
}

/** Returns true if the old data is half rewound. */
function* download({ system, needsProof }: FullCopy): Task<boolean> {
  // The address may have moved since the comparison
  demand((yield* host.download()) === system, "the copy has another system identifier");
  const isAllowed = !needsProof || (yield* host.readSource())?.isProven === true;
  demand(isAllowed, "another server has become the primary during the copy");
  const { isRunning, isHalfRewound } = yield* host.readCopy();
  demand(!isRunning, "PostgreSQL was started during the copy");
  if (!isHalfRewound) yield* keepUnarchivedWal();
  yield* host.completeDownload();
  return isHalfRewound;
}

/** Damaged data must not prevent its own replacement, and the WAL stays in the kept directory. */
function* keepUnarchivedWal(): Task {
  try {
    yield* host.keepUnarchivedWal();
  } catch (error) {
    yield* host.say(`The previous data may have WAL that is not archived: ${reasonOf(error)}`);
  }
}
