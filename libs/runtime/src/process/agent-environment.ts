/**
 * Variables that all agents get, such as a proxy or the language: agents of resources and fence
 * agents inherit nothing from our services. The file is written as systemd reads an
 * `EnvironmentFile` (systemd.exec(5)), and read again for each run.
 */
import { readFileSync, statSync } from "node:fs";
import { type Variables, parseEnvironment } from "@quorate/core";

const BYTES_MAX = 65_536;

/** Without the file there are none. */
export function readAgentEnvironment(file: string): Variables {
  try {
    return statSync(file).size > BYTES_MAX ? {} : parseEnvironment(readFileSync(file, "utf8"));
  } catch {
    return {};
  }
}

/**
 * What the cluster itself says wins, but for the language: LC_ALL would hide all other words for
 * it.
 */
export function withAgentEnvironment(own: Variables, given: Variables): Record<string, string> {
  const { LC_ALL, ...rest } = own;
  const hasLanguage = Object.keys(given).some((name) => name === "LANG" || name.startsWith("LC_"));
  return { ...given, ...rest, ...(hasLanguage || LC_ALL === undefined ? {} : { LC_ALL }) };
}
