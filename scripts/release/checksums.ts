/** The signed list of all files of a release folder. */
import { lstatSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BuildError } from "../package/build-tools.ts";
import { filesBelow } from "../package/dependencies.ts";
import { digest } from "../package/package-tree.ts";
import { CHECKSUMS, ENTRIES } from "./layout.ts";
import type { SigningKey } from "./signing-key.ts";

const SHOWN_FILES_MAX = 10;
const UNLISTED = [CHECKSUMS, `${CHECKSUMS}.asc`];

export function writeChecksums(dir: string, key: SigningKey): void {
  const lines = releaseFiles(dir).map((file) => `${checksumLine(dir, file)}\n`);
  writeFileSync(join(dir, CHECKSUMS), lines.join(""));
  key.sign(join(dir, CHECKSUMS));
}

/**
 * Checks that an earlier release wrote every file that the next one would replace or sign. A file
 * may be missing, so that the publisher can withdraw a package.
 */
export function requireOnlySignedFiles(dir: string, key: SigningKey): void {
  const files = releaseFiles(dir);
  const list = join(dir, CHECKSUMS);
  const hasList = files.some((file) => UNLISTED.includes(file));
  if (hasList && !key.hasSigned(list)) {
    throw new BuildError(
      `${list} has no valid signature by the key ${key.fingerprint}.\n` +
        "Use the key of the earlier releases, or choose another folder.\n" +
        "If the key has a new subkey, select the earlier signer with --key 'FINGERPRINT!'.",
    );
  }
  const signed = new Set(hasList ? readFileSync(list, "utf8").split("\n") : []);
  const isSigned = (file: string): boolean =>
    lstatSync(join(dir, file)).isFile() && signed.has(checksumLine(dir, file));
  const foreign = files.filter((file) => !UNLISTED.includes(file) && !isSigned(file));
  if (foreign.length === 0) return;
  const title =
    `${dir} has files that no release wrote, or that have changed since.\n` +
    "A release would replace or sign them. Move them away, or choose another folder:";
  throw new BuildError([title, ...foreign.slice(0, SHOWN_FILES_MAX)].join("\n  "));
}

function releaseFiles(dir: string): readonly string[] {
  return ENTRIES.flatMap((entry) => {
    const stat = lstatSync(join(dir, entry), { throwIfNoEntry: false });
    if (stat === undefined) return [];
    if (!stat.isDirectory()) return [entry];
    return filesBelow(join(dir, entry)).map((file) => join(entry, file));
  });
}

function checksumLine(dir: string, file: string): string {
  return `${digest("sha256", readFileSync(join(dir, file)))}  ${file}`;
}
