/**
 * Reads and changes files as the database's account. Root acts only in a directory whose whole path
 * nobody else can change, because the account could not create or rename an entry there.
 */
import { lstat } from "node:fs/promises";
import { dirname } from "node:path";
import { QuorateError } from "@quorate/core";
import type { Files, Performers } from "@quorate/database";
import { type Account, findAccount, rootAccount } from "./account.ts";

export interface Accounts {
  readonly root: Account;
  readonly owner: Account;
}

const BYTES_MAX = 512 * 1_024;
const MISSING = 66;
const REMOVAL_MS = 3_600_000;
const IF_PRESENT = `[ -e "$0" ] || [ -L "$0" ] || exit ${MISSING};`;
/** Keeps the mode of an existing file. Arguments: the path, and the umask of a new file. */
const WRITE = `umask "$1"; rm -f "$0.tmp"; base64 -d >"$0.tmp"
  [ ! -e "$0" ] || chmod --reference "$0" "$0.tmp"
  sync "$0.tmp"; mv -T "$0.tmp" "$0"; sync "\${0%/*}/"`;

export function ownedFiles(accounts: Accounts): Performers<Files> {
  const { root, owner } = accounts;
  const beside = async (path: string): Promise<Account> =>
    (await isOnlyRoots(dirname(path))) ? root : owner;
  const ifPresent = async (script: string, path: string): Promise<string | null> => {
    const words = ["sh", "-ec", `${IF_PRESENT} ${script}`, path];
    const { code, stdout } = await owner.run(words);
    if (code === MISSING) return null;
    return code === 0 ? stdout : owner.must(words);
  };
  return {
    async list(directory) {
      const names = await ifPresent('find "$0/" -mindepth 1 -maxdepth 1 -printf "%f/"', directory);
      return names === null ? null : names.split("/").slice(0, -1).toSorted();
    },
    async read(path) {
      const isSmall = `[ "$(stat -Lc %s "$0")" -le ${BYTES_MAX} ] || { echo "$0 is too large" >&2; exit 1; }`;
      const text = await ifPresent(`${isSmall}; base64 -w 0 "$0"`, path);
      return text === null ? null : Buffer.from(text, "base64").toString("latin1");
    },
    write: async (path, text) => writeFile(await beside(path), { path, text, umask: "022" }),
    async makeDirectory(path, mode) {
      const account = await beside(path);
      const chown = account === root ? 'chown "$2:" "$0";' : "";
      const script = `[ ! -d "$0" ] || exit 0; umask 022; mkdir -p -m "$1" "$0"; ${chown}
        sync "$0" "\${0%/*}/"`;
      await account.must(["sh", "-ec", script, path, mode.toString(8), owner.name]);
    },
    async rename(from, to) {
      await (await beside(from)).must(["sh", "-ec", 'mv -T "$0" "$1"; sync "${1%/*}/"', from, to]);
    },
    async removeFile(path) {
      const script = '[ -e "$0" ] || exit 0; rm "$0"; sync "${0%/*}/"';
      await (await beside(path)).must(["sh", "-ec", script, path]);
    },
    async removeTree(path) {
      const empty = '[ ! -e "$0" ] || find "$0" -xdev -mindepth 1 -delete';
      await owner.must(["sh", "-ec", empty, path], { timeoutMs: REMOVAL_MS });
      await (await beside(path)).must(["sh", "-ec", '[ ! -e "$0" ] || rmdir "$0"', path]);
    },
    async diskOf(path) {
      const target = await nearestExisting(owner, path);
      const words = ["findmnt", "--noheadings", "--raw", "--output", "UUID,TARGET", "--target"];
      const line = (await root.must([...words, target])).trimEnd().split("\n").at(-1)!;
      const [uuid = "", mountPoint = ""] = line.split(" ");
      return uuid === "" ? mountPoint : `${mountPoint} (UUID ${uuid})`;
    },
  };
}

/** Replaces a file atomically. The text has one character per byte. */
export async function writeFile(
  account: Account,
  { path, text, umask }: { readonly path: string; readonly text: string; readonly umask: string },
): Promise<void> {
  const stdin = Buffer.from(text, "latin1").toString("base64");
  await account.must(["sh", "-ec", WRITE, path, umask], { stdin });
}

export async function nearestExisting(owner: Account, path: string): Promise<string> {
  const script = 'at=$0; until [ -e "${at:-/}" ]; do at=${at%/*}; done; echo "${at:-/}"';
  return (await owner.must(["sh", "-ec", script, path])).trimEnd();
}

export async function isOnlyRoots(directory: string): Promise<boolean> {
  const found = await lstat(directory).catch(() => null);
  if (found === null || !found.isDirectory() || found.uid !== 0 || found.mode & 0o022) return false;
  return directory === "/" || isOnlyRoots(dirname(directory));
}

export async function accountsFor(name: string, signal: AbortSignal): Promise<Accounts> {
  const owner = await findAccount(name, signal);
  if (owner === null)
    throw new QuorateError("QUORATE_NOT_FOUND", `there is no user ${name}. Install PostgreSQL`);
  return { root: rootAccount(signal), owner };
}
