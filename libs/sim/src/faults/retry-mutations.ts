/** The deliberate bugs that only causes that pass, and daemons that keep dying, expose. */
import { FACT_RULES, GRAPH_RULES, Looks } from "@quorate/policy-engine";
import { transientAttribute } from "@quorate/replica";
import { withoutBlocking } from "./manual-work-mutations.ts";
import { type Undo, replace } from "./patch-methods.ts";

export type RetryMutation =
  | "never-retried"
  | "every-failure-retried"
  | "retries-never-end"
  | "retry-moves-others"
  | "retry-unmarked"
  | "retry-without-look"
  | "failed-retry-fences"
  | "dying-daemon-stays"
  | "dying-daemon-returns"
  | "dying-daemon-always-banned";

interface RetryFault {
  readonly fault: string;
  readonly profile: null;
  readonly sites: "retries";
  readonly patch: () => Undo;
}

type FactRule = (typeof FACT_RULES)[number];
type Snapshot = Parameters<FactRule>[0];
type Place = Snapshot["facts"]["restartLoops"][number];

const OF_RETRIES = { profile: null, sites: "retries" } as const;
const ALWAYS_DUE = { dueAtMs: 0, lastAtMs: 0, untilMs: Number.MAX_SAFE_INTEGER };
const PAUSE_MS = 120_000;
const REMEMBERED_MS = 20_000;
const reason = "mutation";

export const RETRY_FAULTS: Readonly<Record<RetryMutation, RetryFault>> = {
  "never-retried": {
    ...OF_RETRIES,
    fault: "a failed start is never tried again",
    patch: () => withFacts(() => ({ retries: [] })),
  },
  "every-failure-retried": {
    ...OF_RETRIES,
    fault: "timeouts and refusals are retried too",
    patch: () =>
      withFacts(({ facts }) => ({
        retries: facts.retries.map((one) => ({ times: ALWAYS_DUE, ...one })),
      })),
  },
  "retries-never-end": {
    ...OF_RETRIES,
    fault: "the last try is followed by further ones",
    patch: () =>
      withFacts(({ cib, facts }) => ({
        retries: facts.retries.map((one) => {
          const dueAtMs = lastFailureMs(cib, one, "start_0") + PAUSE_MS;
          return { times: { ...ALWAYS_DUE, dueAtMs }, ...one };
        }),
      })),
  },
  "retry-moves-others": {
    ...OF_RETRIES,
    fault: "a retry is planned whatever it stops",
    patch: () =>
      withFactRule(({ facts, nowMs }) =>
        facts.retries
          .filter(({ times }) => times !== undefined && times.dueAtMs <= nowMs)
          .slice(0, 1)
          .map(({ resource, node }) => ({ kind: "overlook", resource, node, reason })),
      ),
  },
  "retry-unmarked": {
    ...OF_RETRIES,
    fault: "a retry is sent as an ordinary start, whose failure begins the series again",
    patch: withoutMarks,
  },
  "retry-without-look": {
    ...OF_RETRIES,
    fault: "no look precedes a retry",
    patch: () => replace(Looks, "onPlan", () => () => {}),
  },
  "failed-retry-fences": {
    ...OF_RETRIES,
    fault: "a node is fenced for the stop that follows a failed retry",
    patch: () => withoutBlocking("failed-retry"),
  },
  "dying-daemon-stays": {
    ...OF_RETRIES,
    fault: "a daemon that keeps dying restarts in place for ever",
    patch: () => withFacts(() => ({ restartLoops: [] })),
  },
  "dying-daemon-returns": {
    ...OF_RETRIES,
    fault: "the ban of a daemon that has kept dying ends by itself",
    patch: () => withFacts((snapshot) => ({ restartLoops: recentLoops(snapshot) })),
  },
  "dying-daemon-always-banned": {
    ...OF_RETRIES,
    fault: "a daemon that keeps dying is banned from its node, whatever that costs",
    patch: () =>
      withFactRule(({ facts }) =>
        facts.restartLoops.map((place) => ({ ...place, kind: "ban", reason })),
      ),
  },
};

function recentLoops({ cib, facts, nowMs }: Snapshot): readonly Place[] {
  return facts.restartLoops.filter(
    (one) => nowMs - lastFailureMs(cib, one, "monitor_4000") < REMEMBERED_MS,
  );
}

function lastFailureMs(cib: Snapshot["cib"], { resource, node }: Place, operation: string): number {
  return 1_000 * Number(transientAttribute(cib, node, `last-failure-${resource}#${operation}`));
}

/** Changes the facts before any rule of the planner reads them. */
function withFacts(change: (snapshot: Snapshot) => Partial<Snapshot["facts"]>): Undo {
  return withFactRule((snapshot) => {
    Object.assign(snapshot, { facts: { ...snapshot.facts, ...change(snapshot) } });
    return [];
  });
}

function withFactRule(rule: FactRule): Undo {
  const rules = FACT_RULES as FactRule[];
  rules.unshift(rule);
  return () => void rules.shift();
}

function withoutMarks(): Undo {
  const rules = GRAPH_RULES as (typeof GRAPH_RULES)[number][];
  const at = rules.findIndex(({ name }) => name === "markRetries");
  const original = rules[at]!;
  rules[at] = (graph, draft) => ({ ...original(graph, draft), marks: [] });
  return () => void (rules[at] = original);
}
