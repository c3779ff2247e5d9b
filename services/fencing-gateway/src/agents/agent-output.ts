/** What an agent or plug-in printed, as far as it may be passed on. */
import type { DeviceRun } from "@quorate/fencing-gateway";
import type { RunResult } from "@quorate/runtime";

/** Of the output so much is kept, from its end. */
export const OUTPUT_MAX = 16_384;
const DETAIL_MAX = 200;
/** Parameters whose values must not show in what an agent printed. */
const SECRET_NAME = /pass|pwd|secret|token|key|community|cred/i;

/** What every fence_* agent prints behind its reason. */
const ADVICE = /Please use '-h' for usage$/;
/** The whole command follows, with a password that may come from a script. */
const COMMAND = /(Cannot run command \S+).*/;

/** The last line the agent printed that says something, without secrets, to go into a detail. */
export function lastWords(run: DeviceRun, { stdout, stderr }: RunResult): string {
  const secrets = Object.entries(run.device.parameters)
    .filter(([name]) => SECRET_NAME.test(name))
    .map(([, value]) => value.trim()) // as the line is that may end with it
    .filter((value) => value !== "");
  secrets.sort((a, b) => b.length - a.length); // one that holds another goes first, or its rest would stay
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
