/**
 * Finds the line of pg_hba.conf that would decide on a login. Source: PostgreSQL's manual, "The
 * pg_hba.conf File". A login could show only the rules that are loaded, not those of the file.
 */
import type { NodeName } from "@quorate/core";
import { addressKey, isInNetwork } from "../preflight/network.ts";
import type { AccessRule } from "./copy-facts.ts";

export interface Login {
  readonly user: string;
  /** Null for physical replication. */
  readonly database: string | null;
  /** Null for a socket. */
  readonly address: string | null;
  readonly isEncrypted: boolean;
  /** The nodes that the login does not come from. */
  readonly otherNodes: readonly NodeName[];
}

/** `maybe`: it depends on something that is not known here, such as DNS or a role's groups. */
type Match = "yes" | "no" | "maybe";

const PASSWORD_METHODS = new Set(["scram-sha-256", "md5", "password"]);

/**
 * Returns the lines that could decide, which end with the first one that certainly matches. A
 * rejection counts only if it is certain.
 */
export function decidingRules(rules: readonly AccessRule[], login: Login): readonly AccessRule[] {
  const found: AccessRule[] = [];
  for (const rule of rules) {
    const parts = [
      matchType(rule, login),
      matchAddress(rule, login),
      anyOf(rule.databases.map((name) => matchDatabase(name, login))),
      anyOf(rule.users.map((name) => matchUser(name, login))),
    ];
    if (parts.includes("no")) continue;
    if (!parts.includes("maybe")) return [...found, rule];
    if (rule.method !== "reject") found.push(rule);
  }
  return found;
}

export function needsPassword({ method }: AccessRule): boolean {
  return PASSWORD_METHODS.has(method);
}

function matchType({ type }: AccessRule, { address, isEncrypted }: Login): Match {
  if (type === "local" || address === null) return matchOf(type === "local" && address === null);
  if (type === "hostssl" || type === "hostnossl")
    return matchOf(isEncrypted === (type === "hostssl"));
  return type === "host" ? "yes" : "maybe";
}

function matchAddress({ address, netmask }: AccessRule, login: Login): Match {
  if (address === null || address === "all" || login.address === null) return "yes";
  if (netmask === null) {
    const host = shortName(address);
    if (host === "localhost") return /^(?:127\.|::1$)/.test(login.address) ? "yes" : "no";
    return login.otherNodes.some((node) => shortName(node) === host) ? "no" : "maybe";
  }
  const mask = /^(1*)0*$/.exec(addressKey(netmask) ?? "?");
  if (mask === null) return "maybe";
  return matchOf(isInNetwork(login.address, { address, prefix: mask[1]!.length }));
}

function matchDatabase(name: string, { database, user }: Login): Match {
  if (database === null) return matchOf(name === "replication");
  if (name === "sameuser") return matchOf(database === user);
  if (name === "samerole" || name === "samegroup" || name.startsWith("/")) return "maybe";
  return matchOf(name === "all" || name === database);
}

function matchUser(name: string, { user }: Login): Match {
  return /^[+/]/.test(name) ? "maybe" : matchOf(name === "all" || name === user);
}

function anyOf(matches: readonly Match[]): Match {
  return (["yes", "maybe"] as const).find((one) => matches.includes(one)) ?? "no";
}

function matchOf(isMatch: boolean): Match {
  return isMatch ? "yes" : "no";
}

function shortName(host: string): string {
  return host.toLowerCase().split(".")[0]!;
}
