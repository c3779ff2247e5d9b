/** Reads and replaces the local copies of shared files. Runs only in file-process.ts. */
import { createHash } from "node:crypto";
import {
  type BigIntStats,
  type Stats,
  closeSync,
  constants,
  fchmodSync,
  fchownSync,
  fstatSync,
  fsyncSync,
  linkSync,
  lstatSync,
  openSync,
  readSync,
  readlinkSync,
  renameSync,
  unlinkSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { findAccount, groupsOf, requireAccount } from "./accounts.ts";
import { FileFailure, nullOn } from "./file-failure.ts";
import { type Directory, inDirectory, requireOwnLink, resolveLinks } from "./safe-directory.ts";

export interface LocalFile {
  /** In base64. */
  readonly content: string;
  /** A number if the account has no name. */
  readonly owner: string;
  readonly group: string;
  readonly mode: number;
}

export interface FoundFile extends LocalFile {
  readonly fingerprint: string;
  /** Why this file could not be written here as it is. Otherwise empty. */
  readonly flaw: string;
  /** True if its directory keeps out accounts that its own mode admits. */
  readonly reliesOnDirectory: boolean;
}

export interface WantedFile extends LocalFile {
  /** As `locate` has returned it. */
  readonly path: string;
  readonly makesDirectory: boolean;
}

/** A fingerprint is a digest of a file's content, owner, group and mode. Null is no file. */
export interface FileOperations {
  /** Resolves the links in the directory of `path`, and all links in `others`. */
  locate(paths: { readonly path: string; readonly others: readonly string[] }): {
    readonly path: string;
    readonly others: readonly string[];
  };
  exists(path: string): boolean;
  read(path: string): FoundFile | null;
  /** Changes nothing, and fails if the file could not be written. */
  check(file: WantedFile): Pick<FoundFile, "reliesOnDirectory">;
  /** Returns two fingerprints, and removes the temporary files that a crash has left. */
  compare(file: WantedFile): { readonly wanted: string; readonly found: string | null };
  /** Returns false, and leaves the file as it is, unless it has the fingerprint `found`. */
  replace(change: { readonly file: WantedFile; readonly found: string | null }): boolean;
}

interface Copy {
  readonly bytes: Buffer;
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
}

const { O_NOFOLLOW, O_NONBLOCK, O_RDONLY, S_IRWXG, S_IRWXO, S_IXGRP, S_IXOTH } = constants;
const SETGID = 0o2000;
/** A larger local file can be neither compared nor kept. */
const READ_BYTES_MAX = 16 * 1_048_576;
/** Leaves room for the affixes of a temporary file within the 255 bytes of a name. */
const NAME_LENGTH_MAX = 50;

export const FILE_OPERATIONS: FileOperations = {
  locate: ({ path, others }) => ({
    path: join(resolveLinks(dirname(path), requireOwnLink), basename(path)),
    others: others.map(resolvedIfPossible),
  }),

  exists: (path) => lstatSync(path, { throwIfNoEntry: false }) !== undefined,

  read(path) {
    const found = inDirectory({ path: dirname(path), create: false }, (directory) => {
      refuseLink(directory, path);
      const copy = readCopy(directory.entry(basename(path)));
      const around = lstatSync(directory.entry("."));
      return copy && { copy, around, flaw: ownerFlaw(directory, copy) };
    });
    if (found === null) return null;
    const { copy, around, flaw } = found;
    const { bytes, uid, gid, mode } = copy;
    const owner = findAccount("user", uid)?.name ?? String(uid);
    const group = findAccount("group", gid)?.name ?? String(gid);
    return {
      content: bytes.toString("base64"),
      owner,
      group,
      mode,
      fingerprint: digest(copy)!,
      flaw,
      reliesOnDirectory: reliesOn(around, copy),
    };
  },

  check(file) {
    const wanted = wantedCopy(file);
    const requireFit = (directory: Directory): true => {
      const flaw = ownerFlaw(directory, wanted, (name) => `use --owner ${name} and its --group`);
      if (flaw !== "") throw new FileFailure(flaw);
      return true;
    };
    const parent = dirname(file.path);
    const around = inDirectory({ path: parent, create: false }, (directory) => {
      refuseLink(directory, file.path);
      readCopy(directory.entry(basename(file.path)));
      requireFit(directory);
      return lstatSync(directory.entry("."));
    });
    if (around !== null) return { reliesOnDirectory: reliesOn(around, wanted) };
    if (file.makesDirectory && inDirectory({ path: dirname(parent), create: false }, requireFit))
      return { reliesOnDirectory: false };
    throw missingDirectory(file);
  },

  compare(file) {
    const wanted = wantedCopy(file);
    const name = basename(file.path);
    const found = inDirectory({ path: dirname(file.path), create: false }, (directory) => {
      removeTemporaries(directory, name);
      const copy = readCopy(directory.entry(name));
      if (digest(copy) === digest(wanted)) makeDurable(directory, name);
      else requireOwner(directory, wanted);
      return { copy };
    });
    if (found === null && !file.makesDirectory) throw missingDirectory(file);
    return { wanted: digest(wanted)!, found: digest(found?.copy ?? null) };
  },

  replace({ file, found }) {
    const wanted = wantedCopy(file);
    const name = basename(file.path);
    const place = { path: dirname(file.path), create: file.makesDirectory };
    const isReplaced = inDirectory(place, (directory) => {
      requireOwner(directory, wanted);
      removeTemporaries(directory, name);
      try {
        writeCopy(temporaryPath(directory, name, "new"), wanted);
        return found === null ? create(directory, name) : exchange(directory, name, found);
      } finally {
        removeTemporaries(directory, name);
        directory.sync();
      }
    });
    if (isReplaced === null) throw missingDirectory(file);
    return isReplaced;
  },
};

/** Editors seldom sync. After a power cut, an adopted file would look like a local change. */
function makeDurable(directory: Directory, name: string): void {
  const fd = openSync(directory.entry(name), O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
  try {
    // A read-only file system has nothing to sync
    nullOn(["EINVAL", "EROFS"], () => {
      fsyncSync(fd);
      directory.sync();
    });
  } finally {
    closeSync(fd);
  }
}

/** Unlike a rename, a link does not replace a file that was created meanwhile. */
function create(directory: Directory, name: string): boolean {
  const fresh = temporaryPath(directory, name, "new");
  return nullOn(["EEXIST"], () => linkSync(fresh, directory.entry(name))) !== null;
}

/**
 * No system call renames a file only if the target is unchanged. So the old file keeps a second
 * name, under which it is compared again after the rename, and from which it can be put back.
 */
function exchange(directory: Directory, name: string, found: string): boolean {
  const path = directory.entry(name);
  const old = temporaryPath(directory, name, "old");
  // An account may replace a file of root's in its directory, but may not link it
  const hasLink = nullOn(["EPERM", "ENOENT"], () => linkSync(path, old)) !== null;
  const before = stampOf(path);
  if (digest(readCopy(path)) !== found || stampOf(path) !== before) return false;
  renameSync(temporaryPath(directory, name, "new"), path);
  if (!hasLink || digest(readCopy(old)) === found) return true;
  renameSync(old, path);
  return false;
}

function stampOf(path: string): string {
  const { ino, ctimeNs, size } = lstatSync(path, { bigint: true, throwIfNoEntry: false }) ?? {};
  return `${ino} ${ctimeNs} ${size}`;
}

/** The dot hides it from `include dir/*`, and the tilde from programs that list the directory. */
function temporaryPath({ entry }: Directory, name: string, kind: "new" | "old"): string {
  return entry(`.${name.slice(0, NAME_LENGTH_MAX)}.quorate-${kind}~`);
}

function removeTemporaries(directory: Directory, name: string): void {
  for (const kind of ["new", "old"] as const) {
    const path = temporaryPath(directory, name, kind);
    if (lstatSync(path, { throwIfNoEntry: false }) !== undefined) unlinkSync(path);
  }
}

/** Another account's link gets no advice, because that account has chosen its target. */
function refuseLink({ account, entry }: Directory, path: string): void {
  const target = nullOn(["EINVAL", "ENOENT"], () => readlinkSync(entry(basename(path))));
  if (target === null || account !== null) return;
  throw new FileFailure(
    `it is a symbolic link. Push its target, ${resolve(dirname(path), target)}`,
  );
}

function requireOwner(directory: Directory, copy: Copy): void {
  const flaw = ownerFlaw(directory, copy);
  if (flaw !== "") throw new FileFailure(flaw);
}

/** An account cannot give a file to another one, or to a group that it is not in. */
function ownerFlaw(
  { account, entry }: Directory,
  { uid, gid }: Copy,
  advice = (name: string): string => `chown ${name}: FILE`,
): string {
  if (account === null) return "";
  const { name } = account;
  const flaw = (need: string): string =>
    `${name} can change its directory, and so must ${need} (${advice(name)})`;
  if (account.id !== uid) return flaw("own it");
  const directory = lstatSync(entry("."));
  const isInherited = (directory.mode & SETGID) !== 0 && directory.gid === gid;
  return isInherited || groupsOf(account).includes(gid) ? "" : flaw("be in its group");
}

function reliesOn(directory: Stats, { gid, mode }: Copy): boolean {
  if ((directory.mode & S_IXOTH) !== 0) return false;
  const admitsGroup = (directory.mode & S_IXGRP) !== 0 && directory.gid === gid;
  return (mode & (admitsGroup ? S_IRWXO : S_IRWXO | S_IRWXG)) !== 0;
}

function missingDirectory({ path }: WantedFile): FileFailure {
  return new FileFailure(`the directory ${dirname(path)} does not exist`);
}

function wantedCopy({ content, owner, group, mode }: WantedFile): Copy {
  const [uid, gid] = [requireAccount("user", owner).id, requireAccount("group", group).id];
  return { bytes: Buffer.from(content, "base64"), uid, gid, mode };
}

function readCopy(path: string): Copy | null {
  // Opening a device may have effects, so its kind is checked before and after
  const before = lstatSync(path, { bigint: true, throwIfNoEntry: false });
  if (before === undefined) return null;
  requireRegular(before);
  const fd = nullOn(["ENOENT"], () => openSync(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK));
  if (fd === null) return null;
  try {
    const stats = fstatSync(fd, { bigint: true });
    requireRegular(stats);
    const buffer = Buffer.alloc(Number(stats.size));
    const bytes = buffer.subarray(0, readSync(fd, buffer));
    const [uid, gid] = [Number(stats.uid), Number(stats.gid)];
    return { bytes, uid, gid, mode: Number(stats.mode) & 0o7777 };
  } finally {
    closeSync(fd);
  }
}

function requireRegular(stats: BigIntStats): void {
  if (stats.isSymbolicLink()) throw new FileFailure("it is a symbolic link, not a regular file");
  if (!stats.isFile()) throw new FileFailure("it is not a regular file");
  if (stats.size > READ_BYTES_MAX) throw new FileFailure("the local file is larger than 16 MiB");
}

function writeCopy(path: string, { bytes, uid, gid, mode }: Copy): void {
  const fd = openSync(path, "wx", 0o600);
  try {
    writeFileSync(fd, bytes);
    fchownSync(fd, uid, gid);
    fchmodSync(fd, mode);
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}

function digest(copy: Copy | null): string | null {
  if (copy === null) return null;
  const { bytes, uid, gid, mode } = copy;
  return createHash("sha256").update(`${uid} ${gid} ${mode}\n`).update(bytes).digest("base64url");
}

/** A broken path that is merely protected must not keep other files from being written. */
function resolvedIfPossible(path: string): string {
  try {
    return resolveLinks(path);
  } catch {
    return path;
  }
}
