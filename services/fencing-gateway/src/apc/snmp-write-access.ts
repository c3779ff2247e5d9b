/**
 * Tests whether an SNMP login may write, by writing the device's location back unchanged. APC
 * grants write access for all objects at once. A control column must never serve for this test: on
 * rPDU2, the state "on" is the command "off".
 */
import type { DeviceResult } from "@quorate/fencing-gateway";
import { done } from "./outlet-rows.ts";
import { type SnmpSession, errorStatusOf, isTimeout } from "./snmp-session.ts";

const SYS_LOCATION = "1.3.6.1.2.1.1.6.0";
/** Version 1 reports a denied write as `NoSuchName`. Other errors concern only this object. */
const DENIALS: ReadonlySet<string> = new Set([
  "NoAccess",
  "AuthorizationError",
  "ReadOnly",
  "NoSuchName",
]);
const REMEDY = 'Give the community or user the access type "Write+"';

/** @throws an error of the session, if the test shows nothing. */
export async function testWriteAccess(session: SnmpSession): Promise<DeviceResult> {
  const location = await session.get(SYS_LOCATION);
  if (!Buffer.isBuffer(location)) return done("sysLocation is not a string");
  try {
    await session.set(SYS_LOCATION, location);
    return { ...done("may write"), maySwitch: true };
  } catch (error) {
    const status = errorStatusOf(error);
    if (status !== null && DENIALS.has(status))
      return { ...done(`a write was refused (${status}). ${REMEDY}`), maySwitch: false };
    if (!isTimeout(error)) throw error;
    // Some agents drop a write that they deny. Another read tells that from an outage.
    await session.get(SYS_LOCATION);
    const detail = `only reads are answered. ${REMEDY}, or raise snmp_timeout`;
    return { ...done(detail), maySwitch: false };
  }
}
