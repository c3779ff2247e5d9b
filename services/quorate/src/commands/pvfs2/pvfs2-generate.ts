/** `quorate pvfs2 generate`: creates the CIB and the PVFS2 configuration from a short YAML file. */
import { basename, join } from "node:path";
import { type Cli, CommandFailure, EXIT, addChangeAction } from "@quorate/cli";
import { issueLine } from "@quorate/terminal";
import { platformText, recommendedPauseTolerance } from "@quorate/health";
import {
  CONF_PATH,
  type ClusterDescription,
  EXAMPLE_DESCRIPTION,
  type ConfFile,
  type FileSystemDescription,
  type FileSystemLayout,
  daemonsOf,
  generateCib,
  generateConf,
  mountSourceOf,
  newLayout,
  nodesOf,
} from "@quorate/pvfs2";
import type { Command } from "commander";
import { checkText, schedulerWarnings } from "@quorate/agent-discovery";
import { longestFailover } from "../failover-time/longest-failover.ts";
import { bootstrapMachine } from "../bootstrap/bootstrap-machine.ts";
import { keepLayout, readExisting, warnOfDroppedOptions } from "./existing-file-system.ts";
import { readClusterFile } from "./read-description.ts";
import { writeNewFiles } from "./write-new-files.ts";

interface GenerateOptions {
  readonly outputDir?: string;
  readonly example?: boolean;
  readonly existing?: string;
  readonly new?: boolean;
}

const CIB_NAME = "cib.xml";
const CONF_NAME = "pvfs2-fs.conf";

export function addPvfs2GenerateCommand(pvfs2: Command, cli: Cli): void {
  const command = pvfs2
    .command("generate [cluster-yaml]")
    .description(
      `generate ${CIB_NAME} and ${CONF_NAME} from a short YAML description ` +
        "(- for standard input)",
    )
    .option("--output-dir <dir>", "output directory; existing files are never overwritten")
    .option(
      "--existing <fs-conf>",
      `keep the id and handle ranges of this file system (default: ${CONF_PATH}, if it exists)`,
    )
    .option("--new", "generate a new, empty file system even if one is installed")
    .option("--example", "print an example YAML file");
  addChangeAction(cli, command, generate);
}

async function generate(
  cli: Cli,
  file: string | undefined,
  { outputDir, example = false, existing: existingName, new: isNew = false }: GenerateOptions,
): Promise<number> {
  if (example && file === undefined && outputDir === undefined) {
    cli.environment.write(EXAMPLE_DESCRIPTION);
    return EXIT.ok;
  }
  if (example || file === undefined || outputDir === undefined) {
    const usage =
      "give CLUSTER.yaml and --output-dir DIR, or only --example to print an example file";
    throw new CommandFailure(EXIT.usage, usage);
  }
  if (isNew && existingName !== undefined) {
    throw new CommandFailure(EXIT.usage, "give either --existing or --new");
  }
  const description = await readClusterFile(cli, file);
  const layouts: Layout[] = [];
  for (const fileSystem of description.fileSystems) {
    const given = layouts.length === 0 ? existingName : undefined;
    const existing = isNew ? null : await readExisting(cli, fileSystem.confPath, given);
    const layout =
      existing === null ? newLayout(fileSystem) : keepLayout(cli, fileSystem, existing);
    layouts.push({ fileSystem, existing, layout });
  }
  const tolerance = await chooseTolerance(description);
  const xml = generateCib(description, tolerance.value);
  const { cib, issues } = checkText(xml, true);
  const warnings = cib === null ? [] : schedulerWarnings(cib, cli.environment.wallMs());
  for (const issue of [...issues, ...warnings]) {
    cli.environment.writeError(`${issueLine(CIB_NAME, issue)}\n`);
  }
  const confs = [];
  for (const { fileSystem, existing, layout } of layouts) {
    const longest = cib === null ? null : await longestFailover(cli, cib, daemonsOf(fileSystem));
    if (longest === null) {
      throw new CommandFailure(
        EXIT.badData,
        "no server could fail over with this configuration: nothing was written",
      );
    }
    const content = generateConf(fileSystem, layout, longest.maxMs);
    confs.push({ name: basename(fileSystem.confPath), content, existing });
  }
  await writeNewFiles(outputDir, [{ name: CIB_NAME, content: xml }, ...confs], cli.environment);
  for (const { existing, content } of confs)
    if (existing !== null) warnOfDroppedOptions(cli, existing, content);
  cli.printText(nextSteps(description, { outputDir, tolerance, layouts }));
  const { layout, existing } = layouts[0]!;
  const keptFrom = existing?.name ?? null;
  cli.note({ pauseTolerance: tolerance.value, fileSystemId: layout.id, keptFrom });
  return EXIT.ok;
}

