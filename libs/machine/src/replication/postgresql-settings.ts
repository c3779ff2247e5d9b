/** Interprets the settings that a PostgreSQL server has reported. */
import type { Catalog } from "./postgresql-catalog.ts";

type Line = Catalog["lines"][number];

const HOLD = "quorate_awaits_comparison";
/** The limits that the agent raises on the command line: deploy/ocf/lib/postgresql/limits.sh. */
const RAISED = /^max_(?:connections|worker_processes|wal_senders|prepared_tr|locks_per_tr)/;
/** The server turns these into absolute paths, which then differ from the file's text. */
const RESOLVED = new Set(["data_directory", "config_file", "hba_file", "ident_file"]);

export class PostgresqlSettings {
  readonly #lines: Catalog["lines"];
  readonly #settings: ReadonlyMap<string, Catalog["settings"][number]>;
  readonly #hasRaisedLimits: boolean;

  constructor({ lines, settings, server }: Catalog) {
    this.#hasRaisedLimits = server.hasRaisedLimits;
    this.#lines = lines;
    this.#settings = new Map(settings.map((one) => [one.name, one]));
  }

  /** The value in force, or "" if there is no such setting. */
  current(name: string): string {
    return this.#settings.get(name)?.value ?? "";
  }

  /** The value that the next start would use. */
  next(name: string): string {
    const { source, initial } = this.#settings.get(name) ?? {};
    if (source === "command line") return this.current(name);
    const fallback = source === "configuration file" ? (initial ?? "") : this.current(name);
    return this.#lastLine(name)?.value ?? fallback;
  }

  /** Returns the file and the line that set it, to begin a sentence. */
  origin(name: string): string {
    return originOf(this.#lastLine(name));
  }

  /** PostgreSQL reports a valid setting that needs a restart as an error too. */
  get hasErrors(): boolean {
    return this.#errors.length > 0;
  }

  /**
   * Describes the error that would fail a start, and quotes no value. `complaint` is the output of
   * a failed attempt to load the files, or null if that attempt has no result.
   */
  errorText(complaint: string | null): string | null {
    const named = this.#errors.find(({ name }) => complaint?.toLowerCase().includes(`"${name}"`));
    const line = named ?? this.#errors.find(({ name }) => !this.#settings.get(name ?? "")?.pending);
    if (line === undefined) return complaint === null ? null : "its settings files do not load";
    if (line.name === null) return originOf(line) + (line.error ?? "");
    const isKnown = this.#settings.has(line.name);
    return originOf(line) + (isKnown ? `${line.name} has an invalid value` : "unknown setting");
  }

  get pendingRestart(): readonly string[] {
    const isRaised = (name: string): boolean => RAISED.test(name) && this.#hasRaisedLimits;
    // The flag `pending` outlasts a line that was added and then removed
    const isRefused = (name: string): boolean =>
      this.#lines.some(
        (line) => line.error !== null && (line.name === name || line.error.includes(`"${name}"`)),
      );
    return [...this.#settings.values()]
      .filter(({ name, source, pending }) => {
        if (source === "command line" && !isRaised(name)) return false;
        // A limit that no file sets is raised above its default
        const isOnlyRaised = source === "command line" && this.#lastLine(name) === undefined;
        return ((pending && isRefused(name)) || isOnlyRaised) && !RESOLVED.has(name);
      })
      .map(({ name }) => name);
  }

  /** The values in force that a file has changed from their defaults. */
  get changed(): readonly (readonly [string, string])[] {
    return [...this.#settings.values()]
      .filter(({ source, value, initial }) => source === "configuration file" && value !== initial)
      .map(({ name, value }) => [name, value ?? ""]);
  }

  /** The lines of `ALTER SYSTEM`, without the one with which the agent holds a standby. */
  get overrides(): readonly (readonly [string, string])[] {
    return this.#lines.flatMap(({ name, value, file }) =>
      name !== null && value !== HOLD && file?.endsWith("/postgresql.auto.conf")
        ? [[name, value ?? ""] as const]
        : [],
    );
  }

  /** The line for a setting that was removed, and needs a restart, has no file. */
  get #errors(): readonly Line[] {
    return this.#lines.filter(
      ({ error, file }) => error !== null && (file !== null || !error.includes("restarting")),
    );
  }

  #lastLine(name: string): Line | undefined {
    return this.#lines.findLast((line) => line.name === name);
  }
}

/** Splits a setting that is a list, and removes the quotes. */
export function itemsOf(list: string): readonly string[] {
  return Array.from(list.matchAll(/"((?:""|[^"])*)"|[^\s,"][^,]*/g), ([item, quoted]) =>
    quoted === undefined ? item.trim() : quoted.replaceAll('""', '"'),
  );
}

export function isOn(value: string): boolean {
  return /^(?:on|t|y|1)/i.test(value);
}

function originOf(line: Line | undefined): string {
  return line?.file ? `${line.file} line ${line.line}: ` : "";
}
