/** Real OrangeFS clients: FUSE mounts in the test's own namespaces, each with one application. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { mustRun } from "../../testbed/run-setup-command.ts";
import { until } from "../../testbed/until.ts";

const FILES = join(import.meta.dirname, "files.pl");
const WAIT = { timeoutMs: 120_000, pollMs: 250 };
const READ_MS = 600_000;

export interface ClientOptions {
  /** The path of pvfs2fuse. */
  readonly program: string;
  /** The directory for mount points and logs. */
  readonly dir: string;
  /** Default: the guide's first file system. */
  readonly source?: string;
}

export interface Write {
  readonly name: string;
  /** The time from open to close. */
  readonly seconds: number;
  /** `ok` if the file was acknowledged, else the error. */
  readonly outcome: string;
}

export interface Writer {
  readonly writes: readonly Write[];
  /** Waits for three more acknowledged files. Returns null, or why there are none. */
  progress(): Promise<string | null>;
  stop(): void;
}

export async function startWriter(options: ClientOptions, directory: string): Promise<Writer> {
  const { path, client, remove } = await mount(options);
  const args = [FILES, "write", path, directory];
  const application = spawn("perl", args, { stdio: ["ignore", "pipe", "inherit"] });
  const writes: Write[] = [];
  createInterface(application.stdout).on("line", (line) => {
    const [name = "", seconds, ...words] = line.split(" ");
    writes.push({ name, seconds: Number(seconds), outcome: words.join(" ") });
  });
  return {
    writes,
    async progress() {
      const from = writes.length;
      const isBack = (): boolean => acknowledged(writes.slice(from)).length >= 3;
      const end = (): string | number | null => client.signalCode ?? client.exitCode;
      await until("a writer", () => isBack() || end() !== null, WAIT).catch(() => undefined);
      if (isBack()) return null;
      const log = readFileSync(`${path}.log`, "utf8").slice(-1_000);
      return `${directory}: ${end() === null ? "no progress" : `crashed (${end()})`}\n${log}`;
    },
    stop() {
      application.kill("SIGKILL");
      remove();
    },
  };
}

export function acknowledged(writes: readonly Write[]): readonly string[] {
  return writes.filter(({ outcome }) => outcome === "ok").map(({ name }) => name);
}

/** Reads the files through a new client. Returns a line for each that is lost or damaged. */
export async function readBack(
  options: ClientOptions,
  names: readonly string[],
): Promise<readonly string[]> {
  const { path, client, remove } = await mount(options);
  const limit = setTimeout(() => client.kill("SIGKILL"), READ_MS);
  const reader = spawn("perl", [FILES, "read", path], { stdio: ["pipe", "pipe", "inherit"] });
  reader.stdin.end(names.join("\n"));
  const [output, [code]] = await Promise.all([text(reader.stdout), once(reader, "exit")]);
  clearTimeout(limit);
  remove();
  if (code !== 0) throw new Error(`the reader has failed: ${code}`);
  return output.match(/.+/g) ?? [];
}

interface Mount {
  readonly path: string;
  readonly client: ChildProcess;
  readonly remove: () => void;
}

async function mount(options: ClientOptions): Promise<Mount> {
  const { program, dir, source = "tcp://virtualnode1:3334/pvfs2-fs" } = options;
  const path = mkdtempSync(join(dir, "client-"));
  const args = [path, "-f", "-o", `fs_spec=${source}`];
  const client = spawn(program, args, {
    stdio: ["ignore", "ignore", openSync(`${path}.log`, "w")],
  });
  await until("an OrangeFS mount", () => readFileSync("/proc/mounts", "utf8").includes(path), WAIT);
  const remove = (): void => {
    client.kill("SIGKILL");
    mustRun("umount", ["--no-canonicalize", "--lazy", path]);
  };
  return { path, client, remove };
}
