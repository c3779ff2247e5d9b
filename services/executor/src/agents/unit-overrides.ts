/**
 * Installs a systemd drop-in for each unit that the cluster runs, as Pacemaker does. With the
 * drop-in, systemd never restarts the unit, and at shutdown stops the unit only after the node has
 * left the cluster.
 *
 * The drop-in is added after the cluster starts the unit and removed before the cluster stops it.
 * Otherwise, during shutdown, systemd would make the start or stop wait for
 * `quorate-leave.service`, which in turn waits for that start or stop.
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
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { QuorateError } from "@quorate/core";
import { AGENT_PATH } from "@quorate/ocf";
import type { OperationResult } from "@quorate/executor";
import { type Logger, type Store, runProcess } from "@quorate/runtime";
import { unitOf } from "./unit-name.ts";

const FILE = "50-quorate.conf";
const ASK_MS = 10_000;
/**
 * Timeout for `systemctl daemon-reload`, which rereads all units and takes seconds on a large
 * machine.
 */
const RELOAD_MS = 60_000;

const ORDER = `# Written by Quorate while the cluster runs this unit, and removed before the cluster stops it
[Unit]
# At shutdown, leave the cluster first, so that it can move resources away in order
Before=quorate-leave.service
`;
const NO_RESTART = `
[Service]
# The cluster, not systemd, detects and recovers from a crash
Restart=no
`;

export interface UnitOverridesOptions {
  /** The `systemctl` executable. */
  readonly systemctl: string;
  /** The directory for runtime units, which a reboot clears: /run/systemd/system. */
  readonly folder: string;
  readonly log: Logger;
}

/**
 * Removes the quotes that systemctl puts around unit names that contain a backslash, such as
 * `a\x2db.mount`.
 */
function unquoted(word: string): string {
  return /^".*"$/.test(word) ? word.slice(1, -1).replaceAll("\\\\", "\\") : word;
}

/** Returns the systemd units that appear in this node's operation history. */
export function knownUnits(store: Pick<Store, "range">): ReadonlySet<string> {
  const operations = Array.from(
    store.range("history/"),
    ([, value]) => (JSON.parse(Buffer.from(value).toString()) as OperationResult).operation,
  );
  return new Set(operations.map(({ agent }) => unitOf(agent.type)));
}

interface Loaded {
  /** True if systemd has loaded the drop-in. */
  readonly isHeld: boolean;
  /** The units that this socket, timer or path unit activates. */
  readonly triggers: readonly string[];
}

export class UnitOverrides {
  readonly #options: UnitOverridesOptions;
  /**
   * The most recently requested drop-in change of each unit. A new change waits for the unit's
   * previous change.
   */
  readonly #changes = new Map<string, Promise<void>>();
  /**
   * Units whose drop-in is known to be loaded, so that recurring monitors need not query systemd.
   */
  readonly #held = new Set<string>();
  #reload: Promise<void> = Promise.resolve();
  #nextReload: Promise<void> | null = null;

  constructor(options: UnitOverridesOptions) {
    this.#options = options;
  }

  /**
   * Installs the drop-in for a unit that the cluster runs. Never rejects, because the unit also
   * works without the drop-in.
   */
  hold(unit: string): Promise<void> {
    if (this.#held.has(unit) && existsSync(this.#fileOf(unit))) return Promise.resolve();
    return this.#afterOthers(unit, async () => {
      const { isHeld, triggers } = await this.#ask(unit);
      const text = unit.endsWith(".service") ? `${ORDER}${NO_RESTART}` : ORDER;
      const changes = [
        this.#write(unit, text),
        ...triggers.map((name) => this.#write(name, ORDER)),
      ];
      if (changes.includes(true) || !isHeld) await this.#reloadOnce();
      this.#held.add(unit);
    });
  }

  /** Removes the drop-in of a unit that is stopped or about to be stopped. Never rejects. */
  release(unit: string): Promise<void> {
    return this.#afterOthers(unit, async () => {
      this.#held.delete(unit);
      const { isHeld, triggers } = await this.#ask(unit);
      const changes = [unit, ...triggers].map((name) => this.#remove(name));
      if (changes.includes(true) || isHeld) await this.#reloadOnce();
    });
  }

  /** Removes drop-ins that a previous executor left for units not in `known` (see `knownUnits`). */
  async releaseUnknown(known: ReadonlySet<string>): Promise<void> {
    const { folder } = this.#options;
    const names = existsSync(folder) ? readdirSync(folder) : [];
    const units = names.filter((name) => name.endsWith(".d")).map((name) => name.slice(0, -2));
    const left = units.filter((unit) => existsSync(this.#fileOf(unit)) && !known.has(unit));
    await Promise.all(left.map((unit) => this.release(unit)));
  }

  #afterOthers(unit: string, change: () => Promise<void>): Promise<void> {
    const before = this.#changes.get(unit) ?? Promise.resolve();
    const done = before.then(change).catch((error: unknown) => {
      this.#options.log.warn({ unit, error }, "could not update the unit's systemd drop-in");
    });
    this.#changes.set(unit, done);
    return done;
  }

  #fileOf(unit: string): string {
    return join(this.#options.folder, `${unit}.d`, FILE);
  }

  /** Returns true if the file changed. */
  #write(unit: string, text: string): boolean {
    const file = this.#fileOf(unit);
    if (existsSync(file) && readFileSync(file, "utf8") === text) return false;
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(`${file}.new`, text);
    renameSync(`${file}.new`, file);
    return true;
  }

  /** Returns true if the file existed. */
  #remove(unit: string): boolean {
    const file = this.#fileOf(unit);
    if (!existsSync(file)) return false;
    rmSync(file);
    const folder = dirname(file);
    if (readdirSync(folder).length === 0) rmdirSync(folder);
    return true;
  }

  async #ask(unit: string): Promise<Loaded> {
    const words = ["show", "--property=DropInPaths,Triggers", unit];
    const lines = (await this.#systemctl(words, ASK_MS)).split("\n");
    const valuesOf = (name: string): string[] => {
      const line = lines.find((text) => text.startsWith(`${name}=`)) ?? "";
      return line
        .slice(name.length + 1)
        .split(" ")
        .map(unquoted)
        .filter((word) => word !== "");
    };
    const isHeld = valuesOf("DropInPaths").includes(this.#fileOf(unit));
    return { isHeld, triggers: valuesOf("Triggers") };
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
    const result = await runProcess({ command, args, env, timeoutMs, excludesPauses: true }).result;
    if (result.code === 0) return result.stdout;
    const why = result.timedOut ? `timed out after ${timeoutMs} ms` : result.stderr.trim();
    throw new QuorateError(
      "QUORATE_SPAWN_FAILED",
      `systemctl ${args.join(" ")}: ${result.spawnError ?? why}`,
    );
  }
}
