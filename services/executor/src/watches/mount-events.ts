/** Reports changes of mounts. Source: proc_pid_mountinfo(5), proc_pid_mounts(5). */
import { closeSync, openSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { resolve } from "node:path";
import { sleep } from "@quorate/runtime/timer";
import { type SourceContext, type Subscriber, addUntil, coalesce } from "./watch-source.ts";

const MOUNTINFO = "/proc/self/mountinfo";
/** Limits the cost on a machine that mounts all the time, such as a container host. */
const READ_GAP_MS = 50;

/** For each mount point: the id and the read-only flags of every mount on it. */
type MountTable = ReadonlyMap<string, string>;

interface MountWatch extends Subscriber {
  readonly directory: string;
}

export class MountEvents {
  readonly #context: SourceContext;
  readonly #watches = new Set<MountWatch>();
  readonly #followers = new Set<Subscriber>();
  readonly #refresh = coalesce(() => this.#compare());
  #table: MountTable = new Map();
  #readAtMs = Number.NEGATIVE_INFINITY;
  #isOpen = false;

  constructor(context: SourceContext) {
    this.#context = context;
  }

  async watch(path: string, subscriber: Subscriber): Promise<void> {
    if (!this.#isOpen) this.#open();
    await this.#refresh();
    const plain = resolve("/", path);
    const directory = this.#table.has(plain) ? plain : await this.#resolveLinks(plain);
    addUntil(subscriber.signal, this.#watches, { ...subscriber, directory });
  }

  /** Reports the mount point of every new mount. */
  async followAppearances(subscriber: Subscriber): Promise<void> {
    if (!this.#isOpen) this.#open();
    await this.#refresh();
    addUntil(subscriber.signal, this.#followers, subscriber);
  }

  async #resolveLinks(path: string): Promise<string> {
    return (await this.#context.query("readlink", "-fn", "--", path)) || path;
  }

  #open(): void {
    const { kernel, end, warn } = this.#context;
    const events = kernel();
    const fd = openSync(MOUNTINFO, "r");
    end.addEventListener("abort", () => closeSync(fd));
    this.#isOpen = true;
    events.follow(fd, () => {
      this.#refresh().catch((error: unknown) => warn(`cannot read ${MOUNTINFO}`, error));
    });
  }

  async #compare(): Promise<void> {
    const waitMs = this.#readAtMs + READ_GAP_MS - performance.now();
    if (waitMs > 0) await sleep(waitMs);
    const before = this.#table;
    this.#table = parseMountTable(await readFile(MOUNTINFO, "utf8"));
    this.#readAtMs = performance.now();
    for (const { onEvent } of this.#followers)
      for (const [directory, mounts] of this.#table)
        if (before.get(directory) !== mounts) onEvent(directory);
    for (const { directory, onEvent } of this.#watches) {
      const [was, is] = [before.get(directory), this.#table.get(directory)];
      if (was !== undefined && was !== is)
        onEvent(`mount ${directory} ${is === undefined ? "disappeared" : "changed"}`);
    }
  }
}

function parseMountTable(text: string): MountTable {
  const table = new Map<string, string>();
  for (const line of text.split("\n")) {
    const fields = line.split(" ");
    const [id, , device, , escaped, options] = fields;
    if (escaped === undefined || options === undefined) continue;
    const directory = escaped.replaceAll(/\\([0-7]{3})/g, (_, octal: string) =>
      String.fromCharCode(Number.parseInt(octal, 8)),
    );
    const modes = [options, fields.at(-1) ?? ""].map((list) => list.slice(0, 2));
    table.set(directory, `${table.get(directory) ?? ""}${id} ${device} ${modes.join(" ")};`);
  }
  return table;
}
