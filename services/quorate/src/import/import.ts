/** `quorate import`: what a node needs here, from the files of Heartbeat or Corosync. */
import { type Cli, EXIT, type OutputAs, tellFailure, withOutputAs } from "@quorate/cli";
import type { Command } from "commander";
import { importCluster } from "./import-cluster.ts";
import type { ImportOptions } from "./import-options.ts";
import { type ImportReport, reportJson, reportText } from "./import-report.ts";
import { type Machine, thisMachine } from "./this-machine.ts";

const EXAMPLES = `
Examples:
  quorate import --ha-cf /etc/ha.d/ha.cf --authkeys /etc/ha.d/authkeys --cib /var/lib/heartbeat/crm/cib.xml --output-dir /etc/quorate
  quorate import --corosync-conf /etc/corosync/corosync.conf --authkey /etc/corosync/authkey --cib cib.xml --output-dir /etc/quorate

Run it on every node: the same files give the same keys. No file is overwritten.`;

export function addImportCommand(
  program: Command,
  cli: Cli,
  machine: () => Machine = thisMachine,
): void {
  const collect = (value: string, before: readonly string[] = []): readonly string[] => [
    ...before,
    value,
  ];
  withOutputAs(
    program
      .command("import")
      .description("write what this node needs, from the files of Heartbeat 2 or Corosync")
      .option("--ha-cf <file>", "Heartbeat's configuration")
      .option("--authkeys <file>", "Heartbeat's keys")
      .option("--corosync-conf <file>", "Corosync's configuration")
      .option("--authkey <file>", "Corosync's key")
      .option(
        "--cib <file>",
        "CIB of the old cluster (- for standard input); upgraded when it is old",
      )
      .option("--node <name>", "node to write for (default: this machine)")
      .option("--cluster <name>", "name of the cluster (default: the old one)")
      .option(
        "--address <node=address>",
        "where a node is, if no name server knows; again for its address in a second network",
        collect,
      )
      .option("--witness <name=address>", "a further machine that votes and runs nothing", collect)
      .option(
        "--keep-times",
        "suspect a node as late as the old cluster did, even after a power loss",
      )
      .requiredOption("--output-dir <dir>", "where to write; the services look in /etc/quorate")
      .addHelpText("after", EXAMPLES),
  ).action(
    cli.action(async (options: ImportOptions & { readonly outputAs: OutputAs }) => {
      const work = (): Promise<ImportReport> => importCluster(cli, options, machine());
      const report = await tellFailure(cli, options.outputAs, work);
      if (options.outputAs === "json") cli.printJson(reportJson(report));
      else cli.printText(reportText(report));
      return EXIT.ok;
    }),
  );
}
