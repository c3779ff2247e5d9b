import { describe, expect, test } from "vitest";
import { type LeaseStatus, WatchdogCore } from "./watchdog-core.ts";

/**
 * Runs a script and returns the effects other than log lines. Steps:
 * - `+MS`: time passes without a tick. `tick`: a tick.
 * - `armed:S`, `refused`: the device answers.
 * - `STATUS[:NOTICE[:AGE]]`: the cluster's answer to a query sent AGE ms ago. NOTICE is the
 *   promised reset time in ms, or `-` for none.
 * - `bounds:LEASE[:NOTICE]`: sets the minimum lease and maximum reset time in later answers.
 */
function trace(script: string): string {
  let bounds = {};
  const core = new WatchdogCore({ leaseMs: 10_000, timeoutMs: 5_000 });
  let nowMs = 1_000;
  const step = (text: string): string => {
    const [verb = "", first = "-", second = "0"] = text.split(":");
    if (verb.startsWith("+")) nowMs += Number(verb);
    if (verb === "bounds") {
      const limit = second === "0" ? {} : { resetsWithinMsMax: Number(second) };
      bounds = { leastLeaseMs: Number(first), ...limit };
    }
    if (verb.startsWith("+") || verb === "bounds") return "";
    const effects =
      verb === "tick"
        ? core.step({ kind: "tick" }, nowMs)
        : verb === "armed"
          ? core.step({ kind: "armed", timeoutMs: Number(first) * 1_000 }, nowMs)
          : verb === "refused"
            ? core.step({ kind: "notArmed", why: "busy" }, nowMs)
            : core.step(
                {
                  kind: "answer",
                  ...bounds,
                  askedAtMs: nowMs - Number(second),
                  standing: verb as LeaseStatus,
                  announcedMs: first === "-" ? null : Number(first),
                },
                nowMs,
              );
    return effects
      .flatMap((effect) => {
        if (effect.kind === "arm") return [`arm(${effect.timeoutMs ?? "as it is"})`];
        if (effect.kind === "ask")
          return [`ask(${effect.noticeRequest.number}:${effect.noticeRequest.resetsWithinMs})`];
        return effect.kind === "log" ? [] : [effect.kind];
      })
      .join(" ");
  };
  return script
    .split(" ")
    .map(step)
    .filter((text) => text !== "")
    .join(" | ");
}

const ARMED = "member armed:5";

describe("a lease", () => {
  test.each([
    {
      name: "arms the device, and the notice is then published",
      script: `tick ${ARMED} +1000 tick member:20000 +1000 tick`,
      want: "ask(0:null) | arm(5000) | pet | pet ask(1:20000) | pet ask(1:20000)",
    },
    {
      name: "ends 10 s after the query, not after its answer",
      script: `${ARMED} member:20000:4000 +9999 tick +1 tick`,
      want: "arm(5000) | pet | pet ask(1:20000)",
    },
    {
      name: "from a later query wins, in whatever order the answers arrive",
      script: `${ARMED} +5000 member:20000 member:20000:4000 +9999 tick +1 tick`,
      want: "arm(5000) | pet | pet ask(1:20000)",
    },
    {
      name: "that has expired is renewed if the machine has not been reset yet",
      script: `${ARMED} +10000 tick +1000 member:20000 tick`,
      want: "arm(5000) | pet | ask(1:20000) | pet ask(1:20000)",
    },
    {
      name: "is not renewed for a non-member",
      script: `${ARMED} +5000 out:20000 +5000 tick`,
      want: "arm(5000) | pet | ask(1:20000)",
    },
    {
      name: "ends at once and permanently after a fence intent",
      script: `${ARMED} +1000 tick sentenced:20000 tick member:20000 tick`,
      want: "arm(5000) | pet | pet ask(1:20000)",
    },
    {
      name: "does not come from a state that holds another notice",
      script: `${ARMED} +5000 member:12000 +5000 tick`,
      want: "arm(5000) | pet | ask(1:20000)",
    },
  ])("$name", ({ script, want }) => expect(trace(script)).toBe(want));
});

