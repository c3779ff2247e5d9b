/**
 * Finds the Debian programs that tests run against. If a program is not installed, its package is
 * unpacked with its dependencies into the checkout's `.cache`. Needs no root.
 */
import { existsSync } from "node:fs";
import { mkdir, readFile, readdir, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { unpackDebianPackage } from "./debian-package.ts";

const CACHE = join(import.meta.dirname, "..", "..", ".cache", "debian");
const INSTALLED = ["/usr/sbin", "/usr/bin", "/usr/lib/stonith/plugins"];
/** The directories in which packages install programs, relative to the root. */
const PLACES = [
  "usr/sbin",
  "usr/bin",
  "sbin",
  "bin",
  "usr/lib/stonith/plugins/external",
  // Last, because it replaces the wrapper in usr/bin, which works only if Chromium is installed
  "usr/lib/chromium",
];
/** The subdirectory of an unpacked package that holds a wrapper script for each program. */
const STARTERS = "run";
const MISSING_MS = 600_000;

export interface DebianProgram {
  readonly package: string;
  /** The program's name, for example `sshd`, or `external/ipmi` for a fencing plug-in. */
  readonly name: string;
}

/**
 * Returns the path of a program, found in one of the `searched` directories or unpacked from its
 * package. Returns null if it is unavailable: the package is then named on stderr, and the caller
 * should skip its tests.
 */
export async function findDebianProgram(
  program: DebianProgram,
  searched: readonly string[] = INSTALLED,
): Promise<string | null> {
  const home = join(CACHE, program.package);
  const unpacked = join(home, STARTERS, program.name);
  const places = [...searched.map((place) => join(place, program.name)), unpacked];
  const found = places.find((place) => existsSync(place));
  if (found !== undefined) return found;
  const why = await readMissing(home);
  if (why !== null) return skip(program.package, why);
  try {
    const options = { withDependencies: true, prepare: writeStarters };
    await unpackDebianPackage(program.package, home, options);
    if (existsSync(unpacked)) return unpacked;
    throw new Error(`the package does not contain ${program.name}`);
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    await writeFile(`${home}.missing`, reason);
    return skip(program.package, reason);
  }
}

function skip(missing: string, why: string): null {
  process.stderr.write(`Skipping tests: Debian package ${missing} is unavailable: ${why}\n`);
  return null;
}

/**
 * Returns the reason why a recent download of this package failed, or null if none failed.
 * Remembering the failure saves the next test file from waiting for the network again.
 */
async function readMissing(home: string): Promise<string | null> {
  const file = `${home}.missing`;
  const { mtimeMs } = await stat(file).catch(() => ({ mtimeMs: 0 }));
  return Date.now() - mtimeMs < MISSING_MS ? readFile(file, "utf8") : null;
}

/** Writes a wrapper for each program, which sets the search paths and then execs the program. */
async function writeStarters(root: string): Promise<void> {
  const libraries = (await libraryFolders(root)).map((folder) => `$home/${folder}`).join(":");
  for (const place of PLACES) {
    const folder = join(root, STARTERS, place.endsWith("/external") ? "external" : "");
    await mkdir(folder, { recursive: true });
    for (const name of await namesIn(join(root, place))) {
      const interpreter = await missingInterpreter(root, join(root, place, name));
      const lines = [
        "#!/bin/sh",
        `home=\${0%/${STARTERS}/*}`,
        `export LD_LIBRARY_PATH="${libraries}"`,
        'export PYTHONPATH="$home/usr/share/fence:$home/usr/lib/python3/dist-packages"',
        `export PATH="$home/${STARTERS}:$home/usr/share/cluster-glue:$PATH"`,
        `exec ${interpreter}"$home/${place}/${name}" "$@"`,
      ];
      await writeFile(join(folder, name), `${lines.join("\n")}\n`, { mode: 0o755 });
    }
  }
}

async function libraryFolders(root: string): Promise<readonly string[]> {
  const tops = ["usr/lib", "lib"];
  const ofPlatform = tops.map(async (top) =>
    (await namesIn(join(root, top)))
      .filter((name) => name.includes("-linux-"))
      // libpulse, which Chromium needs, keeps a library in a directory of its own
      .flatMap((name) => [`${top}/${name}`, `${top}/${name}/pulseaudio`]),
  );
  return [...(await Promise.all(ofPlatform)).flat(), ...tops];
}

function namesIn(folder: string): Promise<readonly string[]> {
  return readdir(folder).catch(() => []);
}

/**
 * Returns the interpreter from a script's `#!` line if it exists only in the unpacked packages.
 * Otherwise returns "".
 */
async function missingInterpreter(root: string, file: string): Promise<string> {
  const start = (await readFile(file, "latin1").catch(() => "")).slice(0, 256);
  const [, interpreter = "", options = ""] = /^#! *(\S+)(.*)/.exec(start) ?? [];
  if (interpreter === "" || existsSync(interpreter)) return "";
  return existsSync(join(root, interpreter)) ? `"$home${interpreter}"${options} ` : "";
}
