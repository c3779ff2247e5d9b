/** `quorate pvfs2 apply`: makes the cluster run the file systems of a description. */
import { isDeepStrictEqual } from "node:util";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputAs,
  parseSeconds,
  reportChange,
  withChangeFormat,
  writeWarnings,
} from "@quorate/cli";
import { mountSourceOf } from "@quorate/pvfs2";
import { visibleText } from "@quorate/terminal";
import { type Command, Option } from "commander";
import { confirm } from "../../output/confirm.ts";
import { printList } from "../../output/print-list.ts";
import { targetOf } from "../../targets/cib-target.ts";
import { performApply } from "./perform-apply.ts";
import { type PrepareOptions, type PreparedSite, prepareApply, refusal } from "./prepare-apply.ts";
import { readClusterFile } from "./read-description.ts";

interface ApplyOptions {
  readonly dryRun?: boolean;
  readonly yes?: boolean;
  readonly force?: boolean;
  readonly new?: boolean;
  readonly wait: number;
  readonly outputAs?: OutputAs;
}

const WAIT_SECONDS = 600;

export function addPvfs2ApplyCommand(pvfs2: Command, cli: Cli): void {
  withChangeFormat(cli, pvfs2.command("apply <cluster-yaml>"))
    .description("set up or extend the file systems of a YAML description (- for standard input)")
    .option("--dry-run", "change nothing; fail if the change would be refused")
    .option("--yes", "do not ask before an outage, or before a fence device changes")
    .option("--force", "accept likely mistakes, and the errors of pvfs2 check")
    .option("--new", "create a file system although deleted servers had its names or addresses")
    .option(
      "--wait <seconds>",
      "how long the servers may take to stop, and to start",
      (text) => parseSeconds(text) || WAIT_SECONDS,
      WAIT_SECONDS,
    )
    .addOption(new Option("--json", "the same as --output-as json").implies({ outputAs: "json" }))
    .action(
      cli.action((file: string, options: ApplyOptions) =>
        reportChange(cli, options, (on) => apply(on, file, options)),
      ),
    );
}

async function apply(cli: Cli, file: string, options: ApplyOptions): Promise<number> {
  const { dryRun = false, force = false, new: isNew = false } = options;
  const description = await readClusterFile(cli, file);
  if ((await targetOf(cli, undefined)).file !== null) {
    const message = "pvfs2 apply needs a running cluster. For a file, use `quorate pvfs2 generate`";
    throw new CommandFailure(EXIT.usage, message);
  }
  const given = { name: file, force, isNew };
  const site = await prepareApply(cli, description, given);
  const { differences, actions, kept, warnings, risks, obstacles } = site.preview;
  if (dryRun && options.outputAs === "json") {
    cli.printJson(site.preview);
    writeWarnings(cli, [...warnings, ...obstacles]);
    return obstacles.length === 0 ? EXIT.ok : EXIT.unsafe;
  }
  cli.note({ ...site.preview });
  printList(cli, "Differences:", differences);
  if (dryRun || risks.length > 0) printList(cli, "Actions:", actions);
  printList(cli, "Kept as in the cluster:", kept);
  for (const text of warnings) cli.environment.writeError(`warning: ${visibleText(text)}\n`);
  if (obstacles.length > 0) throw refusal(obstacles);
  printList(cli, "Caution:", risks);
  if (differences.length === 0) cli.print("No changes needed");
  if (dryRun) {
    if (differences.length > 0) cli.print("Dry run: nothing was changed");
    return EXIT.ok;
  }
  const mustAsk = risks.length > 0 && options.yes !== true;
  const agreed = mustAsk ? await ask(cli, site, () => prepareApply(cli, description, given)) : site;
  await performUntilInterrupt(cli, agreed, { ...given, seconds: options.wait });
  for (const one of description.fileSystems) cli.printLine(`Clients mount ${mountSourceOf(one)}`);
  return EXIT.ok;
}

/** The answer may come much later, so the change is prepared again, and must still be the same. */
async function ask(
  cli: Cli,
  { preview: shown }: PreparedSite,
  prepare: () => Promise<PreparedSite>,
): Promise<PreparedSite> {
  await confirm(cli, "Continue?");
  const site = await prepare();
  const { differences, risks, obstacles } = site.preview;
  if (obstacles.length > 0) throw refusal(obstacles);
  if (isDeepStrictEqual([differences, risks], [shown.differences, shown.risks])) return site;
  throw refusal(["the cluster has changed since the preview. Run the command again"]);
}

/** An interrupt ends only the waits, so that the servers are enabled again. */
async function performUntilInterrupt(
  cli: Cli,
  site: PreparedSite,
  options: PrepareOptions & { readonly seconds: number },
): Promise<void> {
  const interrupt = new AbortController();
  const forget = cli.environment.onInterrupt(() => interrupt.abort());
  try {
    await performApply(cli, site, { ...options, signal: interrupt.signal });
  } finally {
    forget();
  }
}
