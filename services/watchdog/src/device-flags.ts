/** The capabilities of a watchdog driver. Source: include/uapi/linux/watchdog.h of Linux. */

const BITS = { MAGICCLOSE: 0x0100, ALARMONLY: 0x0400 } as const;

/** The names of the relevant flags in the sysfs attribute `options`, such as "0x8180". */
export function parseOptions(text: string): readonly string[] {
  const options = Number(text);
  return Object.entries(BITS).flatMap(([name, bit]) => ((options & bit) === 0 ? [] : [name]));
}

/** @throws Error if a device with these flags may never reset the machine. */
export function refuseUnsafeFlags(device: string, flags: readonly string[]): void {
  const advice = "Set watchdog.device to another device; `wdctl DEVICE` lists the flags of each";
  if (flags.includes("ALARMONLY")) {
    throw new Error(`${device} only raises an alarm, and does not reset (ALARMONLY). ${advice}`);
  }
  if (!flags.includes("MAGICCLOSE")) {
    throw new Error(`${device} lacks MAGICCLOSE, so it stops if this service dies. ${advice}`);
  }
}
