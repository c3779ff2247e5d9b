/**
 * Identifies the local user at the other end of a unix socket. Node.js does not expose peer
 * credentials, so the caller creates a directory with a secret name, and the server checks who owns
 * that directory.
 */
import { randomBytes } from "node:crypto";
import { lstat, rmdir, stat } from "node:fs/promises";
import { join } from "node:path";
import type { User } from "@quorate/access";
import { QuorateError } from "@quorate/core";
import { type Clock, runProcess } from "@quorate/runtime";

export interface OwnerProof {
  /**
   * Issues a challenge: the directory that the caller must create, and a secret that identifies the
   * caller once `prove` has succeeded.
   */
  ask(): { readonly folder: string; readonly proof: string };
  /**
   * Verifies the challenge with this secret, and returns the user who owns its directory.
   * @throws QuorateError QUORATE_FORBIDDEN if the directory is missing or invalid.
   */
  prove(proof: string): Promise<User>;
  /**
   * Returns the user that the secret identifies, or null if the secret was never verified or has
   * expired.
   */
  userOf(proof: string): User | null;
}

export interface OwnerProofOptions {
  /** The parent of the challenge directories. Must be world-writable with the sticky bit. */
  readonly place: string;
  readonly clock: Clock;
}

const ASKED_MAX = 1_000;
const ASKED_MS = 30_000;
const PROVEN_MAX = 2_000;
/** Maximum number of sessions per user, so that one user cannot evict the sessions of others. */
const PROVEN_MAX_EACH = 50;
const PROVEN_MS = 12 * 3_600_000;
const FOLDER_MODE = 0o700;
/** File timestamps can lag the wall clock by one kernel tick. */
const TICK_MS = 50;
const LOOKUP_MS = 5_000;

interface Asked {
  readonly folder: string;
  readonly atMs: number;
  readonly atWallMs: number;
}

interface Proven {
  readonly uid: number;
  readonly user: User;
  readonly atMs: number;
}

export function createOwnerProof({ place, clock }: OwnerProofOptions): OwnerProof {
  const asked = new Map<string, Asked>();
  const proven = new Map<string, Proven>();
  /**
   * The user lookups in progress, by uid. Concurrent lookups of one user are shared, because each
   * lookup starts processes.
   */
  const lookups = new Map<number, Promise<User>>();

  function forgetOld(): void {
    const nowMs = clock.nowMs();
    for (const [proof, { atMs }] of asked) if (nowMs - atMs > ASKED_MS) asked.delete(proof);
    for (const [proof, { atMs }] of proven) if (nowMs - atMs > PROVEN_MS) proven.delete(proof);
    for (const proof of [...asked.keys()].slice(0, -ASKED_MAX)) asked.delete(proof);
  }

  function userWith(uid: number): Promise<User> {
    const present = lookups.get(uid);
    if (present !== undefined) return present;
    const lookup = lookUpUser(uid).finally(() => lookups.delete(uid));
    lookups.set(uid, lookup);
    return lookup;
  }

  function keep(proof: string, owner: Proven): void {
    const own = [...proven].filter(([, { uid }]) => uid === owner.uid).map(([key]) => key);
    const all = [...proven.keys()];
    for (const old of own.slice(0, Math.max(0, own.length + 1 - PROVEN_MAX_EACH)))
      proven.delete(old);
    for (const old of all.slice(0, Math.max(0, all.length + 1 - PROVEN_MAX))) proven.delete(old);
    proven.set(proof, owner);
  }

  return {
    ask() {
      const folder = join(place, `quorate-${randomBytes(16).toString("hex")}`);
      const proof = randomBytes(32).toString("hex");
      asked.set(proof, { folder, atMs: clock.nowMs(), atWallMs: clock.wallMs() });
      forgetOld();
      return { folder, proof };
    },
    async prove(proof) {
      forgetOld();
      const question = asked.get(proof);
      asked.delete(proof);
      if (question === undefined)
        throw refusal("the authentication challenge is unknown or has expired");
      const uid = await ownerOf(place, question);
      // if this fails, the client removes the directory
      await rmdir(question.folder).catch(() => undefined);
      const user = await userWith(uid);
      keep(proof, { uid, user, atMs: clock.nowMs() });
      return user;
    },
    userOf(proof) {
      forgetOld();
      return proven.get(proof)?.user ?? null;
    },
  };
}

/**
 * Returns the uid of the challenge directory's owner. Rejects a directory that was moved, mounted
 * or linked into place instead of being created there.
 */
async function ownerOf(place: string, { folder, atWallMs }: Asked): Promise<number> {
  const [around, found] = await Promise.all([stat(place), lstat(folder).catch(() => null)]);
  if (found === null) {
    throw refusal(`${folder} was not created, or the cluster's services see a different ${place}`);
  }
  const isNew = Math.min(found.ctimeMs, found.birthtimeMs || found.ctimeMs) >= atWallMs - TICK_MS;
  const isAsAsked = found.isDirectory() && (found.mode & 0o777) === FOLDER_MODE;
  if (!isAsAsked || !isNew || found.dev !== around.dev) {
    throw refusal(`${folder} is not a new directory with mode 0700`);
  }
  return found.uid;
}

/**
 * Looks up the name and groups of a uid. A uid without a name, as in a container, gets a
 * placeholder name that matches no ACL.
 */
async function lookUpUser(uid: number): Promise<User> {
  if (uid === 0) return { name: "root", groups: ["root"] };
  const entry = await outputOf("getent", ["passwd", String(uid)]);
  const name = entry.split(":")[0] || `uid ${uid}`;
  const groups = entry === "" ? "" : await outputOf("id", ["-Gnz", "--", name]);
  return { name, groups: groups.split("\0").filter((group) => group !== "") };
}

async function outputOf(command: string, args: readonly string[]): Promise<string> {
  const env = { PATH: "/usr/sbin:/usr/bin:/sbin:/bin", LC_ALL: "C" };
  const { code, stdout } = await runProcess({ command, args, env, timeoutMs: LOOKUP_MS }).result;
  return code === 0 ? stdout.trim() : "";
}

function refusal(message: string): QuorateError {
  return new QuorateError("QUORATE_FORBIDDEN", message);
}
