/**
 * Provides the advice for an error or critical event: what to do next, with a command to type.
 * The advice is added here rather than to the event's message, so that custom events and
 * events that are already stored get advice too.
 */
import type { ClusterEvent, EventType } from "@quorate/core";

/**
 * Node and resource names for the suggested command. A placeholder is used if the event has no
 * usable name.
 */
interface Names {
  readonly node: string;
  readonly resource: string;
  readonly recipient: string;
}

type Advice = (names: Names, event: ClusterEvent) => string;

/**
 * Matches names that can be pasted into a shell without quoting and cannot be mistaken for
 * command-line options.
 */
const SHELL_WORD = /^\w[\w.:@/+-]*$/;
const GENERAL_ADVICE = "Check the cluster with `quorate status -1`.";

const ADVICE: Readonly<Partial<Record<EventType, Advice>>> = {
  "node.lost": ({ node }) =>
    `Check with \`quorate status -1\` that ${node} was fenced and its resources run elsewhere.`,
  "quorum.replica-differed": ({ node }) =>
    `Run \`quorate node standby ${node}\` to move its resources away, then test its memory.`,
  "fencing.failed": ({ node }, { data }) =>
    data["action"] === "on"
      ? `Power ${node} on by hand, and test its fence devices with \`quorate fence rehearse\`.`
      : `Check with \`quorate fence history ${node}\` whether a retry has succeeded. If not, ` +
        `power ${node} off by hand, and only then run \`quorate fence confirm ${node}\`.`,
  "fencing.confirmed": ({ node }) =>
    `Make sure that ${node} really is off, then check its resources with \`quorate status -1\`.`,
  "fencing.contradicted": ({ node }) =>
    `Check with \`quorate fence history ${node}\` whether another device has fenced it. If not, ` +
    `power ${node} off by hand, and only then run \`quorate fence confirm ${node}\`. ` +
    "Then check the data of its resources.",
  "fencing.unproven": () => "Fix the fence device, then test it with `quorate fence rehearse`.",
  "fencing.unfencing-failed": () =>
    "Fix the fence device, then test it with `quorate fence rehearse`.",
  "fencing.miswired": () =>
    "Run `quorate drill results` to see the plugs, and check that every machine is on again.",
  "resource.failed": ({ resource }) =>
    `Run \`quorate why ${resource}\` to see its state. ` +
    `After fixing the cause, run \`quorate resource cleanup ${resource}\`.`,
  "policy.undecided": () => "Find the DC with `quorate status -1`, and read its policy-engine log.",
  "cluster.rolling-halted": () => "Run `quorate rolling status` to see how far the run has come.",
  "cluster.recovered": () =>
    "Run `quorate status -1`. Power off each node that is still UNCLEAN, " +
    "and only then run `quorate fence confirm NODE` for it.",
  "cluster.problem": ({ resource }, event) =>
    event.resource === null
      ? "Run `quorate status -1` to see all current problems."
      : `Run \`quorate why ${resource}\` to see the cause.`,
  "notifier.delivery-failing": ({ recipient }) =>
    `Fix the cause, then run \`quorate notify test ${recipient}\` to resume delivery at once.`,
  "notifier.dead-letter": ({ recipient }) =>
    "List the undelivered events with `quorate notify deadletters`. " +
    `After fixing the cause, run \`quorate notify retry --recipient ${recipient}\`.`,
  "notifier.recipient-ended": ({ recipient }) =>
    `Remove the recipient, or fix it and run \`quorate notify test ${recipient}\`.`,
  "notifier.events-dropped": () => "Run `quorate notify list` to see why events are piling up.",
  "notifier.summary": () =>
    "Run `quorate status -1` to see what is still wrong, and `quorate events` for the details.",
};

/** Returns the advice, with commands in backticks. */
export function adviceFor(event: ClusterEvent): string {
  const { type, node, resource, data } = event;
  const advice = Object.hasOwn(ADVICE, type) ? ADVICE[type as EventType] : undefined;
  const names = {
    node: shellWord(node, "NODE"),
    resource: shellWord(resource, "RESOURCE"),
    recipient: shellWord(data["recipient"] ?? null, "RECIPIENT"),
  };
  return advice?.(names, event) ?? GENERAL_ADVICE;
}

function shellWord(name: string | null, placeholder: string): string {
  return name !== null && SHELL_WORD.test(name) ? name : placeholder;
}
