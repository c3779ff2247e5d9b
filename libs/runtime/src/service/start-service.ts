/** Service startup: loads the configuration and creates the logger, or exits with one message. */
import { QUORATE_ERRORS, QuorateError, isQuorateError } from "@quorate/core";
import type { SignalMemory } from "./liveness-signals.ts";
import type { Clock } from "../time/clock.ts";
import type { QuorateConfig } from "../config/config-schema.ts";
import { configFileOf } from "../config/config.ts";
import type { ServiceName } from "../config/referenced-files.ts";
import type { Logger, ServiceLogger } from "../logger.ts";
import { programVersion } from "../program-version.ts";
import { setProcessName } from "./process-name.ts";
import { ServiceSettings } from "./service-settings.ts";

export interface ServiceStart {
  readonly config: QuorateConfig;
  readonly log: Logger;
}

/** Options for constructing a service, either standalone or inside quorate-node. */
export interface ServiceOptions extends ServiceStart {
  readonly clock: Clock;
  /**
   * True if the host process already holds this service's lock. Otherwise the service takes the
   * lock when it starts.
   */
  readonly locked?: boolean;
  /** Liveness signals shared with services in the same process. If absent, gRPC is used. */
  readonly signs?: SignalMemory;
}

export interface StartedService {
  readonly config: QuorateConfig;
  readonly log: ServiceLogger;
  /** Pass this to `runUntilSignal`, which uses it to reload the configuration. */
  readonly settings: ServiceSettings;
}

/**
 * Reads a service's configuration file (QUORATE_CONFIG or the default path). If that file is
 * unusable, uses the last configuration that worked. If neither is usable, prints the reasons to
 * stderr and exits with the code from docs/reference/errors.md. With `--version`, prints the
 * version and exits without reading anything.
 */
export function startService(
  service: ServiceName,
  env: NodeJS.ProcessEnv = process.env,
): StartedService {
  if (process.argv.slice(2).includes("--version")) {
    process.stdout.write(`${programVersion()}\n`);
    process.exit(0);
  }
  setProcessName(`quorate-${service}`);
  try {
    const settings = new ServiceSettings({ service, env, file: configFileOf(env) });
    return { config: settings.config, log: settings.log, settings };
  } catch (error) {
    if (isQuorateError(error)) endStart(service, error);
    throw error;
  }
}

/** Converts an operational startup failure to a QuorateError. Returns null for a bug. */
export function startFailure(error: unknown): QuorateError | null {
  if (isQuorateError(error)) return error;
  // The system refused a path or address from the configuration.
  const refused = error instanceof Error && "syscall" in error && "code" in error;
  return refused
    ? new QuorateError("QUORATE_CONFIG_INVALID", error.message, { cause: error })
    : null;
}

/**
 * The exit code (EX_OSFILE) for a missing data directory. The systemd units list it in
 * `RestartPreventExitStatus=`, since a restart would not help.
 */
const EXIT_DATA_MISSING = 72;

function endStart(service: string, { code, message, details }: QuorateError): never {
  process.stderr.write(`quorate-${service} cannot start (${code}):\n${message}\n`);
  process.exit(details["missing"] === "data" ? EXIT_DATA_MISSING : QUORATE_ERRORS[code].exit);
}
