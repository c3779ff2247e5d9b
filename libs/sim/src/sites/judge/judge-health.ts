/** Compares what the cluster tells its administrator with what the agents' calls show. */
import { primitiveOf } from "./call.ts";
import { type Copy, ROLES } from "./copies.ts";
import type { Rules } from "./rules.ts";

export interface Message {
  readonly type: string;
  readonly severity: string;
  readonly node: string | null;
  readonly resource: string | null;
  readonly message: string;
  readonly data: Readonly<Record<string, string>>;
}

interface Alarm {
  readonly severity: string;
  readonly resource: string | null;
}

/** The answer of `quorate health` on one node. */
export interface Check {
  readonly node: string;
  readonly verdict: string;
  readonly conditions: readonly (Alarm & { readonly kind: string; readonly text: string })[];
}

export interface Reports {
  /**
   * The events about problems that have reached a recipient, oldest first. Null if some are late.
   */
  readonly messages: readonly Message[] | null;
  readonly checks: () => Iterable<Check>;
}

/** Describes each configured role that no copy has. */
export function missingServices({ primitives }: Rules, copies: readonly Copy[]): readonly string[] {
  return [...primitives.values()].flatMap(({ id, most }) =>
    ROLES.filter((role) => most[role] > 0)
      .filter((role) => !copies.some(({ primitive, has }) => primitive === id && has[role]))
      .map((role) => `${id} is ${role} nowhere`),
  );
}

/** Returns how the reports fall short of a critical alarm about one of `subjects`, or null. */
export function whyUnreported(
  { messages, checks }: Reports,
  subjects: readonly string[],
): string | null {
  const covers = ({ severity, resource }: Alarm): boolean =>
    severity === "critical" && subjects.includes(primitiveOf(resource ?? ""));
  const last = new Map(
    messages?.map((one) => [[one.data["problem"], one.node, one.resource].join(), one]),
  );
  if (messages !== null && ![...last.values()].some(covers)) return "no alarm is open for it";
  for (const { node, verdict, conditions } of checks()) {
    if (verdict !== "critical") return `the check on ${node} says ${verdict}`;
    // A node without quorum knows nothing about services, and says so
    if (!conditions.some((one) => covers(one) || one.kind === "quorum"))
      return `the check on ${node} does not name it`;
  }
  return null;
}

/** True if every check has a condition about a copy that the cluster does not manage. */
export function isStrayReported({ primitive, node }: Copy, checks: Iterable<Check>): boolean {
  return [...checks].every(({ conditions }) =>
    conditions.some(
      ({ severity, resource, text }) =>
        severity !== "info" && resource === primitive && text.includes(node),
    ),
  );
}

/** Objects to a verdict of OK. */
export function whyUnnoticed({ checks }: Reports): string | null {
  const ok = [...checks()].find(({ verdict }) => verdict === "ok");
  return ok === undefined ? null : `the check on ${ok.node} says ok beside a faulty machine`;
}

/** Returns the first false alarm among the messages of a site on which nothing has gone wrong. */
export function falseAlarm(messages: readonly Message[]): string | null {
  const alarm = messages.find(({ severity }) => severity !== "info");
  return alarm === undefined ? null : `${alarm.severity} ${alarm.type}: ${alarm.message}`;
}

/** True if the message correctly warns that a ping rule bars a node on which no ping runs. */
export function reportsMissingPing({ node, message }: Message, copies: readonly Copy[]): boolean {
  const [, ping] = /bars it because of its attribute (\w+)\./.exec(message) ?? [];
  const nodes = copies.flatMap((one) =>
    one.primitive === ping && one.has.started ? one.node : [],
  );
  return node !== null && nodes.length > 0 && !nodes.includes(node);
}
