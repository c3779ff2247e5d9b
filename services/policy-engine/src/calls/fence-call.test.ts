/** Tests the fence call against a replica that applies each request directly. */
import { parseCib } from "@quorate/cib";
import { type Command, type Replica, applyCommand, createReplica } from "@quorate/replica";
import { EventSubscriptions, type PolicyLoop } from "@quorate/policy-engine";
import { silentLogger, systemClock } from "@quorate/runtime";
import { fenceActionFromProto, fenceActionToProto, fenceOutcomeFromProto } from "@quorate/wire";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { fenceCall } from "./fence-call.ts";
import { type Requests, createRequests } from "./submit-to-log.ts";

const PDU = `<primitive id="pdu" class="stonith" type="fence_x"><instance_attributes id="i">
  <nvpair id="i1" name="pcmk_host_list" value="a b"/></instance_attributes></primitive>`;
const OFF = `<cluster_property_set id="o">
  <nvpair id="o1" name="stonith-enabled" value="false"/></cluster_property_set>`;

class Bench {
  readonly replica: Replica;
  readonly subscriptions: EventSubscriptions;
  readonly requests: Requests;
  /** Hooks that apply other log entries just before and just after the request. */
  before = (): void => {};
  after = (): void => {};
  /** Applies the entries that this node has missed. Returns false if there is no quorum. */
  missing = (): boolean => true;
  #index = 0;

