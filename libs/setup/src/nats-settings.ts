/** Settings that administrators add to a nats-server.conf that Quorate writes. */

/**
 * They decide who is let in, and whom the server finds. A second one replaces the first as a whole.
 */
const OWN: ReadonlySet<string> = new Set([
  "accounts",
  "authorization",
  "cluster",
  "host",
  "jetstream",
  "listen",
  "net",
  "no_auth_user",
  "operator",
  "port",
  "resolver",
  "server_name",
  "tls",
]);
const STRING = /"(?:\\.|[^"\\])*"|'[^']*'/g;
const COMMENT = /(?:#|\/\/).*/g;
const INNERMOST = /\{[^{}]*\}|\[[^[\]]*\]/g;

/** Those at the top of the text that are Quorate's to set, in the order of the text. */
export function ownNatsSettings(text: string): readonly string[] {
  let top = text.replaceAll(STRING, "x").replaceAll(COMMENT, "");
  for (let before = ""; before !== top;) {
    before = top;
    top = top.replaceAll(INNERMOST, " ");
  }
  const keys = top.split(/[\n;,]/).map((line) => /^\s*(\w+)/.exec(line)?.[1]?.toLowerCase() ?? "");
  return [...new Set(keys)].filter((key) => OWN.has(key));
}
