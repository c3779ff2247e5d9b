/**
 * Polls files that rarely change, but whose changes must be noticed within a fraction of a second.
 * To save CPU (each read wakes two threads), reads are skipped while inotify reports no change.
 */
import { type FSWatcher, watch } from "node:fs";
import { dirname } from "node:path";
import { Ticker } from "@quorate/core";
import { every } from "../time/timers.ts";

/**
 * The maximum age of the cached value. A limit is needed because inotify misses some changes, such
 * as remote writes over NFS.
 */
const QUIET_MS_MAX = 30_000;
/** Polls of a cached value share the wake-up in which the thread pings the bus. */
const QUIET_POLL_MS = 1_000;

export class FileWatch<T> {
  readonly #files: readonly string[];
  readonly #read: () => Promise<T>;
  readonly #quietMs: number;
  /** Null if nothing is being watched, because a file changed or watching failed. */
  #watchers: readonly FSWatcher[] | null = null;
  /** The cached value, which was read while the watchers were active. */
  #known: { readonly value: T; readonly untilMs: number } | null = null;
  #isClosed = false;
  #schedule: { readonly ticker: Ticker; readonly periodMs: number } | null = null;

  constructor(files: readonly string[], read: () => Promise<T>, quietMs: number = QUIET_MS_MAX) {
    this.#files = files;
    this.#read = read;
    this.#quietMs = quietMs;
  }

  /**
   * Calls `read`, or returns the result of the previous call if no change has been reported since
   * that call. Change events arrive asynchronously, so a caller that has just written the file must
   * read the file directly.
   */
  async poll(): Promise<T> {
    const known = this.#known;
    if (known !== null && performance.now() < known.untilMs) return known.value;
    this.#known = null;
    const before = this.#watchers;
    const value = await this.#read();
    // Cache only if the watchers were active during the whole read.
    if (this.#watchers === null) this.#watch();
    else if (this.#watchers === before)
      this.#known = { value, untilMs: performance.now() + this.#quietMs };
    if (this.#known !== null) this.#schedule?.ticker.setPeriod(QUIET_POLL_MS);
    return value;
  }

  /**
   * Calls `onDue`, which should poll, until `close`: every `periodMs` while a file may have
   * changed, and otherwise once a second.
   */
  schedule(periodMs: number, onDue: () => void): void {
    this.#schedule = { ticker: new Ticker({ every }, onDue), periodMs };
    this.#schedule.ticker.start(periodMs);
  }

  close(): void {
    this.#isClosed = true;
    this.#schedule?.ticker.stop();
    this.#forget();
  }

  /**
   * Watches the directory for creation and replacement of the file, and the file itself for changes
   * through a symlink or bind mount. Setting up a watch blocks the thread, so it is done only after
   * a read has shown that the disk responds.
   */
  #watch(): void {
    if (this.#isClosed) return;
    const watchers: FSWatcher[] = [];
    this.#watchers = watchers;
    const forget = (): void => this.#forget();
    for (const path of new Set([...this.#files.map((file) => dirname(file)), ...this.#files])) {
      try {
        watchers.push(watch(path, { persistent: false }, forget).on("error", forget));
      } catch (error) {
        const isMissing = (error as NodeJS.ErrnoException).code === "ENOENT";
        if (!isMissing || !this.#files.includes(path)) return this.#forget();
      }
    }
  }

  /**
   * Closes the watchers and clears the cache. Called on the first change event, so that a busy
   * directory costs at most one event per poll.
   */
  #forget(): void {
    for (const watcher of this.#watchers ?? []) watcher.close();
    this.#watchers = null;
    this.#known = null;
    this.#schedule?.ticker.setPeriod(this.#schedule.periodMs);
  }
}
