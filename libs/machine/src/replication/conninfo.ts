/** Parses a libpq connection string or URI. Source: PostgreSQL's manual, "Connection Strings". */
import type { Parameters } from "./client-program.ts";

const PAIR = /\s*(\w+)\s*=\s*(?:'((?:\\.|[^\\'])*)'|((?:\\.|[^\\\s])*))/gsy;
const URI = /^postgres(?:ql)?:\/\/(?:([^:@/]*)(?::([^@/]*))?@)?([^/?]*)[^?]*(?:\?(.*))?$/s;

/** The result may have a password. Ignores everything after a syntax error. */
export function parseConninfo(text: string): Parameters {
  const uri = URI.exec(text);
  if (uri === null) {
    return Object.fromEntries(
      Array.from(text.matchAll(PAIR), ([, key, quoted, bare]) => [
        key,
        (quoted ?? bare!).replaceAll(/\\(.)/gs, "$1"),
      ]),
    );
  }
  const [, user = "", password = "", servers = "", query = ""] = uri;
  const hosts = servers.split(",").map((one) => one.replace(/:\d*$/, "").replace(/^\[|\]$/g, ""));
  const pairs = [
    ["user", user],
    ["password", password],
    ["host", hosts.join()],
    ...query.split("&").map((pair) => pair.split("=")),
  ];
  return Object.fromEntries(
    pairs.flatMap(([key, value]) => (value ? [[key, decoded(value)]] : [])),
  );
}

function decoded(text: string): string {
  const bytes = Buffer.from(text)
    .toString("latin1")
    .replaceAll(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCodePoint(parseInt(hex, 16)));
  return Buffer.from(bytes, "latin1").toString();
}
