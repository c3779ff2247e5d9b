import { parseCib } from "@quorate/cib";
import type { OperationResult } from "@quorate/executor";
import { expect, test } from "vitest";
import { type Command, applyCommand, createReplica } from "@quorate/replica";
import { DeviceRetries } from "./device-retries.ts";

/** Node n1 with the fence device `pdu` and the resource `web`. */
function bench() {
  const parsed = parseCib(
    `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources><primitive id="pdu" class="stonith" type="fence_x"/><primitive id="web" class="ocf" provider="x" type="y"/></resources><constraints/></configuration><status/></cib>`,
  );
  if (!parsed.ok) throw new Error("the document is invalid");
  const replica = createReplica(["n1"], parsed.value.cib);
  const apply = (command: Command): void =>
    expect(applyCommand(replica, replica.applied + 1, command).error).toBeNull();
  const boot = { node: "n1", bootId: "b" };
  apply({ kind: "view", atMs: 1, dc: "n1", members: [boot], gone: [] });
  apply({ kind: "joined", atMs: 1, ...boot, session: "s", history: [] });
  const retries = new DeviceRetries({ name: "dc", replica });
  let callId = 0;
  const report = (resource: string, task: string, rc: number): void => {
    callId += 1;
    const agent = { class: resource === "pdu" ? "stonith" : "ocf", provider: null, type: "x" };
    const intervalMs = task === "monitor" ? 60_000 : 0;
    const fixed = { transitionKey: "1:1:0:x", timeoutMs: 1, targetRc: 0, parameters: {}, meta: {} };
    const times = { startedAtMs: 0, rcChangedAtMs: 0, execMs: 1, queueMs: 0 };
    const operation = { ...fixed, resource, agent, task, intervalMs };
    const result: OperationResult = {
      operation,
      callId,
      status: "done",
      rc,
      exitReason: "",
      ...times,
    };
    apply({
      kind: "results",
      atMs: 1,
      node: "n1",
      session: "s",
      reportSequence: callId,
      results: [result],
    });
  };
  /**
   * Returns the times, in seconds, at which a cleanup is proposed. Calls `then` after each cleanup.
   */
  const cleanups = (seconds: number, then = (): void => {}): number[] => {
    const times: number[] = [];
    for (let second = 0; second <= seconds; second += 1) {
      for (const command of retries.tick({ nowMs: second * 1_000, wallMs: 1 })) {
        times.push(second);
        apply(command);
        then();
      }
    }
    return times;
  };
  return { report, cleanups };
}

test("a device that keeps failing is retried at growing intervals, up to five minutes", () => {
  const { report, cleanups } = bench();
  report("pdu", "start", 1);
  const times = cleanups(1_000, () => report("pdu", "start", 1));
  expect(times).toEqual([10, 31, 72, 153, 314, 615, 916]);
});

test("a device that starts again is cleaned up once", () => {
  const { report, cleanups } = bench();
  report("pdu", "start", 1);
  expect(cleanups(100, () => report("pdu", "start", 0))).toEqual([10]);
});

test("other resources, and devices that have recovered in place, keep their failures", () => {
  const { report, cleanups } = bench();
  report("web", "start", 1);
  report("pdu", "monitor", 1);
  report("pdu", "start", 0);
  expect(cleanups(100)).toEqual([]);
});
