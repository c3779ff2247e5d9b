/** Finds out why systemd could not start a unit. Source: systemd.exec(5), systemd.unit(5). */
import { access } from "node:fs/promises";
import { isExecutable } from "./agents.ts";
import type { Inspector } from "./read-only-command-runner.ts";

export interface UnitFault {
  readonly text: string;
  readonly remedy: string;
  /** The missing file, if that is the fault. */
  readonly path: string | null;
}

/** The values of each property. Some have one line for each command or file. */
type Properties = (name: string) => readonly string[];

const PROPERTIES =
  "LoadState,RefuseManualStart,Requires,BindsTo,User,Group,DynamicUser,RootDirectory,RootImage," +
  "ExecStart,ExecStartPre,EnvironmentFiles,WorkingDirectory";
/** getent(1): the key is not in the database. */
const NOT_FOUND = 2;
/** Files here may be created during the start, by the unit or by another one. */
const CREATED = /^\/(?:run|var\/run|tmp)\//;

/** Resolves with null if nothing speaks against a start. */
export async function unitFault(
  inspector: Inspector,
  unit: string,
): Promise<UnitFault | null | "unknown"> {
  const get = await show(inspector, unit, PROPERTIES);
  if (get === null) return "unknown";
  const unloaded = loadFault(unit, get);
  if (unloaded !== null) return unloaded;
  if (get("RefuseManualStart")[0] === "yes") {
    const remedy = `set RefuseManualStart=no: systemctl edit ${unit}`;
    return { text: `${unit} has RefuseManualStart=yes`, remedy, path: null };
  }
  return (
    (await requirementFault(inspector, unit, get)) ??
    (await accountFault(inspector, unit, get)) ??
    (await fileFault(unit, get))
  );
}

async function show(inspector: Inspector, unit: string, names: string): Promise<Properties | null> {
  const args = ["show", `--property=${names}`, "--", unit];
  const { code, stdout } = await inspector.call("systemctl", args);
  const lines = stdout.split("\n");
  const get: Properties = (name) =>
    lines
      .filter((line) => line.startsWith(`${name}=`))
      .map((line) => line.slice(name.length + 1))
      .filter((value) => value !== "");
  return code === 0 && get("LoadState").length > 0 ? get : null;
}

function loadFault(unit: string, get: Properties): UnitFault | null {
  const fault = (text: string, remedy: string): UnitFault => ({ text, remedy, path: null });
  switch (get("LoadState")[0] ?? "") {
    case "masked":
      return fault(`${unit} is masked`, `systemctl unmask ${unit}`);
    case "not-found":
      return fault(`${unit} is not installed`, "install its package, or copy the unit's file");
    case "bad-setting":
    case "error":
      return fault(`${unit} has an invalid setting`, `correct it: systemd-analyze verify ${unit}`);
    default:
      return null;
  }
}

/** Checks services only: devices and mounts may appear when another resource starts. */
async function requirementFault(
  inspector: Inspector,
  unit: string,
  get: Properties,
): Promise<UnitFault | null> {
  const required = [...get("Requires"), ...get("BindsTo")].flatMap((list) => list.split(" "));
  for (const other of required.filter((name) => /\.(?:service|socket)$/.test(name))) {
    const state = await show(inspector, other, "LoadState,ActiveState");
    const fault = state?.("ActiveState")[0] === "active" ? null : state && loadFault(other, state);
    if (fault !== null) return { ...fault, text: `${fault.text}, and ${unit} requires it` };
  }
  return null;
}

async function accountFault(
  inspector: Inspector,
  unit: string,
  get: Properties,
): Promise<UnitFault | null> {
  if (get("DynamicUser")[0] === "yes") return null;
  const accounts = [
    ["User", "passwd", "useradd"],
    ["Group", "group", "groupadd"],
  ] as const;
  for (const [property, database, command] of accounts) {
    const [name] = get(property);
    if (name === undefined || /^\d+$/.test(name)) continue;
    if ((await inspector.call("getent", [database, "--", name])).code !== NOT_FOUND) continue;
    return {
      text: `the ${property.toLowerCase()} ${name} of ${unit} does not exist`,
      remedy: `create it with the id that it has on the other nodes: ${command} --system ${name}`,
      path: null,
    };
  }
  return null;
}

async function fileFault(unit: string, get: Properties): Promise<UnitFault | null> {
  if (get("RootDirectory").length + get("RootImage").length > 0) return null;
  const exists = (path: string): Promise<boolean> =>
    access(path).then(
      () => true,
      () => false,
    );
  const pathsOf = (values: readonly string[], pattern: RegExp): readonly string[] =>
    values
      .filter((value) => !value.includes("ignore_errors=yes"))
      .flatMap((value) => pattern.exec(value)?.[1] ?? []);
  const commands = [...get("ExecStartPre"), ...get("ExecStart")];
  // systemd creates directories in /var for `StateDirectory=` and the like
  const needed = [
    ["program", pathsOf(commands, /^\{ path=(\/.*?) ; /), isExecutable],
    ["environment file", pathsOf(get("EnvironmentFiles"), /^(\/[^*?[]*) \(/), exists],
    ["working directory", pathsOf(get("WorkingDirectory"), /^(\/(?!var\/).*)$/), exists],
  ] as const;
  for (const [what, paths, isUsable] of needed) {
    for (const path of paths) {
      if (CREATED.test(path) || (await isUsable(path))) continue;
      const subject = `${path}, the ${what} of ${unit},`;
      return (await exists(path))
        ? { text: `${subject} is not executable`, remedy: `chmod +x ${path}`, path }
        : { text: `${subject} does not exist`, remedy: "copy it from a node that has it", path };
    }
  }
  return null;
}
