/**
 * Collects the machine-specific parts of a diagnostic report. Includes quorate.yaml even if that
 * file is invalid.
 */
import { readFile } from "node:fs/promises";
import { arch, release, version as kernel } from "node:os";
import { readBytes } from "@quorate/runtime/input";
import type { ReportPart } from "./collect.ts";

const PATH = "/usr/sbin:/usr/bin:/sbin:/bin";
const TOOL_MS = 30_000;

export interface MachineOptions {
  /** The path of quorate.yaml. */
  readonly configFile: string;
  readonly version: string;
  readonly sinceMs: number;
  /** The maximum number of characters of output to capture from each tool. */
  readonly lengthMax: number;
}

export function machineParts(options: MachineOptions): readonly ReportPart[] {
  const { configFile, version, sinceMs, lengthMax } = options;
  const tool =
    (command: string, ...args: string[]) =>
    async (): Promise<string> => {
      const { runProcess } = await import("@quorate/runtime");
      const env = { PATH, LC_ALL: "C.UTF-8" };
      const limits = { timeoutMs: TOOL_MS, outputLimit: lengthMax };
      const { code, stdout, stderr, spawnError } = await runProcess({
        command,
        args,
        env,
        ...limits,
      }).result;
      if (code === 0) return stdout;
      throw new Error(`${command}: ${spawnError ?? (stderr.trim() || `exit code ${code}`)}`);
    };
  const since = `@${Math.floor(sinceMs / 1_000)}`;
  return [
    {
      name: "versions.txt",
      make: async () => {
        const system = await readFile("/etc/os-release", "utf8").catch(() => "");
        const own = `quorate ${version}\nnode ${process.version}\n`;
        return `${own}${release()} ${arch()}\n${kernel()}\n${system}`;
      },
    },
    { name: "quorate.yaml", make: async () => withoutPaths(String(await readBytes(configFile))) },
    { name: "units.txt", make: tool("systemctl", "--no-pager", "status", "--lines=0", "quorate*") },
    { name: "addresses.txt", make: tool("ip", "address") },
    { name: "disks.txt", make: tool("df", "-hT") },
    {
      name: "log.txt",
      make: tool("journalctl", "--no-pager", "-o", "short-iso", "-u", "quorate*", "-S", since),
    },
  ];
}

/** Masks the path of each URL, because the path of a webhook URL often contains a secret token. */
function withoutPaths(text: string): string {
  return text.replaceAll(/(\bhttps?:\/\/[^/\s"',}]+\/)[^\s"',}]+/gi, "$1********");
}
