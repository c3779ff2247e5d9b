/** Finds and reads the settings of the old cluster's sbd daemon. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { type XmlElement, configuredWait } from "@quorate/cib";
import type { CliEnvironment } from "@quorate/cli";
import { type Issue, type Result, err, ok } from "@quorate/core";
import { readDisk } from "@quorate/fencing-gateway";
import {
  SHELL_COMMENTS,
  type HeaderSeconds,
  type OldSbd,
  readSbdConfig,
  sbdConfigDevices,
} from "@quorate/setup";
import { onEachDevice } from "../sbd/sbd-devices.ts";
import { readOldFile } from "./read-old-config.ts";

/** Relative to /etc: the path on SUSE and Red Hat, and the path on Debian. */
const PLACES = ["sysconfig/sbd", "default/sbd"];

export interface SbdFile {
  readonly file: string;
  readonly read: Result<OldSbd | null, readonly Issue[]>;
}

/**
 * Reads `given`, or else the file in its usual place. The sbd package installs that file even if
 * sbd is not used, so it counts only if it names a disk or the CIB fences with watchdogs.
 */
export async function readOldSbd(
  environment: CliEnvironment,
  { given, cib }: { readonly given: string | undefined; readonly cib: XmlElement | null },
): Promise<SbdFile | null> {
  const usual = PLACES.map((place) => join(environment.etcDirectory ?? "/etc", place));
  const file = given ?? usual.find((path) => existsSync(path));
  if (file === undefined) return null;
  const text = await readOldFile(file, environment, SHELL_COMMENTS);
  const namesDisk = /^\s*(?:export\s+)?SBD_DEVICE=["']?[^\s"']/m.test(text);
  const isUsed = given !== undefined || namesDisk || (cib !== null && configuredWait(cib) !== 0);
  if (!isUsed) return null;
  return { file, read: readSbdConfig(text, await readHeaders(sbdConfigDevices(text))) };
}

async function readHeaders(paths: readonly string[]): Promise<readonly HeaderSeconds[]> {
  const disks = await onEachDevice(paths, readDisk);
  return disks.map((one) => (one.ok ? ok(one.value.timeouts.watchdog) : err(one.error.message)));
}
