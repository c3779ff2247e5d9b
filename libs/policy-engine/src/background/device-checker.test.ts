import { parseCib } from "@quorate/cib";
import { createReplica } from "@quorate/replica";
import { expect, test } from "vitest";
import { fakeTaskContext } from "../testbed/fake-task-context.ts";
import { DeviceChecker } from "./device-checker.ts";

const CIB = `<cib admin_epoch="0" epoch="0" num_updates="0"><configuration><crm_config/><nodes/>
  <resources><primitive id="pdu" class="stonith" type="fence_x"><instance_attributes id="i">
    <nvpair id="i1" name="pcmk_host_list" value="a b"/></instance_attributes></primitive>
  </resources><constraints/></configuration><status/></cib>`;

const SETTLED_MS = 20_000;

/** Node a of a two-node cluster whose DC is `dc`. */
function bench(dc: string, intervalMs = 60_000, answer = {}) {
  const parsed = parseCib(CIB);
  if (!parsed.ok) throw new Error("the test CIB is invalid");
  const replica = createReplica(["a", "b"], parsed.value.cib);
  const members = ["a", "b"].map((node) => ({ node, bootId: `${node}1` }));
  replica.view = { id: 1, dc, members, atMs: 0 };
  const [asked, submitted]: [string[], string[]] = [[], []];
  const clock = { nowMs: 0 };
  const onApplied = (command): void => void submitted.push(`${command.node} ${command.value}`);
  const checker = new DeviceChecker(fakeTaskContext({ node: "a", replica, clock, onApplied }), {
    intervalMs,
    newId: () => "id",
    askGateway(gateway, { fenceId, action, target }, onReply) {
      asked.push(`${action} of ${target} by ${gateway}`);
      const reply = { fenceId, outcome: "succeeded", powered: true, device: "pdu" } as const;
      onReply({ ...reply, detail: "on", targets: [], elapsedMs: 1, ...answer });
    },
  });
  const pass = (ms: number): void => {
    for (const endMs = clock.nowMs + ms; clock.nowMs < endMs; clock.nowMs += 1_000) checker.tick();
  };
  return { asked, submitted, pass };
}

test("the DC checks each node's power through another node and records the result", () => {
  const { asked, submitted, pass } = bench("a");
  pass(SETTLED_MS);
  expect(asked).toEqual(["status of a by b", "status of b by a"]);
  expect(submitted).toEqual(["a proven=1010", "b proven=1012"]);
});

test("nothing is checked on a follower, or when checks are disabled", () => {
  for (const { asked, pass } of [bench("b"), bench("a", 0)]) {
    pass(SETTLED_MS);
    expect(asked).toEqual([]);
  }
});

test.each([
  { detail: "the power check was aborted for a fencing", isFailure: false },
  { detail: "too many requests in progress", isFailure: true },
])("a refused check is a failure unless it gave way: $detail", ({ detail, isFailure }) => {
  const { asked, submitted, pass } = bench("a", 60_000, { outcome: "refused", detail });
  pass(60_000);
  expect([asked.length, submitted.length > 0]).toEqual([isFailure ? 4 : 2, isFailure]);
});
