/** Queries and changes the Pacemaker of this node through its own tools. */
import { existsSync, lstatSync } from "node:fs";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parseXml } from "@quorate/cib";
import { installCommand } from "@quorate/core";
import { localFamily } from "@quorate/machine/agents";
import { MAINTENANCE, type TransientAttribute } from "@quorate/setup";
import { writeDurable } from "@quorate/runtime";
import { type PlannedAction, actionsOfPacemakerGraph } from "../planned-actions.ts";
import { type ProgramOptions, runProgram } from "./run-program.ts";

const CIB_FILE = "/var/lib/pacemaker/cib/cib.xml";

/** Runs the real tool, also if `install.sh --divert` has moved it aside. */
export async function pacemakerTool(
  name: string,
  args: readonly string[],
  options?: ProgramOptions,
): Promise<string> {
  // Quorate's tools of the same names are symbolic links
  const path = [`/usr/sbin/${name}.pacemaker`, `/usr/sbin/${name}`].find(
    (one) => existsSync(one) && !lstatSync(one).isSymbolicLink(),
  );
  if (path !== undefined) return runProgram(path, args, options);
  const install = installCommand(localFamily(), "pacemaker", "pacemaker-cli-utils");
  throw new Error(`Pacemaker's ${name} is not installed: ${install}`);
}

export async function pacemakerVersion(): Promise<string> {
  const text = await pacemakerTool("pacemakerd", ["--version"]);
  const [, version] = /Pacemaker (\d+\.\d+\S*)/.exec(text) ?? [];
  if (version === undefined) throw new Error("pacemakerd --version names no version");
  return version;
}

export function pacemakerCib(): Promise<string> {
  return pacemakerTool("cibadmin", ["--query"]);
}

/** Returns the state of a node's controller, such as `S_IDLE`. */
export async function controllerState(node: string): Promise<string> {
  const text = await pacemakerTool("crmadmin", ["--status", node]);
  return /\bS_[A-Z_]+/.exec(text)?.[0] ?? "an unknown state";
}

/** Null removes the property. */
export async function setPacemakerMaintenance(value: string | null): Promise<void> {
  const change = value === null ? ["--delete"] : ["--update", value];
  await pacemakerTool("crm_attribute", ["--type", "crm_config", "--name", MAINTENANCE, ...change]);
}

export async function setPacemakerAttribute(pair: TransientAttribute): Promise<void> {
  const { node, name, value } = pair;
  const args = [`--node=${node}`, `--name=${name}`, "--update", value];
  await pacemakerTool("attrd_updater", args);
}

/**
 * Returns the actions that the installed Pacemaker plans for a CIB.
 * @throws Error if Pacemaker rejects the CIB
 */
export function pacemakerPlan(xml: string): Promise<readonly PlannedAction[]> {
  return inPrivateDirectory(async (directory) => {
    const [input, output] = [join(directory, "cib.xml"), join(directory, "graph.xml")];
    await writeFile(input, xml);
    const env = { CIB_shadow_dir: directory, TMPDIR: directory };
    const args = ["--quiet", "--xml-file", input, "--save-graph", output];
    await pacemakerTool("crm_simulate", args, { env });
    const graph = parseXml(await readFile(output, "utf8"));
    if (graph.ok && graph.value.name === "transition_graph") {
      return actionsOfPacemakerGraph(graph.value);
    }
    throw new Error("crm_simulate wrote no transition graph");
  });
}

/** Replaces the CIB of a stopped Pacemaker, which accepts a file without a signature. */
export async function writePacemakerCib(xml: string): Promise<void> {
  await rm(`${CIB_FILE}.sig`, { force: true });
  await writeDurable(CIB_FILE, xml, 0o600);
  await runProgram("chown", ["hacluster:haclient", CIB_FILE]);
  await runProgram("sync", [CIB_FILE]);
}

/** Runs `work` with a directory in memory that only root can read, and removes it afterwards. */
export async function inPrivateDirectory<T>(work: (directory: string) => Promise<T>): Promise<T> {
  const directory = await mkdtemp("/run/quorate-takeover-");
  try {
    return await work(directory);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
