/**
 * A node without quorum stops its resources even if messages between its policy-engine and its
 * executor are lost (decision "No quorum"). Uses the real executor core and scheduler.
 */
import { type Cib, parseCib } from "@quorate/cib";
import {
  type ExecutorCore,
  type Operation,
  type OperationResult,
  createExecutorCore,
} from "@quorate/executor";
import { schedule } from "@quorate/scheduler";
import { expect, test } from "vitest";
import { NoQuorumController } from "./no-quorum-controller.ts";

const START: Operation = {
  transitionKey: "1:7:0:dc",
  resource: "fs",
  agent: { class: "ocf", provider: "heartbeat", type: "Dummy" },
  task: "start",
  intervalMs: 0,
  timeoutMs: 20_000,
  targetRc: 0,
  parameters: {},
  meta: {},
};

/**
 * Returns a CIB in which nodes a (the node under test) and b are online. Group g (ip, fs) prefers
 * the node `home`, and is running on a if `runs` is true.
 */
function committed({
  policy = "stop",
  home = "a",
  runs = true,
  maintenance = "",
}: {
  policy?: string;
  maintenance?: string;
  home?: string;
  runs?: boolean;
}): Cib {
  const history = (node: string, id: string): string => {
    const [task, rc] = node === "a" && runs ? ["start", 0] : ["monitor", 7];
    const op = `<lrm_rsc_op id="${id}_last_0" operation_key="${id}_${task}_0" operation="${task}" transition-key="1:1:${rc}:x" transition-magic="0:${rc};1:1:${rc}:x" call-id="0" rc-code="${rc}" op-status="0" interval="0"/>`;
    return `<lrm_resource id="${id}" class="ocf" provider="heartbeat" type="Dummy">${op}</lrm_resource>`;
  };
  const state = (node: string): string =>
    `<node_state id="${node}" uname="${node}" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="${node}"><lrm_resources>${history(node, "ip")}${history(node, "fs")}</lrm_resources></lrm></node_state>`;
  const options = `<cluster_property_set id="o"><nvpair id="o-1" name="no-quorum-policy" value="${policy}"/><nvpair id="o-2" name="stonith-enabled" value="false"/><nvpair id="o-3" name="maintenance-mode" value="${maintenance}"/></cluster_property_set>`;
  const group = `<group id="g"><primitive id="ip" class="ocf" provider="heartbeat" type="Dummy"/><primitive id="fs" class="ocf" provider="heartbeat" type="Dummy"/></group>`;
  const text = `<cib admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="b"><configuration><crm_config>${options}</crm_config><nodes><node id="a" uname="a"/><node id="b" uname="b"/></nodes><resources>${group}</resources><constraints><rsc_location id="l" rsc="g" node="${home}" score="100"/></constraints></configuration><status>${state("a")}${state("b")}</status></cib>`;
  const parsed = parseCib(text);
  if (!parsed.ok) throw new Error(parsed.error.issues.map(({ message }) => message).join("\n"));
  return parsed.value.cib;
}

