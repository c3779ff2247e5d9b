/** `quorate pvfs2 generate`: creates the CIB and the PVFS2 configuration from a short YAML file. */
import { join } from "node:path";
import { type Cli, CommandFailure, EXIT, addChangeAction, readInputFile } from "@quorate/cli";
import { issueLine, visibleLine } from "@quorate/terminal";
import { platformText, recommendedPauseTolerance } from "@quorate/health";
import {
  CONF_PATH,
  type ClusterDescription,
  EXAMPLE_DESCRIPTION,
  type FieldProblem,
  type FileSystemLayout,
  generateCib,
  generateConf,
  newLayout,
  nodesOf,
  readDescription,
} from "@quorate/pvfs2";
import type { Command } from "commander";
import { checkText, schedulerWarnings } from "@quorate/agent-discovery";
import { longestFailover } from "../failover-time/longest-failover.ts";
import { bootstrapMachine } from "../bootstrap/bootstrap-machine.ts";
import { keepLayout, readExisting, warnOfDroppedOptions } from "./existing-file-system.ts";
import { writeNewFiles } from "./write-new-files.ts";

interface GenerateOptions {
  readonly outputDir?: string;
  readonly example?: boolean;
  readonly existing?: string;
  readonly new?: boolean;
}

const CIB_NAME = "cib.xml";
const CONF_NAME = "pvfs2-fs.conf";
/**
 * The maximum length of the YAML input. A description of 64 servers needs a tenth of this length.
 */
const LENGTH_MAX = 262_144;
/**
 * The maximum number of syntax errors to print. Later errors are usually caused by the first error.
 */
const SYNTAX_PROBLEMS_MAX = 3;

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
  const existing = isNew ? null : await readExisting(cli, existingName);
  const layout =
    existing === null ? newLayout(description) : keepLayout(cli, description, existing);
  const tolerance = await chooseTolerance(description);
  const xml = generateCib(description, tolerance.value);
  const { cib, issues } = checkText(xml, true);
  const warnings = cib === null ? [] : schedulerWarnings(cib, cli.environment.wallMs());
  for (const issue of [...issues, ...warnings]) {
    cli.environment.writeError(`${issueLine(CIB_NAME, issue)}\n`);
  }
  const longest = cib === null ? null : await longestFailover(cli, cib);
  if (longest === null) {
    throw new CommandFailure(
      EXIT.badData,
      "no server could fail over with this configuration: nothing was written",
    );
  }
  const conf = generateConf(description, layout, longest.maxMs);
  const files = [
    { name: CIB_NAME, content: xml },
    { name: CONF_NAME, content: conf },
  ];
  await writeNewFiles(outputDir, files, cli.environment);
  if (existing !== null) warnOfDroppedOptions(cli, existing, conf);
  const keptFrom = existing?.name ?? null;
  cli.printText(nextSteps(description, { outputDir, tolerance, layout, keptFrom }));
  cli.note({ pauseTolerance: tolerance.value, fileSystemId: layout.id, keptFrom });
  return EXIT.ok;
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

/**
 * Parses the YAML description, and prints each problem with its line and field.
 * @throws CommandFailure
 */
async function readClusterFile(cli: Cli, file: string): Promise<ClusterDescription> {
  const name = file === "-" ? "standard input" : file;
  // imported lazily: slow to load
  const { YAML_TEXT, dottedPath, parseConfigText } = await import("@quorate/runtime");
  const text = await readInputFile(file, cli.environment, YAML_TEXT);
  if (text.length > LENGTH_MAX) {
    const message = `${name} has ${text.length} characters; the limit is ${LENGTH_MAX}`;
    throw new CommandFailure(EXIT.badData, message);
  }
  const source = parseConfigText(text, "failsafe");
  const refuse = (problems: readonly string[]): CommandFailure => {
    for (const problem of problems) cli.environment.writeError(`${visibleLine(problem)}\n`);
    const count = `${problems.length} error${problems.length === 1 ? "" : "s"}`;
    return new CommandFailure(EXIT.badData, `${name} has ${count}: nothing was written`);
  };
  if (source.problems.length > 0) {
    const shown = source.problems.slice(0, SYNTAX_PROBLEMS_MAX);
    throw refuse(shown.map(({ line, message }) => `${name}:${line}: ${message}`));
  }
  const read = readDescription(source.value);
  if (read.ok) return read.value;
  const describe = ({ path, message }: FieldProblem): string => {
    const line = source.lineOf(path);
    const field = path.length === 0 ? "" : `${dottedPath(path)}: `;
    return `${name}${line === null ? "" : `:${line}`}: ${field}${message}`;
  };
  throw refuse(read.error.map(describe));
}

interface Generated {
  readonly outputDir: string;
  readonly tolerance: Tolerance;
  readonly layout: FileSystemLayout;
  /** The configuration whose layout was kept, or null for a new file system. */
  readonly keptFrom: string | null;
}

function nextSteps(
  description: ClusterDescription,
  { outputDir, tolerance, layout, keptFrom }: Generated,
): string {
  const { servers, spares, port, fileSystem } = description;
  const [cibFile, confFile] = [join(outputDir, CIB_NAME), join(outputDir, CONF_NAME)];
  const nodes = nodesOf(description).length;
  return [
    `Wrote ${cibFile} and ${confFile}:`,
    `${servers.length} servers on ${nodes} nodes, ${spares.length} of them spare`,
    `pause-tolerance is ${tolerance.value}, ${tolerance.reason}`,
    ...(nodes === 2
      ? ["two-node is true: either node can continue alone (docs/two-nodes.md)"]
      : []),
    keptFrom === null
      ? "This is a NEW file system. To change one that has data, use --existing FS-CONF"
      : `Kept the id and handle ranges of ${keptFrom}`,
    ...layout.added.map((alias) => `Added ${alias} as a data server`),
    "",
    "Next:",
    ...(layout.added.length > 0
      ? ["  * Unmount all clients and stop all servers (docs/recipes/pvfs2.md)"]
      : []),
    `  * Copy ${confFile} to ${CONF_PATH} on every node`,
    "  * Add these lines to /etc/hosts of every node and client:",
    ...servers.map(({ ip, name }) => `      ${ip} ${name}`),
    ...(keptFrom === null
      ? [
          `  * Load the CIB: quorate cib replace ${cibFile}`,
          "    (or set policyEngine.initialCib in quorate.yaml before the cluster's first start)",
        ]
      : [
          `  * Load the CIB: quorate cib replace --force ${cibFile}`,
          "    (this discards changes to the running CIB; preview it with --dry-run)",
        ]),
    `  * Clients mount tcp://${servers[0]?.name}:${port}/${fileSystem}`,
    "",
  ].join("\n");
}
