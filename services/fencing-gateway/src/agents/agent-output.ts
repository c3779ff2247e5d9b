/** What an agent or plug-in printed, as far as it may be passed on. */
import { parameterSecrets } from "@quorate/core";
import type { DeviceRun } from "@quorate/fencing-gateway";
import type { RunResult } from "@quorate/runtime";

/** Of the output so much is kept, from its end. */
export const OUTPUT_MAX = 16_384;
const DETAIL_MAX = 200;

/** What every fence_* agent prints behind its reason. */
const ADVICE = /Please use '-h' for usage$/;
/** The whole command follows, with a password that may come from a script. */
const COMMAND = /(Cannot run command \S+).*/;

/** The last line the agent printed that says something, without secrets, to go into a detail. */
export function lastWords(run: DeviceRun, { stdout, stderr }: RunResult): string {
  const secrets = parameterSecrets(run.device.parameters)
    .map((value) => value.trim()) // the line is trimmed too, and may end with a secret
    .filter((value) => value !== "");
  // Output that has lost its start may begin within a secret
  const [said, complained] = [stdout, stderr].map((text) =>
    text.length < OUTPUT_MAX ? text : text.slice(secrets[0]?.length ?? 0),
  );
  const line = `${said}\n${complained}`
    .split("\n")
    .map((one) => one.trim().replace(COMMAND, "$1"))
    .findLast((one) => one !== "" && !ADVICE.test(one));
  if (line === undefined) return "";
  return `: ${secrets.reduce((text, secret) => text.replaceAll(secret, "***"), line).slice(0, DETAIL_MAX)}`;
}
