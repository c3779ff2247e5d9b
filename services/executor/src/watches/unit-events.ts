/**
 * Reports that a systemd unit has stopped or started again. While a unit that runs programs is
 * active, systemd keeps a symbolic link for it, from which journald learns the invocation id. The
 * link outlasts `daemon-reload` and `daemon-reexec`, which would end a connection to systemd.
 */
import { type FSWatcher, existsSync, lstatSync, watch } from "node:fs";
import { join } from "node:path";
import { type SourceContext, type Subscriber, addUntil } from "./watch-source.ts";

/** On a tmpfs, so no call blocks. */
const LINKS = "/run/systemd/units";

interface UnitWatch extends Subscriber {
  readonly unit: string;
}

export class UnitEvents {
  readonly #context: SourceContext;
  readonly #watches = new Set<UnitWatch>();
  readonly #followers = new Set<Subscriber>();
  #watcher: FSWatcher | null = null;

  constructor(context: SourceContext) {
    this.#context = context;
  }

  async watch(name: string, subscriber: Subscriber): Promise<void> {
    if (!existsSync(LINKS)) return;
    if (this.#watcher === null) this.#watcher = this.#open();
    const unit = hasLink(name) ? name : await this.#resolveAlias(name);
    addUntil(subscriber.signal, this.#watches, { ...subscriber, unit });
  }

  /** Reports the name of every unit that starts. */
  async followAppearances(subscriber: Subscriber): Promise<void> {
    if (!existsSync(LINKS)) return;
    this.#watcher ??= this.#open();
    addUntil(subscriber.signal, this.#followers, subscriber);
  }

  async #resolveAlias(name: string): Promise<string> {
    const id = await this.#context.query("systemctl", "show", "-p", "Id", "--", name);
    return /^Id=(\S+)$/m.exec(id ?? "")?.[1] ?? name;
  }

  #open(): FSWatcher {
    const options = { persistent: false, signal: this.#context.end };
    return watch(LINKS, options, (_, file) => this.#report(file)).on("error", (error) => {
      this.#watcher = null;
      this.#context.warn("systemd units are no longer watched; only monitors check them", error);
    });
  }

  #report(file: string | null): void {
    const started = file?.slice(linkOf("").length) ?? "";
    for (const { onEvent } of this.#followers) if (hasLink(started)) onEvent(started);
    for (const { unit, onEvent } of this.#watches)
      if (file === linkOf(unit)) onEvent(`unit ${unit} ${hasLink(unit) ? "restarted" : "stopped"}`);
  }
}

function linkOf(unit: string): string {
  return `invocation:${unit}`;
}

function hasLink(unit: string): boolean {
  try {
    return lstatSync(join(LINKS, linkOf(unit))).isSymbolicLink();
  } catch {
    return false; // missing, or not a valid file name
  }
}
