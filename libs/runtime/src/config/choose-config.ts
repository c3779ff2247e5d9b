/**
 * Chooses a service's startup configuration: the configuration file or, if that is unusable, the
 * saved copy of the last configuration that worked.
 */
import { readdirSync } from "node:fs";
import { type ConfigProblem, isError, problemText } from "./config-problem.ts";
import type { ConfigReading, ConfigSourceText, Environment } from "./config-reading.ts";
import type { QuorateConfig } from "./config-schema.ts";
import { invalidConfig } from "./config.ts";
import { type GoodConfig, type LastGood, overridesOf } from "./last-good-config.ts";
import type { ServiceName } from "./referenced-files.ts";
import { verifyConfig, verifyText } from "./verify-config.ts";

export interface Chosen {
  readonly config: QuorateConfig;
  /** Problems of the current file. */
  readonly problems: readonly ConfigProblem[];
  /**
   * The reasons why the configuration file, or a file that it names, was replaced by a saved copy.
   * Empty if no copy is used.
   */
  readonly fallbackReasons: readonly string[];
  /** The source that `config` was read from. */
  readonly used: ConfigSourceText;
  /**
   * The configuration to save as the last good configuration once the service runs. Null if a saved
   * copy was used instead of the current files.
   */
  readonly source: GoodConfig | null;
  /** Path of the last good configuration if it is in use, otherwise null. */
  readonly savedPath: string | null;
}

interface Options {
  readonly service: ServiceName;
  readonly file: string;
  readonly env: Environment;
}

/** @throws QuorateError QUORATE_CONFIG_INVALID if there is no usable configuration. */
export function chooseConfig({ service, file, env }: Options, lastGood: LastGood): Chosen {
  const current = verifyConfig({ service, file, env, copies: lastGood });
  const { problems, config, text, missed } = current;
  const kept = readKept(service, lastGood);
  const network = current.reading?.network.source ?? null;
  const source = text === null ? null : { text, env: overridesOf(env), network };
  const refusal = source === null ? null : lastGood.takeRefusal(source);
  const flaws = [
    refusal,
    kept === null || config === null ? null : abandonedDataError(config, kept.config),
  ];
  const fallbackReasons = [
    ...problems.filter(isError).map(problemText),
    ...flaws.filter((flaw) => flaw !== null).map((flaw) => `${file}: ${flaw}`),
  ];
  if (fallbackReasons.length > 0 && kept !== null && isSameNode(current.reading, kept.config)) {
    const { savedPath } = lastGood;
    return {
      config: kept.config,
      problems,
      fallbackReasons,
      used: kept.used,
      source: null,
      savedPath,
    };
  }
  if (config === null) throw invalidConfig(problems.filter(isError));
  const isWhole = missed.length === 0;
  const used = { file, text: text ?? "", env };
  return {
    config,
    problems,
    fallbackReasons: missed,
    used,
    source: isWhole ? source : null,
    savedPath: null,
  };
}

/**
 * Returns an error message if `paths.data` changed from a directory with data to an empty
 * directory. That is probably a typo, and the node would lose its cluster identity.
 */
function abandonedDataError(config: QuorateConfig, kept: QuorateConfig): string | null {
  const { data } = config.paths;
  const before = kept.paths.data;
  if (data === before || !isEmptyDirectory(data) || isEmptyDirectory(before)) return null;
  return `paths.data: ${data} is empty, and this node has its data in ${before}; move the data first`;
}

function isEmptyDirectory(directory: string): boolean {
  try {
    return readdirSync(directory).every((name) => name === "lost+found");
  } catch {
    return true; // the directory does not exist
  }
}

interface Kept {
  readonly config: QuorateConfig;
  readonly used: ConfigSourceText;
}

function readKept(service: ServiceName, lastGood: LastGood): Kept | null {
  const good = lastGood.read();
  if (good === null) return null;
  const used = { file: lastGood.savedPath, text: good.text, env: good.env };
  const { config } = verifyText({ ...used, service, copies: lastGood });
  return config === null ? null : { config, used };
}

/**
 * False if the configuration file names a different node or cluster than the saved configuration
 * `kept`. Falling back to `kept` would then make the machine rejoin a cluster that it no longer
 * belongs to.
 */
function isSameNode(reading: ConfigReading | null, kept: QuorateConfig): boolean {
  const named = reading?.config ?? null;
  if (reading === null || named === null) return true;
  // A node name that is missing from the node list is taken to be a typo, not another node
  const isListed = named.nodes.some(({ name }) => name === named.node);
  const isOther = (key: "cluster" | "node"): boolean =>
    reading.holds([key]) && named[key] !== kept[key];
  return !isOther("cluster") && !(isListed && isOther("node"));
}
