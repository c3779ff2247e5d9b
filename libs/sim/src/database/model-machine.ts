/** The disk and the PostgreSQL servers of one machine, in memory. */
import { type DebianCluster, type Files, debianServer } from "@quorate/database";
import { Violation } from "../checks/violation.ts";

/** A data directory. Its WAL has one position for each commit. */
export interface ModelData {
  readonly system: string;
  readonly position: number;
  readonly isShutDown: boolean;
  readonly hasReplicationRole: boolean;
}

export const DEFAULT_CLUSTER = "15/main";
export const DEFAULT_SERVER: ReturnType<typeof debianServer> = debianServer(DEFAULT_CLUSTER, 5432);
const DIRECTORY = "<directory>";
const CONTROL = "global/pg_control";

export class ModelMachine {
  /** Files and directories, by path. */
  readonly entries: Map<string, string> = new Map();
  /** The data directories of the running servers. */
  readonly running: Set<string> = new Set();
  readonly name: string;

  /** Debian's default server runs, with `commits` of an application. */
  constructor(name: string, { system, commits }: { system: string; commits: number }) {
    this.name = name;
    const { configDirectory, dataDirectory } = DEFAULT_SERVER;
    this.writeConfiguration(configDirectory, dataDirectory);
    this.entries.set(`${configDirectory}/start.conf`, "auto\n");
    this.files.makeDirectory(dataDirectory, 0o700);
    const data = { system, position: commits, isShutDown: true, hasReplicationRole: false };
    this.setData(dataDirectory, data);
    this.start(dataDirectory);
  }

  readonly files: Files = {
    list: (directory) =>
      this.entries.has(directory)
        ? [
            ...new Set(
              this.#below(directory).map((path) => path.slice(directory.length + 1).split("/")[0]!),
            ),
          ]
        : null,
    read: (path) => this.entries.get(path) ?? null,
    write: (path, text) => {
      if (!this.entries.has(parentOf(path))) throw new Error(`${parentOf(path)} is missing`);
      this.entries.set(path, text);
    },
    makeDirectory: (path) => {
      for (let at = path; at !== ""; at = parentOf(at)) this.entries.set(at, DIRECTORY);
    },
    rename: (from, to) => {
      if (!this.entries.has(from) || this.#below(to).length > 0)
        throw new Error(`${from} cannot be renamed to ${to}`);
      if (this.running.has(from)) throw new Violation(`${from} was renamed under its server`);
      for (const path of [from, ...this.#below(from)]) {
        this.entries.set(to + path.slice(from.length), this.entries.get(path)!);
        this.entries.delete(path);
      }
    },
    removeFile: (path) => void this.entries.delete(path),
    removeTree: (directory) => {
      for (const path of [directory, ...this.#below(directory)]) this.entries.delete(path);
    },
    diskOf: () => "/",
  };

  /** The systems of all data directories, under whatever name. */
  get systems(): readonly string[] {
    return [...this.entries]
      .filter(([path]) => path.endsWith(CONTROL))
      .map(([, text]) => (JSON.parse(text) as ModelData).system);
  }

  data(directory: string): ModelData | null {
    return JSON.parse(this.entries.get(`${directory}/${CONTROL}`) ?? "null");
  }

  setData(directory: string, changes: Partial<ModelData>): void {
    const data = { ...this.data(directory), ...changes };
    this.entries.set(`${directory}/${CONTROL}`, JSON.stringify(data));
  }

  writeConfiguration(directory: string, data: string): void {
    this.files.makeDirectory(`${directory}/conf.d`, 0o755);
    this.entries.set(`${directory}/postgresql.conf`, `data_directory = '${data}'\n`);
    this.entries.set(`${directory}/pg_hba.conf`, `# rules of ${this.name}\nlocal all all peer\n`);
  }

  isStandby(directory: string): boolean {
    return this.entries.has(`${directory}/standby.signal`);
  }

  start(directory: string): void {
    if (this.data(directory) === null) throw new Error(`${directory} has no database`);
    this.running.add(directory);
    this.setData(directory, { isShutDown: false });
  }

  stop(directory: string): void {
    if (this.running.delete(directory)) this.setData(directory, { isShutDown: true });
  }

  cluster(name: string): DebianCluster | null {
    const { configDirectory, dataDirectory, port, owner } = debianServer(name, 5432);
    if (!this.entries.has(`${configDirectory}/postgresql.conf`)) return null;
    return {
      name,
      port,
      owner,
      dataDirectory,
      isRunning: this.running.has(dataDirectory),
      startMode: this.entries.get(`${configDirectory}/start.conf`)?.trim() ?? "auto",
      isEmpty: this.data(dataDirectory)?.position === 0 && !this.isStandby(dataDirectory),
    };
  }

  /** Cuts the power, and boots. Debian starts the servers whose start mode is `auto`. */
  reboot(): void {
    this.running.clear();
    const names = [...this.entries.keys()].flatMap(
      (path) => /^\/etc\/postgresql\/(.+)\/postgresql\.conf$/.exec(path)?.[1] ?? [],
    );
    for (const { startMode, dataDirectory } of names.map((name) => this.cluster(name)!))
      if (startMode === "auto" && this.data(dataDirectory) !== null) this.start(dataDirectory);
  }

  #below(directory: string): readonly string[] {
    return [...this.entries.keys()].filter((path) => path.startsWith(`${directory}/`));
  }
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/"));
}
