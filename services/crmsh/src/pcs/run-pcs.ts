/**
 * Runs `quorate pcs ...`, so that users can follow how-tos that were written for pcs on Red Hat
 * systems.
 */
import {
  type CliEnvironment,
  CommandFailure,
  EXIT,
  createCli,
  explainError,
  fetchCib,
  writeOutputFile,
} from "@quorate/cli";
import { visibleText } from "@quorate/terminal";
import { readWords } from "@quorate/crmsh";
import { changeCib } from "../configure/change-cib.ts";
import { targetOf } from "../configure/cib-target.ts";
import { runCrmsh } from "../run-crmsh.ts";
import type { ToolCall } from "../detect-crm-or-pcs-call.ts";
import { translatePcs } from "./translate.ts";

/**
 * Matches the pcs flags that Quorate ignores, because they only control how pcs prompts, logs and
 * waits.
 */
const IGNORED = /^--(?:force|debug|yes|request-timeout(?:=.*)?)$/;

/**
 * Translates a pcs command line and runs the result. The callback `run` executes one `quorate`
 * command line.
 */
export async function runPcs(
  { args, connect }: ToolCall,
  outside: CliEnvironment,
  run: (args: readonly string[], environment: CliEnvironment) => Promise<number>,
): Promise<number> {
  const writeError = (text: string): void => outside.writeError(visibleText(text));
  const { file, words } = fileOf(args);
  const env = file === null ? outside.env : { ...outside.env, CIB_file: file };
  const environment = { ...outside, env, writeError };
  const cli = createCli(environment, () => connect);
  try {
    if (words === null) throw new CommandFailure(EXIT.usage, "-f needs a file");
    const target = await targetOf(cli, undefined);
    const [level, verb, path] = words;
    if (level === "cluster" && (verb === "cib" || verb === "cib-push")) {
      const name = path ?? "-";
      if (verb === "cib-push") return await run(["cib", "replace", name], outside);
      await writeOutputFile(name, (await target.client.cibQuery("all")).xml, environment);
      return EXIT.ok;
    }
    const { root } = await fetchCib(target.client);
    const meaning = translatePcs(words, root);
    if (meaning.kind === "usage" || meaning.kind === "refused") {
      const text = meaning.kind === "usage" ? meaning.problem : meaning.instead;
      throw new CommandFailure(EXIT.usage, text);
    }
    if (meaning.kind === "calls") {
      return await runCrmsh(meaning, environment, (call) => run(call, environment));
    }
    const read = readWords(meaning.lines);
    return await changeCib(cli, target, { read, mode: "create", name: "pcs", dryRun: false });
  } catch (error) {
    return await explainError(error, { program: "quorate pcs", command: "configure", cli });
  } finally {
    await cli.close();
  }
}

/**
 * Extracts a leading `-f FILE` from the arguments. `words` holds the remaining arguments, or is
 * null if `-f` has no FILE after it.
 */
function fileOf(args: readonly string[]): {
  readonly file: string | null;
  readonly words: readonly string[] | null;
} {
  const from = args.findIndex((word) => !IGNORED.test(word));
  const [first = "", ...rest] = from < 0 ? [] : args.slice(from);
  if (first !== "-f") return { file: null, words: first === "" ? [] : [first, ...rest] };
  const [file, ...words] = rest;
  return file === undefined ? { file: null, words: null } : { file, words };
}
