/** Checks ELF files against the libraries of RHEL 8. */
import { closeSync, existsSync, lstatSync, openSync, readSync } from "node:fs";
import { join } from "node:path";
import { output } from "../build-tools.ts";
import { filesBelow } from "../dependencies.ts";
import type { Toolchain } from "./toolchain.ts";

const ELF_MAGIC = "\x7fELF";

type Libraries = Pick<Toolchain, "glibc" | "gccLibraries">;

/**
 * Returns one line for each library, symbol version or library path that an ELF file below `root`
 * needs, and that a machine with only `libraries` would lack.
 */
export function unmetNeeds(root: string, libraries: Libraries): readonly string[] {
  return elfFiles(root).flatMap((file) =>
    unmetNeedsOf(join(root, file), libraries).map((need) => `${file} needs ${need}`),
  );
}

/** Returns the paths relative to `root`. */
export function elfFiles(root: string): readonly string[] {
  return filesBelow(root).filter((file) => isElf(join(root, file)));
}

function unmetNeedsOf(file: string, { glibc, gccLibraries }: Libraries): readonly string[] {
  const dynamic = output("readelf", ["--wide", "--dynamic", file]);
  const [, needs = ""] = versionInfo(file).split("Version needs section");
  const unmet = matches(dynamic, /\(R(?:UN)?PATH\).*\[(.*)\]/g).map((path) => `the path ${path}`);
  for (const name of matches(dynamic, /\(NEEDED\).*\[(.*)\]/g)) {
    const library = [glibc, gccLibraries].map((dir) => join(dir, name)).find(existsSync);
    if (library === undefined) {
      unmet.push(name);
      continue;
    }
    const [definitions = ""] = versionInfo(library).split("Version needs section");
    const provided = matches(definitions, /Name: (\S+)/g);
    const entry = needs.split("File: ").find((text) => text.startsWith(`${name} `)) ?? "";
    const versions = matches(entry, /Name: (\S+)/g).filter((one) => !provided.includes(one));
    unmet.push(...versions.map((version) => `${version} of ${name}`));
  }
  return unmet;
}

function versionInfo(file: string): string {
  return output("readelf", ["--wide", "--version-info", file]);
}

function matches(text: string, pattern: RegExp): string[] {
  return [...text.matchAll(pattern)].map(([, found = ""]) => found);
}

function isElf(path: string): boolean {
  if (!lstatSync(path).isFile()) return false;
  const head = Buffer.alloc(ELF_MAGIC.length);
  const descriptor = openSync(path, "r");
  try {
    readSync(descriptor, head);
  } finally {
    closeSync(descriptor);
  }
  return head.toString("latin1") === ELF_MAGIC;
}
