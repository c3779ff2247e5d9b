/** Users of this machine, as `/etc/passwd` has them: those of packages always stand there. */
import { readFile } from "node:fs/promises";

export interface SystemUser {
  readonly name: string;
  readonly uid: number;
  readonly gid: number;
}

/** Null: there is none, or this service may not act for another user anyway. */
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
