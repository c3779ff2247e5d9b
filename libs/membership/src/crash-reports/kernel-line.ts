/**
 * Reads the datagrams of netconsole's extended format, `PRIORITY,SEQUENCE,MICROSECONDS,FLAGS;TEXT`.
 * Anyone may have sent them. Source: the kernel's Documentation/networking/netconsole.rst and
 * Documentation/ABI/testing/dev-kmsg.
 */

export interface KernelLine {
  /** False for a line that a program wrote to /dev/kmsg. */
  readonly isFromKernel: boolean;
  /** Increases within a boot. */
  readonly sequence: number;
  /** The time since the sender's boot. */
  readonly uptimeUs: number;
  /** Printable ASCII, at most `LINE_LENGTH_MAX` characters. */
  readonly text: string;
}

/** The kernel splits longer records into fragments. */
export const DATAGRAM_BYTES_MAX = 1_000;
const LINE_LENGTH_MAX = 160;
const HEADER = /^(\d{1,4}),(\d{1,15}),(\d{1,15}),([^;\n]{1,80});/;
const LATER_FRAGMENT = /,ncfrag=[1-9]/;
/** A priority is 8 times the facility plus the level. Only the kernel can use facility 0. */
const KERNEL_PRIORITY_MAX = 7;

const PANIC_LINE = /^(?:---\[ end )?Kernel panic - not syncing/;
/**
 * With kdump loaded, a fatal oops starts the crash kernel without printing a panic. Some harmless
 * lines begin with the name of a process, so no pattern may be satisfied by 15 chosen characters.
 */
const CRASH_LINES: readonly RegExp[] = [
  PANIC_LINE,
  /^BUG: (?:kernel NULL pointer dereference|unable to handle )/,
  /^Unable to handle kernel /,
  /^kernel BUG at \S+:\d+!$/,
  // The header of an oops, with its number: "general protection fault: 0000 [#1] SMP"
  /^(?:Oops|Internal error: |[^:]+: [0-9a-f]{4})[^[]* \[#\d+\][ A-Z\d_]*$/,
];

/** Returns null for other data, and for the fragments of a record after its first. */
export function parseKernelLine(datagram: string): KernelLine | null {
  const header = datagram.length > DATAGRAM_BYTES_MAX ? null : HEADER.exec(datagram);
  if (header === null || LATER_FRAGMENT.test(header[4]!)) return null;
  // Further lines of a record describe its device
  const [text = ""] = datagram.slice(header[0].length).split("\n", 1);
  return {
    isFromKernel: Number(header[1]) <= KERNEL_PRIORITY_MAX,
    sequence: Number(header[2]),
    uptimeUs: Number(header[3]),
    text: text.slice(0, LINE_LENGTH_MAX).replaceAll(/[^ -~]/g, "?"),
  };
}

/** True if the line announces a panic or an oops. */
export function isCrashLine(text: string): boolean {
  return CRASH_LINES.some((pattern) => pattern.test(text));
}

export function isPanicLine(text: string): boolean {
  return PANIC_LINE.test(text);
}

/** True for the last line of an oops or a warning. The kernel then continues, or panics. */
export function isEndOfTrace(text: string): boolean {
  return text.startsWith("---[ end trace ");
}
