/** Parses a YAML file with one recipient, a list of recipients, or a node's whole configuration. */
import { type SinkConfig, checkSharedSettings, sinkFlawText, sinkSchema } from "@quorate/setup";
import { parseConfigText } from "./config-source.ts";
import { normalize } from "./lenient-parsing.ts";
import { withPlainSpaces } from "./yaml-whitespace.ts";

export interface RecipientFile {
  readonly sinks: readonly SinkConfig[];
  /** Each as `FILE:LINE: KEY: message`. */
  readonly errors: readonly string[];
  /** Why sinks of a whole configuration, which are valid there, cannot become cluster-wide. */
  readonly skipped: readonly string[];
}

export function parseRecipientFile(name: string, text: string): RecipientFile {
  const source = parseConfigText(withPlainSpaces(text)?.text ?? text);
  const { value, problems } = source;
  const [sinks, skipped]: [SinkConfig[], string[]] = [[], []];
  const errors = problems.map(({ line, message }) => `${name}:${line}: ${message}`);
  if (errors.length > 0) return { sinks, errors, skipped };
  for (const { at, entry } of entriesOf(value)) {
    const settings = normalize(sinkSchema, entry);
    const checked = checkSharedSettings(settings);
    const where = (path: readonly (string | number)[]): string =>
      `${name}:${source.lineOf([...at, ...path]) ?? 1}`;
    if (!checked.ok) {
      const isLocal = at[0] === "notifier" && sinkSchema.safeParse(settings).success;
      const lines = checked.error.map((flaw) => `${where(flaw.path)}: ${sinkFlawText(flaw)}`);
      (isLocal ? skipped : errors).push(...lines);
    } else if (sinks.some((other) => other.name === checked.value.name))
      errors.push(`${where(["name"])}: name: ${checked.value.name} is used twice`);
    else sinks.push(checked.value);
  }
  return { sinks, errors, skipped };
}

function entriesOf(value: unknown): readonly { at: (string | number)[]; entry: unknown }[] {
  if (Array.isArray(value)) return value.map((entry: unknown, index) => ({ at: [index], entry }));
  if (typeof value !== "object" || value === null) return [];
  if ("name" in value || "kind" in value) return [{ at: [], entry: value }];
  const { sinks } = ("notifier" in value ? (value.notifier ?? {}) : {}) as { sinks?: unknown };
  if (!Array.isArray(sinks)) return [];
  return sinks.map((entry: unknown, index) => ({ at: ["notifier", "sinks", index], entry }));
}
