/** Converts the old cluster's CIB into the new cluster's initial CIB. */
import { join } from "node:path";
import {
  type Cib,
  type XmlElement,
  addPropertyOperation,
  applyOperation,
  attribute,
  makeElement,
  parseXml,
  resourcesOf,
  serializeXml,
  withSection,
  configuredNodes,
} from "@quorate/cib";
import { type Cli, CommandFailure, EXIT, readInputFile } from "@quorate/cli";
import { countText, issueLine } from "@quorate/terminal";
import { INITIAL_CIB_BYTES_MAX } from "@quorate/policy-engine";
import { QuorateError } from "@quorate/core";
import { AGENT_DIRECTORIES, type CibNode, type SetupFile } from "@quorate/setup";
import { checkText } from "@quorate/agent-discovery";
import { withChosenAgents } from "../../targets/check/choose-agents.ts";

const CIB_FILE = "cib.xml";

/**
 * Reads and validates the old cluster's CIB. Prints any problems to standard error. The names of
 * 2007 get their agents here, because the file that is written to `directory` has today's syntax.
 * @throws QuorateError QUORATE_CIB_INVALID
 */
export async function readOldCib(cli: Cli, file: string, directory: string): Promise<Cib> {
  const text = await readInputFile(file, cli.environment);
  // The import sets the time zone itself, so it needs no warning
  const { cib, issues } = checkText(text, true, { machineZone: () => null });
  const name = file === "-" ? "standard input" : file;
  for (const issue of issues) cli.environment.writeError(`${issueLine(name, issue)}\n`);
  if (cib !== null && issues.every(({ severity }) => severity === "warning")) {
    const stored = (): Promise<readonly XmlElement[]> => importedResources(directory);
    // The node has no configuration yet, which would name its agents
    const environment = { agentDirectories: AGENT_DIRECTORIES, ...cli.environment };
    const root = await withChosenAgents(
      { ...cli, environment },
      { name, text, stored },
      () => cib.root,
    );
    return root === null ? cib : { ...cib, root };
  }
  const message = `${name} is not a valid CIB for a live cluster (${countText(issues)})`;
  throw new QuorateError("QUORATE_CIB_INVALID", message);
}

/** Returns the resources of an earlier import, which a repetition must not change. */
async function importedResources(directory: string): Promise<readonly XmlElement[]> {
  const parsed = parseXml((await writtenText(directory, CIB_FILE)) ?? "");
  return parsed.ok ? resourcesOf(parsed.value) : [];
}

export function cibNodes({ root }: Cib): readonly CibNode[] {
  return configuredNodes(root)
    .filter((node) => !["remote", "ping"].includes(attribute(node, "type") ?? ""))
    .map((node) => ({ id: attribute(node, "id") ?? "", name: attribute(node, "uname") ?? "" }))
    .filter(({ name }) => name !== "");
}

/**
 * Returns the initial CIB file, without the old cluster's status section. The file is marked
 * secret, because it may hold fence device passwords.
 */
export function cibFile({ root }: Cib): SetupFile {
  const text = `${serializeXml(withSection(root, makeElement("status")), { indent: true }).trimEnd()}\n`;
  const bytes = Buffer.byteLength(text);
  if (bytes <= INITIAL_CIB_BYTES_MAX) return { path: CIB_FILE, text, secret: true };
  const advice = "omit --cib, and load it into the running cluster with `quorate restore --force`";
  const message =
    `the CIB has ${bytes} bytes, but an initial CIB is limited to ` +
    `${INITIAL_CIB_BYTES_MAX}: ${advice}`;
  throw new CommandFailure(EXIT.badData, message);
}

/** Adds a cluster property that the CIB does not set yet. */
export function withProperty(
  cib: Cib,
  property: { readonly name: string; readonly value: string },
): Cib {
  const changed = applyOperation(cib, addPropertyOperation(cib.root, property));
  if (changed.ok) return changed.value;
  const reasons = changed.error.issues.map(({ message }) => message).join("; ");
  const message = `${property.name} cannot be added to the CIB: ${reasons}`;
  throw new QuorateError("QUORATE_CIB_INVALID", message);
}

/**
 * True if an earlier import already wrote this file with the same content. Releases before 0.4.0
 * added no properties to the CIB, and repeating such an import must still work.
 */
export async function isAlreadyWritten(
  directory: string,
  { path, text }: SetupFile,
): Promise<boolean> {
  return (await writtenText(directory, path)) === text;
}

async function writtenText(directory: string, path: string): Promise<string | null> {
  const { readText } = await import("@quorate/runtime");
  return readText(join(directory, path)).catch(() => null);
}
