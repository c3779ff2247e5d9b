/** Every secret that the configuration of a node names, so that none of them leaves it. */
import { readFileSync } from "node:fs";
import { parameterSecrets } from "@quorate/core";
import { readAgentEnvironment } from "../process/agent-environment.ts";
import type { QuorateConfig } from "./config-schema.ts";
import { isSecret, namedFiles } from "./named-files.ts";

/** Shorter ones stand in many words. */
const LINE_LENGTH_MIN = 16;

/**
 * Of keys and credentials of several lines each line counts too. What cannot be read is left out.
 */
export function secretsOfNode(config: QuorateConfig): readonly string[] {
  const files = namedFiles(config, "node").filter((file) => isSecret(file));
  const variables = readAgentEnvironment(config.paths.agentEnvironment);
  const addresses = config.notifier.sinks.flatMap((sink) => ("url" in sink ? [sink.url] : []));
  const found = [
    ...files.flatMap(({ file }) => textOf(file)),
    ...parameterSecrets(variables, (name) => ({ isPrivate: /_proxy$/i.test(name) })),
    ...config.notifier.sinks.flatMap(settingSecrets),
    // Whoever knows such an address may write there: it has its token in the path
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

function textOf(file: string): readonly string[] {
  try {
    return [readFileSync(file, "utf8").trim()];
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
