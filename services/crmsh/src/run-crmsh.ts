/** Runs translated crmsh command lines. */
import { type CliEnvironment, EXIT } from "@quorate/cli";
import { visibleText } from "@quorate/terminal";
import { type Translation, WAIT_CALL } from "./translate.ts";

/**
 * Runs the translated commands, and returns the exit code of the last command that ran. The
 * callback `run` executes one `quorate` command line.
 */
export async function runCrmsh(
  translation: Translation,
  environment: CliEnvironment,
  run: (args: readonly string[]) => Promise<number>,
): Promise<number> {
  if (translation.kind === "usage" && translation.isAsked === true) {
    environment.write(`${translation.problem}\n`);
    return EXIT.ok;
  }
  if (translation.kind !== "calls") {
    const problem = translation.kind === "usage" ? translation.problem : translation.instead;
    environment.writeError(visibleText(`quorate crm: ${problem}\n`));
    return EXIT.usage;
  }
  const isFile = [environment.env["CIB_file"], environment.env["CIB_shadow"]].some(Boolean);
  for (const [at, args] of translation.calls.entries()) {
    if (args === WAIT_CALL && isFile) continue; // no cluster acts on a file
    const code = await run(args);
    if (code === EXIT.ok) continue;
    // List the commands that were skipped, because the user may need to run them. For example, a
    // restart that fails between stop and start leaves the resource stopped
    const left = translation.calls.slice(at + 1).map((words) => `  quorate ${words.join(" ")}\n`);
    if (left.length > 0) environment.writeError(visibleText(`Not done:\n${left.join("")}`));
    return code;
  }
  return EXIT.ok;
}
