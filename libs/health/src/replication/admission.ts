/** Says why a PostgreSQL server would not admit its agent, or as the primary its standbys. */
import type { NodeName } from "@quorate/core";
import { addressKey, isInNetwork, isSameAddress } from "../preflight/network.ts";
import { type Login, decidingRules, needsPassword } from "./access-rules.ts";
import type { AccessRule, ServerFacts, StandbyLogin } from "./copy-facts.ts";

export interface Server extends ServerFacts {
  readonly node: NodeName;
  readonly isPrimary: boolean;
}

const WILDCARDS = new Set(["*", "0.0.0.0", "::"]);

/** `nodes` has every node with a copy, including those that report no facts. */
export function admissionFault(
  own: Server,
  servers: readonly Server[],
  nodes: readonly NodeName[],
): string | null {
  const faults = servers
    .filter((one) => one !== own)
    .map((standby) => standbyFault(own, standby, { servers, nodes }));
  return (
    [agentFault(own), ...faults, confirmationFault(own, servers, nodes)].find(
      (fault) => fault !== null,
    ) ?? null
  );
}

function agentFault(own: Server): string | null {
  if (own.accessRules === null) return null;
  const attempts = [false, ...(own.hasSsl ? [true] : [])].map((isEncrypted) => {
    return { ...own.agent, database: "postgres", isEncrypted, otherNodes: [] };
  });
  const refusal = refusalOf(own, attempts, () => true);
  return refusal && `${refusal} the agent's login as ${own.agent.user}`;
}

function standbyFault(
  own: Server,
  standby: Server,
  { servers, nodes }: { readonly servers: readonly Server[]; readonly nodes: readonly NodeName[] },
): string | null {
  const { login, node } = standby;
  if (login === null) return null;
  const primary = servers.find(({ isPrimary }) => isPrimary);
  // If the primary does not listen there either, a proxy forwards the connections
  if (primary !== undefined && listensFor(primary, login) && !listensFor(own, login))
    return `its listen_addresses lacks ${login.hosts.join(", ")}, to which ${node} connects`;
  if (!own.hasSsl && requiresSsl(login)) return `it has ssl=off, but ${node} requires SSL`;
  if (own.hasSsl && own.certificate?.state === "expired" && login.sslMode.startsWith("verify"))
    return `${node} would reject its expired certificate ${own.certificate.path}`;
  if (own.accessRules === null) return null;

  const connected = primary?.standbys.find(({ name }) => name === node);
  const user = connected?.user ?? login.user;
  const addresses = connected === undefined ? likelyAddresses(login) : [connected.address];
  const otherNodes = nodes.filter((one) => one !== node);
  const attempts = addresses.flatMap((address) =>
    encryptions(own, login).map((isEncrypted) => {
      return { user, database: null, address, isEncrypted, otherNodes };
    }),
  );
  // A standby that the primary asks for a password has one, even if it is not found here
  const hasPassword = (attempt: Login): boolean => {
    const rules = decidingRules(primary?.accessRules ?? [], attempt);
    return login.hasPassword || rules.length === 0 || rules.some(needsPassword);
  };
  const refusal = refusalOf(own, attempts, hasPassword);
  const from = addresses.length === 1 && addresses[0] !== null ? ` (${addresses[0]})` : "";
  return refusal && `${refusal} replication as ${user} from ${node}${from}`;
}

/** Returns the beginning of a sentence, or null if any of the attempts could succeed. */
function refusalOf(
  { accessFile, accessRules, rolesWithPassword }: Server,
  attempts: readonly Login[],
  hasPassword: (attempt: Login) => boolean,
): string | null {
  const refusalBy = (rule: AccessRule, attempt: Login): string | null => {
    if (rule.method === "reject") return `${accessFile} line ${rule.line} rejects`;
    const isAnswered = rolesWithPassword.includes(attempt.user) && hasPassword(attempt);
    return needsPassword(rule) && !isAnswered
      ? `${accessFile} line ${rule.line} needs a password that is not set for`
      : null;
  };
  const refusals = attempts.flatMap((attempt) => {
    const rules = decidingRules(accessRules ?? [], attempt);
    if (rules.length === 0) return [`${accessFile} has no line for`];
    return rules.map((rule) => refusalBy(rule, attempt)).toReversed();
  });
  return refusals.includes(null) ? null : (refusals[0] ?? null);
}

function confirmationFault(
  own: Server,
  servers: readonly Server[],
  nodes: readonly NodeName[],
): string | null {
  const names = own.synchronousNames;
  // A primary without its standbys has the condition commits-blocked
  if (own.isPrimary || names.length === 0 || names.includes("*")) return null;
  const connected = servers.flatMap(({ standbys }) => standbys.map(({ name }) => name));
  const others = [...nodes, ...connected].filter((name) => name !== own.node);
  return others.length === 0 || others.some((name) => names.includes(name.toLowerCase()))
    ? null
    : "its synchronous_standby_names has none of the other servers";
}

/**
 * Returns the source addresses that a server could use if it is no standby now. The floating
 * address is none, because it would be on the primary.
 */
function likelyAddresses({ hosts, networks }: StandbyLogin): readonly (string | null)[] {
  if (hosts.every(isSocket)) return [null];
  const own = networks
    .map((text) => ({ address: text.split("/")[0]!, prefix: Number(text.split("/")[1]) }))
    .filter(({ address }) => !hosts.some((host) => isSameAddress(host, address)));
  const direct = own.filter((network) => hosts.some((host) => isInNetwork(host, network)));
  return (direct.length > 0 ? direct : own).map(({ address }) => address);
}

function listensFor({ listenAddresses }: Server, { hosts }: StandbyLogin): boolean {
  const isName = (text: string): boolean => text !== "localhost" && addressKey(text) === null;
  const isLoopback = (text: string): boolean => /^(?:localhost$|127\.|::1$)/.test(text);
  const reaches = (host: string, address: string): boolean =>
    WILDCARDS.has(address) ||
    isName(address) ||
    isSameAddress(host, address) ||
    (isLoopback(address) ? isLoopback(host) : isName(host));
  return hosts.some((host) => isSocket(host) || listenAddresses.some((one) => reaches(host, one)));
}

/** With `prefer` or `allow`, libpq tries the other way after a refusal. */
function encryptions({ hasSsl }: Server, login: StandbyLogin): readonly boolean[] {
  if (requiresSsl(login)) return [true];
  return hasSsl && login.sslMode !== "disable" ? [true, false] : [false];
}

function requiresSsl({ sslMode, hosts }: StandbyLogin): boolean {
  return /^(?:require|verify)/.test(sslMode) && !hosts.every(isSocket);
}

function isSocket(host: string): boolean {
  return host === "" || /^[/@]/.test(host);
}
