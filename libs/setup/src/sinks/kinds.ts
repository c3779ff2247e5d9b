/**
 * Registry of the sink kinds. To add a kind, create a file in this directory and list the kind
 * here.
 */
import { z } from "zod";
import type { SinkFile, SinkFlaw, SinkKind } from "./common.ts";
import { type EmailSinkConfig, emailKind } from "./email.ts";
import { type HeartbeatSinkConfig, heartbeatKind } from "./heartbeat.ts";
import { type ModuleSinkConfig, moduleKind } from "./module.ts";
import { type NatsSinkConfig, natsKind } from "./nats.ts";
import { type ProgramSinkConfig, programKind } from "./program.ts";
import { type SnmpSinkConfig, snmpKind } from "./snmp.ts";
import { type SyslogSinkConfig, syslogKind } from "./syslog.ts";
import { type WebhookSinkConfig, webhookKind } from "./webhook.ts";

export type SinkConfig =
  | EmailSinkConfig
  | HeartbeatSinkConfig
  | ModuleSinkConfig
  | NatsSinkConfig
  | ProgramSinkConfig
  | SnmpSinkConfig
  | SyslogSinkConfig
  | WebhookSinkConfig;

const KINDS: {
  readonly [K in SinkConfig["kind"]]: SinkKind<Extract<SinkConfig, { readonly kind: K }>>;
} = {
  email: emailKind,
  heartbeat: heartbeatKind,
  module: moduleKind,
  nats: natsKind,
  program: programKind,
  snmp: snmpKind,
  syslog: syslogKind,
  webhook: webhookKind,
};

export const sinkSchema: z.ZodType<SinkConfig> = z.discriminatedUnion("kind", [
  KINDS.email.schema,
  KINDS.heartbeat.schema,
  KINDS.module.schema,
  KINDS.nats.schema,
  KINDS.program.schema,
  KINDS.snmp.schema,
  KINDS.syslog.schema,
  KINDS.webhook.schema,
]);

/** Runs the sinks' cross-field checks. Each path starts with the sink's index. */
export function sinkFlaws(sinks: readonly SinkConfig[]): readonly SinkFlaw[] {
  return sinks.flatMap((sink, index) =>
    kindOf(sink)
      .flaws(sink)
      .map((flaw) => ({ ...flaw, path: [index, ...flaw.path] })),
  );
}

/** Returns the files that the sinks name. Each path starts with the sink's index. */
export function sinkFiles(sinks: readonly SinkConfig[]): readonly SinkFile[] {
  return sinks.flatMap((sink, index) =>
    kindOf(sink)
      .files(sink)
      .map((file) => ({ ...file, path: [index, ...file.path] })),
  );
}

function kindOf({ kind }: SinkConfig): SinkKind<SinkConfig> {
  return KINDS[kind] as SinkKind<SinkConfig>;
}
