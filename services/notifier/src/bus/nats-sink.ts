/** Publishes events as CloudEvents 1.0 JSON to NATS servers outside the cluster. */
import { type ClusterEvent, isQuorateError, reasonOf } from "@quorate/core";
import type { DeliveryOutcome, EventSink } from "@quorate/notifier";
import { type ExternalNats, createExternalNats, readSecret } from "@quorate/runtime";
import type { NatsSinkConfig } from "@quorate/setup";
import { eventToCloudEvent } from "@quorate/wire";
import type { ReadSecret, SinkContext } from "../recipients/recipient.ts";

export interface NatsOptions extends Pick<SinkContext, "cluster" | "timeoutMs" | "readSecret"> {
  readonly config: NatsSinkConfig;
}

export function createNatsSink(options: NatsOptions): EventSink {
  const { config, cluster, timeoutMs } = options;
  let nats: ExternalNats | null = null;
  return {
    async deliver({ event, id }) {
      try {
        nats ??= await connect(config, options.readSecret ?? readSecret);
        const subject = subjectOf(config.subject, event, cluster);
        const text = JSON.stringify(eventToCloudEvent(event, cluster));
        const payload = new TextEncoder().encode(text);
        await nats.publish({ subject, msgId: id, payload, timeoutMs });
        return { kind: "delivered" };
      } catch (error) {
        const outcome = outcomeOf(error);
        if (outcome.kind !== "refused") {
          await nats?.close(); // reconnect next time, in case the credentials changed
          nats = null;
        }
        return outcome;
      }
    },
    close: () => nats?.close(),
  };
}

async function connect(config: NatsSinkConfig, read: ReadSecret): Promise<ExternalNats> {
  const { name, servers, stream, user, passwordFile, credsFile, tls } = config;
  const password = passwordFile === null ? "" : await read(passwordFile);
  return createExternalNats({
    name: `quorate notifier, ${name}`,
    servers,
    isStored: stream,
    user,
    password,
    inbox: "",
    ...(credsFile !== null && { creds: await read(credsFile) }),
    ...(tls !== undefined && { tls }),
  });
}

/**
 * Fills in the subject pattern. Each dot-separated part of the event type becomes a subject token.
 */
function subjectOf(pattern: string, { type, severity }: ClusterEvent, cluster: string): string {
  return pattern
    .replaceAll("{{cluster}}", () => cluster)
    .replaceAll("{{severity}}", () => severity)
    .replaceAll("{{type}}", () => type);
}

function outcomeOf(error: unknown): DeliveryOutcome {
  const reason = reasonOf(error);
  if (!isQuorateError(error)) return { kind: "failed", reason };
  if (error.code === "QUORATE_WIRE_INVALID") return { kind: "refused", reason };
  const isOfSettings = error.code === "QUORATE_FORBIDDEN" || error.code === "QUORATE_NOT_FOUND";
  return { kind: isOfSettings ? "misconfigured" : "failed", reason };
}
