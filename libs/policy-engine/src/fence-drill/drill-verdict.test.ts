import { expect, test } from "vitest";
import { judgeDrill } from "./drill-verdict.ts";

const HOLD_MS = 60_000;
const OFF = ["left", "right"];

/** n1 is the target. By default, its two outlets were off, and have been on again for 10 s. */
function verdictOf({ nodes = 3, phase = "switching", down = ["n1"], elapsedMs = 15_000, ...more }) {
  const { isTargetBack = false, committed = [], deadTimeMs = 500, ...outlets } = more;
  const boots = ["n1", "n2", "n3"].slice(0, nodes).map((node) => ({ node, bootId: node }));
  const drill = { target: "n1", devices: OFF, phase, boots, holdMs: HOLD_MS, returnMs: HOLD_MS };
  const verdict = judgeDrill({
    drill: { ...drill, seenOff: committed },
    down,
    isTargetBack,
    outlets: { seenOff: OFF, isUnread: false, restoredForMs: 10_000, failure: null, ...outlets },
    elapsedMs,
    deadTimeMs,
    pauseToleranceMs: 0,
    plugs: "pdu",
  });
  return verdict.kind === "end" ? verdict.outcome : verdict.kind;
}

test.each([
  ["a silent target has not passed yet", {}, "rebooting"],
  ["another node's observation counts", { seenOff: [], committed: OFF }, "rebooting"],
  ["the hold lasts while the power is off", { restoredForMs: null }, "wait"],
  ["the hold is bounded", { restoredForMs: null, elapsedMs: HOLD_MS + 1 }, "failed"],
  ["a reboot without a confirmed off proves nothing", { seenOff: [] }, "failed"],
  ["nor does one of two supplies", { seenOff: ["left"] }, "failed"],
  ["a target that keeps running", { down: [] }, "no-effect"],
  ["but not before the dead time is over", { down: [], deadTimeMs: 20_000 }, "wait"],
  ["a victim on one supply", { down: ["n2"], seenOff: ["left"] }, "wrong-machine"],
  ["a shared outlet", { down: ["n1", "n2"] }, "wrong-machine"],
  ["a paused node gets time to resume", { down: ["n1", "n2"], restoredForMs: 5_000 }, "wait"],
  ["a failure with the outlets on is no swap", { down: ["n2"], seenOff: [] }, "failed"],
  ["unless they were unreadable", { down: ["n2"], seenOff: [], isUnread: true }, "wrong-machine"],
  ["or there are two nodes", { down: ["n2"], seenOff: [], nodes: 2 }, "wrong-machine"],
  ["the new boot id passes", { phase: "rebooting", isTargetBack: true }, "passed"],
  ["a target that was only paused does not", { phase: "rebooting", down: [] }, "no-effect"],
  ["a later failure is no victim", { phase: "rebooting", down: ["n1", "n2"] }, "wait"],
  ["the boot is bounded", { phase: "rebooting", elapsedMs: 2 * HOLD_MS + 1 }, "failed"],
])("%s", (_, given, want) => expect(verdictOf(given)).toBe(want));
