/** Downloads and unpacks Debian packages, for machines that do not have them installed. */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, readdir, rename, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { promisify } from "node:util";

const run = promisify(execFile);
/**
 * The timeout for each download or unpack command. The timeout can be generous, because apt has its
 * own, shorter timeout for a hung network.
 */
const STEP_MS = 600_000;
const OUTPUT_BYTES_MAX = 64 * 1_048_576;
/** Makes apt fail quickly when there is no network. */
const BOUNDS = ["-o", "Acquire::http::Timeout=20", "-o", "Acquire::Retries=1"];
const MIRROR = "http://deb.debian.org/debian";
const KEYRING = "/usr/share/keyrings/debian-archive-keyring.gpg";

export interface Unpacking {
  /**
   * Also unpacks the dependencies that are not installed on this machine, and those that are built
   * from the same source as the package.
   */
  readonly withDependencies?: boolean;
  /** The code name of the Debian release to download from. Default: this machine's apt sources. */
  readonly suite?: string;
  /** Called with the unpacked files before they are moved to their final directory. */
  readonly prepare?: (root: string) => Promise<void>;
}

/**
 * Downloads a package and unpacks it into the directory `home`, without root and without installing
 * it. `apt-get download` works for any user if the package lists exist; otherwise private lists are
 * fetched first. Safe to call from several processes at once. Rejects with the last line of the
 * failed command's output.
 */
export async function unpackDebianPackage(
  name: string,
  home: string,
  { withDependencies = false, suite, prepare }: Unpacking = {},
): Promise<void> {
  // An existing directory must hold a broken copy, because callers unpack a package only when they
  // found no usable copy.
  const isBroken = existsSync(home);
  await mkdir(dirname(home), { recursive: true });
  const work = await mkdtemp(`${home}.`);
  const apt: Apt = async (...args) => {
    const options = { cwd: work, timeout: STEP_MS };
    return (await run("apt-get", [...BOUNDS, ...args], options)).stdout;
  };
  const download = async (...lists: readonly string[]): Promise<void> => {
    const needed = withDependencies
      ? [...(await missingPackages(apt, lists, name)), ...(await installedSiblings(lists, name))]
      : [];
    await apt(...lists, "download", ...new Set([name, ...needed]));
  };
  const ownState = [
    "-o",
    `Dir::State::lists=${work}/apt/lists`,
    "-o",
    `Dir::Cache=${work}/apt/cache`,
  ];
  const updateAndDownload = async (...sources: readonly string[]): Promise<void> => {
    await mkdir(join(work, "apt", "lists", "partial"), { recursive: true });
    await mkdir(join(work, "apt", "cache", "archives", "partial"), { recursive: true });
    await apt(...ownState, ...sources, "update");
    await download(...ownState, ...sources);
  };
  try {
    if (suite === undefined) await download().catch(() => updateAndDownload());
    else await updateAndDownload(...(await sourcesOf(suite, work)));
    const archives = (await readdir(work)).filter((file) => file.endsWith(".deb"));
    if (archives.length === 0) throw new Error("apt-get downloaded nothing");
    for (const archive of archives) {
      await run("dpkg-deb", ["-x", archive, "root"], { cwd: work, timeout: STEP_MS });
    }
    await prepare?.(join(work, "root"));
    if (isBroken) await rm(home, { recursive: true, force: true });
    await rename(join(work, "root"), home).catch((error: unknown) => {
      if (!isTaken(error)) throw error; // another process unpacked the package first
    });
  } catch (error) {
    throw new Error(lastLine(error), { cause: error });
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}

type Apt = (...args: readonly string[]) => Promise<string>;

/** Returns options that make apt see only one Debian release, and no installed packages. */
async function sourcesOf(suite: string, work: string): Promise<readonly string[]> {
  const [list, status] = [join(work, "sources.list"), join(work, "status")];
  await writeFile(list, `deb [signed-by=${KEYRING}] ${MIRROR} ${suite} main\n`);
  await writeFile(status, "");
  return [
    `Dir::Etc::SourceList=${list}`,
    "Dir::Etc::SourceParts=-",
    `Dir::State::status=${status}`,
    "Acquire::Languages=none",
  ].flatMap((option) => ["-o", option]);
}

/** Returns the packages that apt would install for `name`. A simulated install needs no root. */
async function missingPackages(
  apt: Apt,
  lists: readonly string[],
  name: string,
): Promise<readonly string[]> {
  const plan = await apt(...lists, "--simulate", "--no-install-recommends", "install", name);
  return [...plan.matchAll(/^Inst (\S+)/gm)].map(([, needed = ""]) => needed);
}

/**
 * Returns the installed dependencies of `name` that are built from the same source. Tests expect
 * their files in the unpacked tree, such as the schemas beside Pacemaker's tools, whether or not
 * the machine has that software installed.
 */
async function installedSiblings(
  lists: readonly string[],
  name: string,
): Promise<readonly string[]> {
  const output = async (command: string, ...args: readonly string[]): Promise<string> =>
    (await run(command, args, { timeout: STEP_MS, maxBuffer: OUTPUT_BYTES_MAX })).stdout;
  const record = await output("apt-cache", ...lists, "show", "--no-all-versions", name);
  const source = /^Source: (\S+)/m.exec(record)?.[1] ?? name;
  const format = "${db:Status-Status} ${source:Package} ${Package}\n";
  const siblings = (await output("dpkg-query", "--show", "--showformat", format))
    .split("\n")
    .filter((line) => line.startsWith(`installed ${source} `))
    .map((line) => line.split(" ")[2]!);
  if (siblings.length === 0) return [];
  const tree = await output("apt-cache", ...lists, "depends", "--recurse", "--important", name);
  const dependencies = new Set(tree.split("\n"));
  return siblings.filter((sibling) => dependencies.has(sibling));
}

function isTaken(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === "ENOTEMPTY" || code === "EEXIST";
}

function lastLine(error: unknown): string {
  const { stderr, message, killed } = error as {
    readonly stderr?: string;
    readonly message?: string;
    readonly killed?: boolean;
  };
  if (killed === true) return `timed out after ${STEP_MS / 1_000} s`;
  return (stderr || message || String(error)).trim().split("\n").at(-1) ?? "";
}