class IsolatedNode {
  nowMs = 0;
  /** The number of requests, and of results, to drop. */
  lostRequests = 0;
  lostResults = 0;
  /** When the executor learns that quorum is lost. */
  executorKnowsAtMs = 0;
  readonly active = new Set<string>();
  wasActive = false;
  readonly #cib: Cib;
  readonly #noQuorum = new NoQuorumController(
    { node: "a", session: "S", graceMs: 1_000, retryMs: 5_000 },
    0,
  );
  readonly #executor: ExecutorCore = createExecutorCore({
    node: "a",
    bootId: "a1",
    session: "x",
    config: { parallelMax: 4, membershipLossMs: 60_000 },
    stored: [],
  });
  #token = -1;

  constructor(cib: Cib) {
    this.#cib = cib;
    this.#feed({ kind: "restored" });
    this.#executor.noteQuorum(true, this.nowMs);
    this.#noQuorum.onQuorum(true);
  }

  /** Makes the executor accept a start from the DC, whose agent runs for `ms`. */
  startUnderWay(ms: number): void {
    const authority = { term: 1, view: 1 };
    this.#feed({
      kind: "request",
      token: 1,
      from: "bus",
      request: { kind: "claim", authority, dc: "b" },
    });
    this.#agentMs = ms;
    this.#feed({
      kind: "request",
      token: 2,
      from: "bus",
      request: {
        kind: "execute",
        authority,
        session: "x",
        sequence: 1,
        budgetMs: 20_000,
        operation: START,
      },
    });
  }

  /** Runs without quorum until `untilMs`. */
  run(untilMs: number): void {
    let isNotified = false;
    for (; this.nowMs < untilMs; this.nowMs += 50) {
      if (!isNotified && this.nowMs >= this.executorKnowsAtMs)
        this.#executor.noteQuorum(false, this.nowMs);
      isNotified ||= this.nowMs >= this.executorKnowsAtMs;
      for (const due of this.#due.filter(({ atMs }) => atMs <= this.nowMs)) due.act();
      this.#due = this.#due.filter(({ atMs }) => atMs > this.nowMs);
      if (this.#noQuorum.tick(this.#cib, this.#token, this.#time())) this.#token -= 1;
      this.#performEffects();
      this.#feed({ kind: "tick" });
    }
  }

  #agentMs = 10;
  #due: { readonly atMs: number; readonly act: () => void }[] = [];

  #time(): { nowMs: number; wallMs: number } {
    return { nowMs: this.nowMs, wallMs: 1_700_000_000_000 + this.nowMs };
  }

  #performEffects(): void {
    for (const effect of this.#noQuorum.drain()) {
      if (effect.kind === "schedule")
        this.#noQuorum.onScheduled(effect.token, schedule(effect.cib, effect.wallMs), this.#time());
      if (effect.kind === "repeatResults")
        this.#feed({ kind: "request", token: 8, from: "local", request: effect });
      if (effect.kind === "executeLocal" && this.lostRequests-- <= 0)
        this.#feed({
          kind: "request",
          token: 9,
          from: "local",
          request: { kind: "executeLocal", operation: effect.operation },
        });
      if (effect.kind === "schedule") this.#performEffects();
    }
  }

  #feed(input: Parameters<ExecutorCore["step"]>[0]): void {
    for (const effect of this.#executor.step(input, this.#time())) {
      if (effect.kind === "result") this.#onResult(effect.result);
      if (effect.kind === "repeat")
        for (const result of effect.results) this.#noQuorum.onResult(result, this.#time());
      if (effect.kind === "repeatEnd") this.#noQuorum.onRepeatEnd(this.#time());
      if (effect.kind !== "spawn") continue;
      const { callId, operation } = effect;
      this.#due.push({ atMs: this.nowMs + this.#agentMs, act: () => this.#end(callId, operation) });
      this.#agentMs = 10;
    }
  }

  #end(callId: number, { task, resource }: Operation): void {
    if (task === "start") this.active.add(resource);
    this.wasActive ||= task === "start";
    if (task === "stop") this.active.delete(resource);
    this.#feed({
      kind: "ended",
      callId,
      outcome: { status: "done", rc: 0, exitReason: "" },
      lingering: false,
    });
  }

  #onResult(result: OperationResult): void {
    if (this.lostResults-- > 0) return;
    this.#noQuorum.onResult(result, this.#time());
    this.#performEffects();
  }
}

test.each<{ name: string; prepare: (node: IsolatedNode) => void }>([
  { name: "when all goes well", prepare: () => {} },
  {
    name: "when the executor notices the loss later and refuses at first",
    prepare: (node) => void (node.executorKnowsAtMs = 400),
  },
  {
    name: "when the request is lost: the executor was restarting",
    prepare: (node) => void (node.lostRequests = 3),
  },
  {
    name: "when the result that the rest waits for is lost",
    prepare: (node) => void (node.lostResults = 1),
  },
])("running resources are stopped $name", ({ prepare }) => {
  const node = new IsolatedNode(committed({}));
  node.active.add("ip").add("fs");
  prepare(node);
  node.run(10_000);
  expect([...node.active]).toEqual([]);
});

test("a start that finishes after quorum is lost is stopped, although it is not in the log", () => {
  const node = new IsolatedNode(committed({ runs: false }));
  node.startUnderWay(3_000);
  node.run(2_000);
  expect([...node.active]).toEqual([]); // not up yet
  node.run(10_000);
  expect(node.wasActive).toBe(true);
  expect([...node.active]).toEqual([]);
});

test.each([
  { policy: "STOP", maintenance: "False", left: [] },
  { policy: "frozen", maintenance: "perhaps", left: [] },
  { policy: "Stop", maintenance: "True", left: ["ip", "fs"] },
])(
  "with no-quorum-policy=$policy and maintenance-mode=$maintenance, $left keep running",
  ({ left, ...options }) => {
    const node = new IsolatedNode(committed(options));
    node.active.add("ip").add("fs");
    node.run(10_000);
    expect([...node.active]).toEqual(left);
  },
);

test.each(["freeze", "ignore", "Freeze", "IGNORE"])(
  "%s leaves resources running, even if they were about to move",
  (policy) => {
    const node = new IsolatedNode(committed({ policy, home: "b" }));
    node.active.add("ip").add("fs");
    node.run(10_000);
    expect([...node.active]).toEqual(["ip", "fs"]);
  },
);
