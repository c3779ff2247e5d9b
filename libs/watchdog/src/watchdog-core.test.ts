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
      script: `tick ${ARMED} +1000 tick member:25000 +1000 tick`,
      want: "ask(0:null) | arm(5000) | pet | pet ask(1:25000) | pet ask(1:25000)",
    },
    {
      name: "ends 10 s after the query, not after its answer",
      script: `${ARMED} member:25000:4000 +9999 tick +1 tick`,
      want: "arm(5000) | pet | pet ask(1:25000)",
    },
    {
      name: "from a later query wins, in whatever order the answers arrive",
      script: `${ARMED} +5000 member:25000 member:25000:4000 +9999 tick +1 tick`,
      want: "arm(5000) | pet | pet ask(1:25000)",
    },
    {
      name: "that has expired is renewed if the machine has not been reset yet",
      script: `${ARMED} +10000 tick +1000 member:25000 tick`,
      want: "arm(5000) | pet | ask(1:25000) | pet ask(1:25000)",
    },
    {
      name: "is not renewed for a non-member",
      script: `${ARMED} +5000 out:25000 +5000 tick`,
      want: "arm(5000) | pet | ask(1:25000)",
    },
    {
      name: "ends at once and permanently after a fence intent",
      script: `${ARMED} +1000 tick sentenced:25000 tick member:25000 tick`,
      want: "arm(5000) | pet | pet ask(1:25000)",
    },
    {
      name: "does not come from a state that holds another notice",
      script: `${ARMED} +5000 member:12000 +5000 tick`,
      want: "arm(5000) | pet | ask(1:25000)",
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
      want: "arm(5000) | pet | pet ask(1:100000)",
    },
    {
      name: "that a previous process left running keeps that process's notice",
      script: "member:21000 armed:5 +5999 tick +1 tick",
      want: "arm(as it is) | pet | pet ask(1:21000)",
    },
    {
      name: "is not fed under a notice that is too short, until a longer one is committed",
      script: "member:40000 armed:15 tick member:40000 +1000 tick member:55000 tick",
      want: "arm(as it is) | ask(1:40000) | ask(2:55000) | pet",
    },
    {
      name: "with a notice from an earlier release gets its full lease after a new notice",
      script: "member:20000 armed:5 member:20000 +5000 tick member:25000 +9999 tick",
      want: "arm(as it is) | pet | ask(2:25000) | pet ask(2:25000)",
    },
    {
      name: "that has a notice is tried again at once",
      script: "member refused member:25000 refused member:25000",
      want: "arm(5000) | arm(as it is) | arm(as it is)",
    },
    {
      name: "that was left running is tried again at once when its notice is gone",
      script: "member:25000 refused member",
      want: "arm(as it is) | arm(5000)",
    },
  ])("$name", ({ script, want }) => expect(trace(script)).toBe(want));
});

describe("a node that leaves", () => {
  test.each([
    {
      name: "withdraws its notice first, and disarms when the state has none",
      script: `${ARMED} member:25000 left:25000 +1000 tick left:25000 left tick`,
      want: "arm(5000) | pet | pet ask(2:null) | disarm",
    },
    {
      name: "waits for a notice that is still on its way",
      script: `${ARMED} left left +1000 tick left:25000 +1000 tick left`,
      want: "arm(5000) | pet | pet ask(1:25000) | pet ask(2:null) | disarm",
    },
    {
      name: "does not disarm after a fence intent",
      script: `${ARMED} member:25000 left:25000 sentenced left +1000 tick`,
      want: "arm(5000) | pet",
    },
    {
      name: "and rejoins arms the device and publishes a new notice",
      script: `${ARMED} member:25000 left:25000 left member armed:5 +1000 tick`,
      want: "arm(5000) | pet | disarm | arm(5000) | pet | pet ask(3:25000)",
    },
    {
      name: "and rejoins before disarming publishes a new notice",
      script: `${ARMED} member:25000 left:25000 member +1000 tick`,
      want: "arm(5000) | pet | pet ask(3:25000)",
    },
  ])("$name", ({ script, want }) => expect(trace(script)).toBe(want));
});

test("an SBD message resets the machine at once, and ends the feeding", () => {
  const core = new WatchdogCore({ leaseMs: 10_000, timeoutMs: 5_000, sbdDeviceCount: 1 });
  core.step({ kind: "answer", askedAtMs: 0, standing: "member", announcedMs: null }, 0);
  core.step({ kind: "armed", timeoutMs: 5_000 }, 0);
  expect(core.step({ kind: "mailboxFatal", description: "" }, 1)).toContainEqual({ kind: "reset" });
  expect(core.step({ kind: "tick" }, 2).map(({ kind }) => kind)).not.toContain("pet");
});

test("a notice that was removed is written again with a new number", () => {
  expect(trace(`${ARMED} member:25000 member +1000 tick`)).toBe(
    "arm(5000) | pet | pet ask(2:25000)",
  );
});

describe("a lease that follows pause-tolerance", () => {
  const RAISED = `${ARMED} member:25000 bounds:35000 member:25000`;
  test.each([
    {
      name: "is announced from the start",
      script: `bounds:35000 ${ARMED} +1000 tick`,
      want: "arm(5000) | pet | pet ask(1:50000)",
    },
    {
      name: "does not grow before the state holds the longer notice",
      script: `${RAISED} +5000 member:25000 +9999 tick +1 tick`,
      want: "arm(5000) | pet | pet ask(2:50000)",
    },
    {
      name: "grows once the state holds it",
      script: `${RAISED} member:50000 +34999 tick +1 tick`,
      want: "arm(5000) | pet | pet ask(2:50000)",
    },
    {
      name: "shrinks before the shorter notice is sent",
      script: `${RAISED} member:50000 bounds:0 member:50000 +9999 tick +1 tick`,
      want: "arm(5000) | pet | pet ask(3:25000)",
    },
    {
      name: "never outgrows a fixed stonith-watchdog-timeout",
      script: `bounds:35000:29000 ${ARMED} +1000 tick`,
      want: "arm(5000) | pet | pet ask(1:29000)",
    },
  ])("$name", ({ script, want }) => expect(trace(script)).toBe(want));
});
