/** Follows the logs that the recording agents write on the machines' disks (agents/record.sh). */
import { readFileSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { type Call, isReadOnly } from "./recording.ts";

/** Its times are wall-clock times. All machines share one clock. */
type LoggedCall = { -readonly [Key in keyof Call]: Call[Key] };

/** A call without an end was killed if it is older than this. */
const RUNNING_MS_MAX = 4_000;

export class CallLog {
  /** The directory of each node's logs, which is readable while the machine is off too. */
  readonly #dirs: ReadonlyMap<string, string>;
  readonly #offsets = new Map<string, number>();
  readonly #calls = new Map<string, LoggedCall>();
  /** The last exit code of each read-only call. */
  readonly #results = new Map<string, number>();
  #activeAtMs = 0;

  constructor(dirs: ReadonlyMap<string, string>) {
    this.#dirs = dirs;
  }

  /** When an agent last did anything other than to repeat a read-only result. */
  get activeAtMs(): number {
    const running = this.since(Date.now() - RUNNING_MS_MAX).filter(({ exit }) => exit === null);
    return running.some((call) => !isReadOnly(call)) ? Date.now() : this.#activeAtMs;
  }

  since(wallMs: number): readonly Call[] {
    this.#read();
    const calls = [...this.#calls.values()].filter(({ beginMs }) => beginMs >= wallMs);
    return calls.toSorted((a, b) => a.beginMs - b.beginMs);
  }

  /** Forgets the calls so far. */
  clear(): void {
    this.#read();
    this.#calls.clear();
    this.#results.clear();
  }

  #read(): void {
    for (const [node, dir] of this.#dirs) {
      for (const name of readdirSync(dir)) {
        const file = join(dir, name);
        const offset = this.#offsets.get(file) ?? 0;
        if (statSync(file).size === offset) continue;
        const bytes = readFileSync(file);
        const end = bytes.lastIndexOf("\n") + 1;
        this.#offsets.set(file, end);
        for (const line of bytes.toString("utf8", offset, end).split("\n")) this.#take(node, line);
      }
    }
  }

  #take(node: string, line: string): void {
    const [what, id, seconds, ...fields] = line.split("\t");
    const key = `${node} ${id}`;
    const atMs = Number(seconds) * 1_000;
    if (what === "begin") this.#calls.set(key, begunCall(node, atMs, fields));
    const call = this.#calls.get(key);
    if (call === undefined) return;
    if (what === "end") [call.endMs, call.exit] = [atMs, Number(fields[0])];
    if (isReadOnly(call)) {
      if (call.exit === null || this.#results.get(repetitionKey(call)) === call.exit) return;
      this.#results.set(repetitionKey(call), call.exit);
    }
    this.#activeAtMs = Math.max(this.#activeAtMs, atMs);
  }
}

/** The same for all runs of one recurring operation. */
export function repetitionKey({ node, subject, action, variables }: Call): string {
  return [node, subject, action, variables["OCF_RESKEY_CRM_meta_interval"]].join(" ");
}

function begunCall(node: string, beginMs: number, fields: readonly string[]): LoggedCall {
  const [kind, subject = "", action = "", ...pairs] = fields;
  const variables = Object.fromEntries(
    pairs.toSorted().map((pair) => [pair.split("=", 1)[0], pair.slice(pair.indexOf("=") + 1)]),
  ) as Call["variables"];
  const call = { kind: kind as Call["kind"], node, subject, action };
  return { ...call, beginMs, endMs: null, exit: null, variables };
}
