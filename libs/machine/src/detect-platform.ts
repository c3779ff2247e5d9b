/** Detects the platform of this machine from local sources. It never makes a network request. */
import { join } from "node:path";
import { DMI_FIELDS, type DmiData, type Platform, classifyPlatform } from "@quorate/health";
import { readText } from "@quorate/runtime";
import { type Run, createInspector } from "./read-only-command-runner.ts";

const TIMEOUT_MS = 3_000;
const IDENTIFIER = /^[a-z][a-z0-9_-]{0,31}$/;

/**
 * Detects the platform, skipping any source that is missing or too slow. Never rejects. Tests set
 * `root` to a fake file system root.
 */
export async function detectPlatform(run: Run, root = "/"): Promise<Platform> {
  const [virtualization, dmi, containerMarker, cpuInfo] = await Promise.all([
    askSystemd(run),
    readDmi(root),
    readContainerMarker(root),
    read(root, "proc/cpuinfo"),
  ]);
  const hasHypervisorFlag = /^flags\s*:.* hypervisor\b/m.test(cpuInfo ?? "");
  return classifyPlatform({ virtualization, dmi, containerMarker, hasHypervisorFlag });
}

/**
 * Runs `systemd-detect-virt`. Its exit code is ignored, because on physical hardware it prints
 * `none` and exits with 1.
 */
async function askSystemd(run: Run): Promise<string | null> {
  const { call } = createInspector(run, TIMEOUT_MS);
  const { stdout, timedOut } = await call("systemd-detect-virt", [], { timeoutMs: TIMEOUT_MS });
  const answer = stdout.trim();
  return !timedOut && IDENTIFIER.test(answer) ? answer : null;
}

async function readDmi(root: string): Promise<DmiData> {
  const entries = DMI_FIELDS.map(async (field) => {
    return [field, (await read(root, `sys/class/dmi/id/${field}`)) ?? ""] as const;
  });
  return Object.fromEntries(await Promise.all(entries));
}

async function readContainerMarker(root: string): Promise<string | null> {
  const runtime = await read(root, "run/systemd/container");
  if (runtime !== null && IDENTIFIER.test(runtime)) return runtime;
  if ((await read(root, "run/.containerenv")) !== null) return "podman";
  return (await read(root, ".dockerenv")) === null ? null : "docker";
}

function read(root: string, path: string): Promise<string | null> {
  return readText(join(root, path)).then(
    (text) => text?.trim() ?? null,
    () => null,
  );
}
