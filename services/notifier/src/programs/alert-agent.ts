/**
 * A recipient of the CIB's section `alerts`: Pacemaker's alert agents, called as Pacemaker does.
 */
import { parameterSecrets } from "@quorate/core";
import { type AlertRecipient, type EventSink, alertRoute, alertVariables } from "@quorate/notifier";
import { patientSink } from "../recipients/patient-sink.ts";
import type { ProgramHost } from "./program-sink.ts";
import type { Recipient } from "../recipients/recipient.ts";
import { findSystemUser } from "./system-user.ts";

export interface AlertAgentHost extends ProgramHost {
  /** Of a node, in the CIB. */
  readonly nodeId: (name: string) => string;
}

/** Agents run as this user where there is one: files that they write to are made for it. */
const USER = "hacluster";

export function alertAgent(alert: AlertRecipient, host: AlertAgentHost): Recipient {
  return { kind: "alert", route: alertRoute(alert), sink: patientSink(sinkOf(alert, host)) };
}

function sinkOf(alert: AlertRecipient, host: AlertAgentHost): EventSink {
  const { node, runs, environment, nodeId } = host;
  const { path, timeoutMs, parameters } = alert;
  const given = { ...parameters, CRM_alert_recipient: alert.value };
  const secrets = parameterSecrets(given, () => ({ isWebhook: true }));
  return {
    async deliver({ event }) {
      if (alert.kinds.length === 0) return { kind: "off", reason: "it is disabled in the CIB" };
      const offsetMinutes = -new Date(event.atMs).getTimezoneOffset();
      const variables = alertVariables(event, alert, { node, offsetMinutes, nodeId });
      if (variables === null) return { kind: "off", reason: "agents are not told of such events" };
      const user = await findSystemUser(USER);
      const env = { ...environment(), ...variables };
      return runs.run({ command: path, args: [], env, timeoutMs, user, secrets });
    },
  };
}
