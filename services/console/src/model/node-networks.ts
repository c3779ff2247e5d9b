/** Describes how a node is attached to the networks of the floating addresses. Pure. */
import type { NodeStatus } from "@quorate/client";
import {
  ATTACHMENT_ATTRIBUTE,
  type NetworkReport,
  parseAttachmentReport,
} from "@quorate/policy-engine";
import type { Condition } from "./condition.ts";

export interface NetworkRow extends Condition {
  readonly network: string;
  readonly card: string | null;
}

const STATES: Readonly<Record<NetworkReport["state"], Condition>> = {
  router: { label: "The router answers", tone: "ok" },
  peers: { label: "Other nodes answer", tone: "ok" },
  unprobed: { label: "Up, with nobody to ask", tone: "off" },
  silent: { label: "No answer", tone: "critical" },
  "no-carrier": { label: "No carrier", tone: "critical" },
  absent: { label: "Missing", tone: "critical" },
};
const WITHOUT_ROUTER: Condition = { label: "The router does not answer", tone: "warning" };

export function networkRows({ attributes }: Pick<NodeStatus, "attributes">): readonly NetworkRow[] {
  const { networks } = parseAttachmentReport(attributes[ATTACHMENT_ATTRIBUTE] ?? null);
  return (networks ?? []).map(({ network, card, state, hasRouter, answered }) => {
    const hasLostRouter = state === "peers" && hasRouter && answered === "router";
    return { network, card, ...(hasLostRouter ? WITHOUT_ROUTER : STATES[state]) };
  });
}