interface Layout {
  readonly fileSystem: FileSystemDescription;
  /** The configuration whose layout was kept, or null for a new file system. */
  readonly existing: ConfFile | null;
  readonly layout: FileSystemLayout;
}

interface Tolerance {
  readonly value: string;
  readonly reason: string;
}

async function chooseTolerance({ pauseTolerance }: ClusterDescription): Promise<Tolerance> {
  if (pauseTolerance !== null) return { value: pauseTolerance, reason: "as in the YAML file" };
  const platform = await bootstrapMachine().platform();
  return {
    value: recommendedPauseTolerance(platform),
    reason: `because this command runs ${platformText(platform)}; pauseTolerance in the YAML file changes it`,
  };
}

interface Generated {
  readonly outputDir: string;
  readonly tolerance: Tolerance;
  readonly layouts: readonly Layout[];
}

function nextSteps(
  description: ClusterDescription,
  { outputDir, tolerance, layouts }: Generated,
): string {
  const { fileSystems, spares } = description;
  const servers = fileSystems.flatMap((one) => one.servers);
  const cibFile = join(outputDir, CIB_NAME);
  const fileOf = ({ confPath }: FileSystemDescription): string =>
    join(outputDir, basename(confPath));
  const added = layouts.flatMap(({ layout }) => layout.added);
  const nodes = nodesOf(description).length;
  return [
    `Wrote ${cibFile} and ${fileSystems.map(fileOf).join(" and ")}:`,
    `${servers.length} servers on ${nodes} nodes, ${spares.length} of them spare`,
    `pause-tolerance is ${tolerance.value}, ${tolerance.reason}`,
    ...(nodes === 2
      ? ["two-node is true: either node can continue alone (docs/two-nodes.md)"]
      : []),
    ...layouts.map(({ fileSystem, existing }, at) => {
      if (existing !== null) return `Kept the id and handle ranges of ${existing.name}`;
      return at === 0
        ? "This is a NEW file system. To change one that has data, use --existing FS-CONF"
        : `${fileSystem.name} is a NEW file system. To change one that has data, run this on a node that has ${fileSystem.confPath}`;
    }),
    ...added.map((alias) => `Added ${alias} as a data server`),
    "",
    "Next:",
    ...(added.length > 0
      ? ["  * Unmount all clients and stop all servers (docs/recipes/pvfs2.md)"]
      : []),
    ...fileSystems.map((one) => `  * Copy ${fileOf(one)} to ${one.confPath} on every node`),
    "  * Add these lines to /etc/hosts of every node and client:",
    ...servers.map(({ ip, name }) => `      ${ip} ${name}`),
    ...(layouts.every(({ existing }) => existing === null)
      ? [
          `  * Load the CIB: quorate cib replace ${cibFile}`,
          "    (or set policyEngine.initialCib in quorate.yaml before the cluster's first start)",
        ]
      : [
          `  * Load the CIB: quorate cib replace --force ${cibFile}`,
          "    (this discards changes to the running CIB; preview it with --dry-run)",
        ]),
    ...fileSystems.map((one) => `  * Clients mount ${mountSourceOf(one)}`),
    "",
  ].join("\n");
}
