/**
 * Runs test files sequentially or in parallel. Each parallel runner (a "lane") has its own network
 * and processes. The largest files start first, because they take longest.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { globSync, mkdirSync, statSync } from "node:fs";
import { constants } from "node:os";
import { join } from "node:path";
import { PRIVATE_NAMESPACES } from "./testbed/private-namespaces.ts";

/**
 * The number of test files that run in parallel. The default is one, because a starting cluster
 * keeps two CPUs busy.
 */
const LANES = Number(process.env["QUORATE_TEST_LANES"] ?? 1);

export interface LaneOptions {
  readonly kind: "namespaces" | "loopback";
  readonly packageDir: string;
  /** Extra command-line options for vitest. */
  readonly vitestOptions: readonly string[];
  /** The directory for all files that the tests write. */
  readonly dir: string;
}

export interface Lanes {
  /**
   * Resolves with 0 if every test file passed, otherwise with the exit code of a failed vitest run.
   */
  readonly done: Promise<number>;
  /** Signals the running tests, and starts no more. */
  kill(signal: NodeJS.Signals): void;
}

/**
 * Matches the tests that boot full Debian machines with systemd. These tests are slow, so they run
 * only when selected explicitly.
 */
const MACHINES = /^src\/(systemd|databases)\/.*(?<!plan)\.test\.ts$/;
/** Tests whose machines need database and file servers installed. */
const SERVERS =
  /^src\/(databases\/|systemd\/(watches|harmless-commands)\/|systemd\/unit-resources\/definitions)/;
/** Tests whose machines get the Debian package instead of the npm package. */
const DEBIAN_PACKAGE =
  /^src\/systemd\/(ansible|debian-package|getting-started|two-nodes\/how-to)\.test\.ts$/;
/** Tests whose machines get the RPM. */
const RPM = /^src\/systemd\/rpm\//;
/** Tests that make a machine's wall clock jump. */
const CLOCK_JUMPS = /^src\/systemd\/(year\/year|disturbances\/load-and-clock)\.test\.ts$/;

/** True if the file tests Debian machines under systemd. */
export function needsSystemdMachines(file: string): boolean {
  return MACHINES.test(file);
}

/** True if the file tests databases or file servers. */
export function needsServers(file: string): boolean {
  return SERVERS.test(file);
}

/** True if the file tests the Ansible role. */
export function needsAnsible(file: string): boolean {
  return file === "src/systemd/ansible.test.ts";
}

/** True if the file needs the real Pacemaker. */
export function needsPacemaker(file: string): boolean {
  return file.startsWith("src/systemd/takeover/");
}

/** True if the file needs libfaketime. */
export function hasClockJumps(file: string): boolean {
  return CLOCK_JUMPS.test(file);
}

/** True if the file tests the Debian package. */
export function needsDebianPackage(file: string): boolean {
  return DEBIAN_PACKAGE.test(file);
}

export function needsRpm(file: string): boolean {
  return RPM.test(file);
}

/**
 * Returns the test files, relative to `packageDir`, whose path contains one of the filters. Without
 * filters, returns all test files except those that boot full Debian machines.
 */
export function testFiles(packageDir: string, filters: readonly string[]): string[] {
  const sizeOf = (file: string): number => statSync(join(packageDir, file)).size;
  return globSync("src/**/*.test.ts", { cwd: packageDir })
    .filter((file) =>
      filters.length === 0
        ? !needsSystemdMachines(file)
        : filters.some((filter) => file.includes(filter)),
    )
    .toSorted((a, b) => sizeOf(b) - sizeOf(a));
}

export function makeLanes(files: readonly string[], options: LaneOptions): Lanes {
  const isSequential = files.length === 1 || LANES <= 1;
  const queue = isSequential ? [files] : files.map((file) => [file]);
  const running = new Set<ChildProcess>();
  let isOver = false;

  async function lane(number: number): Promise<number> {
    let code = 0;
    const dir = join(options.dir, String(number));
    mkdirSync(dir);
    for (let some = queue.shift(); some !== undefined && !isOver; some = queue.shift()) {
      const child = start(some, dir, { ...options, isSequential });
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

/**
 * Starts vitest. If several vitest processes run in parallel, each one's output is buffered until
 * that process exits.
 */
function start(
  files: readonly string[],
  dir: string,
  options: LaneOptions & { isSequential: boolean },
): ChildProcess {
  const { kind, packageDir, vitestOptions, isSequential } = options;
  const vitest = join(packageDir, "..", "node_modules", "vitest", "vitest.mjs");
  const config = join(packageDir, "vitest.config.ts");
  const words = [process.execPath, vitest, "run", "--config", config, ...files, ...vitestOptions];
  const [command = "", ...args] = kind === "namespaces" ? [...PRIVATE_NAMESPACES, ...words] : words;
  const env = { ...process.env, QUORATE_TEST_KIND: kind, QUORATE_TEST_DIR: dir };
  const child = spawn(command, args, {
    cwd: packageDir,
    stdio: isSequential ? "inherit" : ["ignore", "pipe", "pipe"],
    env,
  });
  const output: Buffer[] = [];
  child.stdout?.on("data", (part: Buffer) => output.push(part));
  child.stderr?.on("data", (part: Buffer) => output.push(part));
  child.once("close", () => process.stdout.write(Buffer.concat(output)));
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
