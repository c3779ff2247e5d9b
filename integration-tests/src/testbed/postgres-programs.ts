/** Provides Debian's PostgreSQL to the test machines, installed or unpacked from its package. */
import {
  existsSync,
  globSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { unpackDebianPackage } from "@quorate/fixtures/debian-package";
import { installation } from "@quorate/fixtures/installation";

export interface Postgres {
  /** The directory of the PostgreSQL binaries on each machine. */
  readonly programs: string;
  /**
   * Copies the files that the machines need for PostgreSQL into the directory `files`, whose
   * contents appear on every machine (see `OwnDisks`).
   */
  install(files: string): void;
}

const PROGRAMS = "usr/lib/postgresql/*/bin";
const USER = "postgres:x:5432:5432::/var/lib/postgresql:/bin/sh\n";
const GROUP = "postgres:x:5432:\n";

/**
 * Returns null if PostgreSQL is unavailable. Call this function before entering the private
 * network, where nothing can be downloaded.
 */
export async function findPostgres(): Promise<Postgres | null> {
  const [installed] = globSync(`/${PROGRAMS}/postgres`);
  if (installed !== undefined) return { programs: dirname(installed), install: addUser };
  const home = join(installation.cacheDir, "debian", "postgresql");
  if (!existsSync(home)) {
    const unpacked = unpackDebianPackage("postgresql", home, { withDependencies: true });
    const why = await unpacked.then(
      () => null,
      (error: unknown) => String(error),
    );
    if (why !== null) process.stderr.write(`Skipping tests: no PostgreSQL: ${why}\n`);
  }
  const [found] = globSync(`${PROGRAMS}/postgres`, { cwd: home });
  if (found === undefined) return null;
  return {
    programs: join("/", dirname(found)),
    install(files) {
      addUser(files);
      for (const folder of ["usr/lib/postgresql", "usr/share/postgresql"]) {
        link(join(home, folder), join(files, folder));
      }
      for (const folder of globSync("usr/lib/*-linux-gnu*", { cwd: home })) {
        for (const name of readdirSync(join(home, folder))) {
          const place = join(folder, name);
          if (!existsSync(join("/", place))) link(join(home, place), join(files, place));
        }
      }
    },
  };
}

function link(target: string, path: string): void {
  mkdirSync(dirname(path), { recursive: true });
  symlinkSync(target, path);
}

function addUser(files: string): void {
  mkdirSync(join(files, "etc"), { recursive: true });
  for (const [name, line] of [
    ["passwd", USER],
    ["group", GROUP],
  ] as const) {
    const text = readFileSync(`/etc/${name}`, "utf8");
    if (!/^postgres:/m.test(text)) writeFileSync(join(files, "etc", name), `${text}${line}`);
  }
}
