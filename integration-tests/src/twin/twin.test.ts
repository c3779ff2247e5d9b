/** Checks the twin itself, without a cluster: its scenarios, its recordings and its comparison. */
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { PACEMAKER_DIFFERENCES } from "@quorate/setup";
import { describe, expect, test } from "vitest";
import { differencesOf } from "./compare.ts";
import { EXPLANATIONS, explanationOf } from "./explanations.ts";
import { REASONS, allOptions, optionsOf } from "./option-coverage.ts";
import { KEPT_RECORDINGS, readRecording } from "./recording.ts";
import { SCENARIOS } from "./scenarios/index.ts";

const recordingOf = (scenario) => readRecording(KEPT_RECORDINGS, scenario);
const WRITTEN = SCENARIOS.filter(({ name }) => !name.startsWith("random-"));

test("every option has a scenario or a reason", () => {
  const covered = new Set(SCENARIOS.flatMap(optionsOf));
  expect(allOptions().filter((one) => !covered.has(one) && !REASONS.has(one))).toEqual([]);
  expect([...REASONS.keys()].filter((one) => !allOptions().includes(one))).toEqual([]);
});

test("there is one current recording of Pacemaker for each scenario, and it has settled", () => {
  const files = SCENARIOS.map(({ name }) => `${name}.json`);
  expect(readdirSync(KEPT_RECORDINGS).toSorted()).toEqual(files.toSorted());
  const isUsable = (recording) =>
    recording !== null && !JSON.stringify(recording).includes("did not settle");
  expect(SCENARIOS.filter((one) => !isUsable(recordingOf(one))).map(({ name }) => name)).toEqual(
    [],
  );
});

test("every ordered failure has happened under Pacemaker, so no scenario is vacuous", () => {
  const missed = WRITTEN.flatMap((scenario) => {
    const calls = recordingOf(scenario).steps.flatMap((step) => step.calls);
    const subjectOf = ({ file }) => file.replace("@", "").split(".")[0];
    const hasFailed = (act) =>
      calls.some(({ subject, exit }) => subject === subjectOf(act) && exit === parseInt(act.text));
    const orders = scenario.steps
      .flatMap(({ acts }) => acts)
      .filter(({ kind }) => kind === "order");
    return orders.some((act) => !act.text.startsWith("work") && !hasFailed(act))
      ? scenario.name
      : [];
  });
  expect(missed).toEqual([]);
});

test("the manual lists the differences that explain anything", () => {
  const page = readFileSync(
    join(import.meta.dirname, "../../../docs/reference/pacemaker-differences.md"),
    "utf8",
  );
  const ids = PACEMAKER_DIFFERENCES.map(({ id }) => id);
  expect([...page.matchAll(/^\| `([a-z-]+)` \|/gm)].map(([, id]) => id)).toEqual(ids);
  expect(EXPLANATIONS.filter(({ id }) => !ids.includes(id))).toEqual([]);
});

describe("the comparison", () => {
  const scenario = SCENARIOS.find(({ name }) => name === "group");
  const find = (step, subject, action) =>
    step.calls.find((call) => call.subject === subject && call.action === action);
  const linesAfter = (change) => {
    const changed = structuredClone(recordingOf(scenario));
    change(changed.steps[1]);
    return differencesOf(scenario, [recordingOf(scenario), changed]);
  };

  test("ignores times and additional monitors", () => {
    const lines = linesAfter((step) => {
      for (const call of step.calls)
        [call.beginMs, call.endMs] = [call.beginMs * 3, call.endMs * 3];
      step.calls.push({ ...find(step, "a", "monitor"), node: "node3" });
    });
    expect(lines).toEqual([]);
  });

  test.each([
    ["only Pacemaker: call b stop on node1", (step) => (find(step, "b", "stop").node = "node3")],
    [
      "ends call a start on node2 before call b start",
      (step) => (find(step, "a", "start").endMs += 9_000),
    ],
    [
      "variable OCF_RESKEY_x of call c start",
      (step) => (find(step, "c", "start").variables.OCF_RESKEY_x = ""),
    ],
    [
      "only Quorate: attribute fail-count-a",
      (step) => step.state.push("attribute fail-count-a#start_0 on node1: 1"),
    ],
    ["only Quorate: command 1 exits with 64", (step) => (step.exits[0] = 64)],
    [
      "only Pacemaker: alert to all: resource node1 c stop",
      (step) =>
        step.calls.splice(
          step.calls.findIndex(({ variables }) => variables.CRM_alert_task === "stop"),
          1,
        ),
    ],
  ])("reports, and does not explain: %s", (want, change) => {
    const lines = linesAfter(change);
    const line = lines.find((one) => one.includes(want));
    expect([line, explanationOf("group", line, lines)]).toEqual([expect.any(String), null]);
  });

  test("explains a second fencing only if the result of the first was reported as lost", () => {
    const fencing = "step 2: only Quorate: fence power off node1";
    const alert = "only Quorate: alert to all: fencing node1 st_notify_fence -62";
    expect(explanationOf("stop-fails", fencing, [fencing])).toBeNull();
    expect(explanationOf("stop-fails", fencing, [fencing, alert])).toBe("unknown-fencing");
  });
});
