/** The services, the command and the client library of a built earlier release. */
import { existsSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { CliEnvironment } from "@quorate/cli";
import type { QuorateClient, connectClient } from "@quorate/client";
import type { ClusterNetwork } from "@quorate/core";
import { unpackDebianPackage } from "@quorate/fixtures/debian-package";
import { installation } from "@quorate/fixtures/installation";
import { findNatsServer } from "@quorate/fixtures/nats-server";
import {
  RECORDING_FLAGS,
  type SiteLayout,
  type SitePrograms,
  environmentOf,
  socketOf,
} from "@quorate/fixtures/samples/sample-site";
import type { writeNetwork } from "@quorate/runtime";
import { makeOldRelease, selectReleases } from "../old-release.mjs";

/** The first release with each feature. */
const FEATURES = {
  snapshots: "0.2.0",
  backups: "0.2.0",
  /** `secure: true`, and with it documents, users, join tokens and the list of recipients. */
  secure: "0.3.0",
  history: "0.4.0",
  tokenList: "0.4.0",
  sharedRecipients: "0.5.0",
  /** Earlier packages use the system's, which on Debian 12 is version 2.9. */
  ownNatsServer: "0.6.0",
};
const CALL_MS = 120_000;
// Glob patterns, because the directories differ between releases
const CLIENT = "libs/client/src/index.ts";
const RUNTIME = "libs/runtime/src/index.ts";
const COMMAND = "services/{cli,quorate}/src/run-cli.ts";
const COMMAND_ENVIRONMENT = "{libs,services}/{cli,console}/src/{,environment/}environment.ts";

interface Command {
  runCli(this: void, args: readonly string[], on: CliEnvironment, version: string): Promise<number>;
  processEnvironment(this: void): CliEnvironment;
}

export interface OldRelease extends SitePrograms {
  readonly version: string;
  has(feature: keyof typeof FEATURES): boolean;
  /** The client lacks the calls of later releases. */
  connect(site: SiteLayout, node: string): QuorateClient;
  /**
   * Runs `quorate` on a node or a workstation, and returns its output. Rejects if the command
   * fails. Run one command at a time.
   */
  run(site: SiteLayout, machine: string, ...args: readonly string[]): Promise<string>;
  writeNetwork(data: string, network: ClusterNetwork): Promise<void>;
}

export async function loadOldRelease(version: string): Promise<OldRelease> {
  const root = makeOldRelease(selectReleases([version])[0]!.commit);
  const versions = selectReleases([]).map((release) => release.version);
  const has: OldRelease["has"] = (feature) =>
    versions.indexOf(version) >= versions.indexOf(FEATURES[feature]);
  const client = await load<{ connectClient: typeof connectClient }>(root, CLIENT);
  return {
    version,
    root,
    has,
    // The build lacks quorate-node, so its few files run from their sources
    node: [...RECORDING_FLAGS, join(root, "services/node/src/main.ts")],
    natsServer: await (has("ownNatsServer") ? findNatsServer(installation.cacheDir) : debian12()),
    connect: (site, node) =>
      client.connectClient({
        address: socketOf(site, node),
        limitsMs: { read: CALL_MS, change: CALL_MS },
      }),
    run: (site, machine, ...args) => runCommand({ root, site, machine }, args),
    async writeNetwork(data, network) {
      const runtime = await load<{ writeNetwork: typeof writeNetwork }>(root, RUNTIME);
      await runtime.writeNetwork({ data }, network);
    },
  };
}

/** Runs the command in this process, because loading it takes longer than all its calls. */
async function runCommand(
  { root, site, machine }: { root: string; site: SiteLayout; machine: string },
  args: readonly string[],
): Promise<string> {
  const { runCli, processEnvironment } = {
    ...(await load<Pick<Command, "runCli">>(root, COMMAND)),
    ...(await load<Pick<Command, "processEnvironment">>(root, COMMAND_ENVIRONMENT)),
  };
  const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const own = { env: process.env, cwd: process.cwd() };
  let [output, errors] = ["", ""];
  // Some old commands read the variables of the process directly
  process.env = environmentOf(site, machine);
  process.chdir(site.dir);
  try {
    const environment = {
      ...processEnvironment(),
      write: (text: string) => void (output += text),
      writeError: (text: string) => void (errors += text),
    };
    const code = await runCli(args, environment, version);
    if (code !== 0) throw new Error(`quorate ${args[0]}: exit code ${code}: ${errors}`);
    return output;
  } finally {
    process.env = own.env;
    process.chdir(own.cwd);
  }
}

function load<Module>(root: string, pattern: string): Promise<Module> {
  return import(globSync(join(root, pattern))[0]!);
}

/** Returns the path of Debian 12's nats-server. */
async function debian12(): Promise<string> {
  const home = join(installation.cacheDir, "debian", "bookworm", "nats-server");
  const binary = join(home, "usr", "sbin", "nats-server");
  if (!existsSync(binary)) await unpackDebianPackage("nats-server", home, { suite: "bookworm" });
  return binary;
}
