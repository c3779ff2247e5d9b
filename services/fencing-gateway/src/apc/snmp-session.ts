// oxlint-disable-next-line typescript/triple-slash-reference -- the library ships no types, and packages that compile this file from source need ours
/// <reference path="../net-snmp.d.ts" />
/**
 * A promise-based wrapper around net-snmp, which also maps its errors to device results. No other
 * file of this service imports net-snmp.
 */
import type { DeviceResult } from "@quorate/fencing-gateway";
import snmp, { type Session, type User, type Varbind } from "net-snmp";
import { cappedDelayMs } from "@quorate/runtime/timer";
import type { SnmpCredentials, SnmpTarget } from "./snmp-parameters.ts";

/** The device answered that it has no such object. */
export class NoSuchObject extends Error {
  override readonly name = "NoSuchObject";
}

export interface Row {
  /** The row index: the part of the OID after the column. */
  readonly rowIndex: string;
  readonly value: unknown;
}

/**
 * An SNMP session with one device. Each device call opens a new session, so a restart of the device
 * and its SNMPv3 engine leaves no stale state.
 */
export class SnmpSession {
  readonly #session: Session;

  constructor(target: SnmpTarget, runTimeoutMs: number) {
    this.#session = openSession(target, runTimeoutMs);
    // ignore malformed packets; the real answer may still arrive
    this.#session.on("error", () => {});
  }

  close(): void {
    this.#session.close();
  }

  /** @throws NoSuchObject, or an error for `resultOf` to classify. */
  get(oid: string): Promise<unknown> {
    return new Promise((resolve, reject) => {
      this.#session.get([oid], (error, varbinds) => settle(error, varbinds, { resolve, reject }));
    });
  }

  set(oid: string, value: number | Buffer): Promise<unknown> {
    const { Integer, OctetString } = snmp.ObjectType;
    const varbind = { oid, type: typeof value === "number" ? Integer : OctetString, value };
    return new Promise((resolve, reject) => {
      this.#session.set([varbind], (error, found) => settle(error, found, { resolve, reject }));
    });
  }

  column(oid: string): Promise<readonly Row[]> {
    const rows: Row[] = [];
    const feed = (varbinds: readonly Varbind[]): void => {
      for (const one of varbinds.filter((varbind) => !snmp.isVarbindError(varbind))) {
        rows.push({ rowIndex: one.oid.slice(oid.length + 1), value: one.value });
      }
    };
    return new Promise((resolve, reject) => {
      this.#session.subtree(oid, feed, (error) =>
        error === null || error === undefined ? resolve(rows) : reject(error),
      );
    });
  }
}

interface Promised {
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: Error) => void;
}

function settle(
  error: Error | null,
  varbinds: readonly Varbind[] | undefined,
  { resolve, reject }: Promised,
): void {
  const [varbind] = varbinds ?? [];
  if (error !== null) return reject(error);
  if (varbind === undefined || snmp.isVarbindError(varbind)) {
    return reject(new NoSuchObject("no such outlet"));
  }
  resolve(varbind.value);
}

/** True if the device rejected the request, in which case another outlet table may work. */
export function isRefusal(error: unknown): boolean {
  return error instanceof snmp.RequestFailedError || error instanceof NoSuchObject;
}

export function isTimeout(error: unknown): boolean {
  return error instanceof snmp.RequestTimedOutError;
}

/** Returns the name of the error status in the device's answer, such as `NoAccess`, or null. */
export function errorStatusOf(error: unknown): string | null {
  if (!(error instanceof snmp.RequestFailedError)) return null;
  return snmp.ErrorStatus[error.status] ?? "error";
}

/**
 * Maps an error to a device result. net-snmp's error texts are never included, because they can
 * contain the community string or an authentication digest.
 */
export function resultOf(error: unknown, target: SnmpTarget): DeviceResult {
  if (isTimeout(error)) {
    const packets = target.retries + 1;
    const waitedMs = target.packetTimeoutMs * packets;
    return { kind: "unknown", detail: `no answer to ${packets} packets in ${waitedMs} ms` };
  }
  const status = errorStatusOf(error);
  if (status !== null) return { kind: "failed", detail: `refused: ${status}` };
  if (error instanceof NoSuchObject) return { kind: "failed", detail: error.message };
  if (error instanceof snmp.ResponseInvalidError) {
    const why = snmp.ResponseInvalidCode[error.code] ?? "invalid";
    return { kind: "unverified", detail: `invalid SNMP response: ${why}` };
  }
  const code = error instanceof Error && "code" in error ? String(error.code) : "error";
  return { kind: "unverified", detail: `cannot be reached: ${code}` };
}

function openSession(target: SnmpTarget, runTimeoutMs: number): Session {
  const { credentials, host, port, retries, packetTimeoutMs } = target;
  const common = {
    port,
    retries,
    timeout: cappedDelayMs(Math.min(packetTimeoutMs, runTimeoutMs)),
    transport: host.includes(":") ? "udp6" : "udp4",
    reportOidMismatchErrors: true,
  } as const;
  if (credentials.version === 3) {
    return snmp.createV3Session(host, userOf(credentials), { ...common, version: snmp.Version3 });
  }
  const version = credentials.version === 1 ? snmp.Version1 : snmp.Version2c;
  return snmp.createSession(host, credentials.community, { ...common, version });
}

function userOf({ user, auth, priv }: Extract<SnmpCredentials, { version: 3 }>): User {
  const { noAuthNoPriv, authNoPriv, authPriv } = snmp.SecurityLevel;
  if (auth === null) return { name: user, level: noAuthNoPriv };
  const authProtocol = snmp.AuthProtocols[auth.protocol];
  const authenticated = { name: user, authProtocol, authKey: auth.key };
  if (priv === null) return { ...authenticated, level: authNoPriv };
  const privProtocol = snmp.PrivProtocols[priv.protocol];
  return { ...authenticated, level: authPriv, privProtocol, privKey: priv.key };
}
