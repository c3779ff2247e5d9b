/**
 * Opens a directory so that no other account can redirect what is done in it. Each component is
 * opened relative to the descriptor of its parent, without following a link. From the first one
 * that another account can change, this process acts as that account.
 */
import {
  type Stats,
  closeSync,
  constants,
  fchmodSync,
  fstatSync,
  fsyncSync,
  lstatSync,
  mkdirSync,
  openSync,
  readlinkSync,
} from "node:fs";
import { isAbsolute, join } from "node:path";
import { type Account, groupsOf, requireAccount } from "./accounts.ts";
import { FileFailure, nullOn } from "./file-failure.ts";

export interface Directory {
  /** The account as which this process acts, or null if it acts as itself. */
  readonly account: Account | null;
  /** Returns a path that stays in this directory even if the directory is renamed. */
  readonly entry: (name: string) => string;
  readonly sync: () => void;
}

const { O_DIRECTORY, O_NOFOLLOW, O_RDONLY, S_IWGRP, S_IWOTH } = constants;
/** Needs no permission to list the directory. Node.js lacks the constant. */
const O_PATH = 0o10000000;
const STICKY = 0o1000;
const LINKS_MAX = 40;
const OWN_ID = process.getuid!();

/**
 * Resolves the links in a path, whose end need not exist. It reads no attributes, so the mount
 * point of a hanging file system does not block it. `onLink` may refuse a link.
 */
export function resolveLinks(path: string, onLink: (link: string) => void = () => {}): string {
  const rest = path.split("/");
  let resolved = "/";
  let links = 0;
  for (let name = rest.shift(); name !== undefined; name = rest.shift()) {
    const next = join(resolved, name);
    if (nullOn(["EINVAL", "ENOENT", "ENOTDIR", "EACCES"], () => readlinkSync(next)) === null) {
      resolved = next;
      continue;
    }
    if (++links > LINKS_MAX) throw new FileFailure(`${path} has a loop of symbolic links`);
    onLink(next);
    // Before its check, it may have been another link
    const target = readlinkSync(next);
    rest.unshift(...target.split("/"));
    if (isAbsolute(target)) resolved = "/";
  }
  return resolved;
}

/**
 * Checks from the top, so that no account can exchange a component that has passed.
 * @throws FileFailure if another account can have put the link there. Its path has no other link.
 */
export function requireOwnLink(link: string): void {
  const names = link.split("/").slice(1);
  const isFixed = (_: string, depth: number): boolean => {
    const stats = lstatSync(join("/", ...names.slice(0, depth)));
    // An account can move a link of root's into a sticky directory, but no directory of root's
    const mode = depth === names.length - 1 ? stats.mode & ~STICKY : stats.mode;
    return stats.isDirectory() && isOwn(stats) && sharedWriteBits({ mode }) === 0;
  };
  if (!names.every(isFixed) || !isOwn(lstatSync(link)))
    throw new FileFailure(`another account can redirect the symbolic link ${link}`);
}

/**
 * Calls `work` in a directory whose path has no links. Returns null if it does not exist. With
 * `create`, makes its last component.
 */
export function inDirectory<T>(
  { path, create }: { readonly path: string; readonly create: boolean },
  work: (directory: Directory) => T,
): T | null {
  const identity = new Identity();
  const names = path.split("/").filter((name) => name !== "");
  let fd = openSync("/", O_PATH | O_DIRECTORY);
  const entry = (name: string): string => `/proc/self/fd/${fd}/${name}`;
  const sync = (): void => withOpen(entry("."), fsyncSync);
  try {
    let walked = "/";
    for (const [index, name] of names.entries()) {
      identity.enter(walked, fstatSync(fd));
      if (create && index === names.length - 1 && makeDirectory(entry(name))) sync();
      const inner = nullOn(["ENOENT"], () =>
        openSync(entry(name), O_PATH | O_DIRECTORY | O_NOFOLLOW),
      );
      if (inner === null) return null;
      closeSync(fd);
      fd = inner;
      walked = join(walked, name);
    }
    const stats = fstatSync(fd);
    // The sticky bit protects the entries that exist, but anyone could create this one
    identity.enter(walked, { uid: stats.uid, gid: stats.gid, mode: stats.mode & ~STICKY });
    return work({ account: identity.account, entry, sync });
  } catch (error) {
    throw Object.assign(error as Error, { account: identity.account?.name });
  } finally {
    closeSync(fd);
    identity.reset();
  }
}

type Ownership = Pick<Stats, "uid" | "gid" | "mode">;

class Identity {
  account: Account | null = null;
  readonly #gid = process.getegid!();

  enter(path: string, stats: Ownership): void {
    if (!isOwn(stats) && stats.uid !== this.account?.id) this.#become(path, stats.uid);
    // The group bits also stand for the users of an access control list
    const isOwnGroup = stats.uid === this.account?.id && stats.gid === this.account.gid;
    const others = sharedWriteBits(stats) & (isOwnGroup ? S_IWOTH : S_IWOTH | S_IWGRP);
    if (others !== 0)
      throw new FileFailure(`several accounts can change ${path}. Run: chmod go-w ${path}`);
  }

  reset(): void {
    if (this.account === null) return;
    process.seteuid!(OWN_ID);
    process.setegid!(this.#gid);
    process.setgroups!([]);
  }

  #become(path: string, uid: number): void {
    if (this.account !== null) throw new FileFailure(`several accounts can change ${path}`);
    if (OWN_ID !== 0) throw new FileFailure(`${path} belongs to another account`);
    const account = requireAccount("user", uid);
    process.setgroups!(groupsOf(account));
    this.account = account;
    process.setegid!(account.gid);
    process.seteuid!(account.id);
  }
}

function isOwn({ uid }: Ownership): boolean {
  return uid === 0 || uid === OWN_ID;
}

function sharedWriteBits({ mode }: Pick<Stats, "mode">): number {
  return (mode & STICKY) === 0 ? mode & (S_IWGRP | S_IWOTH) : 0;
}

/** Returns false if it exists. */
function makeDirectory(path: string): boolean {
  if (nullOn(["EEXIST"], () => mkdirSync(path, 0o755)) === null) return false;
  // The umask may have removed permissions
  withOpen(path, (fd) => fchmodSync(fd, 0o755));
  return true;
}

function withOpen(directory: string, work: (fd: number) => void): void {
  const fd = openSync(directory, O_RDONLY | O_DIRECTORY | O_NOFOLLOW);
  try {
    work(fd);
  } finally {
    closeSync(fd);
  }
}
