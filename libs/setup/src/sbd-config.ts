/** Reads the settings of the sbd daemon: /etc/sysconfig/sbd or /etc/default/sbd. Source: sbd(8). */
import { type Issue, type Result, err, ok, parseEnvironment } from "@quorate/core";
import { type ImportNote, lineIssue } from "./imported-cluster-model.ts";

export interface OldSbd {
  readonly watchdog: string;
  /** Null for the default. */
  readonly timeoutMs: number | null;
  /** Empty if sbd runs without a disk. */
  readonly devices: readonly string[];
  readonly notes: readonly ImportNote[];
}

const DEVICES_MAX = 3;
/** The default and the limits of `watchdog.timeoutMs`. */
const TIMEOUT_SECONDS = { byDefault: 5, least: 2, most: 600 } as const;

/** Settings that are not imported, with the values that match what Quorate does anyway. */
const DIFFERENCES: ReadonlyMap<string, { readonly same: RegExp; readonly text: string }> = new Map([
  [
    "SBD_PACEMAKER",
    {
      same: /^(?:yes|true|on|1)$/i,
      text: "a node with quorum always survives the loss of its disks",
    },
  ],
  [
    "SBD_STARTMODE",
    { same: /^always$/i, text: "a fenced node rejoins after its reset, and clears its mailbox" },
  ],
  ["SBD_TIMEOUT_ACTION", { same: /^(?!.*(?:off|crashdump))/, text: "a node is always reset" }],
  ["SBD_OPTS", { same: /^$/, text: "options of the sbd daemon are not imported" }],
]);
const IMPORTED = new Set(["SBD_DEVICE", "SBD_WATCHDOG_DEV", "SBD_WATCHDOG_TIMEOUT"]);

/** The watchdog timeout in the header of one disk, or the reason why it cannot be read. */
export type HeaderSeconds = Result<number, string>;

/** Returns the disks that the file names, in its order. */
export function sbdConfigDevices(text: string): readonly string[] {
  return [
    ...new Set(
      settingsOf(text)
        .get("SBD_DEVICE")
        ?.match(/[^\s;]+/g) ?? [],
    ),
  ];
}

/**
 * Returns null if the file has no setting of sbd. `headers` has an entry for each disk of
 * `sbdConfigDevices`. As in sbd, the first readable header overrides `SBD_WATCHDOG_TIMEOUT`.
 */
export function readSbdConfig(
  text: string,
  headers: readonly HeaderSeconds[],
): Result<OldSbd | null, readonly Issue[]> {
  const values = settingsOf(text);
  if (values.size === 0) return ok(null);
  const issues: Issue[] = [];
  const refuse = (name: string, expected: string): void => {
    const assignment = new RegExp(`^\\s*(?:export\\s+)?${name}=`);
    const line = text.split("\n").findLastIndex((one) => assignment.test(one)) + 1;
    issues.push(lineIssue(line, name, `expected ${expected}, got "${values.get(name)}"`));
  };
  const devices = sbdConfigDevices(text);
  if (devices.length > DEVICES_MAX || !devices.every((path) => path.startsWith("/"))) {
    refuse("SBD_DEVICE", `1 to ${DEVICES_MAX} absolute paths separated by ";"`);
  }
  const watchdog = values.get("SBD_WATCHDOG_DEV") || "/dev/watchdog";
  if (!/^\/\S+$/.test(watchdog) || watchdog === "/dev/null") {
    refuse("SBD_WATCHDOG_DEV", "a watchdog such as /dev/watchdog, without which SBD is unsafe");
  }
  const { byDefault, least, most } = TIMEOUT_SECONDS;
  const [inHeader] = headers.flatMap((header) => (header.ok ? [header.value] : []));
  const seconds =
    inHeader === undefined
      ? Number(values.get("SBD_WATCHDOG_TIMEOUT") || byDefault)
      : Math.min(Math.max(inHeader, least), most);
  if (!Number.isInteger(seconds) || seconds < least || seconds > most) {
    refuse("SBD_WATCHDOG_TIMEOUT", `${least} to ${most} seconds`);
  }
  if (issues.length > 0) return err(issues);
  const timeoutMs = seconds === byDefault ? null : seconds * 1_000;
  const notes = [
    ...takenNotes(devices, { watchdog, seconds }),
    ...timeoutNotes(headers, seconds),
    ...otherNotes(values),
  ];
  return ok({ watchdog, timeoutMs, devices, notes });
}

function settingsOf(text: string): ReadonlyMap<string, string> {
  const variables = Object.entries(parseEnvironment(text.replaceAll(/[ \t]+#.*/g, "")));
  return new Map(variables.filter(([name]) => name.startsWith("SBD_")));
}

/** Says where the timeout of a cluster with disks comes from. */
function timeoutNotes(headers: readonly HeaderSeconds[], seconds: number): readonly ImportNote[] {
  if (headers.length === 0) return [];
  const subject = "SBD_WATCHDOG_TIMEOUT";
  const found = headers.find((header) => header.ok);
  if (found === undefined) {
    const errors = headers.flatMap((header) => (header.ok ? [] : header.error)).join("; ");
    const text =
      `sbd takes the timeout from the disk's header, but ${errors}. The import assumes ` +
      `${seconds} s: set watchdog.timeoutMs to the timeout that quorate sbd list shows`;
    return [note("missing", subject, text)];
  }
  const source = `the disk's header sets ${found.value} s, and overrides this setting as in sbd`;
  if (found.value === seconds) return [note("taken", subject, source)];
  return [note("changed", subject, `${source}. The nearest allowed timeout is ${seconds} s`)];
}

function takenNotes(
  devices: readonly string[],
  { watchdog, seconds }: { readonly watchdog: string; readonly seconds: number },
): readonly ImportNote[] {
  const service =
    `quorate-watchdog replaces the sbd daemon, and feeds ${watchdog} with a timeout of ` +
    `${seconds} s. Disable sbd.service, and enable quorate-watchdog.service`;
  const disks =
    "the disks are used as they are, with their msgwait. " +
    "Once the cluster runs, check them with quorate fence rehearse";
  return [
    note("changed", "SBD_WATCHDOG_DEV", service),
    ...(devices.length === 0 ? [] : [note("taken", "SBD_DEVICE", disks)]),
  ];
}

function otherNotes(values: ReadonlyMap<string, string>): readonly ImportNote[] {
  return [...values]
    .filter(([name]) => !IMPORTED.has(name))
    .map(([name, value]) => {
      const difference = DIFFERENCES.get(name);
      const isSame = difference === undefined || value === "" || difference.same.test(value);
      return isSame ? note("unneeded", name, "") : note("changed", name, difference.text);
    });
}

/** Has no line number, because the report's line numbers refer to the cluster's main file. */
function note(kind: ImportNote["kind"], subject: string, text: string): ImportNote {
  return { kind, subject, line: null, text };
}
