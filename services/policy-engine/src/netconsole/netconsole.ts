/**
 * Configures the kernel's netconsole through configfs, with one target for each peer. Targets that
 * others have made are left alone. Source: the kernel's Documentation/networking/netconsole.rst.
 */
import { constants } from "node:fs";
import { mkdir, readFile, readdir, rmdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { type Result, err, ok, reasonOf } from "@quorate/core";
import type { CrashReportPath, CrashReportTarget, TargetResults } from "@quorate/policy-engine";
import { isSameAddress } from "@quorate/health";
import { exists } from "@quorate/runtime";
import { type RunCommand, findNextHop } from "./next-hop.ts";
import { blockedBridge } from "./blocked-bridge.ts";

const TARGETS = "/sys/kernel/config/netconsole";
const LEVEL_INFO = 6;

/** The files of a target, in the order in which they are written. */
type Settings = Readonly<Record<string, string>>;

/** @throws Error if netconsole is unusable. The message is for the administrator. */
export async function setTargets(
  run: RunCommand,
  cluster: string,
  targets: readonly CrashReportTarget[],
): Promise<TargetResults> {
  await load(run);
  await removeTargets(
    cluster,
    targets.map(({ node }) => node),
  );
  const results = new Map<string, Result<"changed" | "same", string>>();
  for (const { node, paths, mayUseBridge } of targets) {
    const directory = join(TARGETS, `${prefixOf(cluster)}${node}`);
    if (paths !== null)
      results.set(node, await setTarget(run, directory, { node, paths, mayUseBridge }));
  }
  return results;
}

export async function removeTargets(cluster: string, kept: readonly string[] = []): Promise<void> {
  const prefix = prefixOf(cluster);
  const names = (await exists(TARGETS)) ? await readdir(TARGETS) : [];
  for (const name of names) {
    if (name.startsWith(prefix) && !kept.includes(name.slice(prefix.length)))
      await rmdir(join(TARGETS, name));
  }
}

/**
 * Logs the line with the lowest severity that still reaches the consoles. A crash needs no such
 * care, because the kernel raises the console log level for it.
 * @throws Error with a message for the administrator.
 */
export async function writeKernelLog(line: string): Promise<void> {
  const consoleLevel = Number.parseInt(await readFile("/proc/sys/kernel/printk", "utf8"), 10);
  // Only emergencies pass level 1, and syslog sends those to every terminal
  if (consoleLevel < 2)
    throw new Error(`the console log level is ${consoleLevel}. Set kernel.printk to 2 or more`);
  const level = Math.min(consoleLevel - 1, LEVEL_INFO);
  await writeFile("/dev/kmsg", `<${level}>${line}\n`, { flag: constants.O_WRONLY });
}

async function load(run: RunCommand): Promise<void> {
  if (await exists(TARGETS)) return;
  try {
    await run("modprobe", ["netconsole"]);
  } catch (error) {
    const remedy = "Install the module, or run `quorate crash-reports disable`";
    throw new Error(`cannot load netconsole (${reasonOf(error)}). ${remedy}`, { cause: error });
  }
  if (await exists(TARGETS)) return;
  // systemd may be mounting it at the same moment
  const failure = await run("mount", ["-t", "configfs", "configfs", dirname(TARGETS)]).then(
    () => "the kernel lacks CONFIG_NETCONSOLE_DYNAMIC",
    reasonOf,
  );
  if (!(await exists(TARGETS))) throw new Error(`${TARGETS} does not exist: ${failure}`);
}

async function setTarget(
  run: RunCommand,
  directory: string,
  { paths, mayUseBridge }: CrashReportTarget & { readonly paths: readonly CrashReportPath[] },
): Promise<Result<"changed" | "same", string>> {
  let failure: string | null = null;
  for (const path of paths) {
    try {
      const settings = await settingsOf(run, path);
      const bridge = mayUseBridge ? null : await blockedBridge(settings["dev_name"]!);
      if (bridge === null) return ok(await writeTarget(directory, settings));
      if (await exists(directory)) {
        if (await hasSettings(directory, { dev_name: settings["dev_name"]! }))
          await rmdir(directory);
      }
      failure ??=
        `netconsole would keep containers from attaching to the bridge ${bridge}. ` +
        "If none needs to, run `quorate crash-reports enable --on-bridge`";
    } catch (error) {
      failure ??= reasonOf(error);
    }
  }
  return err(failure ?? "no UDP heartbeat link reaches it. See `quorate network`");
}

async function settingsOf(run: RunCommand, path: CrashReportPath): Promise<Settings> {
  const { device, mac } = await findNextHop(run, path);
  return {
    extended: "1",
    dev_name: device,
    local_ip: path.localAddress,
    local_port: String(path.port),
    remote_ip: path.peerAddress,
    remote_port: String(path.port),
    remote_mac: mac,
    enabled: "1",
  };
}

/** Replaces a target that differs, because the kernel never lets an IPv6 target return to IPv4. */
async function writeTarget(directory: string, settings: Settings): Promise<"changed" | "same"> {
  if (await exists(directory)) {
    if (await hasSettings(directory, settings)) return "same";
    await rmdir(directory);
  }
  await mkdir(directory);
  for (const [name, value] of Object.entries(settings)) {
    try {
      await writeFile(join(directory, name), `${value}\n`);
    } catch (error) {
      const refusal = `netconsole refuses ${name}=${value} on ${settings["dev_name"]}`;
      throw new Error(`${refusal}. \`dmesg | grep netconsole\` says why`, { cause: error });
    }
  }
  return "changed";
}

async function hasSettings(directory: string, settings: Settings): Promise<boolean> {
  for (const [name, value] of Object.entries(settings)) {
    const present = (await readFile(join(directory, name), "utf8")).trim();
    if (!(name.endsWith("_ip") ? isSameAddress(present, value) : present === value)) return false;
  }
  return true;
}

function prefixOf(cluster: string): string {
  return `quorate.${cluster}.`;
}
