/** `crm_verify`: validates a CIB and reports the warnings that the cluster would raise. */
import { EXIT, replaceOutputFile } from "@quorate/cli";
import { issueLine } from "@quorate/terminal";
import type { Issue } from "@quorate/core";
import { checkCib, checkRunningCib } from "@quorate/agent-discovery";
import { OUTPUT_FLAGS, generalFlags } from "../common-flags.ts";
import { wantsXml, writeAnswer } from "../output.ts";
import { type CrmTool, type GivenFlags, type Usage, differs, works } from "../tool.ts";
import { readInput } from "../xml-input.ts";
import { checkWithWitnesses, environmentWith } from "../../../targets/witnesses.ts";

const FLAGS = {
  live: differs("-L, --live-check", "check the live CIB", "this is also the default"),
  file: differs(
    "-x, --xml-file=FILE",
    "check this file (- for standard input)",
    "old schemas are accepted too",
  ),
  pipe: works("-p, --xml-pipe", "read the CIB from standard input"),
  text: works("-X, --xml-text=XML", "check this XML text"),
  save: works("-S, --save-xml=FILE", "save the checked CIB to this file"),
  ...OUTPUT_FLAGS,
  ...generalFlags("-h, --help"),
  verbose: differs(
    "-V, --verbose",
    "show warnings too",
    "warnings alone do not cause exit code 78",
  ),
} as const;

type Given = GivenFlags<keyof typeof FLAGS>;

const USAGE: Usage<keyof typeof FLAGS> = { exclusive: [["live", "file", "pipe", "text"]] };

export const CRM_VERIFY: CrmTool = {
  name: "crm_verify",
  about: "Checks a CIB. The exit code is 78 when it is not valid.",
  flags: FLAGS,
  usage: USAGE,
  async run(given: Given, context) {
    const { cli, cibFile } = context;
    context.actsAs("cib verify");
    const input = await readInput(given, context);
    const text = input?.text ?? (await (await cli.client()).cibQuery("all")).xml;
    const name = input?.name ?? cibFile ?? "live CIB";
    const isLive = input === null && cibFile === null;
    const { issues } = await (isLive
      ? checkWithWitnesses(cli, (witnesses) =>
          checkRunningCib(environmentWith(cli, witnesses), text),
        )
      : checkCib(cli.environment, text, false));
    const errors = issues.filter(({ severity }) => severity === "error");
    const reported = given.has("verbose") ? issues : errors;
    for (const issue of reported) cli.environment.writeError(`${issueLine(name, issue)}\n`);
    cli.environment.writeError(summaryOf(issues, { errors, reported }));
    const file = given.value("save");
    if (file !== null) await replaceOutputFile(file, text, cli.environment);
    const exit = errors.length > 0 ? EXIT.configuration : EXIT.ok;
    return wantsXml(given) ? writeAnswer(given, context, { exit }) : exit;
  },
};

function summaryOf(
  issues: readonly Issue[],
  { errors, reported }: { readonly errors: readonly Issue[]; readonly reported: readonly Issue[] },
): string {
  const more = reported.length < issues.length ? " Use -V to show all issues." : "";
  if (errors.length > 0) return `crm_verify: Errors found during check: config not valid.${more}\n`;
  const text = "Warnings found during check: the config is valid, but may not work as intended";
  return issues.length === 0 ? "" : `crm_verify: ${text}.${more}\n`;
}
