/** Reads the parameters of a `redfish` device, which are those of `fence_redfish` and a pin. */
import { isIPv6 } from "node:net";
import { type Result, err, ok } from "@quorate/core";
import {
  type DeviceRun,
  agentArguments,
  describeDevice,
  readDeviceOptions,
} from "@quorate/fencing-gateway";
import { parseFractionalTimeMs } from "@quorate/cib";

/** How the BMC's certificate is checked. */
export type Trust =
  /** SHA-256 fingerprints in upper case, without colons. */
  | { readonly kind: "pinned"; readonly fingerprints: readonly string[] }
  | { readonly kind: "authorities" }
  | { readonly kind: "unchecked" };

export interface Endpoint {
  /** `https://HOST:PORT`, as `URL.origin` spells it. */
  readonly origin: string;
  readonly trust: Trust;
}

export interface RedfishTarget extends Endpoint {
  readonly username: string;
  readonly password: string;
  readonly rootPath: string;
  /** Null if the service must have exactly one system. */
  readonly systemPath: string | null;
}

export interface RedfishParameters {
  readonly target: RedfishTarget;
  /** A program that prints the password, and overrides `target.password`. */
  readonly passwordScript: string | null;
  /** The pause before a power-off. */
  readonly delayMs: number;
  /** The pause after a power command, before the status is read. */
  readonly powerWaitMs: number;
}

const ROOT_PATH = "/redfish/v1";
const ADDRESS = /^([\w.-]+|\[[\da-f:.]+\])(?::(\d+))?$/i;
const PATH = /^\/(?!\/)[\w.~%:@+=,/-]*$/;
const FINGERPRINT = /^[\dA-F]{64}$/;
const TRUE = /^(?:1|y|yes|on|true)$/i;
const FALSE = /^(?:0|n|no|off|false)$/i;
const PAUSE_MS_MAX = 3_600_000;

/** Reports all problems at once. No message quotes a value, which could hold a password. */
export function readRedfishParameters(run: DeviceRun): Result<RedfishParameters, string> {
  const given = Object.entries(agentArguments(run));
  const problems: string[] = [];
  const invalid = (problem: string): null => {
    problems.push(problem);
    return null;
  };
  /** Reads a parameter under any of its names, which may have hyphens instead of underscores. */
  const read = (...names: readonly string[]): string | null => {
    const found = given.filter(([key, value]) => names.includes(key.replaceAll("-", "_")) && value);
    if (new Set(found.map(([, value]) => value)).size > 1)
      problems.push(`${found.map(([key]) => key).join(" and ")} differ: remove one of them`);
    return found[0]?.[1] ?? null;
  };
  const path = (name: string, example: string): string | null => {
    const value = read(name);
    if (value === null || PATH.test(value)) return value;
    return invalid(`${name} must be a path, such as ${example}`);
  };
  const pauseMs = (name: string): number | null => {
    const value = parseFractionalTimeMs(read(name) ?? "0");
    if (value !== null && value <= PAUSE_MS_MAX) return value;
    return invalid(`${name} must be a number of seconds, up to ${PAUSE_MS_MAX / 1_000}`);
  };

  const origin = readOrigin(addressOf(run, read("ip", "ipaddr")), read("ipport") ?? "443");
  const trust = readTrust(read("ssl_fingerprint"), read("ssl_insecure") ?? "false");
  if (!origin.ok) problems.push(origin.error);
  if (!trust.ok) problems.push(trust.error);
  const passwordScript = read("password_script", "passwd_script");
  const password = read("password", "passwd");
  if (password === null && passwordScript === null) problems.push("password is missing");
  const username = read("username", "login") ?? invalid("username is missing");
  const rootPath = path("redfish_uri", ROOT_PATH) ?? ROOT_PATH;
  const systemPath = path("systems_uri", `${ROOT_PATH}/Systems/1`);
  const pauses = { delayMs: pauseMs("delay") ?? 0, powerWaitMs: pauseMs("power_wait") ?? 0 };
  if (!origin.ok || !trust.ok || username === null || problems.length > 0)
    return err(problems.join("; "));
  const endpoint = { origin: origin.value, trust: trust.value };
  const target = { ...endpoint, username, password: password ?? "", rootPath, systemPath };
  return ok({ target, passwordScript, ...pauses });
}

/**
 * With `port_as_ip`, a node's plug is the address of its BMC. A monitor names no node, so without a
 * fixed plug or an `ip` it checks the first BMC of the host map.
 */
function addressOf({ device, plug }: DeviceRun, ip: string | null): string | null {
  if (describeDevice(device).addressing !== "plug") return ip;
  const { hostArgument, hostMap } = readDeviceOptions(device);
  return plug ?? hostArgument.fixedPlug ?? ip ?? hostMap.values().next().value ?? null;
}

/** As with `fence_redfish`, a port in the address overrides `ipport`. */
function readOrigin(address: string | null, ipport: string): Result<string, string> {
  if (address === null) return err("ip is missing");
  const [, host, port = ipport] = ADDRESS.exec(isIPv6(address) ? `[${address}]` : address) ?? [];
  if (!/^\d+$/.test(port) || Number(port) < 1 || Number(port) > 65_535)
    return err("ipport is not a valid port");
  const url = host === undefined ? null : URL.parse(`https://${host}:${port}`);
  return url === null ? err("ip must be a host name or an IP address") : ok(url.origin);
}

/** A pin is checked even with `ssl_insecure`. */
function readTrust(pins: string | null, insecure: string): Result<Trust, string> {
  if (!TRUE.test(insecure) && !FALSE.test(insecure))
    return err("ssl_insecure must be true or false");
  if (pins === null) return ok({ kind: TRUE.test(insecure) ? "unchecked" : "authorities" });
  const fingerprints = pins.split(",").map((pin) => pin.trim().replaceAll(":", "").toUpperCase());
  if (fingerprints.every((one) => FINGERPRINT.test(one)))
    return ok({ kind: "pinned", fingerprints });
  return err(
    "ssl_fingerprint must be the certificate's SHA-256 fingerprint: 64 hexadecimal digits, as " +
      "`openssl x509 -noout -fingerprint -sha256` prints them",
  );
}
