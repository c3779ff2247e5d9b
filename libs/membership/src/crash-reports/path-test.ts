/**
 * The messages that test the path of crash reports. A node writes the test line to its kernel log,
 * netconsole sends it, and each peer that receives it replies with the receipt.
 */

/** A peer's recent confirmation that it received this node's test line. */
export interface TestReceipt {
  readonly node: string;
  readonly token: string;
}

const TEST_LINE = /^quorate: crash report test ([0-9a-f]{16}), no action needed$/;
const RECEIPT = /^quorate: received crash report test ([0-9a-f]{16})$/;

/** `token` is 16 random hexadecimal digits. */
export function testLine(token: string): string {
  return `quorate: crash report test ${token}, no action needed`;
}

/** Returns the receipt for a test line, or null for any other line. */
export function receiptFor(line: string): string | null {
  const token = TEST_LINE.exec(line)?.[1];
  return token === undefined ? null : `quorate: received crash report test ${token}`;
}

export function tokenOfReceipt(datagram: string): string | null {
  return RECEIPT.exec(datagram)?.[1] ?? null;
}
