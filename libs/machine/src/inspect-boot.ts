/** Finds the enabled units, and the lines of /etc/fstab, that start resources at boot. */
import { constants, open, stat } from "node:fs/promises";
import { join } from "node:path";
import {
  type AgentNeed,
  type BootStart,
  type BootSubject,
  DEBIAN_SERVER,
  type Fact,
  type NodeFacts,
  bootMountsIn,
  bootSubjectsOf,
  diskName,
  fstabStarts,
  isMount,
} from "@quorate/health";
import { deviceFacts, pathOf } from "./inspect-block-devices.ts";
import { autostartHazards } from "./inspect-guests.ts";
import { type UnitFindings, inspectUnits } from "./inspect-units.ts";
import { type Inspector, type Run, fileText } from "./read-only-command-runner.ts";

interface Host {
  readonly run: Run;
  /** Default: /etc. */
  readonly etcDirectory?: string | undefined;
}

type Inspected = UnitFindings & Pick<BootSubject, "resource">;

/** The most resources in one question to systemd. */
const BATCH_MAX = 50;
const START_CONF_BYTES_MAX = 4_096;
/** Any other path may be on a file system that hangs. */
const LOCAL_PATH = /^\/(?:dev|run)\//;

/** For the configured resources. `devices` are those that the caller is reading anyway. */
export async function bootFacts(
  inspector: Inspector,
  needs: readonly AgentNeed[],
  { devices, ...host }: Host & { readonly devices: Promise<NodeFacts["devices"]> },
): Promise<Pick<NodeFacts, "bootStarts" | "unitHazards">> {
  const subjects = bootSubjectsOf(needs);
  const units = await unitFindings(inspector, subjects, host);
  const agents = new Map(needs.map(({ resource, name }) => [resource, name]));
  const byAgent = new Map(units.map(({ resource, hazards }) => [agents.get(resource)!, hazards]));
  return {
    bootStarts: [...unitStarts(units), ...(await mountStarts(subjects, await devices, host))],
    unitHazards: [
      ...[...byAgent].flatMap(([agent, hazards]) =>
        hazards.map(({ text, remedy }) => ({ agent, text, remedy })),
      ),
      ...(await autostartHazards(needs, host.etcDirectory)),
    ],
  };
}

/** For the resources of a change, whose disks no node check has read yet. */
export async function findBootStarts(
  inspector: Inspector,
  subjects: readonly BootSubject[],
  host: Host,
): Promise<readonly BootStart[]> {
  const names = devicesOf(subjects).filter((name) => pathOf(name).startsWith("/dev/"));
  const [units, devices] = await Promise.all([
    unitFindings(inspector, subjects, host),
    deviceFacts(inspector, names),
  ]);
  return [...unitStarts(units), ...(await mountStarts(subjects, devices, host))];
}

async function unitFindings(
  inspector: Inspector,
  subjects: readonly BootSubject[],
  { run, etcDirectory }: Host,
): Promise<readonly Inspected[]> {
  const areLeftOut = await Promise.all(subjects.map((one) => isLeftOut(one, etcDirectory)));
  const daemons = subjects.filter((one, at) => !isMount(one) && !areLeftOut[at]);
  const batches = Map.groupBy(daemons, (_, at) => Math.floor(at / BATCH_MAX)).values();
  const found = await inspector.each<BootSubject[], Inspected>(batches, async (batch) => {
    const findings = await inspectUnits(batch, run, etcDirectory);
    return findings.map((one, at) => ({ ...one, resource: batch[at]!.resource }));
  });
  if (found.length < daemons.length) inspector.note("programs", "some units were not checked");
  return found;
}

/** Debian's `postgresql.service` starts only the servers whose `start.conf` says `auto`. */
async function isLeftOut({ parameters }: BootSubject, etc = "/etc"): Promise<boolean> {
  const directory = parameters[DEBIAN_SERVER];
  if (directory === undefined) return false;
  // The database's account owns the file, and may have made it a pipe or a device
  const flags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
  await using file = await open(join(etc, directory, "start.conf"), flags).catch(() => null);
  if (file === null || !(await file.stat()).isFile()) return false;
  const { buffer, bytesRead } = await file.read(Buffer.alloc(START_CONF_BYTES_MAX));
  return /^\s*(?:disabled|manual)\b/m.test(buffer.toString("latin1", 0, bytesRead));
}

function unitStarts(units: readonly Inspected[]): readonly BootStart[] {
  return units.flatMap(({ resource, atBoot }) =>
    atBoot.map(({ text, remedy }) => ({ resource, text, remedy })),
  );
}

async function mountStarts(
  subjects: readonly BootSubject[],
  devices: readonly Fact<"devices">[],
  { etcDirectory = "/etc" }: Host,
): Promise<readonly BootStart[]> {
  const own = subjects.filter(isMount);
  if (own.length === 0) return [];
  const mounts = bootMountsIn((await fileText(join(etcDirectory, "fstab"))) ?? "");
  const numbers = new Map<string, number>();
  for (const name of new Set([...devicesOf(own), ...mounts.map(({ source }) => source)])) {
    const path = devices.find((one) => one.name === name)?.path ?? linkOf(name);
    const state = LOCAL_PATH.test(path) ? await stat(path).catch(() => null) : null;
    if (state?.isBlockDevice()) numbers.set(name, state.rdev);
  }
  return own.flatMap((subject) => fstabStarts(subject, mounts, { numbers, devices }));
}

/** Also knows `-L LABEL` and `-U UUID`. */
function linkOf(name: string): string {
  return pathOf(name.startsWith("-") ? (diskName(name)?.key ?? name) : name);
}

function devicesOf(subjects: readonly BootSubject[]): readonly string[] {
  return [...new Set(subjects.flatMap(({ parameters }) => parameters["device"] ?? []))];
}
