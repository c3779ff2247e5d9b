/**
 * While the cluster runs a systemd unit, a drop-in tells systemd so, as with Pacemaker: it gets
 * stopped after the node has left the cluster, and is not restarted behind the cluster's back. The
 * drop-in comes after the start and goes before the stop, because systemd would keep both waiting
 * for a `quorate-leave.service` that stops, and that waits for them.
 *
 * What systemd has loaded is asked and not remembered, for the executor may have ended between a
 * change of the file and the reload. Source: systemd.unit(5); org.freedesktop.systemd1(5).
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
/** systemd reads all its units: on a large machine that takes seconds. */
const RELOAD_MS = 60_000;

const ORDER = `# Written by Quorate while the cluster runs this unit, and removed before the cluster stops it
[Unit]
# At a shutdown the node first leaves the cluster, which moves its resources away in order
Before=quorate-leave.service
`;
const NO_RESTART = `
[Service]
# A crash is for the cluster to see, and to answer
Restart=no
`;

export interface UnitOverridesOptions {
  /** Command to run. */
  readonly systemctl: string;
  /** Where systemd looks for units that are gone after a reboot: /run/systemd/system. */
  readonly folder: string;
  readonly log: Logger;
}

/** systemctl quotes names with a backslash, such as `a\x2db.mount`. */
function unquoted(word: string): string {
  return /^".*"$/.test(word) ? word.slice(1, -1).replaceAll("\\\\", "\\") : word;
}

/** Units of which the history of this node tells. */
export function knownUnits(store: Pick<Store, "range">): ReadonlySet<string> {
  const operations = Array.from(
    store.range("history/"),
    ([, value]) => (JSON.parse(Buffer.from(value).toString()) as OperationResult).operation,
  );
  return new Set(operations.map(({ agent }) => unitOf(agent.type)));
}

interface Loaded {
  /** Systemd obeys our file. */
  readonly isHeld: boolean;
  /** What a socket, timer or path starts. */
  readonly triggers: readonly string[];
}

export class UnitOverrides {
  readonly #options: UnitOverridesOptions;
  /** The last change of each unit; the next one waits for it. */
  readonly #changes = new Map<string, Promise<void>>();
  /** Those that need no second look: monitors come again and again. */
  readonly #held = new Set<string>();
  #reload: Promise<void> = Promise.resolve();
  #nextReload: Promise<void> | null = null;

  constructor(options: UnitOverridesOptions) {
    this.#options = options;
  }

  /** The cluster runs this unit. Never rejects: the unit runs all the same. */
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

  /** The cluster does not run this unit, or is about to stop it. Never rejects. */
  release(unit: string): Promise<void> {
    return this.#afterOthers(unit, async () => {
      this.#held.delete(unit);
      const { isHeld, triggers } = await this.#ask(unit);
      const changes = [unit, ...triggers].map((name) => this.#remove(name));
      if (changes.includes(true) || isHeld) await this.#reloadOnce();
    });
  }

  /** Removes what a former life of the executor left. `known`: see `knownUnits`. */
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
      this.#options.log.warn({ unit, error }, "systemd does not know what the cluster runs");
    });
    this.#changes.set(unit, done);
    return done;
  }

  #fileOf(unit: string): string {
    return join(this.#options.folder, `${unit}.d`, FILE);
  }

  /** Returns whether it was otherwise. */
  #write(unit: string, text: string): boolean {
    const file = this.#fileOf(unit);
    if (existsSync(file) && readFileSync(file, "utf8") === text) return false;
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(`${file}.new`, text);
    renameSync(`${file}.new`, file);
    return true;
  }

  /** Returns whether it was there. */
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

  /** One reload does for all who wait; one that is under way may have read the files too early. */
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
    const why = result.timedOut ? `no end within ${timeoutMs} ms` : result.stderr.trim();
    throw new QuorateError(
      "QUORATE_SPAWN_FAILED",
      `systemctl ${args.join(" ")}: ${result.spawnError ?? why}`,
    );
  }
}
