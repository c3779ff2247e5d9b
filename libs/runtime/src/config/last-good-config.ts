/**
 * Saves the configuration that a service last started with, and the keys, passwords and
 * certificates that it names. The copies are readable only by the owner, and stay on the same disk
 * as the originals.
 */
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { readFile, readdir, rm, stat } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { writeDurable } from "../files/files.ts";
import type { NetworkCopy } from "./config-network.ts";
import { type Environment, isOverride } from "./config-reading.ts";
import type { ServiceName } from "./referenced-files.ts";

export interface GoodConfig {
  readonly text: string;
  /** The QUORATE_* variables when the configuration was saved. */
  readonly env: Environment;
  /**
   * The contents of network.json when the configuration was saved. Null if the configuration did
   * not use that file.
   */
  readonly network: NetworkCopy | null;
}

export interface LastGoodOptions {
  /** The configuration file. */
  readonly file: string;
  readonly env: Environment;
  readonly service: ServiceName;
}

/** Metadata saved beside the configuration text. */
interface Context {
  readonly env: Environment;
  /** The machine id, so that a directory copied to another machine is ignored. */
  readonly machine: string;
  /**
   * A digest of the saved configuration text. The text and this metadata are separate files, so the
   * digest is used to check that they belong together.
   */
  readonly digest: string;
  /**
   * The saved network.json. Absent if this metadata was written by a version that predates
   * network.json.
   */
  readonly network?: NetworkCopy | null;
}

/** Returns only the variables that override configuration keys. */
export function overridesOf(env: Environment): Environment {
  return Object.fromEntries(Object.entries(env).filter(([name]) => isOverride(name)));
}

interface Refusal {
  readonly digest: string;
  readonly why: string;
}

const CONTEXT = "context.json";
const REFUSED = "refused.json";
const MACHINE_ID = "/etc/machine-id";

export class LastGood {
  /** Path of the saved text, which administrators can compare with the current file. */
  readonly savedPath: string;
  readonly #directory: string;
  readonly #service: ServiceName;

  constructor({ file, env, service }: LastGoodOptions) {
    this.#service = service;
    this.#directory = join(homeOf(file, env), `${basename(file)}.last-good`, service);
    this.savedPath = join(this.#directory, basename(file));
  }

  /** Returns null if nothing is saved, or if the copy is incomplete or from another machine. */
  read(): GoodConfig | null {
    try {
      const text = readFileSync(this.savedPath, "utf8");
      const context = JSON.parse(readFileSync(join(this.#directory, CONTEXT), "utf8")) as Context;
      const isWhole = context.digest === digestOf(text) && context.machine === machineId();
      const { env, network = null } = context;
      return isWhole ? { text, env, network } : null;
    } catch {
      return null; // the caller reports the problem with the current file
    }
  }

  get network(): NetworkCopy | null {
    return this.read()?.network ?? null;
  }

  /** Returns the path of the saved copy of `file`. The copy may not exist. */
  copyOf(file: string): string {
    return join(this.#directory, `copy-${digestOf(file).slice(0, 16)}`);
  }

  /**
   * Records that the service failed to start with `config`, so that the next start uses the last
   * good configuration instead.
   */
  refuse(config: GoodConfig, why: string): void {
    const known = this.read();
    if (known === null || digestOfConfig(known) === digestOfConfig(config)) return;
    const refusal: Refusal = { digest: digestOfConfig(config), why };
    writeFileSync(join(this.#directory, REFUSED), JSON.stringify(refusal), { mode: 0o600 });
  }

  /**
   * Returns the recorded reason why the last start with `config` failed, or null. Also deletes the
   * record, so that a later start tries `config` again; the cause may be gone by then.
   */
  takeRefusal(config: GoodConfig): string | null {
    const file = join(this.#directory, REFUSED);
    try {
      const refusal = JSON.parse(readFileSync(file, "utf8")) as Refusal;
      rmSync(file);
      return refusal.digest === digestOfConfig(config) ? refusal.why : null;
    } catch {
      return null; // no failure was recorded
    }
  }

  /** Replaces the copy of `file`, if there is one. File system errors propagate. */
  async update(file: string, text: string): Promise<void> {
    const copy = this.copyOf(file);
    const known = await readFile(copy, "utf8").catch(() => null);
    if (known !== null && known.trim() !== text.trim()) await writeDurable(copy, text, 0o600);
  }

  /** Saves the configuration, writing only files that changed. File system errors propagate. */
  async keep({ text, env, network }: GoodConfig, named: readonly string[]): Promise<void> {
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
    const device = statSync(this.#directory).dev;
    const copies = new Set<string>();
    for (const file of named) {
      const isHere = (await stat(file).catch(() => null))?.dev === device;
      if (!isHere) continue;
      const copy = this.copyOf(file);
      copies.add(basename(copy));
      await replaceIfOther(copy, await readFile(file));
    }
    const context: Context = { env, machine: machineId(), digest: digestOf(text), network };
    await replaceIfOther(this.savedPath, Buffer.from(text));
    await replaceIfOther(
      join(this.#directory, CONTEXT),
      Buffer.from(`${JSON.stringify(context)}\n`),
    );
    for (const name of await readdir(this.#directory)) {
      const isOld = name.startsWith("copy-") && !copies.has(name);
      if (isOld) await rm(join(this.#directory, name), { force: true });
    }
    for (const other of replacedBy(this.#service)) {
      await rm(join(dirname(this.#directory), other), { recursive: true, force: true });
    }
  }
}

/**
 * Returns the directory for the saved copies: the service's systemd state directory if that is on
 * the same disk as `file`, and otherwise the directory of `file`.
 */
function homeOf(file: string, env: Environment): string {
  const beside = dirname(file);
  const [state = ""] = (env["STATE_DIRECTORY"] ?? "").split(":");
  if (state === "") return beside;
  try {
    return statSync(state).dev === statSync(beside).dev ? state : beside;
  } catch {
    return beside;
  }
}

const SEPARATE: readonly ServiceName[] = [
  "membership",
  "policy-engine",
  "executor",
  "fencing-gateway",
  "notifier",
];

/**
 * Returns the services that `service` replaces, whose saved configurations would become outdated. A
 * node runs either the combined quorate-node or the separate services, never both.
 */
function replacedBy(service: ServiceName): readonly ServiceName[] {
  if (service === "node") return SEPARATE;
  return SEPARATE.includes(service) ? ["node"] : [];
}

async function replaceIfOther(path: string, content: Buffer): Promise<void> {
  const known = await readFile(path).catch(() => null);
  if (known?.equals(content) !== true) await writeDurable(path, content, 0o600);
}

function digestOf(text: string): string {
  return createHash("sha256").update(text).digest("hex");
}

function digestOfConfig({ text, env }: GoodConfig): string {
  return digestOf(JSON.stringify([text, env]));
}

function machineId(): string {
  try {
    return readFileSync(MACHINE_ID, "utf8").trim();
  } catch {
    return "";
  }
}
