import { QuorateError } from "@quorate/core";

/**
 * Splits "host:port" or "[ipv6]:port". A link-local IPv6 address has a zone, as in
 * "[fe80::1%eth0]:7694".
 * @throws QuorateError QUORATE_CONFIG_INVALID if the text has neither form.
 */
export function parseHostPort(text: string): { readonly host: string; readonly port: number } {
  const match = /^(?:\[([0-9a-fA-F:.]+(?:%[\w.-]+)?)\]|([^:\s]+)):(\d{1,5})$/.exec(text);
  const port = Number(match?.[3]);
  if (match === null || port > 65_535)
    throw new QuorateError("QUORATE_CONFIG_INVALID", `expected host:port, got "${text}"`);
  return { host: match[1] ?? match[2] ?? "", port };
}

/** True if the host is `localhost` or a loopback address. */
export function isLoopback(host: string): boolean {
  return host === "localhost" || host === "::1" || /^127(?:\.\d{1,3}){3}$/.test(host);
}
