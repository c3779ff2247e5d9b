// oxlint-disable-next-line typescript/triple-slash-reference -- types of an untyped library, for whoever compiles this file from source
/// <reference path="../../../fencing-gateway/src/net-snmp.d.ts" />
/**
 * Sends events as SNMP notifications, as defined in deploy/notify/QUORATE-MIB.txt. An inform counts
 * as delivered when it is acknowledged, and a trap when it is sent. Source: RFC 3416, 4.2.6 and
 * 4.2.7.
 */
import { lookup } from "node:dns/promises";
import { type ClusterEvent, EVENT_SEVERITIES, QuorateError } from "@quorate/core";
import type { DeliveryOutcome, EventSink } from "@quorate/notifier";
import { md5Refusal, readSecret } from "@quorate/runtime";
import type { SnmpSinkConfig } from "@quorate/setup";
import snmp, { type Session, type User, type Varbind } from "net-snmp";
import type { ReadSecret, SinkContext } from "../recipients/recipient.ts";

export interface SnmpOptions extends Pick<
  SinkContext,
  "cluster" | "timeoutMs" | "wallMs" | "readSecret"
> {
  readonly config: SnmpSinkConfig;
}

/** The OID of `quorate` in the MIB. */
const ROOT = "1.3.6.1.4.1.32473.7421";
/** The maximum string length in the MIB. */
const TEXT_BYTES_MAX = 1_024;
const PACKETS = 3;
/**
 * The SNMP engine start time that all notifiers report. The number of seconds since this time fits
 * in 31 bits until 2088.
 */
const ENGINE_STARTED_MS = Date.UTC(2020);

export function createSnmpSink(options: SnmpOptions): EventSink {
  const { config, cluster, timeoutMs, wallMs } = options;
  return {
    async deliver({ event, id }) {
      const session = await openSession(config, timeoutMs, options.readSecret ?? readSecret);
      try {
        const severity = EVENT_SEVERITIES.indexOf(event.severity) + 1;
        const varbinds = varbindsOf(event, { id, cluster, severity });
        await new Promise<void>((resolve, reject) => {
          const done = (error: Error | null): void => (error === null ? resolve() : reject(error));
          session.on("error", reject);
          const oid = `${ROOT}.0.${severity}`;
          if (config.version === "v3" && !config.inform) withEngineTime(session, wallMs());
          if (config.inform) session.inform(oid, varbinds, done);
          else session.trap(oid, varbinds, done);
        });
        return { kind: "delivered" };
      } catch (error) {
        return outcomeOf(error, timeoutMs);
      } finally {
        session.close();
      }
    },
  };
}

/**
 * Sets the engine time of an SNMPv3 trap from the wall clock, so that the engine time keeps
 * increasing when another node takes over. The net-snmp library always reports an engine that has
 * just started, and after 150 s receivers would reject such traps as replays. Source: RFC 3414,
 * 3.2, step 7b.
 */
function withEngineTime(session: Session, wallMs: number): void {
  const send = session.send.bind(session);
  session.send = (request, noWait) => {
    const { msgSecurityParameters: engine } = request.message;
    engine.msgAuthoritativeEngineBoots = 1;
    engine.msgAuthoritativeEngineTime = Math.floor((wallMs - ENGINE_STARTED_MS) / 1_000);
    return send(request, noWait);
  };
}

/** Returns the variable bindings in MIB order. */
function varbindsOf(
  event: ClusterEvent,
  {
    id,
    cluster,
    severity,
  }: { readonly id: string; readonly cluster: string; readonly severity: number },
): readonly Varbind[] {
  const { Integer, OctetString } = snmp.ObjectType;
  const facts = Object.entries(event.data).map(([name, value]) => `${name}: ${value}`);
  const values: readonly (string | number | Buffer)[] = [
    id,
    event.type,
    severity,
    event.message,
    dateAndTime(event.atMs),
    cluster,
    event.node ?? "",
    event.resource ?? "",
    facts.join("\n"),
  ];
  return values.map((value, at) => {
    const type = typeof value === "number" ? Integer : OctetString;
    return {
      oid: `${ROOT}.1.${at + 1}.0`,
      type,
      value: typeof value === "string" ? cut(value) : value,
    };
  });
}

