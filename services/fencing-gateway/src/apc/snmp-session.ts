// oxlint-disable-next-line typescript/triple-slash-reference -- types of an untyped library, for whoever compiles this file from source
/// <reference path="../net-snmp.d.ts" />
/** What is asked of a device by SNMP, and what its answers mean. The only importer of net-snmp. */
import type { DeviceResult } from "@quorate/fencing-gateway";
import snmp, { type Session, type User, type Varbind } from "net-snmp";
import type { SnmpCredentials, SnmpTarget } from "./snmp-parameters.ts";

/** The device answered that it has no such object. */
export class NoSuchObject extends Error {
  override readonly name = "NoSuchObject";
}

export interface Row {
  /** What follows the column in the OID. */
  readonly place: string;
  readonly value: unknown;
}

/**
 * Each run has its own, so that a device that restarted, and with it its SNMPv3 engine, is met
 * afresh.
 */
export class SnmpSession {
  readonly #session: Session;

  constructor(target: SnmpTarget, runTimeoutMs: number) {
    this.#session = openSession(target, runTimeoutMs);
    this.#session.on("error", () => {}); // a packet that cannot be read: the answer may still come
  }

  close(): void {
    this.#session.close();
  }

  /** @throws NoSuchObject, or an error that `resultOf` reads. */
  get(oid: string): Promise<unknown> {
    return new Promise((resolve, reject) => {
      this.#session.get([oid], (error, varbinds) => settle(error, varbinds, { resolve, reject }));
    });
  }

  set(oid: string, value: number): Promise<unknown> {
    const varbind = { oid, type: snmp.ObjectType.Integer, value };
    return new Promise((resolve, reject) => {
      this.#session.set([varbind], (error, found) => settle(error, found, { resolve, reject }));
    });
  }

  column(oid: string): Promise<readonly Row[]> {
    const rows: Row[] = [];
    const feed = (varbinds: readonly Varbind[]): void => {
      for (const one of varbinds.filter((varbind) => !snmp.isVarbindError(varbind))) {
        rows.push({ place: one.oid.slice(oid.length + 1), value: one.value });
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

/** Whether the device said no, which an older table may not. */
export function isRefusal(error: unknown): boolean {
  return error instanceof snmp.RequestFailedError || error instanceof NoSuchObject;
}

/** Texts of net-snmp's errors can hold a community or a digest, so none of them is passed on. */
export function resultOf(error: unknown, target: SnmpTarget): DeviceResult {
  if (error instanceof snmp.RequestTimedOutError) {
    const packets = target.retries + 1;
    const waitedMs = target.packetTimeoutMs * packets;
    return { kind: "unknown", detail: `no answer to ${packets} packets in ${waitedMs} ms` };
  }
  if (error instanceof snmp.RequestFailedError) {
    return { kind: "failed", detail: `refused: ${snmp.ErrorStatus[error.status] ?? "error"}` };
  }
  if (error instanceof NoSuchObject) return { kind: "failed", detail: error.message };
  if (error instanceof snmp.ResponseInvalidError) {
    const why = snmp.ResponseInvalidCode[error.code] ?? "invalid";
    return { kind: "unverified", detail: `answer not accepted: ${why}` };
  }
  const code = error instanceof Error && "code" in error ? String(error.code) : "error";
  return { kind: "unverified", detail: `cannot be reached: ${code}` };
}

function openSession(target: SnmpTarget, runTimeoutMs: number): Session {
  const { credentials, host, port, retries, packetTimeoutMs } = target;
  const common = {
    port,
    retries,
    timeout: Math.min(packetTimeoutMs, runTimeoutMs),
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
