/** `pcs resource delete` and `pcs stonith delete`. */
import { clusterValue, makeCib } from "@quorate/cib";
import { allResources, edit, metaIntent, pairsIn, refuse, suggestion } from "@quorate/operations";
import { agentNameOf } from "../agents.ts";
import type { Call, Commands, Plan } from "../call.ts";
import { expectStopped, runningOn, subjectOf } from "../resources.ts";
import { refuseRepeated } from "../words.ts";

export const DELETE_COMMANDS: Commands = {
  "resource|stonith delete|remove": {
    usage: "ID ... [--no-stop] [--force]",
    count: [1],
    run: stopAndDelete,
  },
};

/** Resources that the cluster would leave running after their deletion are stopped first. */
function stopAndDelete(call: Call): Plan {
  refuseRepeated(call.words);
  const known = allResources(call.draft).map(({ id }) => id);
  // Ansible's module pacemaker_resource looks for these words
  for (const id of call.words.filter((one) => !known.includes(one)))
    refuse("notFound", `the resource ${id} does not exist${suggestion(id, known)}`);
  const resources = call.words.map((id) => subjectOf(call, id));
  const primitives = resources.flatMap((one) => one.all("primitive"));
  for (const primitive of primitives) {
    const isGuest = pairsIn(primitive.named("meta_attributes")).has("remote-node");
    if (isGuest || agentNameOf(call, primitive) === "ocf:pacemaker:remote")
      refuse("unsafe", `${primitive.id} is a remote node; use \`quorate configure delete\``);
  }
  const mustStop = call.world.isLive && !call.has("--force") && !call.has("--no-stop");
  const deletion = { kind: "delete", ids: call.words, style: "pcs", stops: mustStop } as const;
  if (!mustStop) return { ...remove(call), deletion };
  // Unlike the intent, pcs deletes no resource that keeps running
  const stopsAnyway =
    clusterValue(makeCib(call.root), "stop-orphan-resources") &&
    call.facts
      .state()
      .resources.filter(({ configId }) => primitives.some(({ id }) => id === configId))
      .every(({ managed, agent }) => managed && agent.class !== "stonith");
  const seemsStopped = call.words.every((id) => runningOn(call, id).length === 0);
  // A resource that seems stopped may be starting
  call.apply(metaIntent(call.words, ["target-role", "Stopped"]));
  return {
    kind: "edit",
    goal: edit(call.root, [deletion], call.facts).root,
    ...(stopsAnyway ? { deletion } : {}),
    // The cluster may never settle, for example until a broken fence device is replaced
    ...(seemsStopped ? { awaited: primitives.map(({ id }) => id) } : {}),
    next(later) {
      expectStopped(later, later.words);
      return remove(later);
    },
  };
}

function remove(call: Call): Extract<Plan, { kind: "edit" }> {
  call.apply({ kind: "delete", ids: call.words, style: "pcs" });
  return { kind: "edit" };
}
