/**
 * The webhook sink. Sends one POST per event, or per affected alert, in the format that the service
 * expects. Any 2xx status counts as delivered.
 */
import { reasonOf } from "@quorate/core";
import type { DeliveryOutcome, EventSink } from "@quorate/notifier";
import { RefusedAddressError, readSecret } from "@quorate/runtime";
import type { WebhookSinkConfig } from "@quorate/setup";
import { createFailoverTraces } from "./failover-trace.ts";
import { formsOfLogin, hideSecrets } from "../programs/hide-secrets.ts";
import { type Answer, httpOutcome, isAccepted } from "./http-outcome.ts";
import { createHttpPoster } from "./http-post.ts";
import type { ReadSecret, SinkContext } from "../recipients/recipient.ts";
import { type Content, contentsOf, tracksAlerts } from "./webhook-content.ts";
import { timeLimit } from "../recipients/time-limit.ts";
import { signedHeaders } from "./webhook-signature.ts";

export interface WebhookOptions extends Omit<SinkContext, "programs"> {
  readonly config: WebhookSinkConfig;
  /** The environment, which may name a proxy. Default: `process.env`. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  /**
   * Returns true for an IP address that must not be contacted. By default, link-local addresses are
   * refused unless `allowLinkLocal` is set.
   */
  readonly isRefused?: (address: string) => boolean;
}

const DEFAULT_FORM = "cloudevents";

/** True if the service tracks open alerts and needs the events that resolve them. */
export function wantsEnds({ form = DEFAULT_FORM }: WebhookSinkConfig): Promise<boolean> {
  return tracksAlerts(form);
}

export function createWebhookSink(options: WebhookOptions): EventSink {
  const { config, cluster, timeoutMs, wallMs, env = process.env, isRefused } = options;
  const closing = new AbortController();
  const target = targetOf(config.url);
  const { proxy, allowLinkLocal } = config;
  const traces = config.form === "otlp" ? createFailoverTraces(cluster) : null;
  const poster = createHttpPoster({ env, proxy, allowLinkLocal, isRefused });
  return {
    async deliver({ event, id }) {
      let secrets = target.secrets;
      const limit = timeLimit(timeoutMs);
      try {
        const given = await readSecrets(config, options.readSecret ?? readSecret);
        secrets = [...secrets, ...given.all];
        const context = { cluster, token: given.token };
        const form = config.form ?? DEFAULT_FORM;
        let contents: readonly Content[];
        try {
          contents =
            traces === null
              ? await contentsOf(event, form, context)
              : [traces.contentOf(event)].filter((content) => content !== null);
        } catch (error) {
          return { kind: "misconfigured", reason: reasonOf(error) };
        }
        const post = ({ headers, body }: Content, requestId: string): Promise<Answer> =>
          poster.post({
            url: target.url,
            body,
            headers: {
              "user-agent": "quorate",
              ...headers,
              ...target.headers,
              ...given.headers,
              ...signedHeaders({ id: requestId, atMs: wallMs(), body }, given.secret),
            },
            signal: AbortSignal.any([closing.signal, limit.signal]),
          });
        const timed = contents.find(({ needsClock }) => needsClock === true);
        if (timed !== undefined) {
          // Post an empty list, which changes no alert, to read the recipient's time from the
          // response.
          const { date = "" } = await post({ ...timed, body: "[]" }, `${id}_clock`);
          const recipientMs = Date.parse(date);
          if (recipientMs < event.atMs) {
            contents = await contentsOf(event, form, { ...context, recipientMs });
          }
        }
        for (const [index, content] of contents.entries()) {
          // Each request needs its own id, because receivers drop duplicates.
          const answer = await post(content, index === 0 ? id : `${id}_${index}`);
          if (!isAccepted(answer)) return withoutSecrets(httpOutcome(answer, wallMs()), secrets);
        }
        return { kind: "delivered" };
      } catch (error) {
        const kind = error instanceof RefusedAddressError ? "misconfigured" : "failed";
        return withoutSecrets({ kind, reason: reasonFor(error, timeoutMs) }, secrets);
      } finally {
        limit.end();
      }
    },
    close() {
      closing.abort();
      poster.close();
    },
  };
}

interface Secrets {
  readonly secret: string | null;
  readonly token: string | null;
  readonly headers: Readonly<Record<string, string>>;
  readonly all: readonly string[];
}

async function readSecrets(config: WebhookSinkConfig, readOne: ReadSecret): Promise<Secrets> {
  const read = async (file: string | null | undefined): Promise<string | null> =>
    typeof file === "string" ? readOne(file) : null;
  const secret = await read(config.secretFile);
  const token = await read(config.tokenFile);
  const headers: Record<string, string> = {};
  for (const [name, file] of Object.entries(config.headers ?? {})) {
    const value = await read(file);
    if (value !== null) headers[name.toLowerCase()] = value;
  }
  const all = [secret, token, ...Object.values(headers)].filter((text) => text !== null);
  return { secret, token, headers, all };
}

function withoutSecrets(outcome: DeliveryOutcome, secrets: readonly string[]): DeliveryOutcome {
  if (!("reason" in outcome)) return outcome;
  return { ...outcome, reason: hideSecrets(outcome.reason, secrets) };
}

interface Target {
  /** Values to redact from errors. Webhook paths and queries often contain tokens. */
  readonly secrets: readonly string[];
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
}

/** Moves credentials from the URL into a header, so that no error message reveals them. */
function targetOf(text: string): Target {
  if (!URL.canParse(text)) return { url: text, headers: {}, secrets: [text] };
  const url = new URL(text);
  const [user = "", password = ""] = [url.username, url.password].map(decoded);
  const login = `${user}:${password}`;
  const path = `${url.pathname}${url.search}`;
  if (login === ":") return { url: text, headers: {}, secrets: [path] };
  url.username = "";
  url.password = "";
  const authorization = `Basic ${Buffer.from(login).toString("base64")}`;
  return {
    url: url.href,
    headers: { authorization },
    secrets: [path, ...formsOfLogin(user, password)],
  };
}

/** Percent-decodes `text`, or returns it unchanged if it is not validly encoded. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

function reasonFor(error: unknown, timeoutMs: number): string {
  if (error instanceof DOMException && error.name === "TimeoutError") {
    return `no answer within ${timeoutMs} ms`;
  }
  if (error instanceof RefusedAddressError) {
    return `${error.message}; set allowLinkLocal: true on the webhook to allow this address`;
  }
  if (error instanceof Error && "code" in error) return `cannot be reached: ${String(error.code)}`;
  return reasonOf(error);
}
