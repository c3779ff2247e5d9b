/** Runs translated crmsh command lines. */
import {
  type CliEnvironment,
  CommandFailure,
  EXIT,
  createCli,
  explainError,
  fetchCib,
} from "@quorate/cli";
import { Draft, type Plan, restartObstacle, undoIntents } from "@quorate/operations";
import { visibleText } from "@quorate/terminal";
import { type Translation, WAIT_CALL } from "./translate.ts";
import { targetOf } from "../../targets/cib-target.ts";
import { type DirectCall, wordsOf } from "./subcommand.ts";
import { performRoutine } from "../../targets/perform-intents.ts";

/**
 * Runs the translated commands, and returns the exit code of the last command that ran. The
 * callback `run` executes one `quorate` command line.
 */
export async function runCrmsh(
  translation: Translation,
  environment: CliEnvironment,
  run: (args: readonly string[]) => Promise<number>,
  connect?: string,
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
  const written: Plan["pairs"] = [];
  for (const [at, args] of translation.calls.entries()) {
    if (args === WAIT_CALL && isFile) continue; // no cluster acts on a file
    const code = await ("words" in args
      ? runDirectly(args, environment, connect, written)
      : run(args));
    if (code === EXIT.ok) continue;
    // List the commands that were skipped, because the user may need to run them. For example, a
    // restart that fails between stop and start leaves the resource stopped
    const left = translation.calls
      .slice(at + 1)
      .map((call) => `  quorate ${wordsOf(call).join(" ")}\n`);
    if (left.length > 0) environment.writeError(visibleText(`Not done:\n${left.join("")}`));
    return code;
  }
  return EXIT.ok;
}

/** `written` collects the settings that the steps of one command write. */
async function runDirectly(
  call: DirectCall,
  outside: CliEnvironment,
  connect: string | undefined,
  written: Plan["pairs"],
): Promise<number> {
  const writeError = (text: string): void => outside.writeError(visibleText(text));
  const own = createCli({ ...outside, writeError }, () => connect);
  try {
    const target = await targetOf(own, undefined);
    const { client } = target;
    if ("query" in call) {
      for (const line of call.query((await fetchCib(client)).root)) own.printLine(line);
      return EXIT.ok;
    }
    if ("check" in call) call.check?.((await fetchCib(client)).root);
    const intents = "intent" in call ? [call.intent] : undoIntents(written, { role: "Started" });
    const { pairs } = await performRoutine(own, intents, { target });
    written.push(...pairs);
    for (const { resource, name, value } of pairs)
      own.printLine(`${resource}: ${value === null ? `${name} removed` : `${name}=${value}`}`);
    if ("endsRestart" in call) {
      const { root } = await fetchCib(client, { latest: target.file === null });
      const ids = written.map(({ resource }) => resource);
      const obstacle = restartObstacle(new Draft(root), ids);
      if (obstacle !== null) throw new CommandFailure(EXIT.error, obstacle);
    }
    return EXIT.ok;
  } catch (error) {
    return await explainError(error, { program: "quorate crm", command: "configure", cli: own });
  } finally {
    await own.close();
  }
}
