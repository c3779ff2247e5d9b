/** Looks up users in `/etc/passwd`, which always lists the users created by packages. */
import { readFile } from "node:fs/promises";

export interface SystemUser {
  readonly name: string;
  readonly uid: number;
  readonly gid: number;
}

/**
 * Returns null if the user does not exist, or if the notifier is not root and so cannot switch
 * users.
 */
export async function findSystemUser(
  name: string,
  file = "/etc/passwd",
): Promise<SystemUser | null> {
  if (process.getuid?.() !== 0) return null;
  const lines = (await readFile(file, "utf8").catch(() => "")).split("\n");
  const [, , uid, gid] = lines.map((line) => line.split(":")).find(([user]) => user === name) ?? [];
  return uid === undefined || gid === undefined
    ? null
    : { name, uid: Number(uid), gid: Number(gid) };
}
