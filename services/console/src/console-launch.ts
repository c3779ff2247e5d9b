/**
 * Prints what the console needs in order to start, as JSON. It is a separate process so that the
 * cluster key, which it reads, is never in the memory of the process that serves browsers.
 */
import { join } from "node:path";
import { reasonOf } from "@quorate/core";
import {
  configFileOf,
  consoleCertificate,
  consoleSettingsFile,
  loadConfig,
  readConsoleSettings,
} from "@quorate/runtime";
import type { ConsoleOptions } from "./service.ts";

export interface Launch extends Pick<ConsoleOptions, "listen" | "url" | "tls" | "addresses"> {
  readonly node: string;
  readonly socket: string;
}

try {
  const config = loadConfig({ file: null, env: process.env });
  const settings = await readConsoleSettings(consoleSettingsFile(configFileOf(process.env)));
  const launch: Launch = {
    node: config.node,
    socket: join(config.paths.run, "control.sock"),
    listen: settings.listen,
    url: settings.url,
    tls: await consoleCertificate(config, settings),
    addresses: config.nodes,
  };
  process.stdout.write(JSON.stringify(launch));
} catch (error) {
  process.stderr.write(reasonOf(error));
  process.exitCode = 1;
}
