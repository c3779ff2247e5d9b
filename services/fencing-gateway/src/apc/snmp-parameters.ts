/**
 * Parses the parameters of an SNMP fence device. Names and defaults follow the meta-data of
 * `fence_apc_snmp` (including `ipport`, formerly `udpport`), so that configurations for that agent
 * work unchanged. Quorate adds the parameters `snmp_timeout` and `snmp_retries`, which apply to
 * each packet.
 */
import { type Result, err, ok } from "@quorate/core";
import { FACTORY_COMMUNITY, snmpVersionOf } from "@quorate/fencing-gateway";
import { md5Refusal } from "@quorate/runtime";
import { parseFractionalTimeMs } from "@quorate/cib";

const AUTH_PROTOCOLS = ["md5", "sha", "sha224", "sha256", "sha384", "sha512"] as const;
const PRIV_PROTOCOLS = ["aes", "aes256b", "aes256r"] as const;
export type AuthProtocol = (typeof AUTH_PROTOCOLS)[number];
export type PrivProtocol = (typeof PRIV_PROTOCOLS)[number];

export type SnmpCredentials =
  | { readonly version: 1 | 2; readonly community: string }
  | {
      readonly version: 3;
      readonly user: string;
      readonly auth: { readonly protocol: AuthProtocol; readonly key: string } | null;
      readonly priv: { readonly protocol: PrivProtocol; readonly key: string } | null;
    };

export interface SnmpTarget {
  readonly host: string;
  readonly port: number;
  readonly credentials: SnmpCredentials;
  /** How long to wait for the answer to one packet. */
  readonly packetTimeoutMs: number;
  /** Maximum number of times that an unanswered packet is resent. */
  readonly retries: number;
}

type Parameters = Readonly<Record<string, string>>;

const PORT = 161;
const PACKET_TIMEOUT_MS = 500;
const RETRIES = 3;
const RETRIES_MAX = 20;
/** The minimum pass phrase length required by RFC 3414. */
const PASSPHRASE_MIN = 8;

/** On failure, the error lists all invalid parameters but none of their values. */
export function readSnmpTarget(parameters: Parameters): Result<SnmpTarget, string> {
  const problems: string[] = [];
  const host = first(parameters, "ip", "ipaddr") ?? "";
  if (host === "") problems.push("ip is missing");
  const port = wholeNumber(parameters, "udpport", first(parameters, "ipport") ?? String(PORT));
  if (port === null || port < 1 || port > 65_535) problems.push("udpport is not a valid port");
  const retries = wholeNumber(parameters, "snmp_retries", String(RETRIES));
  if (retries === null || retries > RETRIES_MAX)
    problems.push(`snmp_retries must be a number from 0 to ${RETRIES_MAX}`);
  const packetTimeoutMs =
    parameters["snmp_timeout"] === undefined
      ? PACKET_TIMEOUT_MS
      : parseFractionalTimeMs(parameters["snmp_timeout"]);
  if (packetTimeoutMs === null || packetTimeoutMs < 1)
    problems.push("snmp_timeout is not a valid duration");
  const credentials = readCredentials(parameters, problems);
  if (
    problems.length > 0 ||
    port === null ||
    retries === null ||
    packetTimeoutMs === null ||
    credentials === null
  )
    return err(problems.join("; "));
  return ok({ host, port, credentials, packetTimeoutMs, retries });
}

function readCredentials(parameters: Parameters, problems: string[]): SnmpCredentials | null {
  const user = first(parameters, "username", "login");
  const level = parameters["snmp_sec_level"]?.toLowerCase();
  const version = snmpVersionOf(parameters);
  const community = parameters["community"] ?? FACTORY_COMMUNITY;
  if (version === "1") return { version: 1, community };
  if (version === "2c") return { version: 2, community };
  if (version !== "3") {
    problems.push("snmp_version must be one of 1, 2c, 3");
    return null;
  }
  if (user === undefined) {
    problems.push("username is missing");
    return null;
  }
  return readUser({ user, level, parameters, problems });
}

function readUser(given: {
  readonly user: string;
  readonly level: string | undefined;
  readonly parameters: Parameters;
  readonly problems: string[];
}): SnmpCredentials {
  const { user, parameters, problems } = given;
  const password = first(parameters, "password", "passwd") ?? "";
  const privPassword = parameters["snmp_priv_passwd"] ?? "";
  const level =
    given.level ??
    (privPassword === "" ? (password === "" ? "noauthnopriv" : "authnopriv") : "authpriv");
  if (!["noauthnopriv", "authnopriv", "authpriv"].includes(level))
    problems.push("snmp_sec_level must be one of noAuthNoPriv, authNoPriv, authPriv");
  const authProtocol = readAuthProtocol(parameters["snmp_auth_prot"] ?? "MD5");
  const privProtocol = readPrivProtocol(parameters["snmp_priv_prot"] ?? "AES");
  const hasAuth = level !== "noauthnopriv";
  const hasPriv = level === "authpriv";
  if (hasAuth && authProtocol === null)
    problems.push("snmp_auth_prot must be one of MD5, SHA, SHA224, SHA256, SHA384, SHA512");
  const refusal = hasAuth && authProtocol === "md5" ? md5Refusal() : null;
  if (refusal !== null) problems.push(`${refusal}: set snmp_auth_prot=SHA, also on the device`);
  if (hasAuth && password.length < PASSPHRASE_MIN)
    problems.push(`password is shorter than ${PASSPHRASE_MIN} characters`);
  if (hasPriv && privProtocol === null)
    problems.push(
      "snmp_priv_prot must be one of AES, AES256, AES256C " +
        "(OpenSSL no longer offers DES; use fence_apc_snmp for that)",
    );
  if (hasPriv && privPassword.length < PASSPHRASE_MIN)
    problems.push(`snmp_priv_passwd is shorter than ${PASSPHRASE_MIN} characters`);
  return {
    version: 3,
    user,
    auth: hasAuth && authProtocol !== null ? { protocol: authProtocol, key: password } : null,
    priv: hasPriv && privProtocol !== null ? { protocol: privProtocol, key: privPassword } : null,
  };
}

/** Accepts the common spellings `SHA-256`, `sha256` and `SHA2-256`. */
function readAuthProtocol(text: string): AuthProtocol | null {
  const name = text
    .toLowerCase()
    .replace(/^sha1$/, "sha")
    .replace(/^sha2?-?(\d{3})$/, "sha$1");
  return AUTH_PROTOCOLS.find((protocol) => protocol === name) ?? null;
}

function readPrivProtocol(text: string): PrivProtocol | null {
  const names: Readonly<Record<string, PrivProtocol>> = {
    aes: "aes",
    aes128: "aes",
    aes256: "aes256b",
    aes256c: "aes256r",
  };
  return names[text.toLowerCase().replaceAll("-", "")] ?? null;
}

function first(parameters: Parameters, ...names: readonly string[]): string | undefined {
  const name = names.find((one) => parameters[one] !== undefined);
  return name === undefined ? undefined : parameters[name];
}

function wholeNumber(parameters: Parameters, name: string, otherwise: string): number | null {
  const text = parameters[name] ?? otherwise;
  return /^\d{1,6}$/.test(text) ? Number(text) : null;
}
