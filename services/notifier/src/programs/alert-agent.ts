/** Runs a Pacemaker alert agent from the CIB's `alerts` section, the way Pacemaker does. */
import { parameterSecrets } from "@quorate/core";
import { type AlertRecipient, type EventSink, alertRoute, alertVariables } from "@quorate/notifier";
import { withRetryLimit } from "../recipients/retry-limit.ts";
import type { ProgramHost } from "./program-sink.ts";
import type { Recipient } from "../recipients/recipient.ts";
import { findSystemUser } from "./system-user.ts";

export interface AlertAgentHost extends ProgramHost {
  /** Returns a node's id in the CIB. */
  readonly nodeId: (name: string) => string;
}

/**
 * Alert agents run as this user if the user exists, because this user usually owns their output
 * files.
 */
const USER = "hacluster";

export function alertAgent(alert: AlertRecipient, host: AlertAgentHost): Recipient {
  return { kind: "alert", route: alertRoute(alert), sink: withRetryLimit(sinkOf(alert, host)) };
}

function sinkOf(alert: AlertRecipient, host: AlertAgentHost): EventSink {
  const { node, runs, environment, nodeId } = host;
  const { path, timeoutMs, parameters } = alert;
  const given = { ...parameters, CRM_alert_recipient: alert.value };
  const secrets = parameterSecrets(given, () => ({ isWebhook: true }));
  return {
    async deliver({ event }) {
      if (alert.kinds.length === 0)
        return { kind: "off", reason: "the alert is disabled in the CIB" };
      const offsetMinutes = -new Date(event.atMs).getTimezoneOffset();
      const variables = alertVariables(event, alert, { node, offsetMinutes, nodeId });
      if (variables === null)
        return { kind: "off", reason: "alert agents do not receive this type of event" };
      const user = await findSystemUser(USER);
      const env = { ...environment(), ...variables };
      return runs.run({ command: path, args: [], env, timeoutMs, user, secrets });
    },
  };
}
