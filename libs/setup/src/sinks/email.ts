/** Configuration of the email sink. */
import { NETWORK_ADDRESS as HOST } from "@quorate/core";
import { z } from "zod";
import { isLoopback } from "../host-port.ts";
import { flag, integer, list, path, secretFile, text, word } from "../value-schemas.ts";
import { type CommonSinkConfig, type SinkKind, commonKeys, kindKey } from "./common.ts";

export type TlsPolicy = "required" | "opportunistic" | "none";

export interface EmailSinkConfig extends CommonSinkConfig {
  readonly kind: "email";
  readonly smtp: {
    readonly host: string;
    readonly port: number;
    readonly secure: boolean;
    readonly user: string;
    readonly passwordFile: string | null;
    /** By default TLS is used if offered, and required to send a password to another machine. */
    readonly tls?: TlsPolicy | undefined;
    /** CA of the server's certificate. Defaults to the system CAs. */
    readonly caFile?: string | undefined;
    /** The name sent in EHLO. Defaults to this machine's fully qualified name. */
    readonly name?: string | undefined;
  };
  readonly from: string;
  readonly to: readonly string[];
}

const MAIL = /^\S.*@\S+$/;

export const emailKind: SinkKind<EmailSinkConfig> = {
  schema: z.strictObject({
    kind: kindKey("email"),
    ...commonKeys,
    smtp: z.strictObject({
      host: text("host", HOST),
      port: integer(1, 65_535).default(25),
      secure: flag().default(false),
      user: text("user name", /^\S*$/).default(""),
      passwordFile: secretFile().default(null),
      tls: word<TlsPolicy>(["required", "opportunistic", "none"]).optional(),
      caFile: path().optional(),
      name: text("host name", HOST).optional(),
    }),
    from: text("mail address", MAIL),
    to: list("mail addresses", MAIL, 1),
  }),
  files: ({ smtp }) => [
    { path: ["smtp", "passwordFile"], file: smtp.passwordFile, kind: "secret" },
    { path: ["smtp", "caFile"], file: smtp.caFile, kind: "certificate" },
  ],
  flaws({ smtp }) {
    if (smtp.tls !== "none") return [];
    const { host, secure, passwordFile } = smtp;
    const path = ["smtp", "tls"];
    if (secure) return [{ path, message: "none contradicts secure: true" }];
    if (passwordFile === null || isLoopback(host)) return [];
    return [{ path, message: `none would send the password to ${host} in clear text` }];
  },
};
