/** Detects the platform of this machine from local sources. It never makes a network request. */
import { DMI_FIELDS, type DmiData, type Platform, classifyPlatform } from "@quorate/health";
import { type Run, createInspector, fileText } from "./read-only-command-runner.ts";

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
    fileText(root, "proc/cpuinfo"),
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
    return [field, (await fileText(root, `sys/class/dmi/id/${field}`)) ?? ""] as const;
  });
  return Object.fromEntries(await Promise.all(entries));
}

async function readContainerMarker(root: string): Promise<string | null> {
  const runtime = await fileText(root, "run/systemd/container");
  if (runtime !== null && IDENTIFIER.test(runtime)) return runtime;
  if ((await fileText(root, "run/.containerenv")) !== null) return "podman";
  return (await fileText(root, ".dockerenv")) === null ? null : "docker";
}
