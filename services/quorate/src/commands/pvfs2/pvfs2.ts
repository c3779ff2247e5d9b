/** `quorate pvfs2`: sets up, extends and checks PVFS2 (OrangeFS). */
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputAs,
  addQueryAction,
  readCibFile,
  readInputFile,
} from "@quorate/cli";
import {
  PVFS2_CONF_TEXT,
  type Pvfs2Check,
  checkPvfs2,
  readPvfs2Config,
  usersOf,
} from "@quorate/pvfs2";
import type { Command } from "commander";
import { longestFailover } from "../failover-time/longest-failover.ts";
import { countFindings, renderPvfs2Check } from "../../output/render-pvfs2-check.ts";
import { addAcknowledgeCommand } from "./acknowledge.ts";
import { addPvfs2ApplyCommand } from "./pvfs2-apply.ts";
import { addPvfs2GenerateCommand } from "./pvfs2-generate.ts";
import { addReplaceStorageCommand } from "./replace-storage.ts";
import { resolveServerNames } from "./server-names.ts";
import { readServerPrograms } from "./server-programs.ts";

interface CheckOptions {
  readonly cib?: string;
  readonly strict?: boolean;
  readonly outputAs: OutputAs;
}

export function addPvfs2Commands(program: Command, cli: Cli): void {
  const pvfs2 = program
    .command("pvfs2")
    .description("set up, extend and check PVFS2 (OrangeFS) file systems that fail over");
  const command = pvfs2
    .command("check <fs-conf> [server-conf...]")
    .description(
      "check that a file system's configuration survives a server failover; " +
        "exit 65 if it does not",
    )
    .option("--cib <file>", "CIB of the cluster that runs the servers (- for standard input)")
    .option("--strict", "exit 78 if there are warnings");
  addQueryAction(cli, command, check);
  addPvfs2ApplyCommand(pvfs2, cli);
  addPvfs2GenerateCommand(pvfs2, cli);
  addReplaceStorageCommand(pvfs2, cli);
  addAcknowledgeCommand(pvfs2, cli);
}

async function check(
  cli: Cli,
  file: string,
  others: readonly string[],
  { cib: cibName, strict = false, outputAs }: CheckOptions,
): Promise<number> {
  const names = [file, ...others];
  if ([...names, cibName].filter((name) => name === "-").length > 1) {
    throw new CommandFailure(EXIT.usage, "only one file can come from standard input");
  }
  const files = await Promise.all(
    names.map(async (name) => ({
      name: nameOf(name),
      text: await readInputFile(name, cli.environment, PVFS2_CONF_TEXT),
    })),
  );
  const cib = cibName === undefined ? null : (await readCibFile(cli, cibName)).cib;
  const config = readPvfs2Config(files);
  const users = cib === null ? [] : usersOf(cib, config);
  const found = checkPvfs2(config, {
    cib,
    users,
    budget: cib === null ? null : await longestFailover(cli, cib, users),
    addressesOf: await resolveServerNames(cli.environment, config),
    programs: await readServerPrograms(cib, cli.environment),
  });
  const cibFile = nameOf(cibName ?? "");
  if (outputAs === "json") cli.printJson(asJson(found, cibFile));
  else cli.printText(renderPvfs2Check(found, { name: files[0]!.name, cibName: cibFile }));
  const { errors, warnings } = countFindings(found);
  if (errors > 0) return EXIT.badData;
  return strict && warnings > 0 ? EXIT.configuration : EXIT.ok;
}

function nameOf(file: string): string {
  return file === "-" ? "standard input" : file;
}

function asJson(found: Pvfs2Check, cibName: string): Readonly<Record<string, unknown>> {
  const findings = found.findings.map((one) => ({ ...one, file: one.file ?? cibName }));
  return { ...countFindings(found), findings, unchecked: found.unchecked };
}
