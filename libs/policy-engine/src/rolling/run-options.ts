/** The defaults and limits of a rolling run's options. */
import { type Result, err, ok } from "@quorate/core";
import type { RunOptions } from "@quorate/replica";

/** A hook's name cannot be a path, nor the name of a `.needed` file or of `health.d`. */
export const HOOK_NAME: RegExp = /^[a-z0-9][a-z0-9_-]{0,63}$/;

export const DEFAULT_RUN_OPTIONS: RunOptions = {
  hook: "",
  ifNeeded: false,
  settleMs: 30_000,
  timeoutMs: 20 * 60_000,
  hookTimeoutMs: 60 * 60_000,
};

const DAY_MS = 86_400_000;
const TIMEOUT_MS_MIN = 5_000;

/** Fills in the defaults, or says which option is wrong. */
export function completeRunOptions(given: {
  readonly [Name in keyof RunOptions]?: RunOptions[Name] | null | undefined;
}): Result<RunOptions, string> {
  const defaults = DEFAULT_RUN_OPTIONS;
  const options = {
    hook: given.hook ?? defaults.hook,
    ifNeeded: given.ifNeeded ?? defaults.ifNeeded,
    settleMs: given.settleMs ?? defaults.settleMs,
    timeoutMs: given.timeoutMs ?? defaults.timeoutMs,
    hookTimeoutMs: given.hookTimeoutMs ?? defaults.hookTimeoutMs,
  };
  if (options.hook !== "" && !HOOK_NAME.test(options.hook)) {
    return err(
      "the hook must be the name of a file in the nodes' hook directory, such as apt: " +
        "up to 64 lowercase letters, digits, - and _",
    );
  }
  if (options.settleMs > DAY_MS) return err("the settling time must be at most a day");
  const isWrong = (ms: number): boolean => ms < TIMEOUT_MS_MIN || ms > DAY_MS;
  if (isWrong(options.timeoutMs) || isWrong(options.hookTimeoutMs))
    return err("a timeout must be between 5 seconds and a day");
  return ok(options);
}