  constructor({ devices = PDU, options = "" } = {}) {
    const parsed = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
      <crm_config>${options}</crm_config><nodes/><resources>${devices}</resources><constraints/>
      </configuration><status/></cib>`);
    if (!parsed.ok) throw new Error("the document is valid");
    this.replica = createReplica(["a", "b", "c"], parsed.value.cib);
    this.subscriptions = new EventSubscriptions(this.replica);
    const ask: PolicyLoop["ask"] = (input, onOutcome) => {
      if (input.kind === "read") {
        const error = this.missing() ? null : { code: "QUORATE_NO_QUORUM", message: "cut off" };
        const outcome = { index: this.#index, error, events: [] };
        setImmediate(() => onOutcome(outcome));
      }
      if (input.kind !== "request") return;
      this.before();
      const outcome = this.apply(input.command);
      this.after();
      setImmediate(() => onOutcome(outcome));
    };
    this.requests = createRequests({ ask });
    const members = ["a", "b", "c"].map((node) => ({ node, bootId: `${node}1` }));
    this.apply({ kind: "view", atMs: 0, dc: "a", members, gone: [] });
  }

  apply(command: Command): ReturnType<typeof applyCommand> {
    this.#index += 1;
    const outcome = applyCommand(this.replica, this.#index, command);
    this.subscriptions.publish(outcome.events);
    return outcome;
  }

  async fence(node: string, asked: "off" | "reboot", unlessFenced?: boolean) {
    const { replica, subscriptions, requests } = this;
    const call = fenceCall({
      engine: { replica },
      requests,
      subscriptions,
      clock: systemClock,
      log: silentLogger,
    });
    const answer = await call({
      node,
      action: fenceActionToProto(asked),
      by: "root@a",
      unlessFenced,
    });
    const { outcome, action, detail } = answer;
    return {
      outcome: fenceOutcomeFromProto(outcome),
      action: action === undefined ? null : fenceActionFromProto(action!),
      detail,
    };
  }

  /** Lets node `b` rejoin with a new boot id. */
  rejoin(bootId: string): void {
    const members = [
      { node: "a", bootId: "a1" },
      { node: "b", bootId },
    ];
    this.apply({ kind: "view", atMs: 3, dc: "a", members, gone: [] });
  }

  /** Records a successful fencing of `b`, as the DC would. */
  done(fenceId: string, action: "off" | "reboot", bootId = "b1"): void {
    this.begin(fenceId, action, bootId);
    this.end(fenceId);
  }

  begin(fenceId: string, action: "off" | "reboot", bootId = "b1"): void {
    const about = { target: "b", bootId, action, gateway: "a", devices: ["pdu"] };
    this.apply({ kind: "fenceStarted", atMs: 1, fenceId, ...about, reason: "b is unclean" });
  }

  end(fenceId: string, more: Partial<Extract<Command, { kind: "fenceEnded" }>> = {}): void {
    this.apply({
      kind: "fenceEnded",
      atMs: 2,
      fenceId,
      outcome: "succeeded",
      device: "pdu",
      detail: "",
      ...more,
    });
  }
}

test("keeps the action and the requester in the replicated state until the node is fenced", async () => {
  const bench = new Bench();
  const asked = bench.fence("b", "off");
  await expect
    .poll(() => bench.replica.nodes.get("b")?.order)
    .toEqual({ action: "off", by: "root@a" });
  bench.done("f1", "off");
  expect(await asked).toEqual({
    outcome: "succeeded",
    action: "off",
    detail: "off of b, confirmed by pdu (b is unclean)",
  });
  expect(bench.replica.nodes.get("b")?.order).toBeUndefined();
});

test("ignores an earlier fencing, and an event that merely claims success", async () => {
  const bench = new Bench();
  bench.done("old", "reboot");
  bench.rejoin("b2");
  let answered = false;
  const asked = bench.fence("b", "off").finally(() => (answered = true));
  await expect.poll(() => bench.replica.nodes.get("b")?.order).toBeDefined();
  const about = { type: "fencing.succeeded", severity: "info", node: "b", resource: null } as const;
  bench.apply({
    kind: "alarm",
    atMs: 4,
    requestId: "x",
    ...about,
    message: "b is fenced",
    data: {},
  });
  await new Promise((resolve) => setTimeout(resolve, 50));
  expect(answered).toBe(false);
  bench.done("new", "reboot", "b2");
  expect((await asked).action, "the action performed, not the one requested").toBe("reboot");
});

test("ignores an old success that the replica applies while catching up", async () => {
  const bench = new Bench();
  bench.before = () => {
    bench.done("old", "reboot");
    bench.rejoin("b2");
  };
  let answered = false;
  const asked = bench.fence("b", "off").finally(() => (answered = true));
  await expect.poll(() => bench.replica.nodes.get("b")?.order).toBeDefined();
  await new Promise((resolve) => setTimeout(resolve, 50));
  expect(answered).toBe(false);
  bench.done("new", "off", "b2");
  expect((await asked).action).toBe("off");
});

test("ignores the late result of a fencing of the previous boot", async () => {
  const bench = new Bench();
  bench.begin("old", "reboot");
  bench.rejoin("b2");
  const asked = bench.fence("b", "off");
  await expect.poll(() => bench.replica.nodes.get("b")?.order).toBeDefined();
  await new Promise((resolve) => setTimeout(resolve, 50));
  bench.end("old");
  bench.done("new", "off", "b2");
  expect((await asked).action).toBe("off");
});

test("returns a fencing that ends before the call starts waiting", async () => {
  const bench = new Bench();
  bench.after = () => bench.done("quick", "off");
  expect(await bench.fence("b", "off")).toMatchObject({ outcome: "succeeded", action: "off" });
});

test("does not wait if the node was fenced while the request was in flight", async () => {
  const bench = new Bench();
  bench.before = () => bench.done("other", "reboot");
  await expect(bench.fence("b", "off")).rejects.toMatchObject({
    code: "QUORATE_UNSAFE",
    message: expect.stringContaining("b was already fenced and has not rejoined"),
  });
});

test.each([
  { name: "fencing is disabled", given: { options: OFF }, node: "b", want: /fencing is disabled/ },
  {
    name: "no device at all",
    given: { devices: "" },
    node: "b",
    want: /no fence device can fence b/,
  },
  { name: "no device for this node", given: {}, node: "c", want: /no fence device can fence c/ },
])("refuses without writing to the log: $name", async ({ given, node, want }) => {
  const bench = new Bench(given);
  await expect(bench.fence(node, "off")).rejects.toMatchObject({
    code: "QUORATE_UNSAFE",
    message: expect.stringMatching(want),
  });
  expect(bench.replica.nodes.get(node)?.order).toBeUndefined();
});

test("does not fence a node again before it has rejoined", async () => {
  const bench = new Bench();
  bench.done("f1", "off");
  await expect(bench.fence("b", "reboot")).rejects.toMatchObject({
    message: expect.stringContaining("b was already fenced and has not rejoined"),
  });
});

test("unlessFenced accepts the last fencing until the node rejoins", async () => {
  const bench = new Bench();
  bench.done("f1", "reboot");
  await expect(bench.fence("b", "off")).rejects.toThrow("was already fenced and has not rejoined");
  const detail = "b is already fenced and has not rejoined";
  expect(await bench.fence("b", "off", true)).toEqual({
    outcome: "succeeded",
    action: null,
    detail,
  });
  bench.rejoin("b2");
  bench.apply({
    kind: "view",
    atMs: 4,
    dc: "a",
    members: [{ node: "a", bootId: "a1" }],
    gone: [{ node: "b", reason: "silent", how: "lost" }],
  });
  const asked = bench.fence("b", "off", true);
  await expect.poll(() => bench.replica.nodes.get("b")?.order?.action).toBe("off");
  bench.done("f2", "off", "b2");
  expect(await asked).toMatchObject({ outcome: "succeeded", action: "off" });
});

test("unlessFenced does not trust an old fencing without quorum", async () => {
  const bench = new Bench();
  bench.done("f1", "reboot");
  bench.missing = () => false;
  const refused = { code: "QUORATE_NO_QUORUM" };
  await expect(bench.fence("b", "off", true)).rejects.toMatchObject(refused);
  // Quorum is back, and this node learns that b has rejoined
  bench.missing = () => {
    bench.rejoin("b2");
    return true;
  };
  const asked = bench.fence("b", "off", true);
  await expect.poll(() => bench.replica.nodes.get("b")?.order?.action).toBe("off");
  bench.done("f2", "off", "b2");
  expect(await asked).toMatchObject({ outcome: "succeeded", action: "off" });
});

test("unlessFenced accepts a fencing that ends while the request is in flight", async () => {
  const bench = new Bench();
  bench.before = () => bench.done("other", "reboot");
  expect(await bench.fence("b", "off", true)).toMatchObject({ outcome: "succeeded" });
});

test("an isolation is not reported as a reboot", async () => {
  const bench = new Bench();
  bench.after = () => {
    bench.begin("f1", "reboot");
    bench.end("f1", { isIsolated: true });
  };
  expect((await bench.fence("b", "reboot")).detail).toBe(
    "isolation of b, confirmed by pdu (b is unclean). It may still be running: " +
      "reboot it to let it rejoin",
  );
});

describe("a fencing that a change of the DC interrupts", () => {
  /** Released DCs write this text too. */
  const detail = "the DC changed before the result arrived";
  const CLOSED = { outcome: "unknown", device: null, detail } as const;

  /** Runs `next` while the call waits, and returns the call's answer. */
  async function answerAfter(next: (bench: Bench) => void): ReturnType<Bench["fence"]> {
    const bench = new Bench();
    const asked = bench.fence("b", "reboot");
    await new Promise((resolve) => setImmediate(resolve));
    bench.begin("f1", "reboot");
    bench.end("f1", CLOSED);
    await new Promise((resolve) => setImmediate(resolve));
    next(bench);
    return asked;
  }

  test.each(["succeeded", "failed", "unknown"] as const)(
    "has the last DC's result: %s",
    async (outcome) => {
      const answer = await answerAfter((bench) => {
        bench.begin("f2", "reboot");
        bench.end("f2", CLOSED);
        bench.begin("f3", "reboot");
        bench.end("f3", { outcome, detail: "said by pdu" });
      });
      expect(answer).toMatchObject({ outcome, detail: expect.stringContaining("by pdu") });
    },
  );

  test("stays unknown if the node rejoins, even if its next boot is fenced", async () => {
    const answer = await answerAfter((bench) => {
      bench.rejoin("b2");
      bench.done("f2", "reboot", "b2");
    });
    expect(answer).toMatchObject({
      outcome: "unknown",
      detail: `${detail}; b has since rebooted and rejoined`,
    });
  });

  test("waits for an attempt that is in progress when the node rejoins", async () => {
    const answer = await answerAfter((bench) => {
      bench.begin("f2", "reboot");
      bench.rejoin("b2");
      bench.end("f2");
    });
    expect(answer.outcome).toBe("succeeded");
  });

  test("stays unknown if only an administrator confirms it", async () => {
    const answer = await answerAfter((bench) => {
      bench.apply({ kind: "fenceConfirmed", atMs: 3, requestId: "r", target: "b", by: "root" });
    });
    expect(answer.outcome).toBe("unknown");
  });

  test("stays unknown if the new DC has no result in time", async () => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    onTestFinished(() => void vi.useRealTimers());
    const answer = await answerAfter(() => void vi.runAllTimers());
    expect(answer).toMatchObject({ outcome: "unknown", detail });
  });
});
