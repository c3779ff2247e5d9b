/** Compares what the cluster tells its administrator with what the agents' calls show. */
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

export interface Reports {
  /** The events that have reached a recipient, oldest first. */
  readonly messages: readonly Message[];
  /** The result of `quorate check` on each node. */
  readonly verdicts: ReadonlyMap<string, string>;
}

/** Describes each configured role that no copy has. */
export function missingServices({ primitives }: Rules, copies: readonly Copy[]): readonly string[] {
  return [...primitives.values()].flatMap(({ id, most }) =>
    ROLES.filter((role) => most[role] > 0)
      .filter((role) => !copies.some(({ primitive, has }) => primitive === id && has[role]))
      .map((role) => `${id} is ${role} nowhere`),
  );
}

/** True if nothing in the configuration could be a request to keep a resource down. */
export function isAllWanted({ primitives, banned }: Rules): boolean {
  return banned.size === 0 && [...primitives.values()].every(({ isHeldDown }) => !isHeldDown);
}

/** Returns how the reports fall short of a lasting outage, or null if they show it. */
export function whyUnreported({ messages, verdicts }: Reports): string | null {
  const last = new Map<string, Message>();
  for (const one of messages.filter(({ type }) => type.startsWith("cluster.problem")))
    last.set([one.data["problem"], one.node, one.resource].join(), one);
  if (![...last.values()].some(({ severity, resource }) => severity === "critical" && resource))
    return "no alarm is open";
  const [node, verdict] = [...verdicts].find(([, one]) => one !== "critical") ?? [];
  return node === undefined ? null : `the check on ${node} says ${verdict}`;
}

/** Returns the first false alarm among the messages of a site on which nothing has gone wrong. */
export function falseAlarm(messages: readonly Message[]): string | null {
  const alarm = messages.find(({ severity }) => severity !== "info");
  return alarm === undefined ? null : `${alarm.severity} ${alarm.type}: ${alarm.message}`;
}
