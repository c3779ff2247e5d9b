/** Configuration of the webhook sink. */
import { z } from "zod";
import { flag, isText, leaf, secretFile, text } from "../value-schemas.ts";
import {
  type CommonSinkConfig,
  type SinkFlaw,
  type SinkKind,
  commonKeys,
  kindKey,
} from "./common.ts";

export interface WebhookSinkConfig extends CommonSinkConfig {
  readonly kind: "webhook";
  readonly url: string;
  /**
   * The payload format: a name from `FORMS`, or the path of a JSON template ("form") file. Defaults
   * to cloudevents.
   */
  readonly form?: string | undefined;
  /** File that holds the value of the form's `{{token}}` placeholder. */
  readonly tokenFile?: string | null | undefined;
  /** Extra headers: maps each header name to a file that holds its value. */
  readonly headers?: Readonly<Record<string, string | null>> | undefined;
  /** File that holds the signing key. If null, requests are not signed. */
  readonly secretFile: string | null;
  /**
   * The proxy's URL, or "none". By default the service's `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`
   * variables apply.
   */
  readonly proxy?: string | undefined;
  /** Allows the URL to point to a link-local address. */
  readonly allowLinkLocal?: boolean | undefined;
}

export const FORMS: readonly string[] = [
  "cloudevents",
  "cloudevents-binary",
  "slack",
  "teams",
  "mattermost",
  "pagerduty",
  "alertmanager",
  "otlp",
];

/** True for the forms of chats, where people read each message. */
export function isChatForm(form: unknown): boolean {
  return form === "slack" || form === "teams" || form === "mattermost";
}

/**
 * The schema of the webhook URL. Error messages omit an invalid URL, because it may contain a
 * token.
 */
const url = leaf<string>(
  "text",
  "http or https URL",
  (value) => isText(value, /^https?:\/\/\S+$/),
  false,
);
const form = text(
  `one of ${FORMS.join(", ")}, or the absolute path of a form`,
  new RegExp(`^(?:${FORMS.join("|")}|/\\S*)$`),
);
const header = text("name of a header", /^[\w!#$%&'*+.^`|~-]+$/);
/** Headers that the notifier sets itself. */
const OWN_HEADERS = /^(?:content-(?:length|type)|host|connection|transfer-encoding)$/i;

/** The keys that say where a request goes. */
export const httpKeys: {
  readonly url: z.ZodType<string>;
  readonly proxy: z.ZodOptional<z.ZodType<string>>;
  readonly allowLinkLocal: z.ZodOptional<z.ZodType<boolean>>;
} = {
  url,
  proxy: text('http or https URL, or "none"', /^(?:none|https?:\/\/\S+)$/).optional(),
  allowLinkLocal: flag().optional(),
};

export const webhookKind: SinkKind<WebhookSinkConfig> = {
  schema: z.strictObject({
    kind: kindKey("webhook"),
    ...commonKeys,
    ...httpKeys,
    form: form.optional(),
    tokenFile: secretFile().optional(),
    headers: z.record(header, secretFile()).optional(),
    secretFile: secretFile().default(null),
  }),
  files: (sink) => [
    { path: ["secretFile"], file: sink.secretFile, kind: "secret" },
    { path: ["tokenFile"], file: sink.tokenFile, kind: "secret" },
    ...Object.entries(sink.headers ?? {}).map(([name, file]) => {
      return { path: ["headers", name], file, kind: "secret" } as const;
    }),
    { path: ["form"], file: sink.form?.startsWith("/") ? sink.form : null, kind: "webhook form" },
  ],
  flaws(sink) {
    const flaws: SinkFlaw[] = [];
    if (sink.form === "pagerduty" && typeof sink.tokenFile !== "string") {
      const message = "is missing; expected the file of the integration key of PagerDuty";
      flaws.push({ path: ["tokenFile"], message });
    }
    for (const name of Object.keys(sink.headers ?? {})) {
      if (!OWN_HEADERS.test(name)) continue;
      flaws.push({ path: ["headers", name], message: "is written by the notifier itself" });
    }
    return flaws;
  },
};
