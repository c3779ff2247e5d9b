/** Validates a service's configuration: the file, environment overrides, and the files it names. */
import { QuorateError, isQuorateError } from "@quorate/core";
import { isBadInput } from "../files/bad-input.ts";
import { configFindings } from "./config-warnings.ts";
import { type ConfigProblem, isError, problemText } from "./config-problem.ts";
import { type ConfigReading, type Environment, readConfig } from "./config-reading.ts";
import type { QuorateConfig } from "./config-schema.ts";
import { readConfigFile } from "./config.ts";
import { type FileCopies, withCopies } from "./last-good-credential-files.ts";
import type { ServiceName } from "./referenced-files.ts";

export interface VerifiedConfig {
  /** All problems: errors first, then warnings, each in the order of the file. */
  readonly problems: readonly ConfigProblem[];
  /** The detailed result of parsing. Null if the file cannot be read. */
  readonly reading: ConfigReading | null;
  /** The validated configuration, or null if there is an error. */
  readonly config: QuorateConfig | null;
  /** The file's contents, or null if the file cannot be read. */
  readonly text: string | null;
  /** One message for each unusable file that was replaced by its copy. */
  readonly missed: readonly string[];
  /** True if this user may not read a file that the configuration names. */
  readonly isDenied?: boolean;
}

export interface VerifyOptions {
  readonly file: string;
  readonly env: Environment;
  /** The service to validate for. Pass "node" to validate for all services. */
  readonly service: ServiceName;
  /** Copies to use in place of unusable files. */
  readonly copies?: FileCopies;
}

/**
 * Reads and validates the configuration. Problems with files are returned in the result instead of
 * being thrown.
 */
export function verifyConfig(options: VerifyOptions): VerifiedConfig {
  try {
    return verifyText({ ...options, text: readConfigFile(options.file) });
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    const problems = [unreadable(options.file, error)];
    // Despite an invalid byte, the file still says which node and cluster it is for
    const text = isBadInput(error.cause) ? error.cause.replacedText?.() : undefined;
    const reading = text === undefined ? null : verifyText({ ...options, text }).reading;
    return { problems, reading, config: null, text: null, missed: [] };
  }
}

interface TextOptions extends VerifyOptions {
  readonly text: string;
}

export function verifyText(options: TextOptions): VerifiedConfig {
  const { service, copies, ...source } = options;
  const { text } = source;
  const reading = readConfig({ ...source, networkCopy: copies?.network ?? null });
  const { config, missed } =
    copies === undefined || reading.config === null
      ? { config: reading.config, missed: [] }
      : withCopies(reading.config, service, copies);
  const lost = missed.map((note) => reading.locate(note, "warning"));
  const { network } = reading;
  const copied = network.state === "copied" && network.problem !== null ? [network.problem] : [];
  const findings = config === null || !reading.isYaml ? [] : configFindings(config, service);
  const problems = [
    ...reading.problems,
    ...lost,
    ...findings
      .filter(({ path }) => reading.holds(path))
      .map((finding) => reading.locate(finding, finding.severity)),
  ];
  const errors = problems.filter(isError);
  const warnings = problems.filter((problem) => !isError(problem));
  return {
    problems: [...errors, ...warnings],
    reading,
    config: errors.length === 0 ? config : null,
    text,
    missed: [...copied, ...lost].map(problemText),
    isDenied: findings.some(({ path, isDenied }) => isDenied === true && reading.holds(path)),
  };
}

function unreadable(file: string, { message, details, cause }: QuorateError): ConfigProblem {
  const plain = String(details["reason"] ?? message);
  const line = isBadInput(cause) ? cause.line : null;
  return { severity: "error", source: file, line, field: "", message: plain };
}
