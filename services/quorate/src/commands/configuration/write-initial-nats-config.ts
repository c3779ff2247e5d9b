/**
 * `quorate config prepare`: writes the nats-server files before a node's first start. The systemd
 * unit of nats-server runs this command. Afterwards the policy-engine keeps the files up to date.
 */
import { mkdir } from "node:fs/promises";
import { type Cli, EXIT, addChangeAction } from "@quorate/cli";
import { DEFAULT_PORTS } from "@quorate/core";
import type { Command } from "commander";
import { environmentBeside } from "./environment-file.ts";

export function addConfigPrepareCommand(config: Command, cli: Cli): void {
  const command = config
    .command("prepare")
    .description("write nats-server's configuration and certificates before the first start");
  addChangeAction(cli, command, prepare);
}

async function prepare(cli: Cli): Promise<number> {
  const { configFileOf, findNetwork, loadConfig, networkOfConfig, readKeyRing, writeBusFiles } =
    await import("@quorate/runtime"); // imported lazily: slow to load
  const { env } = cli.environment;
  const file = configFileOf(env);
  const config = loadConfig({ file, env: { ...env, ...(await environmentBeside(file)) } });
  if (!config.secure) {
    cli.printText(`${file} does not set secure: true, so you must write nats-server.conf yourself`);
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
