/** Parses Heartbeat 2's authkeys file, where `auth NUMBER` selects a `NUMBER METHOD KEY` line. */
import { type Issue, type Result, err, ok } from "@quorate/core";
import { COMMENT_LINES } from "./config-lines.ts";
import { lineIssue } from "./imported-cluster-model.ts";

export interface AuthKey {
  readonly method: string;
  /** Empty for the `crc` method, which has no key. */
  readonly key: string;
}

const METHODS = ["crc", "md5", "sha1"];

/**
 * Parses an authkeys file and returns the key that its `auth` line selects. Error messages never
 * include a key.
 */
export function readAuthkeys(text: string): Result<AuthKey, readonly Issue[]> {
  const issues: Issue[] = [];
  const keys = new Map<number, AuthKey>();
  let chosen: { readonly number: number; readonly line: number } | null = null;
  // Strip only whole-line comments, because a key may contain #
  for (const { line, text: entry } of COMMENT_LINES.valuesOf(text)) {
    const report = (path: string, message: string): void =>
      void issues.push(lineIssue(line, path, message));
    const [first = "", method = "", key = ""] = entry.split(/\s+/);
    if (first.toLowerCase() === "auth") {
      if (/^\d+$/.test(method)) chosen = { number: Number(method), line };
      else report("auth", "expected the number of a key, for example: auth 1");
    } else if (!/^\d+$/.test(first)) {
      report("", "expected `auth NUMBER` or `NUMBER METHOD KEY`, for example: 1 sha1 KEY");
    } else if (!METHODS.includes(method.toLowerCase())) {
      report(`key ${first}`, `expected one of the methods ${METHODS.join(", ")} after the number`);
    } else if (key === "" && method.toLowerCase() !== "crc") {
      report(`key ${first}`, `${method} needs a key after it`);
    } else {
      const isKeyless = method.toLowerCase() === "crc";
      keys.set(Number(first), { method: method.toLowerCase(), key: isKeyless ? "" : key });
    }
  }
  if (issues.length > 0) return err(issues);
  if (chosen === null) return err([lineIssue(1, "", "the `auth NUMBER` line is missing")]);
  const { number, line } = chosen;
  const key = keys.get(number);
  if (key !== undefined) return ok(key);
  return err([lineIssue(line, "auth", `there is no key with the number ${number}`)]);
}
