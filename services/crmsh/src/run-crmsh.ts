/** Carries out what command lines of crmsh mean. */
import { type CliEnvironment, EXIT } from "@quorate/cli";
import { visibleText } from "@quorate/terminal";
import type { Translation } from "./translate.ts";

/** `run`: one command line of `quorate`. Returns the exit code of the last that ran. */
export async function runCrmsh(
  translation: Translation,
  environment: CliEnvironment,
  run: (args: readonly string[]) => Promise<number>,
): Promise<number> {
  if (translation.kind !== "calls") {
    const problem = translation.kind === "usage" ? translation.problem : translation.instead;
    environment.writeError(visibleText(`quorate crm: ${problem}\n`));
    return EXIT.usage;
  }
  for (const [at, args] of translation.calls.entries()) {
    const code = await run(args);
    if (code === EXIT.ok) continue;
    // A restart that ends between its stop and its start leaves the resource stopped
    const left = translation.calls.slice(at + 1).map((words) => `  quorate ${words.join(" ")}\n`);
    if (left.length > 0) environment.writeError(visibleText(`Not done:\n${left.join("")}`));
    return code;
  }
  return EXIT.ok;
}
