/**
 * Stores the decisions that this node made as DC, one file each. The oldest are dropped when the
 * count or size limit is reached. The cluster does not depend on this history, so read and write
 * errors are only logged.
 *
 * A file is one line of JSON (the head), a line feed, and the compressed document. Only the owner
 * may read it.
 */
import { mkdir, open, readFile, readdir, rename, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { QuorateError, reasonOf } from "@quorate/core";
import type { Logger } from "@quorate/runtime";
import type { DecisionHead, DecisionRecord } from "./decision-record.ts";

export interface KeptDecision extends DecisionHead {
  /**
   * The decision's sequence number. Numbers increase, and are not reused unless the directory has
   * been emptied.
   */
  readonly id: number;
  /** The size of the file. */
  readonly bytes: number;
}

export interface DecisionStore {
  /** Queues the record and returns immediately. Write errors are logged. */
  keep(record: DecisionRecord): void;
  /** Returns the stored decisions, newest first. */
  list(): readonly KeptDecision[];
  /**
   * Returns the compressed document of a decision.
   * @throws QuorateError QUORATE_NOT_FOUND
   */
  read(id: number): Promise<Uint8Array>;
  /** Waits for the queued writes. */
  close(): Promise<void>;
}

export interface DecisionStoreLimits {
  readonly count: number;
  readonly bytes: number;
}

export const DECISION_LIMITS: DecisionStoreLimits = { count: 1_000, bytes: 64 * 1_048_576 };

/** The maximum number of records queued for writing. Further records are dropped. */
const WAITING_MAX = 32;
/**
 * The maximum length of a decision file's first line. A file with a longer first line counts as
 * damaged.
 */
const HEAD_BYTES_MAX = 16_384;
const NAME = /^(\d{10})\.decision$/;

export async function openDecisionStore({
  folder,
  log,
  limits = DECISION_LIMITS,
}: {
  readonly folder: string;
  readonly log: Logger;
  readonly limits?: DecisionStoreLimits;
}): Promise<DecisionStore> {
  const kept = await readHeads(folder, log);
  let nextId = 1 + Math.max(0, ...kept.map(({ id }) => id));
  let waiting = 0;
  let writing: Promise<void> = Promise.resolve();

  async function write(id: number, { head, document }: DecisionRecord): Promise<void> {
    const content = Buffer.concat([Buffer.from(`${JSON.stringify(head)}\n`), document]);
    const path = join(folder, fileName(id));
    await mkdir(folder, { recursive: true, mode: 0o700 });
    try {
      await writeFile(`${path}.tmp`, content, { mode: 0o600 });
      await rename(`${path}.tmp`, path);
    } catch (error) {
      await rm(`${path}.tmp`, { force: true }); // free the space, as the disk may be full
      throw error;
    }
    kept.push({ ...head, id, bytes: content.byteLength });
    await dropOldest();
  }

  async function dropOldest(): Promise<void> {
    let bytes = kept.reduce((sum, one) => sum + one.bytes, 0);
    while (kept.length > limits.count || (bytes > limits.bytes && kept.length > 1)) {
      const [oldest] = kept.splice(0, 1);
      if (oldest === undefined) return;
      bytes -= oldest.bytes;
      await rm(join(folder, fileName(oldest.id)), { force: true });
    }
  }

  return {
    keep(record) {
      if (waiting >= WAITING_MAX)
        return log.warn({ waiting }, "decision not saved to the history: the disk is too slow");
      const id = nextId++;
      waiting += 1;
      writing = writing
        .then(() => write(id, record))
        .catch((error: unknown) =>
          log.warn({ decision: id, why: reasonOf(error) }, "cannot save a decision to the history"),
        )
        .finally(() => {
          waiting -= 1;
        });
    },
    list: () => kept.toReversed(),
    async read(id) {
      if (!kept.some((one) => one.id === id))
        throw new QuorateError("QUORATE_NOT_FOUND", `decision ${id} is not stored on this node`);
      try {
        const content = await readFile(join(folder, fileName(id)));
        return content.subarray(content.indexOf(0x0a) + 1);
      } catch (error) {
        throw new QuorateError(
          "QUORATE_NOT_FOUND",
          `decision ${id} cannot be read: ${reasonOf(error)}`,
          { cause: error },
        );
      }
    },
    close: () => writing,
  };
}

function fileName(id: number): string {
  return `${String(id).padStart(10, "0")}.decision`;
}

/** Returns the stored decisions, oldest first. Skips partial and damaged files. */
async function readHeads(folder: string, log: Logger): Promise<KeptDecision[]> {
  const kept: KeptDecision[] = [];
  for (const name of (await namesIn(folder, log)).toSorted()) {
    const id = NAME.exec(name)?.[1];
    if (id === undefined) continue;
    try {
      const head = await readHead(join(folder, name));
      if (head !== null)
        kept.push({ ...head, id: Number(id), bytes: (await stat(join(folder, name))).size });
      else log.warn({ file: name }, "skipping a damaged file in the decision history");
    } catch (error) {
      log.warn({ file: name, why: reasonOf(error) }, "cannot read a file in the decision history");
    }
  }
  return kept;
}

async function namesIn(folder: string, log: Logger): Promise<string[]> {
  try {
    return await readdir(folder);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT")
      log.warn({ folder, why: reasonOf(error) }, "cannot read the decision history");
    return [];
  }
}

async function readHead(path: string): Promise<DecisionHead | null> {
  const file = await open(path, "r");
  try {
    const { buffer, bytesRead } = await file.read(
      Buffer.alloc(HEAD_BYTES_MAX),
      0,
      HEAD_BYTES_MAX,
      0,
    );
    const end = buffer.subarray(0, bytesRead).indexOf(0x0a);
    return end < 0 ? null : headOf(buffer.toString("utf8", 0, end));
  } finally {
    await file.close();
  }
}

function headOf(line: string): DecisionHead | null {
  try {
    const { atMs, trigger, transition, actions, fencing, digest } = JSON.parse(
      line,
    ) as Partial<DecisionHead>;
    const whole =
      typeof atMs === "number" &&
      typeof trigger === "string" &&
      typeof actions === "number" &&
      typeof digest === "string" &&
      Array.isArray(fencing);
    return whole
      ? { atMs, trigger, transition: transition ?? null, actions, fencing, digest }
      : null;
  } catch {
    return null; // not JSON; the caller logs the file as damaged
  }
}
