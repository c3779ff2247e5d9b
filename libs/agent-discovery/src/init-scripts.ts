/**
 * Finds this machine's systemd units and init scripts by listing files, without running anything.
 */
import { readdir } from "node:fs/promises";
import { similarName } from "@quorate/cib";
import { type AgentEnvironment, remoteAgentsOf } from "./remote-agents.ts";

/** The agent classes that the init system manages. Agents of these classes take no parameters. */
export const SERVICE_CLASSES: readonly string[] = ["systemd", "lsb", "service"];

export interface InitDirectories {
  readonly units: readonly string[];
  readonly scripts: string;
}

/** Source: systemd.unit(5), "Unit File Load Path". */
export const INIT_DIRECTORIES: InitDirectories = {
  units: [
    "/etc/systemd/system",
    "/run/systemd/system",
    "/run/systemd/generator",
    "/usr/local/lib/systemd/system",
    "/usr/lib/systemd/system",
    "/lib/systemd/system",
    "/run/systemd/generator.late",
  ],
  scripts: "/etc/init.d",
};

const UNIT = /^(.+)\.(?:service|socket|mount|automount|swap|target|timer|path|slice|scope)$/;

export interface FoundService {
  readonly isHere: boolean;
  /** If the service is not installed, the name of a similar installed service to suggest. */
  readonly similar: string | null;
}

/** Looks up a service. `standard` is the agent class: `systemd`, `lsb` or `service`. */
export async function findService(
  standard: string,
  type: string,
  { units, scripts }: InitDirectories = INIT_DIRECTORIES,
): Promise<FoundService> {
  const found = [
    ...(standard === "lsb" ? [] : await unitNames(units)),
    ...(standard === "systemd" ? [] : await filesIn(scripts)),
  ];
  return serviceAmong(found, type);
}

/** Like `findService`, on the machine that the command talks to. */
export async function findServiceIn(
  environment: AgentEnvironment,
  standard: string,
  type: string,
): Promise<FoundService> {
  const remote = await remoteAgentsOf(environment);
  if (remote === null) return findService(standard, type);
  const classes = standard === "service" ? ["systemd", "lsb"] : [standard];
  const names = (await Promise.all(classes.map((one) => remote.list(one)))).flat();
  const found = serviceAmong(
    names.map((name) => name.slice(name.indexOf(":") + 1)),
    type,
  );
  // The node lists only plain services, not templates or other kinds of unit
  return /[@.]/.test(type.replace(/\.service$/, "")) ? { isHere: true, similar: null } : found;
}

function serviceAmong(found: readonly string[], type: string): FoundService {
  // `getty@tty1` is an instance of the template `getty@`.
  const own = type.replace(/\.service$/, "").replace(/@.+$/, "@");
  const isHere = found.includes(own);
  return { isHere, similar: isHere ? null : similarName(own, found) };
}

/**
 * Suggests an installed service with a similar name. Returns null if the service is installed or
 * nothing is similar.
 */
export async function similarService(
  standard: string,
  type: string,
  places: InitDirectories = INIT_DIRECTORIES,
): Promise<string | null> {
  return (await findService(standard, type, places)).similar;
}

/** Lists only service units, without the `.service` suffix. */
export async function serviceNames(directories: readonly string[]): Promise<readonly string[]> {
  return (await unitNames(directories)).filter((name) => !UNIT.test(name));
}

/**
 * Lists the systemd units of all types. Service units are listed without their `.service` suffix,
 * as users usually type them.
 */
async function unitNames(directories: readonly string[]): Promise<readonly string[]> {
  const files = (await Promise.all(directories.map(filesIn))).flat();
  const names = files.filter((name) => UNIT.test(name));
  return [...new Set(names)].toSorted().map((name) => name.replace(/\.service$/, ""));
}

export function filesIn(directory: string): Promise<readonly string[]> {
  return readdir(directory).catch(() => []);
}
