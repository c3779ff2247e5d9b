/** `pcs resource enable`, `disable`, `restart`, `manage` and `unmanage`. */
import { type Call, type Commands, type Plan, finalCheck, print } from "../call.ts";
import { type DraftElement, pairsIn } from "../draft.ts";
import { operationsOf } from "../operations.ts";
import { refuse } from "../refusal.ts";
import {
  CLONES,
  RESOURCES,
  ancestorsOf,
  cloneAround,
  expectRunning,
  expectStopped,
  resourceOf,
  runningOn,
  subjectOf,
  subjectsOf,
} from "../resources.ts";
import type { PcsAction } from "../world.ts";

const IDS = "ID ... [--wait[=N]]";
const CHECKS = "[--simulate] [--no-strict] [--brief]";

export const ENABLE_COMMANDS: Commands = {
  "resource|stonith enable": { usage: IDS, count: [1], run: enable },
  "stonith disable": { usage: IDS, count: [1], run: (call) => disable(call, false) },
  "resource disable": {
    usage: `${IDS} [--safe] ${CHECKS}`,
    count: [1],
    run(call) {
      const isSafe = call.has("--safe") || call.has("--no-strict");
      if (call.has("--brief") && !isSafe && !call.has("--simulate"))
        refuse("usage", "--brief needs --simulate or --safe");
      return disable(call, isSafe);
    },
  },
  "resource safe-disable": {
    usage: `${IDS} ${CHECKS} [--force]`,
    count: [1],
    needsCluster: true,
    run: (call) => disable(call, !call.has("--force")),
  },
  "resource restart": { usage: "ID [--wait=N]", count: [1, 1], needsCluster: true, run: restart },
  "resource manage": { usage: "ID ... [--monitor]", count: [1], run: manage },
  "resource unmanage": { usage: "ID ... [--monitor]", count: [1], run: unmanage },
};

/** An empty role removes the attribute. */
export function setTargetRole({ draft }: Call, resource: DraftElement, role: string): void {
  draft.setPairs(resource, "meta_attributes", new Map([["target-role", role]]));
}

/** A clone and the resource directly inside it are enabled together. */
function enable(call: Call): Plan {
  const resources = subjectsOf(call, call.words);
  const wrappers = [...CLONES, "bundle"];
  for (const resource of resources) {
    const inner = wrappers.includes(resource.name) ? resource.named(...RESOURCES) : [];
    const outer = ancestorsOf(resource).slice(0, 1);
    for (const one of [resource, ...inner, ...outer.filter(({ name }) => wrappers.includes(name))])
      setTargetRole(call, one, "");
  }
  const ids = resources.map(({ id }) => id);
  return call.edit((later) => expectRunning(later, ids));
}

function disable(call: Call, isSafe: boolean): Plan {
  const resources = subjectsOf(call, call.words);
  for (const resource of resources) setTargetRole(call, resource, "Stopped");
  const ids = resources.map(({ id }) => id);
  const plan = call.edit((later) => expectStopped(later, ids));
  if (!isSafe && !call.has("--simulate")) return plan;
  const { actions } = call.world.simulate(call.draft.toRoot());
  const own = new Set(resources.flatMap((one) => one.all("primitive")).map(({ id }) => id));
  const counts = ({ task }: PcsAction): boolean =>
    !call.has("--no-strict") || task === "Stop" || task === "Demote";
  const affected = [...new Set(actions.filter(counts).map(configuredId))];
  const others = affected.filter((id) => !own.has(id));
  if (call.has("--simulate")) return print(...(call.has("--brief") ? others : actions.map(textOf)));
  if (others.length > 0)
    refuse("unsafe", `nothing was disabled, because it would affect ${others.join(", ")}`);
  return plan;
}

export function configuredId({ resource }: PcsAction): string {
  return resource.replace(/:\d+$/, "");
}

function textOf({ task, resource, from, to }: PcsAction): string {
  const nodes = [...new Set([from, to])].filter((node) => node !== null);
  return `would ${task.toLowerCase()} ${resource} (${nodes.join(" -> ")})`;
}

/** The old target role is restored even if the resource does not stop. */
function restart(call: Call): Plan {
  if (!call.world.isLive) refuse("usage", "pcs resource restart needs a running cluster");
  const named = subjectOf(call, call.words[0] ?? "");
  const resource = cloneAround(named) ?? named;
  const { id } = resource;
  if (runningOn(call, id).length === 0) refuse("unsafe", `${id} is not running`);
  const role = pairsIn(resource.named("meta_attributes").slice(0, 1)).get("target-role") ?? "";
  setTargetRole(call, resource, "Stopped");
  const start = (later: Call): Plan => {
    const hasStopped = runningOn(later, id).length === 0;
    setTargetRole(later, resourceOf(later.draft, id), role);
    const next = finalCheck((last) => {
      if (!hasStopped) refuse("unsafe", `${id} did not stop; see \`quorate why ${id}\``);
      expectRunning(last, [id]);
    });
    return { kind: "edit", next };
  };
  return { kind: "edit", next: start };
}

/** Any resource around or within this one could keep it unmanaged. */
function manage(call: Call): Plan {
  for (const resource of subjectsOf(call, call.words)) {
    for (const one of [...ancestorsOf(resource), ...resource.all(...RESOURCES)])
      call.draft.setPairs(one, "meta_attributes", new Map([["is-managed", ""]]));
    for (const op of monitorsOf(call, resource)) op.attributes.delete("enabled");
  }
  return call.edit();
}

function unmanage(call: Call): Plan {
  for (const resource of subjectsOf(call, call.words)) {
    for (const one of resource.all("primitive", "bundle"))
      call.draft.setPairs(one, "meta_attributes", new Map([["is-managed", "false"]]));
    for (const op of monitorsOf(call, resource)) op.attributes.set("enabled", "false");
  }
  return call.edit();
}

function monitorsOf(call: Call, resource: DraftElement): readonly DraftElement[] {
  const operations = call.has("--monitor") ? resource.all("primitive").flatMap(operationsOf) : [];
  return operations.filter((op) => op.get("name") === "monitor");
}
