/**
 * `quorate config prepare`: what nats-server needs before a node starts for the first time.
 * Afterwards the policy-engine renews it. The unit of nats-server runs this.
 */
import { mkdir } from "node:fs/promises";
import { type Cli, EXIT, addToldChange } from "@quorate/cli";
import { DEFAULT_PORTS } from "@quorate/core";
import type { Command } from "commander";
import { environmentBeside } from "./environment-file.ts";

export function addConfigPrepareCommand(config: Command, cli: Cli): void {
  const command = config
    .command("prepare")
    .description("write the configuration and certificates of nats-server before the first start");
  addToldChange(cli, command, prepare);
}

async function prepare(cli: Cli): Promise<number> {
  const { configFileOf, findNetwork, loadConfig, networkOfConfig, readKeyRing, writeBusFiles } =
    await import("@quorate/runtime"); // slow to load
  const { env } = cli.environment;
  const file = configFileOf(env);
  const config = loadConfig({ file, env: { ...env, ...(await environmentBeside(file)) } });
  if (!config.secure) {
    cli.printText(`${file} has no secure: true, so nats-server.conf is yours to write`);
    return EXIT.ok;
  }
  const { paths, cluster, node, initialNetwork } = config;
  const network =
    findNetwork(paths).network ?? initialNetwork ?? networkOfConfig(config, DEFAULT_PORTS);
  await mkdir(paths.data, { recursive: true, mode: 0o700 });
  const ring = await readKeyRing(paths);
  await writeBusFiles({ paths, cluster, node, network, ring, now: new Date() });
  cli.printText(`nats-server of ${node} can start with ${paths.data}/nats-server.conf`);
  return EXIT.ok;
}
