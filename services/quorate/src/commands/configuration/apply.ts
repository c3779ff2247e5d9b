/** `quorate apply`: makes the cluster's definitions equal to those of a file. The node plans. */
import { epochText, formatVersion } from "@quorate/cib";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputAs,
  parseNumber,
  readInputFile,
  reportChange,
  withChangeFormat,
  writeWarnings,
} from "@quorate/cli";
import type { AppliedConfiguration, ApplyRequest, QuorateClient } from "@quorate/client";
import { isQuorateError } from "@quorate/core";
import { CRM_TEXT } from "@quorate/dialects";
import type { Command } from "commander";
import { printList } from "../../output/print-list.ts";
import { withProgress } from "../../output/progress.ts";
import { targetOf } from "../../targets/cib-target.ts";
import { warnOfHolds } from "../../targets/hold-warnings.ts";
import { failureOf } from "../../targets/local-host.ts";
import { type TypedVersion, parseVersion, resolveVersion } from "./typed-version.ts";

interface ApplyOptions {
  readonly check?: boolean;
  readonly dryRun?: boolean;
  readonly prune?: boolean;
  readonly allowRestart?: boolean;
  readonly force?: boolean;
  readonly exact?: boolean;
  readonly ifVersion?: TypedVersion;
  readonly wait: number;
  readonly outputAs?: OutputAs;
}

type Call = (step: string, more: Partial<ApplyRequest>) => Promise<AppliedConfiguration>;

const EXIT_DRIFT = 2;
const STOP_SECONDS = 600;

export function addApplyCommand(program: Command, cli: Cli): void {
  withChangeFormat(cli, program.command("apply <file>"))
    .description("make the configuration equal to a file in crmsh syntax (- for standard input)")
    .option("--check", "change nothing; exit 2 if the cluster differs from the file")
    .option("--dry-run", "change nothing; fail if the change would be refused")
    .option("--prune", "delete what the file lacks")
    .option("--exact", "also reset the properties, node attributes and operations that it lacks")
    .option("--allow-restart", "let resources stop, move or be demoted")
    .option("--force", "accept likely mistakes, such as an unknown parameter or a shared disk")
    .option(
      "--if-version <version>",
      "refuse unless this is still the current version",
      parseVersion,
    )
    .option(
      "--wait <seconds>",
      "how long deleted resources may take to stop",
      parseNumber,
      STOP_SECONDS,
    )
    .action(
      cli.action((file: string, options: ApplyOptions) => {
        const dryRun = options.check === true || options.dryRun === true;
        return reportChange(cli, { ...options, dryRun }, (on) =>
          apply(on, file, { ...options, dryRun }),
        );
      }),
    );
}

async function apply(cli: Cli, file: string, options: ApplyOptions): Promise<number> {
  const { check = false, dryRun = false, prune = false, allowRestart = false, ifVersion } = options;
  const name = file === "-" ? "standard input" : file;
  const text = await readInputFile(file, cli.environment, CRM_TEXT);
  if (/^\s*</.test(text))
    throw new CommandFailure(
      EXIT.badData,
      `${name} is XML, but crmsh syntax is expected, as \`quorate configure show\` prints it`,
    );
  const { client, file: cibFile } = await targetOf(cli, undefined);
  if (cibFile !== null)
    throw new CommandFailure(
      EXIT.usage,
      `apply needs a running cluster. For ${cibFile}, use \`quorate configure load push\``,
    );
  const guard =
    ifVersion === undefined ? {} : { expected: await resolveVersion(client, ifVersion) };
  const request = {
    text,
    name,
    prune,
    allowRestart,
    force: options.force === true,
    ...(options.exact === true && { exact: true }),
    ...guard,
    waitSeconds: options.wait,
    by: cli.environment.user,
  };

  // The plan comes first, because it also explains a refusal, and the stops may take minutes
  const call: Call = (step, more) => {
    const answer = send(client, { ...request, ...more });
    return options.outputAs === "json" ? answer : withProgress(cli, step, answer);
  };
  const plan = await call(`Checking ${name} against the cluster and its agents`, { dryRun: true });
  const { base, differences, actions, kept, warnings, obstacles } = plan;
  const facts = { base: epochText(base), differences, actions, kept, warnings, obstacles };
  const isMatch = differences.length + obstacles.length === 0;
  const drift = isMatch ? EXIT.ok : EXIT_DRIFT;
  const verdict = obstacles.length === 0 ? EXIT.ok : EXIT.unsafe;
  if (dryRun && options.outputAs === "json") {
    cli.printJson(facts);
    writeWarnings(cli, [...warnings, ...obstacles]);
    return check ? drift : verdict;
  }
  cli.note(facts);
  printPlan(cli, plan);
  if (isMatch) cli.printText(`No changes needed: the cluster matches ${name}`);
  else if (check) {
    printList(cli, "Applying it would be refused:", obstacles);
    cli.printText(`Version ${facts.base} of the configuration differs from ${name}`);
    return drift;
  } else if (obstacles.length > 0)
    throw new CommandFailure(verdict, [...obstacles, "nothing was changed"].join("\n"));
  else if (dryRun)
    cli.printText(
      `Dry run: nothing was changed. To apply exactly this, add --if-version ${facts.base}`,
    );
  else await reportStored(cli, client, await call("Storing the change", { reviewed: base }));
  return EXIT.ok;
}

async function reportStored(
  cli: Cli,
  client: QuorateClient,
  { version }: AppliedConfiguration,
): Promise<void> {
  if (version === null) return cli.print("No changes needed any more");
  cli.note({ cib: formatVersion(version) });
  cli.print(`CIB version is now ${formatVersion(version)}`);
  await warnOfHolds(cli, client);
}

function send(client: QuorateClient, request: ApplyRequest): Promise<AppliedConfiguration> {
  return client.applyConfiguration(request).catch((error: unknown) => {
    const isFinal =
      isQuorateError(error) && ["QUORATE_CIB_INVALID", "QUORATE_UNSAFE"].includes(error.code);
    throw isFinal ? failureOf(error) : error;
  });
}

function printPlan(cli: Cli, { differences, actions, kept, warnings }: AppliedConfiguration): void {
  printList(cli, "Differences:", differences);
  printList(cli, "Actions:", actions);
  if (differences.length > 0 && actions.length === 0) cli.print("Nothing starts, stops or moves");
  printList(cli, "Kept as in the cluster:", kept);
  writeWarnings(cli, warnings);
}
