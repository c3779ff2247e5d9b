/**
 * Runs the files of tests, one after the other, or in several lanes beside each other, each with a
 * network and processes of its own. The largest files begin, as they take longest.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { globSync, mkdirSync, statSync } from "node:fs";
import { constants } from "node:os";
import { join } from "node:path";
import { PRIVATE_NAMESPACES } from "./testbed/private-namespaces.ts";

/** One cluster that starts keeps two processors busy. */
const LANES = Number(process.env["QUORATE_TEST_LANES"] ?? 1);

export interface LaneOptions {
  readonly kind: "namespaces" | "loopback";
  readonly packageDir: string;
  /** For vitest. */
  readonly vitestOptions: readonly string[];
  /** All that the tests write lies there. */
  readonly dir: string;
}

export interface Lanes {
  /** 0 when every file passed, else the exit code of one that did not. */
  readonly done: Promise<number>;
  /** Ends what runs; nothing more is begun. */
  kill(signal: NodeJS.Signals): void;
}

/** They take long, and need much of a machine: by name only, or with a script of their own. */
const MACHINES = /^src\/(systemd|databases)\/.*(?<!plan)\.test\.ts$/;
/** Their machines have more installed. */
const SERVERS = /^src\/databases\//;
/** Their machines have the Debian package, and not the npm package. */
const DEBIAN_PACKAGE = /^src\/systemd\/(debian-package|getting-started)\.test\.ts$/;
/** They make the wall clock of a machine jump. */
const CLOCK_JUMPS = /^src\/systemd\/(year\/year|disturbances\/load-and-clock)\.test\.ts$/;

/** Whether a file tests Debian machines under systemd. */
export function isOfMachines(file: string): boolean {
  return MACHINES.test(file);
}

/** Whether a file tests databases or file servers. */
export function isOfServers(file: string): boolean {
  return SERVERS.test(file);
}

/** Whether a file needs libfaketime. */
export function hasClockJumps(file: string): boolean {
  return CLOCK_JUMPS.test(file);
}

/** Whether a file tests the Debian package. */
export function isOfDebianPackage(file: string): boolean {
  return DEBIAN_PACKAGE.test(file);
}

/**
 * Paths from `packageDir` on that contain one of the filters; without a filter all but those of
 * whole machines.
 */
export function testFiles(packageDir: string, filters: readonly string[]): string[] {
  const sizeOf = (file: string): number => statSync(join(packageDir, file)).size;
  return globSync("src/**/*.test.ts", { cwd: packageDir })
    .filter((file) =>
      filters.length === 0 ? !isOfMachines(file) : filters.some((filter) => file.includes(filter)),
    )
    .toSorted((a, b) => sizeOf(b) - sizeOf(a));
}

export function makeLanes(files: readonly string[], options: LaneOptions): Lanes {
  const isAlone = files.length === 1 || LANES <= 1;
  const queue = isAlone ? [files] : files.map((file) => [file]);
  const running = new Set<ChildProcess>();
  let isOver = false;

  async function lane(number: number): Promise<number> {
    let code = 0;
    const dir = join(options.dir, String(number));
    mkdirSync(dir);
    for (let some = queue.shift(); some !== undefined && !isOver; some = queue.shift()) {
      const child = start(some, dir, { ...options, isAlone });
      running.add(child);
      code = (await ended(child)) || code;
      running.delete(child);
    }
    return code;
  }

  const lanes = Array.from({ length: Math.min(LANES, queue.length) }, (_, number) => lane(number));
  return {
    done: Promise.all(lanes).then((codes) => codes.find((code) => code !== 0) ?? 0),
    kill(signal) {
      isOver = true;
      for (const child of running) child.kill(signal);
    },
  };
}

/** What it says comes as a whole when it has ended, unless it runs alone. */
function start(
  files: readonly string[],
  dir: string,
  options: LaneOptions & { isAlone: boolean },
): ChildProcess {
  const { kind, packageDir, vitestOptions, isAlone } = options;
  const vitest = join(packageDir, "..", "node_modules", "vitest", "vitest.mjs");
  const config = join(packageDir, "vitest.config.ts");
  const words = [process.execPath, vitest, "run", "--config", config, ...files, ...vitestOptions];
  const [command = "", ...args] = kind === "namespaces" ? [...PRIVATE_NAMESPACES, ...words] : words;
  const env = { ...process.env, QUORATE_TEST_KIND: kind, QUORATE_TEST_DIR: dir };
  const child = spawn(command, args, {
    cwd: packageDir,
    stdio: isAlone ? "inherit" : ["ignore", "pipe", "pipe"],
    env,
  });
  const said: Buffer[] = [];
  child.stdout?.on("data", (part: Buffer) => said.push(part));
  child.stderr?.on("data", (part: Buffer) => said.push(part));
  child.once("close", () => process.stdout.write(Buffer.concat(said)));
  return child;
}

function ended(child: ChildProcess): Promise<number> {
  return new Promise((resolve) => {
    child.once("error", (error) => {
      process.stderr.write(`${error.message}\n`);
      resolve(1);
    });
    child.once("close", (code, signal) =>
      resolve(code ?? 128 + (signal === null ? 0 : constants.signals[signal])),
    );
  });
}
