/** `quorate import`: generates a configuration from the files of Heartbeat 2, Corosync or Lustre. */
import {
  type Cli,
  EXIT,
  type OutputOption,
  addQueryAction,
  collectValues,
  withJsonFailure,
} from "@quorate/cli";
import { type Command, Option } from "commander";
import { importCluster } from "./import-cluster.ts";
import { importLustre } from "./import-lustre.ts";
import { type ImportOptions, usage } from "./import-options.ts";
import { type ImportReport, reportJson, reportText } from "./import-report.ts";
import { type Machine, localMachine } from "./local-machine.ts";

const HELP = `
Run it on every node: the same files give the same keys. No file is overwritten.
The keys are derived from the old secret, so a missing or weak one is refused.
With --ldev-conf, run it once. It prints resources for "quorate configure load",
or writes them to lustre.crm in --output-dir.`;

type Options = Partial<ImportOptions> & OutputOption & { readonly ldevConf?: string };

export function addImportCommand(
  program: Command,
  cli: Cli,
  machine: () => Machine = localMachine,
): void {
  const command = program
    .command("import")
    .description("generate a configuration from Heartbeat 2, Corosync or Lustre files")
    .option("--ha-cf <file>", "Heartbeat's configuration")
    .option("--authkeys <file>", "Heartbeat's keys")
    .option("--corosync-conf <file>", "Corosync's configuration")
    .option("--authkey <file>", "Corosync's key")
    .option(
      "--cib <file>",
      "the old cluster's CIB (- for standard input); old schemas are upgraded",
    )
    .option(
      "--sbd-config <file>",
      "settings of sbd (default: /etc/sysconfig/sbd or /etc/default/sbd, if sbd is in use)",
    )
    .option("--node <name>", "node to generate files for (default: this machine)")
    .option("--cluster <name>", "cluster name (default: the old name)")
    .option(
      "--address <node=address>",
      "a node's address, if DNS does not have it; repeat for a second network",
      collectValues,
    )
    .option(
      "--witness <name=address>",
      "add a witness, which votes but runs no resources",
      collectValues,
    )
    .option(
      "--keep-times",
      "keep the old cluster's dead time, which also delays failover after a power loss",
    );
  const nodeOptions = command.options.map((option) => option.attributeName());
  command
    .addOption(new Option("--ldev-conf <file>", "Lustre's list of targets").conflicts(nodeOptions))
    .option("--output-dir <dir>", "output directory; the services read /etc/quorate")
    .addHelpText("after", HELP);
  addQueryAction(cli, command, async (_, options: Options) => {
    const { ldevConf, outputDir, outputAs } = options;
    if (ldevConf !== undefined) {
      await withJsonFailure(cli, outputAs, () => importLustre(cli, { ...options, ldevConf }));
      return EXIT.ok;
    }
    if (outputDir === undefined) throw usage("required option '--output-dir <dir>' not specified");
    const work = (): Promise<ImportReport> =>
      importCluster(cli, { ...options, outputDir }, machine());
    const report = await withJsonFailure(cli, outputAs, work);
    if (outputAs === "json") cli.printJson(reportJson(report));
    else cli.printText(reportText(report));
    return EXIT.ok;
  });
}
