/** console.json, which `quorate console enable` writes beside quorate.yaml. */
import { dirname, join } from "node:path";
import { PLAIN_TEXT, QuorateError, isConsoleUrl, reasonOf } from "@quorate/core";
import { isLoopback, parseHostPort } from "@quorate/setup";
import { z } from "zod";
import { badInputText, isBadInput } from "../files/bad-input.ts";
import { decodeText } from "../files/decode-text.ts";
import { readBytes } from "../files/read-bytes.ts";

export interface ConsoleSettings {
  /** `HOST:PORT`. The host `*` means all addresses. */
  readonly listen: string;
  /** The address at which browsers reach this node's console, with any path prefix. */
  readonly url: string;
  /** Further names and addresses for the cluster's certificate, such as a floating address. */
  readonly names: readonly string[];
  /** The cluster's certificate, plain HTTP for a local proxy, or the site's own PEM files. */
  readonly tls: "cluster" | "off" | { readonly certificate: string; readonly key: string };
}

export const CONSOLE_PORT = 7_422;

export function consoleSettingsFile(configFile: string): string {
  return join(dirname(configFile), "console.json");
}

/** @throws QuorateError QUORATE_CONFIG_INVALID */
export async function readConsoleSettings(file: string): Promise<ConsoleSettings> {
  try {
    return checkConsoleSettings(JSON.parse(decodeText(await readBytes(file), PLAIN_TEXT)));
  } catch (error) {
    if (isBadInput(error))
      throw new QuorateError("QUORATE_CONFIG_INVALID", badInputText(file, error));
    const message = `${file}: ${reasonOf(error)}. Run \`quorate console enable\` to write the file`;
    throw new QuorateError("QUORATE_CONFIG_INVALID", message);
  }
}

/** @throws QuorateError QUORATE_CONFIG_INVALID */
export function checkConsoleSettings(value: unknown): ConsoleSettings {
  const files = z.strictObject({ certificate: z.string(), key: z.string() });
  const schema = z.strictObject({
    listen: z.string(),
    url: z.string().refine(isConsoleUrl, "expected a URL such as https://ha.example.org/quorate/"),
    names: z.array(z.string().regex(/^[\w.:-]+$/, "expected a host name or an IP address")),
    tls: z.union([z.enum(["cluster", "off"]), files], 'expected "cluster", "off" or two files'),
  });
  const { data: settings, error } = schema.safeParse(value);
  if (settings === undefined) {
    const problems = error.issues.map(({ path, message }) => [...path, message].join(": "));
    throw new QuorateError("QUORATE_CONFIG_INVALID", problems.join("; "));
  }
  const { host } = parseHostPort(settings.listen);
  if (settings.tls !== "off" || isLoopback(host)) return settings;
  const message = `without TLS the console listens only on a loopback address, not on ${host}`;
  throw new QuorateError("QUORATE_CONFIG_INVALID", message);
}
