/**
 * For files that must be noticed within a fraction of a second, and hardly ever change. Each look
 * at a file wakes two threads, so looks are skipped while the kernel (inotify) reports no change.
 */
import { type FSWatcher, watch } from "node:fs";
import { dirname } from "node:path";

/** The kernel does not report every change: not one that another machine makes over NFS. */
const QUIET_MS_MAX = 5_000;

export class FileWatch<T> {
  readonly #files: readonly string[];
  readonly #read: () => Promise<T>;
  readonly #quietMs: number;
  /** Null: nothing is watched, because something has changed or because it is not possible. */
  #watchers: readonly FSWatcher[] | null = null;
  /** What was read while the watchers were in place. */
  #known: { readonly value: T; readonly untilMs: number } | null = null;
  #isClosed = false;

  constructor(files: readonly string[], read: () => Promise<T>, quietMs: number = QUIET_MS_MAX) {
    this.#files = files;
    this.#read = read;
    this.#quietMs = quietMs;
  }

  /**
   * What `read` gives, or gave if no change was reported since. A report takes a turn of the event
   * loop: whoever has just changed a file must read it directly.
   */
  async look(): Promise<T> {
    const known = this.#known;
    if (known !== null && performance.now() < known.untilMs) return known.value;
    this.#known = null;
    const before = this.#watchers;
    const value = await this.#read();
    // A change between this reading and new watchers is found by the next look
    if (this.#watchers === null) this.#watch();
    else if (this.#watchers === before)
      this.#known = { value, untilMs: performance.now() + this.#quietMs };
    return value;
  }

  close(): void {
    this.#isClosed = true;
    this.#forget();
  }

  /**
   * The folder tells of a file that is made or replaced; the file itself of a change through
   * another name, such as a link or a bind mount. This blocks, so it is done only after a reading
   * has shown that the disk answers.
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

  /** After the first report, so that a busy folder costs one for each look, and no more. */
  #forget(): void {
    for (const watcher of this.#watchers ?? []) watcher.close();
    this.#watchers = null;
    this.#known = null;
  }
}
