/**
 * Registry of the sink kinds. To add a kind, create a file in this directory and list the kind
 * here.
 */
import { similarName } from "@quorate/cib";
import { z } from "zod";
import type { SinkFile, SinkFlaw, SinkKind } from "./common.ts";
import { type EmailSinkConfig, emailKind } from "./email.ts";
import { type HeartbeatSinkConfig, heartbeatKind } from "./heartbeat.ts";
import { type ModuleSinkConfig, moduleKind } from "./module.ts";
import { type NatsSinkConfig, natsKind } from "./nats.ts";
import { type ProgramSinkConfig, programKind } from "./program.ts";
import { type SnmpSinkConfig, snmpKind } from "./snmp.ts";
import { type SyslogSinkConfig, syslogKind } from "./syslog.ts";
import { FORMS, type WebhookSinkConfig, webhookKind } from "./webhook.ts";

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

export const sinkSchema: z.ZodType<SinkConfig> = z.discriminatedUnion(
  "kind",
  [
    KINDS.email.schema,
    KINDS.heartbeat.schema,
    KINDS.module.schema,
    KINDS.nats.schema,
    KINDS.program.schema,
    KINDS.snmp.schema,
    KINDS.syslog.schema,
    KINDS.webhook.schema,
  ],
  { error: ({ input }) => unknownKindText(input) },
);

/** Returns undefined, which selects the default message, if the sink is no mapping. */
function unknownKindText(sink: unknown): string | undefined {
  if (typeof sink !== "object" || sink === null || Array.isArray(sink)) return undefined;
  const expected = `expected one of ${Object.keys(KINDS).join(", ")}`;
  if (!("kind" in sink)) return `is missing; ${expected}`;
  const kind = typeof sink.kind === "string" ? sink.kind.toLowerCase() : "";
  if (FORMS.includes(kind))
    return `${expected}; for ${kind}, write \`kind: webhook\` and \`form: ${kind}\``;
  // By spelling, smtp is closest to snmp
  const similar = kind === "smtp" ? "email" : similarName(kind, Object.keys(KINDS));
  return similar === null ? expected : `${expected}; did you mean ${similar}?`;
}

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
