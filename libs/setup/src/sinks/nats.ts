/** Configuration of the NATS sink, which publishes to external nats-servers. */
import { z } from "zod";
import { flag, list, path, secretFile, text } from "../value-schemas.ts";
import { type CommonSinkConfig, type SinkKind, commonKeys, kindKey } from "./common.ts";

export interface NatsSinkConfig extends CommonSinkConfig {
  readonly kind: "nats";
  readonly servers: readonly string[];
  /** May contain the placeholders `{{cluster}}`, `{{type}}` and `{{severity}}`. */
  readonly subject: string;
  /** If true, an event counts as delivered only once a JetStream stream has stored it. */
  readonly stream: boolean;
  readonly user: string;
  readonly passwordFile: string | null;
  /** Credentials file of a JWT account, as written by `nsc generate creds`. */
  readonly credsFile: string | null;
  readonly tls?:
    | {
        readonly caFile: string;
        readonly certFile?: string | undefined;
        readonly keyFile?: string | undefined;
      }
    | undefined;
}

const SUBJECT = /^(?:[^\s.*>{}]|\{\{(?:cluster|type|severity)\}\}|\.(?!\.|$))+$/;

export const natsKind: SinkKind<NatsSinkConfig> = {
  schema: z.strictObject({
    kind: kindKey("nats"),
    ...commonKeys,
    servers: list("NATS URLs", /^(?:nats|tls):\/\/[^\s@]+:\d{1,5}$/, 1),
    subject: text("subject without wildcards", SUBJECT).default(
      "quorate.{{cluster}}.events.{{type}}",
    ),
    stream: flag().default(false),
    user: text("user name", /^\S*$/).default(""),
    passwordFile: secretFile().default(null),
    credsFile: secretFile().default(null),
    tls: z
      .strictObject({ caFile: path(), certFile: path().optional(), keyFile: path().optional() })
      .optional(),
  }),
  files: ({ passwordFile, credsFile, tls }) => [
    { path: ["passwordFile"], file: passwordFile, kind: "secret" },
    { path: ["credsFile"], file: credsFile, kind: "secret" },
    { path: ["tls", "caFile"], file: tls?.caFile, kind: "certificate" },
    { path: ["tls", "certFile"], file: tls?.certFile, kind: "certificate" },
    { path: ["tls", "keyFile"], file: tls?.keyFile, kind: "private key" },
  ],
  flaws({ user, passwordFile, credsFile, tls }) {
    const hasPair = (tls?.certFile === undefined) === (tls?.keyFile === undefined);
    return [
      ...(passwordFile !== null && user === ""
        ? [{ path: ["passwordFile"], message: "needs user" }]
        : []),
      ...(credsFile !== null && user !== ""
        ? [{ path: ["credsFile"], message: "cannot be combined with user" }]
        : []),
      ...(hasPair
        ? []
        : [{ path: ["tls"], message: "needs both certFile and keyFile, or neither" }]),
    ];
  },
};
