/** Creates the recipients for each kind of sink. Register new kinds here. */
import type { EventSink, Route } from "@quorate/notifier";
import { type SinkConfig, isChatForm } from "@quorate/setup";
import { createModuleSink } from "../programs/javascript-module-sink.ts";
import { createNatsSink } from "../bus/nats-sink.ts";
import { createProgramSink } from "../programs/program-sink.ts";
import type { Recipient, SinkContext } from "./recipient.ts";
import { routeOf } from "./event-routing-rules.ts";
import { createSyslogSink } from "../network/syslog-sink.ts";
import { createWebhookSink, wantsEnds } from "../web/webhook-sink.ts";

/**
 * Creates the recipients of a configured sink. An e-mail sink has one independent recipient per
 * address. Every other sink has exactly one recipient. Large libraries are loaded only if a sink
 * needs them.
 */
export async function recipientsOf(
  config: SinkConfig,
  context: SinkContext,
): Promise<readonly Recipient[]> {
  switch (config.kind) {
    case "email":
      return (await import("../mail/email-sink.ts")).emailRecipients(config, context);
    case "heartbeat": {
      const webhook = { ...config, kind: "webhook", secretFile: null } as const;
      const sink = createWebhookSink({ config: webhook, ...context });
      return [{ ...singleRecipient(config, sink), heartbeatMs: config.intervalSeconds * 1_000 }];
    }
    case "module":
      return [singleRecipient(config, createModuleSink({ config, ...context }))];
    case "nats":
      return [singleRecipient(config, createNatsSink({ config, ...context }))];
    case "program":
      return [singleRecipient(config, createProgramSink({ config, ...context }))];
    case "snmp": {
      const { createSnmpSink } = await import("../network/snmp-sink.ts");
      return [singleRecipient(config, createSnmpSink({ config, ...context }))];
    }
    case "syslog":
      return [singleRecipient(config, createSyslogSink({ config, ...context }))];
    case "webhook":
      return [
        singleRecipient(config, createWebhookSink({ config, ...context }), {
          wantsEnds: await wantsEnds(config),
          // A trace is built from the events of several subjects
          overtakes: config.form !== "otlp",
          isPerson: isChatForm(config.form),
        }),
      ];
  }
}

function singleRecipient(
  config: SinkConfig,
  sink: EventSink,
  more: Partial<Route> = {},
): Recipient {
  return { kind: config.kind, route: { ...routeOf(config), ...more }, sink };
}
