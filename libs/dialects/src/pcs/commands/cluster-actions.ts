/** The pcs commands that act on the running cluster and leave its configuration alone. */
import { ancestorsOf, knownNode, resourceOf } from "@quorate/operations";
import { type Call, type Commands, type Plan, run, waitSeconds } from "../call.ts";
import { isPair, readKnownPairs } from "../words.ts";

export const CLUSTER_ACTION_COMMANDS: Commands = {
  "resource|stonith cleanup": {
    usage: "[ID] [node=NODE]",
    count: [0, 2],
    needsCluster: true,
    run: (call) => forget(call, "--cleanup"),
  },
  "resource|stonith refresh": {
    usage: "[ID] [node=NODE] [--force]",
    count: [0, 2],
    needsCluster: true,
    run: (call) => forget(call, "--refresh"),
  },
  "stonith fence": {
    usage: "NODE [--off]",
    count: [1, 1],
    needsCluster: true,
    run: (call) => run("crm", "stonith_admin", call.has("--off") ? "-F" : "-B", ...call.words),
  },
  "stonith confirm": {
    usage: "NODE [--yes | --force]",
    count: [1, 1],
    needsCluster: true,
    run(call) {
      const isChecked = call.has("--yes") || call.has("--force");
      const answer = isChecked ? ["--yes-i-have-checked-that-it-is-off"] : [];
      return run("fence", "confirm", ...call.words, ...answer);
    },
  },
  "status wait": {
    usage: "[TIME]",
    count: [0, 1],
    needsCluster: true,
    run: ({ words }) => run(...waitArguments(waitSeconds(words[0]))),
  },
};

/** Returns the `quorate` command line that waits until the cluster has nothing left to do. */
export function waitArguments(seconds: number): readonly string[] {
  return ["crm", "crm_resource", "--wait", `--timeout=${seconds}s`];
}

/** Naming a member of a group or a clone selects all of it. */
function forget(call: Call, flag: string): Plan {
  const [id, extra] = call.words.filter((word) => !isPair(word));
  if (extra !== undefined) call.usage();
  const node = readKnownPairs(call.words.filter(isPair), ["node"]).get("node");
  const outermost = id === undefined ? undefined : ancestorsOf(resourceOf(call.draft, id)).at(-1);
  const resource = id === undefined ? [] : ["-r", outermost?.id ?? id];
  const where = node === undefined ? [] : ["-N", knownNode(call.facts, node)];
  return run("crm", "crm_resource", flag, ...resource, ...where);
}
