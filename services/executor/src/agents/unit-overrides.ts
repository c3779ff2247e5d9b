/**
 * Installs a systemd drop-in for each unit that the cluster runs, as Pacemaker does. With the
 * drop-in, systemd never restarts the unit, and at shutdown stops the unit only after the node has
 * left the cluster.
 *
 * The drop-in is added after the cluster starts the unit, and removed some seconds after a stop
 * begins, so that no operation waits for a reload of systemd. While `quorate-leave.service` stops,
 * the drop-in must go first: systemd would make a start or stop wait for that service, which in
 * turn waits for the start or stop.
 *
 * We query systemd to learn whether a drop-in is loaded, because an earlier executor may have
 * exited between changing the file and reloading systemd. Source: systemd.unit(5);
 * org.freedesktop.systemd1(5).
 */
import {
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  renameSync,
  rmSync,
  rmdirSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { QuorateError } from "@quorate/core";
import {
  AGENT_PATH,
  DROP_IN_FILE,
  OLD_DROP_IN_FILE,
  SHOW_OUTPUT_MAX,
  TRIGGERED_DROP_IN,
  type UnitStatus,
  parseUnitStatuses,
  resourceDropIn,
  restartProblem,
  showArguments,
  unitOf,
} from "@quorate/ocf";
import type { OperationResult } from "@quorate/executor";
import { type Logger, type Store, recordUnitProblem, runProcess } from "@quorate/runtime";
import { sleep } from "@quorate/runtime/timer";

const ASK_MS = 10_000;
/**
 * Timeout for `systemctl daemon-reload`, which rereads all units and takes seconds on a large
 * machine.
 */
const RELOAD_MS = 60_000;

/** A unit that restarts within this time keeps its drop-in, and so needs no reload at all. */
const RELEASE_DELAY_MS = 5_000;

/** The pauses before a failed call is repeated. Calls fail while systemd re-executes itself. */
const RETRY_PAUSES_MS = [50, 100, 200, 400, 800, 1_600];

export interface UnitOverridesOptions {
  /** The `systemctl` executable. */
  readonly systemctl: string;
  /** The directory for runtime units, which a reboot clears: /run/systemd/system. */
  readonly folder: string;
  /** Quorate's run directory, in which the problems of units are recorded. */
  readonly run: string;
  readonly log: Logger;
}

/** Returns the systemd units in this node's operation history, except those that were stopped. */
export function knownUnits(store: Pick<Store, "range">): ReadonlySet<string> {
  const results = Array.from(
    store.range("history/"),
    ([, value]) => JSON.parse(Buffer.from(value).toString()) as OperationResult,
  ).sort((a, b) => a.callId - b.callId);
  const newest = new Map(results.map(({ operation }) => [operation.resource, operation]));
  const unstopped = [...newest.values()].filter(({ task }) => task !== "stop");
  return new Set(unstopped.map(({ agent }) => unitOf(agent.type)));
}

export class UnitOverrides {
  readonly #options: UnitOverridesOptions;
  /**
   * The most recently requested drop-in change of each unit. A new change waits for the unit's
   * previous change.
   */
  readonly #changes = new Map<string, Promise<void>>();
  /**
   * The units whose drop-in was checked, each with the `#loadMark` of that time. Recurring monitors
   * query systemd again only after it has reloaded its unit files.
   */
  readonly #checked = new Map<string, number>();
  /** The units whose stop has begun, and whose drop-in has not been removed yet. */
  readonly #dueReleases = new Map<string, NodeJS.Timeout>();
  #reload: Promise<void> = Promise.resolve();
  #nextReload: Promise<void> | null = null;

  constructor(options: UnitOverridesOptions) {
    this.#options = options;
  }

  /**
   * Installs the drop-in for a unit that the cluster runs, and records a problem if systemd would
   * restart the unit all the same. Never rejects, because the unit also works without the drop-in.
   */
  hold(unit: string): Promise<void> {
    this.#cancelRelease(unit);
    const isChecked = this.#checked.get(unit) === this.#loadMark();
    if (isChecked && existsSync(this.#fileOf(unit))) return Promise.resolve();
    return this.#afterOthers(unit, async () => {
      let { status, loadMark } = await this.#ask(unit);
      const changes = [
        this.#write(unit, resourceDropIn(unit)),
        ...this.#triggered(status).map((name) => this.#write(name, TRIGGERED_DROP_IN)),
      ];
      if (changes.includes(true) || !status.dropInPaths.includes(this.#fileOf(unit))) {
        await this.#reloadOnce();
        ({ status, loadMark } = await this.#ask(unit));
      }
      recordUnitProblem(this.#options.run, unit, restartProblem(status));
      this.#checked.set(unit, loadMark);
    });
  }

  /** Removes the drop-in of a unit that is stopped or about to be stopped. Never rejects. */
  async release(unit: string): Promise<void> {
    const due = this.#dueReleases.get(unit);
    clearTimeout(due);
    this.#checked.delete(unit);
    await this.#afterOthers(unit, async () => {
      this.#checked.delete(unit);
      const { status } = await this.#ask(unit);
      const changes = [unit, ...this.#triggered(status)].map((name) => this.#remove(name));
      const isLoaded = this.#filesOf(unit).some((file) => status.dropInPaths.includes(file));
      if (changes.includes(true) || isLoaded) await this.#reloadOnce();
      recordUnitProblem(this.#options.run, unit, null);
    });
    if (this.#dueReleases.get(unit) === due) this.#dueReleases.delete(unit);
  }

  /** Call when a stop begins. Removes the drop-in later, unless `hold` is called first. */
  releaseSoon(unit: string): void {
    this.#cancelRelease(unit);
    const timer = setTimeout(() => void this.release(unit), RELEASE_DELAY_MS);
    this.#dueReleases.set(unit, timer.unref());
  }

  /** Removes now the drop-ins that `releaseSoon` would remove later. Never rejects. */
  async releaseDue(): Promise<void> {
    await Promise.all([...this.#dueReleases.keys()].map((unit) => this.release(unit)));
  }

  /** True if the cluster runs the unit on this node as a resource. */
  isResource(unit: string): boolean {
    return !this.#dueReleases.has(unit) && this.#read(this.#fileOf(unit)) === resourceDropIn(unit);
  }

  /**
   * Takes over the drop-ins of a previous executor. Those of units not in `known` (see
   * `knownUnits`) are removed, and those of an earlier release are replaced.
   */
  async adopt(known: ReadonlySet<string>): Promise<void> {
    const { folder } = this.#options;
    const names = existsSync(folder) ? readdirSync(folder) : [];
    const units = names.filter((name) => name.endsWith(".d")).map((name) => name.slice(0, -2));
    const ours = units.filter((unit) => this.#filesOf(unit).some((file) => existsSync(file)));
    const isOld = (unit: string): boolean => existsSync(this.#fileOf(unit, OLD_DROP_IN_FILE));
    const removed = ours.filter((unit) => !known.has(unit)).map((unit) => this.release(unit));
    const old = ours.filter((unit) => known.has(unit) && isOld(unit));
    await Promise.all([...removed, ...old.map((unit) => this.hold(unit))]);
  }

  #cancelRelease(unit: string): void {
    clearTimeout(this.#dueReleases.get(unit));
    this.#dueReleases.delete(unit);
  }

  #afterOthers(unit: string, change: () => Promise<void>): Promise<void> {
    const before = this.#changes.get(unit) ?? Promise.resolve();
    const done = before.then(change).catch((error: unknown) => {
      this.#options.log.warn({ unit, error }, "could not update the unit's systemd drop-in");
    });
    this.#changes.set(unit, done);
    return done;
  }

  /**
   * Returns a value that changes whenever systemd loads its unit files. systemd then recreates the
   * directories of its generators, which lie beside the directory of runtime units.
   */
  #loadMark(): number {
    return statSync(dirname(this.#options.folder), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  }

  /**
   * Returns the units that a socket, timer or path unit starts, except resources, which have their
   * own drop-in, and the short-lived instances that serve one connection each.
   */
  #triggered({ triggers, accepts }: UnitStatus): readonly string[] {
    return accepts ? [] : triggers.filter((name) => !this.isResource(name));
  }

  #fileOf(unit: string, name: string = DROP_IN_FILE): string {
    return join(this.#options.folder, `${unit}.d`, name);
  }

  #filesOf(unit: string): readonly string[] {
    return [this.#fileOf(unit), this.#fileOf(unit, OLD_DROP_IN_FILE)];
  }

  #read(file: string): string | null {
    return existsSync(file) ? readFileSync(file, "utf8") : null;
  }

  /** Returns true if a file changed. */
  #write(unit: string, text: string): boolean {
    const file = this.#fileOf(unit);
    const old = this.#fileOf(unit, OLD_DROP_IN_FILE);
    if (this.#read(file) === text && !existsSync(old)) return false;
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(`${file}.new`, text);
    renameSync(`${file}.new`, file);
    rmSync(old, { force: true });
    return true;
  }

  /** Returns true if a file existed. */
  #remove(unit: string): boolean {
    const files = this.#filesOf(unit).filter((file) => existsSync(file));
    if (files.length === 0) return false;
    for (const file of files) rmSync(file);
    const folder = dirname(this.#fileOf(unit));
    if (readdirSync(folder).length === 0) rmdirSync(folder);
    return true;
  }

  async #ask(unit: string): Promise<{ status: UnitStatus; loadMark: number }> {
    const loadMark = this.#loadMark();
    const output = await this.#systemctl(showArguments([unit]), ASK_MS);
    const status = parseUnitStatuses([unit], output)?.get(unit);
    if (status !== undefined) return { status, loadMark };
    throw new QuorateError("QUORATE_SPAWN_FAILED", `systemctl printed no known state of ${unit}`);
  }

  /**
   * Reloads systemd, with one reload shared among all waiting callers. If a reload is already in
   * progress, another follows it, because the first may have read the files before they changed.
   */
  #reloadOnce(): Promise<void> {
    this.#nextReload ??= this.#reload.then(() => {
      this.#nextReload = null;
      const reload = this.#systemctl(["daemon-reload"], RELOAD_MS).then(() => {});
      this.#reload = reload.catch(() => {});
      return reload;
    });
    return this.#nextReload;
  }

  async #systemctl(args: readonly string[], timeoutMs: number): Promise<string> {
    const { systemctl: command } = this.#options;
    const env = { PATH: AGENT_PATH, LC_ALL: "C" };
    const limits = { timeoutMs, excludesPauses: true, outputLimit: SHOW_OUTPUT_MAX };
    for (let attempt = 0; ; attempt += 1) {
      const result = await runProcess({ command, args, env, ...limits }).result;
      if (result.code === 0) return result.stdout;
      const pauseMs = RETRY_PAUSES_MS[attempt];
      if (result.code === null || pauseMs === undefined) {
        const why = result.timedOut ? `timed out after ${timeoutMs} ms` : result.stderr.trim();
        const message = `systemctl ${args[0]}: ${result.spawnError ?? why}`;
        throw new QuorateError("QUORATE_SPAWN_FAILED", message);
      }
      await sleep(pauseMs);
    }
  }
}
