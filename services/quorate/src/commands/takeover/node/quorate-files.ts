/** Writes Quorate's files on this node for a takeover, and sets them aside for an undo. */
import { existsSync } from "node:fs";
import { mkdir, readdir, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type CliEnvironment, createCli } from "@quorate/cli";
import { reasonOf } from "@quorate/core";
import { DATA_DIRECTORY } from "@quorate/runtime";
import { CONFIG_DIRECTORY } from "@quorate/setup";
import { importCluster } from "../../import/import-cluster.ts";
import type { ImportReport } from "../../import/import-report.ts";
import { localMachine } from "../../import/local-machine.ts";
import { removeGuestHook } from "./guest-hook.ts";
import { inPrivateDirectory } from "./pacemaker-tools.ts";
import { runProgram } from "./run-program.ts";
import { QUORATE_AGENT_STATE } from "./swap-services.ts";
import { restoreTools } from "./swap-tools.ts";

export interface ImportRequest {
  readonly node: string;
  readonly cib: string;
  /** Stands in for Corosync's key, which may be weak or absent. */
  readonly key: string;
  /** The values of `--address`. */
  readonly address: readonly string[];
}

export const COROSYNC_CONF = "/etc/corosync/corosync.conf";
/** What the import and the services create in /etc/quorate. Other files are the administrator's. */
const GENERATED = ["quorate.yaml", "quorate.yaml.last-good", "cib.xml", "nats-server.conf", "keys"];
const ASIDE = "undone-";
const RUN_DIRECTORY = "/run/quorate";
const BUS_DIRECTORIES = ["/run/quorate-bus", "/var/lib/private/quorate-nats"];

/** Returns the files that show that this machine is, or was, a node of a Quorate cluster. */
export function existingNodeFiles(): readonly string[] {
  return [
    ...GENERATED.map((name) => join(CONFIG_DIRECTORY, name)),
    ...["policy-engine", "executor", "network.json"].map((name) => join(DATA_DIRECTORY, name)),
  ].filter((path) => existsSync(path));
}

/** Runs the import, and keeps nothing of it. */
export function tryImport(
  environment: CliEnvironment,
  request: ImportRequest,
): Promise<ImportReport> {
  return inPrivateDirectory((directory) => runImport(environment, request, directory));
}

/** Replaces the files of an earlier attempt. Quorate must not have started with those. */
export async function writeQuorateFiles(
  environment: CliEnvironment,
  request: ImportRequest,
): Promise<void> {
  await setAside(CONFIG_DIRECTORY, GENERATED);
  await runImport(environment, request, CONFIG_DIRECTORY);
  await runProgram("sync", ["--file-system", CONFIG_DIRECTORY]);
}

/**
 * Moves the configuration and the data into `undone-TIME` subdirectories, so that no Quorate starts
 * beside Pacemaker, and gives Pacemaker its tools and guests back.
 */
export async function retireQuorateFiles(): Promise<void> {
  await restoreTools();
  await removeGuestHook();
  await setAside(CONFIG_DIRECTORY, GENERATED);
  const data = await entriesOf(DATA_DIRECTORY);
  await setAside(
    DATA_DIRECTORY,
    data.filter((name) => !name.startsWith(ASIDE) && name !== "lost+found"),
  );
  for (const directory of [RUN_DIRECTORY, ...BUS_DIRECTORIES]) {
    for (const name of await entriesOf(directory)) {
      const path = join(directory, name);
      if (path !== QUORATE_AGENT_STATE) await rm(path, { recursive: true, force: true });
    }
  }
}

function runImport(
  environment: CliEnvironment,
  { node, cib, key, address }: ImportRequest,
  outputDir: string,
): Promise<ImportReport> {
  return inPrivateDirectory(async (directory) => {
    const files = { cib: join(directory, "cib.xml"), authkey: join(directory, "key") };
    await writeFile(files.cib, cib);
    await writeFile(files.authkey, key);
    let printed = "";
    const writeError = (text: string): void => void (printed += text);
    const cli = createCli({ ...environment, writeError }, () => undefined);
    const options = { ...files, corosyncConf: COROSYNC_CONF, node, address, outputDir };
    return importCluster(cli, options, localMachine()).catch((cause: unknown) => {
      const errors = printed.split("\n").filter((line) => line.includes(": error: "));
      throw new Error([reasonOf(cause), ...errors].join("; "), { cause });
    });
  });
}

async function setAside(directory: string, names: readonly string[]): Promise<void> {
  const present = (await entriesOf(directory)).filter((name) => names.includes(name));
  if (present.length === 0) return;
  const aside = join(directory, ASIDE + new Date().toISOString().replaceAll(/[-:]/g, ""));
  await mkdir(aside, { mode: 0o700 });
  for (const name of present) await rename(join(directory, name), join(aside, name));
  await runProgram("sync", [aside, directory]);
}

async function entriesOf(directory: string): Promise<readonly string[]> {
  return existsSync(directory) ? readdir(directory) : [];
}
