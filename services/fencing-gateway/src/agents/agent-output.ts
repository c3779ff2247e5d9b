/** Extracts an error detail from the output of an agent or plug-in, with secrets removed. */
import { parameterSecrets } from "@quorate/core";
import type { DeviceRun } from "@quorate/fencing-gateway";
import type { RunResult } from "@quorate/runtime";

/** Maximum amount of agent output to keep. Longer output loses its beginning. */
export const OUTPUT_MAX = 16_384;
const DETAIL_MAX = 200;

/** Boilerplate that every fence_* agent prints after its error message. */
const ADVICE = /Please use '-h' for usage$/;
/** A warning of the Python interpreter, followed by the line of source code that caused it. */
const PYTHON_WARNING = /^.*:\d+: \w*Warning: .*(?:\n {2}\S.*)?$/gm;
/** The time with which the library of the fence agents begins each message. */
const LOG_TIME = /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3} /;
/**
 * Matches an error that quotes the whole command line, which may contain a password obtained from a
 * password script.
 */
const COMMAND = /(Cannot run command \S+).*/;

/**
 * Returns the agent's last meaningful output line, with secrets masked and prefixed by ": ".
 * Returns "" if there is none.
 */
export function lastOutputLine(run: DeviceRun, { stdout, stderr }: RunResult): string {
  const secrets = parameterSecrets(run.device.parameters)
    .map((value) => value.trim()) // the output line is trimmed, and may end with a secret
    .filter((value) => value !== "");
  // Truncated output may start in the middle of a secret, so drop its beginning.
  const [output, errors] = [stdout, stderr].map((text) =>
    text.length < OUTPUT_MAX ? text : text.slice(secrets[0]?.length ?? 0),
  );
  const line = `${output}\n${errors}`
    .replaceAll(PYTHON_WARNING, "")
    .split("\n")
    .map((one) => one.trim().replace(LOG_TIME, "").replace(COMMAND, "$1"))
    .findLast((one) => one !== "" && !ADVICE.test(one));
  if (line === undefined) return "";
  return `: ${secrets.reduce((text, secret) => text.replaceAll(secret, "***"), line).slice(0, DETAIL_MAX)}`;
}
