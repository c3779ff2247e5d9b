/** Applies the changes of `quorate drill` (drill-state.ts). Source: docs/adr/0041-drills.md. */
import { DRILL_LEVEL, type NodeName } from "@quorate/core";
import type { Command } from "../state/command.ts";
import type { DrillChange, FenceDrill, FenceDrillPhase } from "../state/drill-state.ts";
import { type EventDraft, draft } from "../state/event-draft.ts";
import { withUnreadPlugs } from "../state/plug-readings.ts";
import type { Applied, Replica } from "../state/replica.ts";

type DrillCommand = Extract<Command, { kind: "drill" }>;
type Change<K extends DrillChange["kind"]> = Extract<DrillChange, { kind: K }>;

const FENCINGS_MAX = 256;
const STARTS_MAX = 4_096;
const QUARANTINE_MAX = 256;

export function applyDrill(replica: Replica, command: DrillCommand): Applied {
  const { change } = command;
  if (replica.featureLevel < DRILL_LEVEL)
    return rejected("drills need a newer feature level: run `quorate upgrade finish` first");
  switch (change.kind) {
    case "request":
      return applyRequest(replica, change, command);
    case "switch":
      return inPhase(replica, change.id, "checking", (drill) =>
        applySwitch(replica, { ...drill, atMs: command.atMs }, change),
      );
    case "seenOff":
      return inPhase(replica, change.id, "switching", (drill) => {
        const isOff = (id: string): boolean =>
          drill.seenOff.includes(id) || change.devices.includes(id);
        return setCurrent(replica, { ...drill, seenOff: drill.devices.filter(isOff) });
      });
    case "rebooting":
      return inPhase(replica, change.id, "switching", (drill) =>
        setCurrent(replica, { ...drill, phase: "rebooting" }),
      );
    case "end":
      return inPhase(replica, change.id, change.phase, (drill) =>
        applyEnd(replica, { ...drill, atMs: command.atMs }, change),
      );
    case "starts":
      return applyStarts(replica, change, command);
    case "clear":
      return applyClear(replica, change, command);
  }
}

function inPhase(
  { drills: { current } }: Replica,
  id: string,
  phase: FenceDrillPhase,
  apply: (drill: FenceDrill) => Applied,
): Applied {
  if (current?.id === id && current.phase === phase) return apply(current);
  return rejected(`the fence drill ${id} is not in the phase ${phase}`);
}

function applyRequest(
  replica: Replica,
  { kind: _kind, ...request }: Change<"request">,
  { atMs }: DrillCommand,
): Applied {
  const { current, fencings } = replica.drills;
  if (current !== null) return rejected(`the fence drill of ${current.target} has not ended`);
  if (fencings.some(({ id }) => id === request.id))
    return rejected(`the fence drill ${request.id} has already ended`);
  const setup = { gateways: [], boots: [], holdMs: 0 };
  return setCurrent(replica, { ...request, ...setup, phase: "checking", atMs, seenOff: [] });
}

function applySwitch(replica: Replica, drill: FenceDrill, change: Change<"switch">): Applied {
  const { gateways, boots, holdMs } = change;
  const { target: node, devices, atMs } = drill;
  const message =
    `Drill: switching ${node} off and on with ${devices.join(" and ")}. ` +
    `Other fencing is held for up to ${Math.ceil(holdMs / 1_000)} s`;
  const data = { devices: devices.join(" "), holdMs: String(holdMs) };
  return setCurrent(replica, { ...drill, gateways, boots, holdMs, phase: "switching" }, [
    draft("fencing.drill-started", "info", atMs, message, { node, data }),
  ]);
}

function applyEnd(replica: Replica, drill: FenceDrill, change: Change<"end">): Applied {
  const { id, target, devices, devicesDigest, atMs } = drill;
  const { outcome, detail } = change;
  const { fencings, quarantine } = replica.drills;
  // The cables have been moved since a quarantined node passed, so clearing it proves nothing
  const suspects = nodesOf(change.quarantine);
  const others = fencings
    .filter((one) => one.target !== target || one.devices.join(" ") !== devices.join(" "))
    .filter((one) => !suspects.includes(one.target));
  const result = { id, target, devices, devicesDigest, outcome, detail, atMs };
  const kept = quarantine.filter(
    (old) => !change.quarantine.some(({ node, plug }) => node === old.node && plug === old.plug),
  );
  replica.drills = {
    ...replica.drills,
    current: null,
    fencings: [...others, result].slice(-FENCINGS_MAX),
    quarantine: [...kept, ...change.quarantine].slice(-QUARANTINE_MAX),
  };
  // The drill may have switched a plug whose status has yet to show that
  if (outcome === "failed" && drill.phase !== "checking")
    replica.plugs = withUnreadPlugs(replica.plugs, target, { clearsDisproofs: false });
  return { events: [endEvent(drill, change)], error: null };
}

function endEvent({ target: node, devices, atMs }: FenceDrill, end: Change<"end">): EventDraft {
  const { outcome, detail, quarantine } = end;
  const data = { devices: devices.join(" ") };
  const message = `Drill: ${detail}`;
  if (outcome === "passed")
    return draft("fencing.drill-passed", "info", atMs, message, { node, data });
  if (outcome === "failed")
    return draft("fencing.drill-failed", "warning", atMs, message, { node, data });
  const nodes = nodesOf(quarantine).join(" ");
  const advice = `Correct the cabling or the fence devices, then run \`quorate drill clear ${nodes}\``;
  const about = { node, data: { ...data, outcome, nodes } };
  return draft("fencing.miswired", "critical", atMs, `${message}. ${advice}`, about);
}

function applyStarts(replica: Replica, change: Change<"starts">, { atMs }: DrillCommand): Applied {
  const keyOf = (start: Change<"starts">["starts"][number]): string =>
    `${start.resource} ${start.node}`;
  const replaced = new Set(change.starts.map(keyOf));
  const kept = replica.drills.starts.filter((start) => !replaced.has(keyOf(start)));
  const added = change.starts.map((start) => ({ ...start, atMs }));
  replica.drills = { ...replica.drills, starts: [...kept, ...added].slice(-STARTS_MAX) };
  return { events: [], error: null };
}

function applyClear(
  replica: Replica,
  { nodes }: Change<"clear">,
  { atMs, by }: DrillCommand,
): Applied {
  const { quarantine } = replica.drills;
  const disproved = [...replica.plugs].flatMap(([node, readings]) =>
    readings.some(({ isDisproved }) => isDisproved) ? { node } : [],
  );
  const cleared = nodesOf([...quarantine, ...disproved]).filter((node) => nodes.includes(node));
  for (const node of cleared)
    replica.plugs = withUnreadPlugs(replica.plugs, node, { clearsDisproofs: true });
  const kept = quarantine.filter(({ node }) => !cleared.includes(node));
  replica.drills = { ...replica.drills, quarantine: kept };
  const events = cleared.map((node) => {
    const message = `${by} allowed fencing ${node} through the plugs that were found miswired`;
    return draft("fencing.quarantine-cleared", "warning", atMs, message, { node, data: { by } });
  });
  return { events, error: null };
}

function nodesOf(plugs: readonly { readonly node: NodeName }[]): readonly NodeName[] {
  return [...new Set(plugs.map(({ node }) => node))].toSorted();
}

function setCurrent(
  replica: Replica,
  current: FenceDrill,
  events: readonly EventDraft[] = [],
): Applied {
  replica.drills = { ...replica.drills, current };
  return { events, error: null };
}

function rejected(message: string): Applied {
  return { events: [], error: { code: "QUORATE_UNSAFE", message } };
}