describe("the device", () => {
  test.each([
    {
      name: "is not armed before the node is a member",
      script: "tick out tick",
      want: "ask(0:null)",
    },
    {
      name: "is not armed by an answer that came too late",
      script: "+20000 member:-:10000",
      want: "",
    },
    {
      name: "that cannot be used is tried again after 10 s",
      script: "member refused member +9999 member +1 member",
      want: "arm(5000) | arm(5000)",
    },
    {
      name: "determines the notice by its actual timeout",
      script: "member armed:30 +1000 tick",
      want: "arm(5000) | pet | pet ask(1:70000)",
    },
    {
      name: "that a previous process left running keeps that process's notice",
      script: "member:16000 armed:5 +5999 tick +1 tick",
      want: "arm(as it is) | pet | pet ask(1:16000)",
    },
    {
      name: "is not fed if the previous notice cannot be honoured",
      script: "member:16000 armed:8 tick",
      want: "arm(as it is)",
    },
  ])("$name", ({ script, want }) => expect(trace(script)).toBe(want));
});

describe("a node that leaves", () => {
  test.each([
    {
      name: "withdraws its notice first, and disarms when the state has none",
      script: `${ARMED} member:20000 left:20000 +1000 tick left:20000 left tick`,
      want: "arm(5000) | pet | pet ask(2:null) | disarm",
    },
    {
      name: "waits for a notice that is still on its way",
      script: `${ARMED} left left +1000 tick left:20000 +1000 tick left`,
      want: "arm(5000) | pet | pet ask(1:20000) | pet ask(2:null) | disarm",
    },
    {
      name: "does not disarm after a fence intent",
      script: `${ARMED} member:20000 left:20000 sentenced left +1000 tick`,
      want: "arm(5000) | pet",
    },
    {
      name: "and rejoins arms the device and publishes a new notice",
      script: `${ARMED} member:20000 left:20000 left member armed:5 +1000 tick`,
      want: "arm(5000) | pet | disarm | arm(5000) | pet | pet ask(3:20000)",
    },
    {
      name: "and rejoins before disarming publishes a new notice",
      script: `${ARMED} member:20000 left:20000 member +1000 tick`,
      want: "arm(5000) | pet | pet ask(3:20000)",
    },
  ])("$name", ({ script, want }) => expect(trace(script)).toBe(want));
});

test("a notice that was removed is written again with a new number", () => {
  expect(trace(`${ARMED} member:20000 member +1000 tick`)).toBe(
    "arm(5000) | pet | pet ask(2:20000)",
  );
});

describe("a lease that follows pause-tolerance", () => {
  const RAISED = `${ARMED} member:20000 bounds:35000 member:20000`;
  test.each([
    {
      name: "is announced from the start",
      script: `bounds:35000 ${ARMED} +1000 tick`,
      want: "arm(5000) | pet | pet ask(1:45000)",
    },
    {
      name: "does not grow before the state holds the longer notice",
      script: `${RAISED} +5000 member:20000 +9999 tick +1 tick`,
      want: "arm(5000) | pet | pet ask(2:45000)",
    },
    {
      name: "grows once the state holds it",
      script: `${RAISED} member:45000 +34999 tick +1 tick`,
      want: "arm(5000) | pet | pet ask(2:45000)",
    },
    {
      name: "shrinks before the shorter notice is sent",
      script: `${RAISED} member:45000 bounds:0 member:45000 +9999 tick +1 tick`,
      want: "arm(5000) | pet | pet ask(3:20000)",
    },
    {
      name: "never outgrows a fixed stonith-watchdog-timeout",
      script: `bounds:35000:24000 ${ARMED} +1000 tick`,
      want: "arm(5000) | pet | pet ask(1:24000)",
    },
  ])("$name", ({ script, want }) => expect(trace(script)).toBe(want));
});
