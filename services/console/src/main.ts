/**
 * The entry point of quorate-console. It keeps no state, so a signal simply ends it. Read next:
 * service.ts.
 */
import { extname, join } from "node:path";
import { QUORATE_ERRORS, reasonOf } from "@quorate/core";
import { createLogger, notifySystemd, runProcess, setProcessName } from "@quorate/runtime";
import { programVersion } from "@quorate/runtime/version";
import type { Launch } from "./console-launch.ts";
import { startConsole } from "./service.ts";

const LAUNCH_MS = 60_000;
const WEEK_MS = 7 * 86_400_000;
/** The user nobody and its group. */
const NOBODY = 65_534;

if (process.argv.includes("--version")) process.stdout.write(`${programVersion()}\n`);
else await start().catch(fail);

async function start(): Promise<void> {
  setProcessName("quorate-console");
  const { node, socket, ...settings } = await readLaunch();
  const log = createLogger({ service: "console", node });
  await startConsole({ ...settings, socket: () => socket, log });
  notifySystemd(["READY=1"]);
  // Give up root before the first request is read: root could open the node's main socket
  if (process.getuid?.() === 0) {
    process.setgroups!([]);
    process.setgid!(NOBODY);
    process.setuid!(NOBODY);
  }
  // systemd starts the console again, which reloads its certificate and renews it if that is due
  if (process.env["NOTIFY_SOCKET"]) setTimeout(() => process.exit(0), WEEK_MS);
  log.info({ url: settings.url }, "the console is listening");
}

async function readLaunch(): Promise<Launch> {
  const file = join(import.meta.dirname, `console-launch${extname(import.meta.filename)}`);
  const { code, stdout, stderr } = await runProcess({
    command: process.execPath,
    args: [...process.execArgv, file],
    env: process.env as Record<string, string>,
    timeoutMs: LAUNCH_MS,
  }).result;
  if (code !== 0) throw new Error(stderr || "reading the settings failed or timed out");
  return JSON.parse(stdout) as Launch;
}

function fail(error: unknown): never {
  process.stderr.write(`quorate-console cannot start: ${reasonOf(error)}\n`);
  process.exit(QUORATE_ERRORS.QUORATE_CONFIG_INVALID.exit);
}
