/**
 * Parses the output of `systemctl show`. A property that the unit's type or the version of systemd
 * lacks reads as empty. Source: org.freedesktop.systemd1(5).
 */

export type Activity = "running" | "stopped" | "changing";

export interface UnitStatus {
  /** The unit's real name, also if it was queried by an alias. */
  readonly id: string;
  readonly loadState: string;
  readonly activeState: string;
  readonly subState: string;
  readonly activity: Activity;
  /** The id of the job that is queued or running for the unit, or null. */
  readonly job: string | null;
  readonly result: string;
  readonly reloadResult: string;
  /** `Type=` of a service. */
  readonly serviceType: string;
  /** The executables of `ExecStart=`. */
  readonly programs: readonly string[];
  readonly remainsAfterExit: boolean;
  /** The number of commands in `ExecStop=` and `ExecStopPost=`. */
  readonly stopCommands: number;
  /** How long systemd waits for each step of a stop. It may be infinite, and is 0 for a target. */
  readonly stopWaitMs: number;
  readonly killMode: string;
  readonly restart: string;
  readonly refusesManualStop: boolean;
  /** True for a socket that starts one service instance for each connection. */
  readonly accepts: boolean;
  readonly pidFile: string;
  /** The file from which a generator made the unit. */
  readonly sourcePath: string;
  readonly dropInPaths: readonly string[];
  readonly controlGroup: string;
  readonly slice: string;
  /** The most recent main process. systemd remembers it after it has given up on stopping it. */
  readonly main: MainProcess | null;
  /** The units that are `PartOf=` this unit, or that it names in `PropagatesStopTo=`. */
  readonly members: readonly string[];
  readonly triggers: readonly string[];
  readonly triggeredBy: readonly string[];
  readonly upheldBy: readonly string[];
  /** The units whose start also starts this unit. */
  readonly wantedBy: readonly string[];
  /** The units that start together with this unit. */
  readonly wants: readonly string[];
  /** The units that start after this unit, and stop before it. */
  readonly before: readonly string[];
}

export interface MainProcess {
  readonly pid: number;
  /** When systemd learnt of the process, in milliseconds since boot. */
  readonly knownSinceMs: number;
}

const PROPERTIES = [
  "Id",
  "LoadState",
  "ActiveState",
  "SubState",
  "Job",
  "Result",
  "ReloadResult",
  "Type",
  "ExecStart",
  "ExecStop",
  "ExecStopPost",
  "RemainAfterExit",
  "TimeoutStopUSec",
  "TimeoutUSec",
  "KillMode",
  "Restart",
  "RefuseManualStop",
  "Accept",
  "PIDFile",
  "SourcePath",
  "DropInPaths",
  "ControlGroup",
  "Slice",
  "ExecMainPID",
  "ExecMainStartTimestampMonotonic",
  "ConsistsOf",
  "PropagatesStopTo",
  "Triggers",
  "TriggeredBy",
  "UpheldBy",
  "WantedBy",
  "RequiredBy",
  "BoundBy",
  "Wants",
  "Requires",
  "Before",
] as const;

type Property = (typeof PROPERTIES)[number];
/** The values of each property. `ExecStart` has one line, and so one value, for each command. */
type Block = Map<Property, string[]>;

/** Enough for the properties of a thousand units. */
export const SHOW_OUTPUT_MAX: number = 2 * 1_048_576;

const ACTIVITY: ReadonlyMap<string, Activity> = new Map([
  ["active", "running"],
  ["reloading", "running"],
  ["refreshing", "running"],
  ["inactive", "stopped"],
  ["failed", "stopped"],
  ["maintenance", "stopped"],
  ["activating", "changing"],
  ["deactivating", "changing"],
]);

const TIME_UNITS_MS: ReadonlyMap<string, number> = new Map([
  ["us", 0.001],
  ["ms", 1],
  ["s", 1_000],
  ["min", 60_000],
]);

/** Classifies an `ActiveState`. Returns null for an unknown state. */
export function activityOf(activeState: string): Activity | null {
  return ACTIVITY.get(activeState) ?? null;
}

/** Returns the arguments of the `systemctl` call whose output `parseUnitStatuses` reads. */
export function showArguments(units: readonly string[]): readonly string[] {
  return ["show", `--property=${PROPERTIES.join(",")}`, "--", ...units];
}

/**
 * Returns the status of each of `units`, by the name that was queried. Returns null unless every
 * unit is listed with a known state.
 */
