/**
 * How a service begins: with its configuration and its log, or with one message that says why not.
 */
import { QUORATE_ERRORS, QuorateError, isQuorateError } from "@quorate/core";
import type { LifeSigns } from "./life-signs.ts";
import type { Clock } from "../clock.ts";
import type { QuorateConfig } from "../config/config-schema.ts";
import { configFileOf } from "../config/config.ts";
import type { ServiceName } from "../config/named-files.ts";
import type { Logger, ServiceLogger } from "../logger.ts";
import { programVersion } from "../program-version.ts";
import { ServiceSettings } from "./service-settings.ts";

export interface ServiceStart {
  readonly config: QuorateConfig;
  readonly log: Logger;
}

/** What a service is made with: by its own program, or by quorate-node beside the others. */
export interface ServiceOptions extends ServiceStart {
  readonly clock: Clock;
  /**
   * The process that hosts this service has its lock already. Default: it is taken at the start.
   */
  readonly locked?: boolean;
  /** Of the services in the same process. If absent, they are told by gRPC. */
  readonly signs?: LifeSigns;
}

export interface StartedService {
  readonly config: QuorateConfig;
  readonly log: ServiceLogger;
  /** For `runUntilSignal`. */
  readonly settings: ServiceSettings;
}

/**
 * Reads the configuration (QUORATE_CONFIG, or the default place) for a service, or the last good
 * one when it cannot be used. Without either the process ends with the reasons on standard error
 * and the exit code of docs/errors.md. With `--version` the process prints the version and exits
 * before it reads the configuration.
 */
export function startService(
  service: ServiceName,
  env: NodeJS.ProcessEnv = process.env,
): StartedService {
  if (process.argv.slice(2).includes("--version")) {
    process.stdout.write(`${programVersion()}\n`);
    process.exit(0);
  }
  try {
    const settings = new ServiceSettings({ service, env, file: configFileOf(env) });
    return { config: settings.config, log: settings.log, settings };
  } catch (error) {
    if (isQuorateError(error)) endStart(service, error);
    throw error;
  }
}

/**
 * A start that fails for a reason of the world's, told for people; null when the program is wrong.
 */
export function startFailure(error: unknown): QuorateError | null {
  if (isQuorateError(error)) return error;
  // A path or an address that the configuration names, and that the system refuses
  const refused = error instanceof Error && "syscall" in error && "code" in error;
  return refused
    ? new QuorateError("QUORATE_CONFIG_INVALID", error.message, { cause: error })
    : null;
}

/** EX_OSFILE. The units list it in `RestartPreventExitStatus=`. */
const EXIT_DATA_MISSING = 72;

function endStart(service: string, { code, message, details }: QuorateError): never {
  process.stderr.write(`quorate-${service} cannot start (${code}):\n${message}\n`);
  process.exit(details["missing"] === "data" ? EXIT_DATA_MISSING : QUORATE_ERRORS[code].exit);
}
