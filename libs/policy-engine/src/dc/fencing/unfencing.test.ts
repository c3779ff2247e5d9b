import { parseCib } from "@quorate/cib";
import type { FenceReply } from "@quorate/fencing-gateway";
import type { Action } from "@quorate/transition";
import { describe, expect, test } from "vitest";
import {
  type Replica,
  applyCommand,
  createReplica,
  nodeState,
  transientAttributes,
} from "@quorate/replica";
import type { FenceCompletion } from "./dc-fencing.ts";
import type { DcEffect } from "../../io/effects.ts";
import { Unfencing, type UnfencingContext } from "./unfencing.ts";

/** How long a fence device's status may take to confirm a command. */
const CONFIRM_MS = 20_000;
const TIMEOUT_MS = 20_000;
const BOTH = "scsi:fence_scsi:111,fabric:0:fence_brocade:222,";

function device(id: string, hosts: string): string {
  const pair = `<nvpair id="${id}-h" name="pcmk_host_list" value="${hosts}"/>`;
  const set = `<instance_attributes id="${id}-i">${pair}</instance_attributes>`;
  return `<primitive id="${id}" class="stonith" type="fence_x">${set}</primitive>`;
}

/**
 * Returns a replica with the members a and b. The devices scsi and fabric can fence both nodes, and
 * pdu can fence only b.
 */
