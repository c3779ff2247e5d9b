import { parseCib } from "@quorate/cib";
import type { OperationResult } from "@quorate/executor";
import type { Action } from "@quorate/transition";
import { expect, test } from "vitest";
import { applyCommand, createReplica } from "@quorate/replica";
import type { DecisionInBrief } from "../../io/effects.ts";
import { TransitionController } from "./transition-controller.ts";

const TIME = { nowMs: 0, wallMs: 1_000 };
const AGENT = { class: "ocf", provider: "test", type: "Database" };

/**
 * Returns a replica with two nodes, a clone `db`, and an IP address resource that is ordered after
 * `db`.
 */
function known(): ReturnType<typeof createReplica> {
  const primitive = (id: string): string =>
    `<primitive id="${id}" class="ocf" provider="test" type="Database"/>`;
  const order = `<rsc_order id="o" first="db-clone" first-action="promote" then="address"/>`;
  const parsed = parseCib(
    `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources>` +
      `<master id="db-clone">${primitive("db")}</master>${primitive("address")}</resources>` +
      `<constraints>${order}</constraints></configuration><status/></cib>`,
  );
  if (!parsed.ok) throw new Error("the test CIB is invalid");
  const replica = createReplica(["a", "b"], parsed.value.cib);
  const members = ["a", "b"].map((node) => ({ node, bootId: node }));
  applyCommand(replica, 1, { kind: "view", atMs: 0, dc: "a", members, gone: [] });
  for (const { node } of members) replica.ledger.covered.add(node);
  return replica;
}

/**
 * Parses an action such as `promote.db@a`, or `post.db@b<0` for a post-notification that follows
 * action 0.
 */
function actionOf(text: string, id: number): Action {
  const [, word = "", resource = "", node = "", after] =
    /^(\w+)\.(\w+)@(\w)(?:<([\d,]+))?$/.exec(text) ?? [];
  const isNotice = word === "pre" || word === "post";
  return {
    id,
    kind: "rsc",
    task: isNotice ? "notify" : word,
    key: text,
    node,
    resource,
    intervalMs: 0,
    timeoutMs: 1_000,
    targetRc: 0,
    canFail: isNotice,
    priority: 0,
    parameters: {},
    meta: isNotice ? { notify_type: word, notify_operation: "promote" } : {},
    agent: AGENT,
    after: after === undefined ? [] : after.split(",").map(Number),
    reason: "",
  };
}

interface Harness {
  /** Starts a transition and returns the commands that it sends. */
  decide(graph: string): string;
  abort(): void;
  /** Completes the named operation and returns the commands that follow. */
  ended(order: string, rc?: number): string;
}

function harness(requestDecision = (_why: string): void => {}): Harness {
  const ordered = new Map<string, OperationResult["operation"]>();
  let output: string[] = [];
  const replica = known();
  const transitions = new TransitionController({
    node: "a",
    session: "s",
    nodeActionLimit: 9,
    replica,
    ports: {
      emit(effect) {
        if (effect.kind === "propose") applyCommand(replica, replica.applied + 1, effect.command);
      },
      requestDecision,
      requestConfirmation: () => {},
      leave: () => {},
      command(node, _tag, body) {
        if (body.kind !== "execute") return;
        const { task, resource, meta } = body.operation;
        const text = `${meta["notify_type"] ?? task}.${resource}@${node}`;
        ordered.set(text, body.operation);
        output.push(text);
      },
    },
  });
  const takeOutput = (): string => output.splice(0).join(" ");
  return {
    decide(text) {
      const actions = text.split(" ").filter(Boolean).map(actionOf);
      const graph = { actions, batchLimit: 0, recheckAtMs: null };
      const decision = { graph, assignments: [], actions: [], warnings: [] } as unknown;
      transitions.start({ decision: decision as DecisionInBrief, trigger: "", term: 1 }, TIME);
      return takeOutput();
    },
    abort: () => transitions.abort("something changed", TIME),
    ended(order, rc = 0) {
      const times = { startedAtMs: 0, rcChangedAtMs: 0, execMs: 0, queueMs: 0 };
      const result = {
        operation: ordered.get(order)!,
        callId: 1,
        status: "done",
        rc,
        exitReason: "",
        ...times,
      } as const;
      transitions.onResult(order.split("@")[1]!, result, TIME);
      return takeOutput();
    },
  };
}

const PROMOTION = "pre.db@a pre.db@b promote.db@a<0,1 post.db@a<2 post.db@b<2 start.address@a<3,4";

function untilPromotion(): Harness {
  const cluster = harness();
  expect(cluster.decide(PROMOTION)).toBe("pre.db@a pre.db@b");
  cluster.ended("pre.db@a");
  expect(cluster.ended("pre.db@b")).toBe("promote.db@a");
  return cluster;
}

test("a promotion that outlasts its transition is notified before dependent actions run", () => {
  const cluster = untilPromotion();
  cluster.abort();
  cluster.ended("promote.db@a");
  expect(cluster.decide("start.address@a")).toBe("post.db@a post.db@b");
  expect(cluster.ended("post.db@a")).toBe("");
  expect(cluster.ended("post.db@b")).toBe("start.address@a");
  cluster.abort();
  expect(cluster.decide("")).toBe("");
});

test("a notification in flight when the transition ends is not repeated", () => {
  const cluster = untilPromotion();
  expect(cluster.ended("promote.db@a")).toBe("post.db@a post.db@b");
  cluster.abort();
  expect(cluster.decide("")).toBe("");
});

test("a failed promotion gets no post-notification", () => {
  const cluster = untilPromotion();
  cluster.abort();
  cluster.ended("promote.db@a", 1);
  expect(cluster.decide("start.address@a")).toBe("start.address@a");
});

test("a promotion in progress gets no second pre-notification", () => {
  const cluster = untilPromotion();
  cluster.abort();
  expect(cluster.decide(PROMOTION)).toBe("");
  expect(cluster.ended("promote.db@a")).toBe("post.db@a post.db@b");
});

test("a failed notification does not end its transition", () => {
  const wanted: string[] = [];
  const cluster = harness((why) => void wanted.push(why));
  cluster.decide(PROMOTION);
  cluster.ended("pre.db@a", 1);
  expect([cluster.ended("pre.db@b"), wanted]).toEqual(["promote.db@a", []]);
});
