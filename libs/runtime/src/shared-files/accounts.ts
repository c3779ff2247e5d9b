/** Looks up users and groups through `getent`, which also knows those of LDAP. */
import { spawnSync } from "node:child_process";
import { FileFailure } from "./file-failure.ts";

export interface Account {
  readonly name: string;
  readonly id: number;
  /** The primary group of a user. */
  readonly gid: number;
}

const TIMEOUT_MS = 5_000;
/** An answer serves the files of one burst. */
const KNOWN_MS = 1_000;
const NOT_FOUND = 2;

const known = new Map<string, { readonly line: string; readonly untilMs: number }>();

export function findAccount(kind: "user" | "group", key: string | number): Account | null {
  // The most common account needs no process
  if (key === 0 || key === "root") return { name: "root", id: 0, gid: 0 };
  const line = getent(kind === "user" ? "passwd" : "group", String(key));
  if (line === null) return null;
  const [name = "", , id, gid] = line.split(":");
  return { name, id: Number(id), gid: Number(gid) };
}

export function requireAccount(kind: "user" | "group", key: string | number): Account {
  const account = findAccount(kind, key);
  if (account === null) throw new FileFailure(`there is no ${kind} ${key}`);
  return account;
}

export function groupsOf({ name, gid }: Account): number[] {
  const others = getent("initgroups", name)?.slice(name.length).match(/\d+/g) ?? [];
  return [gid, ...others.map(Number)];
}

function getent(database: string, key: string): string | null {
  const cached = known.get(`${database} ${key}`);
  if (cached !== undefined && performance.now() < cached.untilMs) return cached.line;
  const { status, stdout } = spawnSync("getent", [database, "--", key], {
    encoding: "utf8",
    timeout: TIMEOUT_MS,
  });
  if (status === NOT_FOUND) return null;
  if (status !== 0) throw new FileFailure(`\`getent ${database} ${key}\` has failed`);
  known.set(`${database} ${key}`, { line: stdout.trim(), untilMs: performance.now() + KNOWN_MS });
  return stdout.trim();
}
