/** Collects every secret that a node's configuration names, so that output can be redacted. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { isValidSecretName, parameterSecrets } from "@quorate/core";
import { readBytesSync } from "../files/read-bytes.ts";
import { secretDirectories } from "../files/secret-files.ts";
import { readAgentEnvironment } from "../agents/agent-environment.ts";
import type { QuorateConfig } from "./config-schema.ts";
import { isSecret, namedFiles } from "./referenced-files.ts";

/**
 * A line of a multi-line secret is redacted only if it has at least this many characters. Shorter
 * lines would also match ordinary text.
 */
const LINE_LENGTH_MIN = 16;

/**
 * Returns the node's secrets. Each line of a multi-line key or credentials file is listed as a
 * secret too. Unreadable files are skipped.
 */
export function secretsOfNode(config: QuorateConfig): readonly string[] {
  const files = namedFiles(config, "node").filter((file) => isSecret(file));
  const variables = readAgentEnvironment(config.paths.agentEnvironment);
  const addresses = config.notifier.sinks.flatMap((sink) => ("url" in sink ? [sink.url] : []));
  const found = [
    ...files.flatMap(({ file }) => textOf(file)),
    ...secretDirectories(config.paths.data).flatMap(namedSecretsIn),
    ...parameterSecrets(variables, (name) => ({ isPrivate: /_proxy$/i.test(name) })),
    ...config.notifier.sinks.flatMap(settingSecrets),
    // The path of a webhook URL often contains its token.
    ...addresses.flatMap((url) => /^[a-z]+:\/\/[^/]+\/(.{8,})$/i.exec(url)?.[1] ?? []),
  ];
  return [...new Set(found.flatMap(withLines))].filter((secret) => secret !== "");
}

/** Secrets written into a sink's settings, headers or environment, such as an `apiKey`. */
function settingSecrets(sink: object): readonly string[] {
  return Object.values(sink).flatMap((value: unknown) => {
    if (typeof value !== "object" || value === null) return [];
    const texts = Object.entries(value).filter(([, text]) => typeof text === "string");
    return parameterSecrets(Object.fromEntries(texts), () => ({ isWebhook: true }));
  });
}

/** An agent, or its service, may have written the value of a `secret:NAME` to the journal. */
function namedSecretsIn(directory: string): readonly string[] {
  try {
    const texts = readdirSync(directory)
      .filter(isValidSecretName)
      .flatMap((name) => textOf(join(directory, name)));
    return texts.map((text) => text.split(/\r?\n/)[0]!);
  } catch {
    return [];
  }
}

function textOf(file: string): readonly string[] {
  try {
    return [readBytesSync(file).toString().trim()];
  } catch {
    return [];
  }
}

function withLines(secret: string): readonly string[] {
  const lines = secret.split(/\r?\n/).map((line) => line.trim());
  if (lines.length === 1) return [secret];
  const isContent = (line: string): boolean =>
    line.length >= LINE_LENGTH_MIN && !line.startsWith("-----");
  return lines.filter(isContent);
}
