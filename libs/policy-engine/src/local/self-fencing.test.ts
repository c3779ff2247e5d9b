/** Self-fencing without quorum, as driven by `NoQuorumController`. */
import { type Cib, parseCib } from "@quorate/cib";
import type { OperationResult } from "@quorate/executor";
import type { Action } from "@quorate/transition";
import { describe, expect, test } from "vitest";
import { NoQuorumController } from "./no-quorum-controller.ts";
import type { DecisionInBrief } from "../io/effects.ts";

const STOP_MS = 20_000;

function document(policy: string, fencing = "true"): Cib {
  const pairs = { "no-quorum-policy": policy, "stonith-enabled": fencing };
  const options = Object.entries(pairs).map(
    ([name, value], at) => `<nvpair id="o-${at}" name="${name}" value="${value}"/>`,
  );
  const set = `<cluster_property_set id="o">${options.join("")}</cluster_property_set>`;
  const parsed = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config>${set}</crm_config><nodes/><resources/><constraints/></configuration><status/></cib>`);
  if (!parsed.ok) throw new Error("the test CIB is invalid");
  return parsed.value.cib;
}

const AGENT = { class: "ocf", provider: "test", type: "Dummy" };

function planOf(resources: readonly string[], blocked: readonly string[]): DecisionInBrief {
  const actions = resources.map((resource, id): Action => {
    const about = { key: `${resource}_stop_0`, node: "a", resource, agent: AGENT, after: [] };
    const limits = { intervalMs: 0, timeoutMs: 90_000, targetRc: 0, canFail: false, priority: 0 };
    return {
      id,
      kind: "rsc",
      task: "stop",
      parameters: {},
      meta: {},
      reason: "",
      ...about,
      ...limits,
    };
  });
  const graph = { actions, batchLimit: 0, recheckAtMs: null };
  const changes = blocked.map((resource) => ({ task: "Stop", resource, from: "a", blocked: true }));
  return { graph, assignments: [], actions: changes, warnings: [] };
}

class IsolatedNode {
  readonly #noQuorum = new NoQuorumController(
    { node: "a", session: "S", graceMs: 0, retryMs: 500 },
    0,
  );
  readonly #cib: Cib;
  readonly #isThisBoot: boolean;
  readonly #runs: readonly string[];
  readonly #blocked: readonly string[];
  #round = 0;
  /** The time and reason of each requested reboot. */
  readonly reboots: string[] = [];
  nowMs = 0;

  constructor(cib: Cib, { runs = ["r"], blocked = [], isThisBoot = true } = {}) {
    this.#cib = cib;
    this.#isThisBoot = isThisBoot;
    this.#runs = runs;
    this.#blocked = blocked;
    this.#noQuorum.onQuorum(true);
    this.pass(0);
  }

  /** Advances time by `ms`. Scheduler requests are answered at once. */
  pass(ms: number): void {
    this.nowMs += ms;
    const time = { nowMs: this.nowMs, wallMs: 9 };
    this.#noQuorum.tick(this.#cib, -1 - this.#round, time, this.#isThisBoot);
    for (const effect of this.#noQuorum.drain()) {
      if (effect.kind === "rebootMachine") this.reboots.push(`${this.nowMs}: ${effect.why}`);
      if (effect.kind !== "schedule") continue;
      this.#round += 1;
      this.#noQuorum.onRepeatEnd(time);
      this.#noQuorum.onScheduled(effect.token, planOf(this.#runs, this.#blocked), time);
    }
  }

  stopped(status: OperationResult["status"], rc: number): void {
    const transitionKey = `0:${this.#round}:0:alone-S`;
    const about = { resource: "r", agent: AGENT, task: "stop", parameters: {}, meta: {} };
    const operation = { transitionKey, ...about, intervalMs: 0, timeoutMs: 1, targetRc: 0 };
    const times = { startedAtMs: 0, rcChangedAtMs: 0, execMs: 0, queueMs: 0 };
    const result = { operation, callId: 1, status, rc, exitReason: "", ...times };
    this.#noQuorum.onResult(result, { nowMs: this.nowMs, wallMs: 9 });
  }

  quorum(): void {
    this.#noQuorum.onQuorum(true);
  }
}

describe.each(["suicide", "fence", "Suicide"])("no-quorum-policy=%s", (policy) => {
  test("a failed stop requests a reboot at once, and the request repeats", () => {
    const node = new IsolatedNode(document(policy));
    node.stopped("done", 1);
    for (const ms of [1, 9_999, 1]) node.pass(ms);
    expect(node.reboots).toEqual([
      expect.stringMatching(/^1: no quorum .*, and the stop of r failed$/),
      expect.stringMatching(/^10001: /),
    ]);
  });

  test("a stop that waits for a lost node requests a reboot, although all others succeed", () => {
    const node = new IsolatedNode(document(policy), { blocked: ["app"] });
    node.stopped("done", 0);
    node.pass(STOP_MS - 1);
    expect(node.reboots).toEqual([]);
    node.pass(1);
    expect(node.reboots).toEqual([expect.stringContaining("some resources did not stop")]);
  });

  test("a stop that takes too long requests a reboot", () => {
    const node = new IsolatedNode(document(policy));
    node.pass(STOP_MS - 1);
    expect(node.reboots).toEqual([]);
    node.pass(1);
    expect(node.reboots).toEqual([
      expect.stringContaining("some resources did not stop within 20000 ms"),
    ]);
  });
});

test.each<{ name: string; node: () => IsolatedNode; act?: (node: IsolatedNode) => void }>([
  {
    name: "all resources have stopped",
    node: () => new IsolatedNode(document("suicide")),
    act: (node) => node.stopped("done", 0),
  },
  { name: "nothing runs", node: () => new IsolatedNode(document("suicide"), { runs: [] }) },
  {
    name: "quorum is back",
    node: () => new IsolatedNode(document("suicide")),
    act: (node) => {
      node.stopped("timeout", 1);
      node.quorum();
      node.stopped("done", 0);
      node.pass(1);
      node.stopped("done", 0);
    },
  },
  {
    name: "the CIB describes a previous boot",
    node: () => new IsolatedNode(document("suicide"), { isThisBoot: false }),
    act: (node) => node.stopped("done", 1),
  },
  {
    name: "another policy",
    node: () => new IsolatedNode(document("stop")),
    act: (node) => node.stopped("done", 1),
  },
  {
    name: "fencing is disabled",
    node: () => new IsolatedNode(document("suicide", "false")),
    act: (node) => node.stopped("done", 1),
  },
])("the node is not rebooted: $name", ({ node: begin, act }) => {
  const node = begin();
  act?.(node);
  for (let round = 0; round < 10; round += 1) node.pass(STOP_MS);
  expect(node.reboots).toEqual([]);
});
