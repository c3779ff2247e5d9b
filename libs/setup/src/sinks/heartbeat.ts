/** Configuration of the heartbeat to a dead man's switch. */
import { z } from "zod";
import { integer, leaf } from "../value-schemas.ts";
import { type CommonSinkConfig, type SinkKind, commonKeys, kindKey } from "./common.ts";
import { type WebhookSinkConfig, httpKeys } from "./webhook.ts";

export interface HeartbeatSinkConfig
  extends CommonSinkConfig, Pick<WebhookSinkConfig, "url" | "proxy" | "allowLinkLocal"> {
  readonly kind: "heartbeat";
  readonly intervalSeconds: number;
}

const isEmpty = (value: unknown): boolean => Array.isArray(value) && value.length === 0;

export const heartbeatKind: SinkKind<HeartbeatSinkConfig> = {
  schema: z.strictObject({
    kind: kindKey("heartbeat"),
    name: commonKeys.name,
    match: leaf<string[]>("list", "no patterns: a heartbeat gets no events", isEmpty).default([]),
    ...httpKeys,
    intervalSeconds: integer(1, 86_400).default(60),
  }),
  files: () => [],
  flaws: () => [],
};
