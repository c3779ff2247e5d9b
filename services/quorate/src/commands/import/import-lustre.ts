/** `quorate import --ldev-conf`: turns Lustre's list of targets into resources and constraints. */
import { join } from "node:path";
import { type Cli, CommandFailure, type OutputOption } from "@quorate/cli";
import { isQuorateError } from "@quorate/core";
import {
  HASH_COMMENTS,
  type FailoverUnit,
  LUSTRE_MOUNT_DIRECTORY,
  failoverUnits,
  hasHostWithDomain,
  hostNodes,
  lustreStatements,
  readLdevConf,
} from "@quorate/setup";
import { issueLine, plural } from "@quorate/terminal";
import { accept, readOldFile, resolvePath } from "./read-old-config.ts";
import { writeNewFiles } from "./write-new-files.ts";

export interface LustreOptions extends OutputOption {
  readonly ldevConf: string;
  /** If absent, the statements are printed. */
  readonly outputDir?: string;
}

const FILE = "lustre.crm";
const KIB_MAX = 4_096;

export async function importLustre(cli: Cli, options: LustreOptions): Promise<void> {
  const { ldevConf, outputDir, outputAs } = options;
  const { environment } = cli;
  const source = await readOldFile(ldevConf, environment, HASH_COMMENTS, KIB_MAX);
  const conf = accept(cli, ldevConf, readLdevConf(source));
  const units = failoverUnits(conf.targets);
  const known = hasHostWithDomain(conf.targets) ? await clusterNodes(cli) : null;
  const hosts = hostNodes(conf.targets, known);
  const warnings = [...conf.warnings, ...hosts.warnings].map((issue) => issueLine(ldevConf, issue));
  const header = adviceLines(units, "FILE").map((line) => `# ${line}\n`);
  const text = `${header.join("")}\n${lustreStatements(units, hosts.nodes)}`;
  const file = outputDir === undefined ? null : join(outputDir, FILE);
  if (outputDir !== undefined)
    await writeNewFiles(resolvePath(outputDir, environment), [{ path: FILE, text, secret: false }]);
  if (outputAs === "json") {
    cli.printJson({ file, targets: units.flatMap(targetsJson), warnings, configuration: text });
    return;
  }
  for (const warning of warnings) environment.writeError(`${warning}\n`);
  if (file === null) environment.write(text);
  else environment.write(`Wrote ${file}:\n${adviceLines(units, file).join("\n")}\n`);
}

/** Returns null if no cluster answers: the import also works before one exists. */
async function clusterNodes(cli: Cli): Promise<readonly string[] | null> {
  try {
    const { nodes } = await (await cli.client()).status();
    return nodes.map(({ name }) => name);
  } catch (error) {
    if (isQuorateError(error) || error instanceof CommandFailure) return null;
    throw error;
  }
}

function adviceLines(units: readonly FailoverUnit[], file: string): readonly string[] {
  const targets = units.flatMap((unit) => unit.targets);
  const pools = units.filter(({ pool }) => pool !== null);
  const nodes = new Set(targets.flatMap(({ home, partner }) => [home, partner ?? home]));
  return [
    `${plural(targets.length, "target")} and ${plural(pools.length, "pool")} on ${plural(nodes.size, "node")}`,
    "Next (docs/recipes/lustre.md):",
    "  * Set up fencing, and turn on multi-mount protection",
    "  * Unmount the targets, and let nothing import or mount them at boot",
    `  * Create ${LUSTRE_MOUNT_DIRECTORY}/LABEL on both nodes of each target`,
    `  * Run: quorate configure load update ${file}`,
  ];
}

function targetsJson({ pool, targets }: FailoverUnit): readonly object[] {
  return targets.map(({ id, label, home, partner, device, mountPoint, after }) => {
    return { id, label, home, partner, pool, device, mountPoint, after };
  });
}