function known(): Replica {
  const devices = device("scsi", "a b") + device("fabric", "a b") + device("pdu", "b");
  const parsed = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config/><nodes/><resources>${devices}</resources><constraints/></configuration><status/></cib>`);
  if (!parsed.ok) throw new Error("the test CIB is invalid");
  const replica = createReplica(["a", "b"], parsed.value.cib);
  const members = ["a", "b"].map((node) => ({ node, bootId: `${node}1` }));
  applyCommand(replica, 1, { kind: "view", atMs: 0, dc: "a", members, gone: [] });
  return replica;
}

function letIn(digests: string | null): Action {
  return {
    id: 4,
    kind: "fence",
    task: "on",
    key: "stonith-b-on",
    node: "b",
    resource: null,
    intervalMs: 0,
    timeoutMs: TIMEOUT_MS,
    targetRc: 0,
    canFail: false,
    priority: 0,
    parameters: {},
    agent: null,
    after: [],
    reason: "required by r start",
    meta: digests === null ? {} : { digests_all: digests, digests_secure: "s," },
  };
}

/** A DC whose proposals commit at once. It records requests and completions. */
class Harness {
  readonly replica = known();
  readonly unfencing = new Unfencing();
  readonly output: string[] = [];
  nowMs = 0;
  isFencing = false;
  members: readonly string[] = ["a", "b"];
  #asked = "";

  ask(digests: string | null = BOTH): void {
    this.unfencing.request(letIn(digests), this.replica);
    this.pass(0);
  }

  pass(ms: number): void {
    this.nowMs += ms;
    this.#take(this.unfencing.advance(this.#context(), this.#time()));
  }

  answer(outcome: FenceReply["outcome"], fenceId = this.#asked): void {
    const about = { device: "x", detail: "words", powered: null, targets: [], elapsedMs: 1 };
    const reply = { fenceId, outcome, ...about };
    this.#take(this.unfencing.onReply(reply, this.#context(), this.#time()));
  }

  get attributes(): Readonly<Record<string, string>> {
    const state = nodeState(this.replica.cib, "b");
    return state === null ? {} : Object.fromEntries(transientAttributes(state));
  }

  #context(): UnfencingContext {
    const { replica, members } = this;
    const isFencing = (): boolean => this.isFencing;
    return { replica, authority: { term: 2, view: 1 }, members, name: "S-2", isFencing };
  }

  #time(): { nowMs: number; wallMs: number } {
    return { nowMs: this.nowMs, wallMs: 5_000_000 + this.nowMs };
  }

  #take({
    effects,
    completions,
  }: {
    effects: readonly DcEffect[];
    completions: readonly FenceCompletion[];
  }): void {
    for (const effect of effects) {
      if (effect.kind === "fenceRequest") {
        const { request, gateway } = effect;
        this.#asked = request.fenceId;
        const devices = request.devices.map(({ id }) => id).join("/");
        this.output.push(`${request.action} ${request.target} by ${devices} at ${gateway}`);
      }
      if (effect.kind !== "propose") continue;
      const { command } = effect;
      applyCommand(this.replica, this.replica.applied + 1, command);
      if (command.kind === "alarm") this.output.push(command.type);
      if (command.kind !== "attribute") continue;
      this.#record(this.unfencing.onApplied(command.requestId) ?? []);
    }
    this.#record(completions);
  }

  #record(completions: readonly FenceCompletion[]): void {
    for (const { actionId, succeeded } of completions) {
      this.output.push(`${succeeded ? "done" : "failed"} ${actionId}`);
    }
  }
}

test("each device is driven from the target node, and the action completes after the commit", () => {
  const harness = new Harness();
  harness.ask();
  harness.answer("succeeded");
  expect(harness.attributes).toEqual({});
  harness.answer("succeeded");
  expect(harness.output).toEqual([
    "on b by scsi at b",
    "on b by fabric at b",
    "done 4",
    "fencing.unfenced",
  ]);
  const digests = { "#digests-all": BOTH, "#digests-secure": "s," };
  expect(harness.attributes).toEqual({ ...digests, "#node-unfenced": "5000" });
});

test("if no device provides unfencing, any device that covers the node is used", () => {
  const harness = new Harness();
  harness.ask(null);
  expect(harness.output).toEqual(["on b by scsi/fabric/pdu at b"]);
});

describe("an unconfirmed unfencing fails", () => {
  test.each(["failed", "unknown", "refused"] as const)("%s by the second device", (outcome) => {
    const harness = new Harness();
    harness.ask();
    harness.answer("succeeded");
    harness.answer(outcome);
    expect(harness.output.slice(2)).toEqual(["fencing.unfencing-failed", "failed 4"]);
    expect(harness.attributes).toEqual({});
  });

  test("on a timeout, even if a reply arrives later", () => {
    const harness = new Harness();
    harness.ask("scsi:fence_scsi:111,");
    harness.pass(TIMEOUT_MS + CONFIRM_MS + 2_000);
    expect(harness.output).toHaveLength(1);
    harness.pass(1);
    harness.answer("succeeded");
    expect(harness.output.slice(1)).toEqual(["fencing.unfencing-failed", "failed 4"]);
    expect(harness.attributes).toEqual({});
  });

  test("if no device that provides unfencing covers the node", () => {
    const harness = new Harness();
    harness.ask("other:fence_scsi:111,");
    expect(harness.output).toEqual(["fencing.unfencing-failed", "failed 4"]);
  });
});

test("a failure is retried with backoff and raises one event", () => {
  const harness = new Harness();
  const begun: number[] = [];
  for (let round = 0; round < 8; round += 1) {
    const sinceMs = harness.nowMs;
    const before = harness.output.length;
    harness.ask("scsi:fence_scsi:111,");
    for (let step = 0; step < 200 && harness.output.length === before; step += 1) harness.pass(100);
    begun.push(harness.nowMs - sinceMs);
    harness.answer("failed");
  }
  expect(begun).toEqual([0, 500, 1_000, 2_000, 4_000, 8_000, 10_000, 10_000]);
  expect(harness.output.filter((word) => word.startsWith("fencing."))).toHaveLength(1);
});

test.each<{ name: string; change: (harness: Harness) => void }>([
  { name: "out of the view", change: (harness) => void (harness.members = ["a"]) },
  {
    name: "rebooted",
    change: ({ replica }) =>
      void replica.nodes.set("b", { ...replica.nodes.get("b")!, bootId: "b2" }),
  },
])("a node that is $name does not count as unfenced, whatever it replies", ({ change }) => {
  const harness = new Harness();
  harness.ask("scsi:fence_scsi:111,");
  change(harness);
  harness.pass(1);
  harness.answer("succeeded");
  expect(harness.output).toEqual(["on b by scsi at b", "failed 4"]);
  expect(harness.attributes).toEqual({});
});

test("the next transition adopts a running unfencing with the same parameters", () => {
  const harness = new Harness();
  harness.ask("scsi:fence_scsi:111,");
  harness.unfencing.detach();
  harness.ask("scsi:fence_scsi:111,");
  harness.answer("succeeded");
  harness.unfencing.detach();
  harness.ask("scsi:fence_scsi:999,");
  expect(harness.output).toEqual([
    "on b by scsi at b",
    "done 4",
    "fencing.unfenced",
    "on b by scsi at b",
  ]);
});

test("a node is not unfenced while it is being fenced", () => {
  const harness = new Harness();
  harness.isFencing = true;
  harness.ask();
  harness.pass(60_000);
  expect(harness.output).toEqual([]);
});

test("an unfencing waits until its target responds again", () => {
  const harness = new Harness();
  harness.members = ["a"];
  harness.ask();
  harness.pass(1_000);
  expect(harness.output).toEqual([]);
  harness.members = ["a", "b"];
  harness.pass(0);
  expect(harness.output).toEqual(["on b by scsi at b"]);
});
