/**
 * Reads the variables that all agents get, such as a proxy or the locale. Resource and fence agents
 * inherit nothing from our services. The file has the format of systemd's `EnvironmentFile`
 * (systemd.exec(5)), and is reread for each run.
 */
import { type Variables, parseEnvironment } from "@quorate/core";
import { readBytesSync } from "../files/read-bytes.ts";

const BYTES_MAX = 65_536;

/** Returns no variables if the file is missing, unreadable or too large. */
export function readAgentEnvironment(file: string): Variables {
  try {
    return parseEnvironment(readBytesSync(file, BYTES_MAX).toString());
  } catch {
    return {};
  }
}

/**
 * Merges the variables that the cluster sets (`own`) with the user's variables (`given`). `own`
 * takes precedence, except that its LC_ALL is dropped if the user configured a locale.
 */
export function withAgentEnvironment(own: Variables, given: Variables): Record<string, string> {
  const { LC_ALL, ...rest } = own;
  const hasLanguage = Object.keys(given).some((name) => name === "LANG" || name.startsWith("LC_"));
  return { ...given, ...rest, ...(hasLanguage || LC_ALL === undefined ? {} : { LC_ALL }) };
}