export function parseUnitStatuses(
  units: readonly string[],
  output: string,
): ReadonlyMap<string, UnitStatus> | null {
  const statuses = blocksOf(output).map(statusOf);
  if (statuses.length !== units.length) return null;
  const byName = new Map<string, UnitStatus>();
  for (const [index, unit] of units.entries()) {
    const status = statuses[index] ?? null;
    if (status === null) return null;
    byName.set(unit, status);
  }
  return byName;
}

/** True for a unit that systemd generated from an init script. */
export function isFromInitScript({ sourcePath }: UnitStatus): boolean {
  return /\/init\.d\/[^/]+$/.test(sourcePath);
}

/** True for a unit that runs nothing itself, and exists only to start and stop other units. */
export function isWrapper({ id, loadState, serviceType, programs }: UnitStatus): boolean {
  if (loadState !== "loaded") return false;
  if (id.endsWith(".target")) return true;
  const doesNothing = programs.every((program) => /(?:^|\/)(?:true|echo)$/.test(program));
  return serviceType === "oneshot" && programs.length > 0 && doesNothing;
}

/**
 * Splits the output at the empty lines between units. A command line may contain empty lines too,
 * but systemd prints it before the unit's `Id`.
 */
function blocksOf(output: string): readonly Block[] {
  const blocks: Block[] = [];
  let block: Block = new Map();
  for (const line of `${output}\n`.split("\n")) {
    if (line === "" && block.has("Id")) {
      blocks.push(block);
      block = new Map();
    }
    const name = PROPERTIES.find((property) => line.startsWith(`${property}=`));
    if (name === undefined) continue;
    block.set(name, [...(block.get(name) ?? []), line.slice(name.length + 1)]);
  }
  return blocks;
}

function statusOf(block: Block): UnitStatus | null {
  const text = (name: Property): string => block.get(name)?.at(-1) ?? "";
  const list = (...names: Property[]): readonly string[] =>
    [...new Set(names.flatMap((name) => wordsOf(text(name))))].toSorted();
  const activity = activityOf(text("ActiveState"));
  if (activity === null) return null;
  const pid = Number(text("ExecMainPID"));
  const knownSinceMs = Number(text("ExecMainStartTimestampMonotonic")) / 1_000;
  return {
    id: text("Id"),
    loadState: text("LoadState"),
    activeState: text("ActiveState"),
    subState: text("SubState"),
    activity,
    job: /^[1-9]\d*/.exec(text("Job"))?.[0] ?? null,
    result: text("Result"),
    reloadResult: text("ReloadResult"),
    serviceType: text("Type"),
    programs: (block.get("ExecStart") ?? []).flatMap((one) => /path=(\S+)/.exec(one)?.[1] ?? []),
    remainsAfterExit: text("RemainAfterExit") === "yes",
    stopCommands: (block.get("ExecStop")?.length ?? 0) + (block.get("ExecStopPost")?.length ?? 0),
    stopWaitMs: timeSpanMs(text("TimeoutStopUSec") || text("TimeoutUSec")),
    killMode: text("KillMode"),
    restart: text("Restart"),
    refusesManualStop: text("RefuseManualStop") === "yes",
    accepts: text("Accept") === "yes",
    pidFile: text("PIDFile"),
    sourcePath: text("SourcePath"),
    dropInPaths: wordsOf(text("DropInPaths")),
    controlGroup: text("ControlGroup"),
    slice: text("Slice"),
    main: pid > 0 ? { pid, knownSinceMs } : null,
    members: list("ConsistsOf", "PropagatesStopTo"),
    triggers: list("Triggers"),
    triggeredBy: list("TriggeredBy"),
    upheldBy: list("UpheldBy"),
    wantedBy: list("WantedBy", "RequiredBy", "BoundBy", "UpheldBy"),
    wants: list("Wants", "Requires"),
    before: list("Before"),
  };
}

/** Reads a time such as `1min 30s`. From an hour on, it counts as infinite, as `infinity` does. */
function timeSpanMs(value: string): number {
  const parts = wordsOf(value).map((word) => {
    const [, count, unit = ""] = /^([\d.]+)([a-z]+)$/.exec(word) ?? [];
    const unitMs = TIME_UNITS_MS.get(unit);
    return unitMs === undefined ? Infinity : Number(count) * unitMs;
  });
  return parts.reduce((sum, ms) => sum + ms, 0);
}

/** Splits a list. systemctl quotes the items that contain a backslash, such as `a\x2db.mount`. */
function wordsOf(value: string): readonly string[] {
  return value
    .split(" ")
    .filter((word) => word !== "")
    .map((word) => (/^".*"$/.test(word) ? word.slice(1, -1).replaceAll("\\\\", "\\") : word));
}