/** Truncates to `TEXT_BYTES_MAX` bytes without splitting a UTF-8 character. */
function cut(text: string): Buffer {
  const bytes = Buffer.from(text);
  if (bytes.length <= TEXT_BYTES_MAX) return bytes;
  let end = TEXT_BYTES_MAX;
  while (((bytes[end] ?? 0) & 0xc0) === 0x80) end -= 1;
  return bytes.subarray(0, end);
}

/** Encodes a UTC time as DateAndTime (RFC 2579). */
function dateAndTime(atMs: number): Buffer {
  const at = new Date(atMs);
  const year = at.getUTCFullYear();
  const tenths = Math.floor(at.getUTCMilliseconds() / 100);
  const day = [at.getUTCMonth() + 1, at.getUTCDate()];
  const time = [at.getUTCHours(), at.getUTCMinutes(), at.getUTCSeconds(), tenths];
  return Buffer.from([year >> 8, year & 0xff, ...day, ...time, "+".charCodeAt(0), 0, 0]);
}

/**
 * Opens a new session for every event, because the receiver may have restarted or changed its
 * address.
 */
async function openSession(
  config: SnmpSinkConfig,
  timeoutMs: number,
  read: ReadSecret,
): Promise<Session> {
  const { host, port, version, communityFile, engineId } = config;
  const { address, family } = await lookup(host);
  const common = {
    port,
    trapPort: port,
    ...(engineId !== undefined && { engineID: engineId }),
    retries: PACKETS - 1,
    timeout: Math.floor(timeoutMs / PACKETS),
    transport: family === 6 ? "udp6" : "udp4",
  } as const;
  if (version === "v3") {
    return snmp.createV3Session(address, await userOf(config, read), {
      ...common,
      version: snmp.Version3,
    });
  }
  const community = communityFile === null ? "public" : await read(communityFile);
  return snmp.createSession(address, community, { ...common, version: snmp.Version2c });
}

async function userOf(
  { user: name, auth, privacy }: SnmpSinkConfig,
  read: ReadSecret,
): Promise<User> {
  const { noAuthNoPriv, authNoPriv, authPriv } = snmp.SecurityLevel;
  if (typeof auth?.passwordFile !== "string") return { name, level: noAuthNoPriv };
  const refusal = auth.protocol === "md5" ? md5Refusal() : null;
  if (refusal !== null) {
    throw new QuorateError("QUORATE_CONFIG_INVALID", `${refusal}: set auth.protocol to sha256`);
  }
  const authProtocol = snmp.AuthProtocols[auth.protocol];
  const known = { name, authProtocol, authKey: await read(auth.passwordFile) };
  if (typeof privacy?.passwordFile !== "string") return { ...known, level: authNoPriv };
  const privProtocol = snmp.PrivProtocols[privacy.protocol];
  const privKey = await read(privacy.passwordFile);
  return { ...known, level: authPriv, privProtocol, privKey };
}

/**
 * Never quotes net-snmp's error messages, because they can contain a community string or a digest.
 */
function outcomeOf(error: unknown, timeoutMs: number): DeliveryOutcome {
  if (error instanceof snmp.RequestTimedOutError) {
    return { kind: "failed", reason: `no answer to ${PACKETS} informs within ${timeoutMs} ms` };
  }
  if (error instanceof snmp.RequestFailedError) {
    const status = snmp.ErrorStatus[error.status] ?? "error";
    return { kind: "failed", reason: `answered with ${status}`, isOfEvent: true };
  }
  if (error instanceof snmp.ResponseInvalidError) {
    const why = snmp.ResponseInvalidCode[error.code] ?? "invalid";
    return { kind: "misconfigured", reason: `the receiver rejected the SNMP credentials: ${why}` };
  }
  const isOfSystem = error instanceof Error && "code" in error;
  return {
    kind: "failed",
    reason: isOfSystem ? `cannot be reached: ${String(error.code)}` : "the SNMP session failed",
  };
}
