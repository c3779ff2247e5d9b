/** Connects the task that writes shared files to this machine. */
import { lstat } from "node:fs/promises";
import { dirname } from "node:path";
import { type Result, err, ok, reasonOf } from "@quorate/core";
import type { FilePorts, OnResult } from "@quorate/policy-engine";
import type { Clock, QuorateConfig } from "@quorate/runtime";
import { sleep } from "@quorate/runtime/timer";
import type { Requests } from "../calls/submit-to-log.ts";
import { keepCopy, readRecords, saveRecords } from "./file-records.ts";
import type { LocalFiles } from "./local-files.ts";

export interface FilePortParts {
  readonly config: Pick<QuorateConfig, "secure"> & { readonly paths: { readonly data: string } };
  readonly files: LocalFiles;
  readonly requests: Pick<Requests, "ask">;
  readonly clock: Pick<Clock, "wallMs">;
  readonly isWitness: () => boolean;
}

const STAMPS_TIMEOUT_MS = 5_000;

/** After `close`, no port answers. */
export function filePorts(parts: FilePortParts): FilePorts & { close(): Promise<void> } {
  const { config, files, requests, clock, isWitness } = parts;
  const { data } = config.paths;
  let isClosed = false;
  let saving: Promise<unknown> = Promise.resolve();
  let isStamping = false;

  function answer<T>(work: Promise<Result<T, string>>, onDone: OnResult<T>): void {
    void work
      .catch((error: unknown) => err(reasonOf(error)))
      .then((result) => isClosed || onDone(result));
  }

  async function keep(path: string, found: string): Promise<Result<string | null, string>> {
    const local = await files.read(path);
    if (!local.ok) return local;
    if (local.value?.fingerprint !== found) return ok(null);
    const bytes = Buffer.from(local.value.content, "base64");
    return ok(await keepCopy(data, { path, bytes, atMs: clock.wallMs() }));
  }

  /** Reads one file at a time, so that a file system that hangs holds only one thread. */
  async function stamps(paths: readonly string[]): Promise<readonly string[] | null> {
    if (isStamping) return null;
    isStamping = true;
    const all: string[] = [];
    for (const path of paths)
      all.push((await stampOf(path)) ?? `in ${await stampOf(dirname(path))}`);
    isStamping = false;
    return all;
  }

  return {
    isWitness,
    catchUp: (onDone) =>
      answer(
        requests.ask((requestId) => ({ kind: "read", requestId })).then(() => ok(null)),
        onDone,
      ),
    compare(file, onDone) {
      // Without authentication, anyone on the network could have put the file into the log
      const insecure = err("this node's configuration lacks `secure: true`");
      answer(config.secure ? files.compare(file) : Promise.resolve(insecure), onDone);
    },
    keep: ({ path }, found, onDone) => answer(keep(path, found), onDone),
    replace: (file, found, onDone) => answer(files.replace(file, found), onDone),
    readRecords: (onDone) => answer(readRecords(data).then(ok), onDone),
    saveRecords(records, onDone) {
      const saved = saveRecords(data, records).then(() => ok(null));
      saving = Promise.allSettled([saved]);
      answer(saved, onDone);
    },
    stamps(paths, onDone) {
      const ended = new AbortController();
      const late = sleep(STAMPS_TIMEOUT_MS, { signal: ended.signal, ref: false }).then(() => null);
      void Promise.race([stamps(paths), late]).then((all) => {
        ended.abort();
        if (!isClosed) onDone(all);
      });
    },
    async close() {
      isClosed = true;
      await Promise.all([files.close(), saving]);
    },
  };
}

async function stampOf(path: string): Promise<string | null> {
  const stats = await lstat(path, { bigint: true }).catch(() => null);
  if (stats === null) return null;
  return stats.isDirectory() ? `${stats.ino}` : `${stats.ino} ${stats.ctimeNs} ${stats.size}`;
}
