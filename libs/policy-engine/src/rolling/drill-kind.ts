/**
 * The steps of `quorate drill` (ADR 0041). Each drained node is switched off and on once for each
 * way to fence it, by the folder `fence-drill`. Afterwards services move to it: drill-moves.ts.
 */
import type { DrillChange, FenceDrill } from "@quorate/replica";
import { drillLevels, fenceDrillRequest } from "../fence-state/drill-levels.ts";
import { devicesDigest } from "../fence-state/off-times.ts";
import { quarantineObstacles } from "../fence-state/quarantined-plugs.ts";
import { homeFacts, moveServices, unrecordedStarts } from "./drill-moves.ts";
import type { RunKind, TurnContext, Verdict } from "./run-kind.ts";
import { downNodes } from "./run-nodes.ts";

export const DRILL: RunKind = {
  record(context) {
    const starts = unrecordedStarts(context);
    return starts.length === 0 ? null : submission(context, { kind: "starts", starts }).command;
  },
  prepare,
  step,
  verify: moveServices,
  handlesLosses: true,
};

function prepare({ replica, run, cluster }: TurnContext): Verdict {
  const [miswired] = quarantineObstacles(replica);
  if (miswired !== undefined) return { kind: "halt", reason: miswired };
  if (Object.keys(run.facts).length > 0) return { kind: "done" };
  return cluster === null
    ? { kind: "wait", text: "" }
    : { kind: "done", facts: homeFacts(cluster) };
}

/** The name of a step is the id of its fence drill. */
function step(context: TurnContext): Verdict {
  const { replica, run, turn } = context;
  const { node: target } = turn;
  const { current, fencings } = replica.drills;
  const [down] = downNodes(replica).filter((node) => node !== target);
  if (current !== null) return follow(context, current, down);
  const result = fencings.find(({ id }) => id === turn.step);
  if (result !== undefined && result.outcome !== "passed")
    return { kind: "halt", reason: result.detail };
  if (down !== undefined) return { kind: "halt", reason: `${down} is down` };
  const [miswired] = quarantineObstacles(replica);
  if (miswired !== undefined) return { kind: "halt", reason: miswired };
  const passed = fencings.filter(
    (one) => one.target === target && one.outcome === "passed" && one.id.startsWith(`${run.id}-`),
  );
  const devices = drillLevels(replica, target).find(
    (level) => !passed.some((one) => one.devicesDigest === devicesDigest(level)),
  );
  if (devices === undefined || run.state === "aborting") {
    const names = passed.map((one) => one.devices.join(" and ")).join(", then by ");
    return { kind: "done", detail: names === "" ? NOT_FENCED : `fenced by ${names}` };
  }
  if (turn.step === "" || result !== undefined) {
    const text = `fencing it with ${devices.map(({ id }) => id).join(" and ")}`;
    return { kind: "next", step: `${run.id}-${run.revision}`, text };
  }
  const about = { id: turn.step, target, returnMs: run.options.timeoutMs };
  return submission(context, fenceDrillRequest(about, devices));
}

const NOT_FENCED = "not fenced: no device can switch it off and on";

/** A fence drill bounds its own waits, and is called off only before anything is switched. */
function follow(context: TurnContext, drill: FenceDrill, down: string | undefined): Verdict {
  const { id, target, phase } = drill;
  if (phase === "checking" && (context.run.state === "aborting" || down !== undefined)) {
    const why = down === undefined ? "the drill was aborted" : `${down} is down`;
    const detail = `${target} was not switched off: ${why}`;
    return submission(context, {
      kind: "end",
      id,
      phase,
      outcome: "failed",
      detail,
      quarantine: [],
    });
  }
  const text = {
    checking: "its fence devices to answer two nodes",
    switching: "its power to be switched off and on",
    rebooting: `${target} to boot`,
  }[phase];
  return { kind: "wait", text, timeoutMs: Infinity };
}

/** A result is never dated before its run, even if the DC's clock is behind. */
function submission(
  { run, wallMs, dc: by }: TurnContext,
  change: DrillChange,
): Extract<Verdict, { kind: "submit" }> {
  const atMs = Math.max(wallMs, run.startedAtMs);
  return { kind: "submit", command: { kind: "drill", atMs, by, change } };
}
