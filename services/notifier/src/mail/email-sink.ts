/** The e-mail sink. Each address is a separate recipient. */
import type { EmailSinkConfig } from "@quorate/setup";
import { composeEmail } from "./email-message.ts";
import type { Recipient, SinkContext } from "../recipients/recipient.ts";
import { CombinedMail } from "./combined-mail.ts";
import { routeOf } from "../recipients/event-routing-rules.ts";
import { mailboxesOf, sendBySmtp } from "./smtp-client.ts";
import type { SmtpLimits } from "./smtp-timeouts.ts";

export function emailRecipients(
  config: EmailSinkConfig,
  { cluster, timeoutMs, readSecret }: Pick<SinkContext, "cluster" | "timeoutMs" | "readSecret">,
  limits?: SmtpLimits,
): readonly Recipient[] {
  const { name, from, to, smtp } = config;
  const mailboxes = mailboxesOf(to);
  const mail = new CombinedMail({
    size: mailboxes.length,
    send({ event }, some) {
      const message = composeEmail(event, { cluster, from });
      return sendBySmtp({ ...message, from, to }, some, {
        smtp,
        timeoutMs,
        readSecret,
        ...(limits && { limits }),
      });
    },
  });
  return mailboxes.map((mailbox) => {
    const own = `${name}/${mailbox}`;
    const names = mailboxes.length === 1 ? { name, alias: own } : { name: own, sink: name };
    return {
      kind: "email",
      route: { ...routeOf(config, names), overtakes: true, isPerson: true },
      sink: { deliver: (delivery) => mail.deliver(delivery, mailbox) },
    };
  });
}
