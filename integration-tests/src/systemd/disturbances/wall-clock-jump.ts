/**
 * Makes the wall clock of one machine jump. All machines share the kernel's clock, so Quorate's
 * services get their time from libfaketime. Monotonic clocks are unaffected, as when NTP steps the
 * time. nats-server is written in Go and keeps the real time.
 */
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { FAKETIME_LIBRARY } from "../machines/faketime.ts";
import { images } from "../machines/images.ts";
import { LAYER } from "../machines/overlay.ts";
import type { SystemdMachine } from "../machines/machine.ts";

const OFFSET_FILE = "/etc/faketimerc";
/** The environment file of all Quorate units. */
const ENVIRONMENT_FILE = "/etc/quorate/environment";
const ENVIRONMENT = `LD_PRELOAD=${FAKETIME_LIBRARY}
FAKETIME_TIMESTAMP_FILE=${OFFSET_FILE}
FAKETIME_CACHE_DURATION=1
FAKETIME_DONT_FAKE_MONOTONIC=1
FAKETIME_FORCE_MONOTONIC_FIX=0
NO_FAKE_STAT=1`;

/** Installs libfaketime for the services that start from now on. */
export async function installAdjustableClock(machine: SystemdMachine): Promise<void> {
  const layer = images()?.faketime;
  if (layer === undefined) throw new Error("the images of the machines have not been made");
  copyFileSync(join(layer, LAYER, FAKETIME_LIBRARY), join(machine.root, FAKETIME_LIBRARY));
  await setClockOffset(machine, 0);
  await machine.must(`mkdir -p /etc/quorate; echo '${ENVIRONMENT}' > ${ENVIRONMENT_FILE}`);
}

/** Removes the adjustable clock. Services that start from now on use the kernel's clock again. */
export async function removeAdjustableClock(machine: SystemdMachine): Promise<void> {
  await machine.must(`rm ${ENVIRONMENT_FILE}`);
}

/**
 * Sets the offset of the machine's clock from the real time. The services pick up the new offset
 * within two seconds.
 */
export async function setClockOffset(machine: SystemdMachine, seconds: number): Promise<void> {
  const offset = seconds < 0 ? String(seconds) : `+${seconds}`;
  await machine.must(`echo ${offset} > ${OFFSET_FILE}.new; mv ${OFFSET_FILE}.new ${OFFSET_FILE}`);
}
