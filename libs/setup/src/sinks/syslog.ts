/** Configuration of the syslog sink. */
import { z } from "zod";
import { isText, leaf, word } from "../value-schemas.ts";
import { type CommonSinkConfig, type SinkKind, commonKeys, kindKey } from "./common.ts";

/** Facility codes from RFC 5424, 6.2.1. The kernel and clock facilities are not offered. */
export const SYSLOG_FACILITIES = {
  user: 1,
  mail: 2,
  daemon: 3,
  auth: 4,
  syslog: 5,
  cron: 9,
  authpriv: 10,
  local0: 16,
  local1: 17,
  local2: 18,
  local3: 19,
  local4: 20,
  local5: 21,
  local6: 22,
  local7: 23,
} as const;
export type SyslogFacility = keyof typeof SYSLOG_FACILITIES;

export interface SyslogSinkConfig extends CommonSinkConfig {
  readonly kind: "syslog";
  /** `udp://HOST:514`, `tcp://HOST:601`, or the path of a socket. */
  readonly address: string;
  readonly facility: SyslogFacility;
}

/** An IPv6 address must be in brackets. */
const ADDRESS = /^(?:(?:udp|tcp):\/\/(?:\[[0-9a-fA-F:.]+\]|[\w.-]+)(?::\d{1,5})?|\/[^\s\0]+)$/;
const EXPECTED = "udp://HOST:PORT, tcp://HOST:PORT or the path of a socket";

export const syslogKind: SinkKind<SyslogSinkConfig> = {
  schema: z.strictObject({
    kind: kindKey("syslog"),
    ...commonKeys,
    address: leaf<string>("text", EXPECTED, isAddress).default("/dev/log"),
    facility: word(Object.keys(SYSLOG_FACILITIES) as SyslogFacility[]).default("daemon"),
  }),
  files: () => [],
  flaws: () => [],
};

function isAddress(value: unknown): boolean {
  if (!isText(value, ADDRESS)) return false;
  const [, port = "1"] = /^\w+:\/\/.*:(\d+)$/.exec(String(value)) ?? [];
  return Number(port) >= 1 && Number(port) <= 65_535;
}
