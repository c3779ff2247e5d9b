/** The administrator's commands for nodes and for the whole cluster. */
import { CLUSTER_STOP_DOCUMENT } from "@quorate/cib";
import { FEATURE_LEVEL } from "@quorate/core";
import { nodeIntent } from "@quorate/operations";
import { DEFAULT_RUN_OPTIONS, fenceRequest, whyNotFenced } from "@quorate/policy-engine";
import {
  type Replica,
  type RollingRun,
  type RunControl,
  isOpenRun,
  transientAttribute,
} from "@quorate/replica";
import { RESOURCE_STEPS } from "./resource-steps.ts";
import type { Step, Terminal } from "./step.ts";

const scope = "cluster";
const SYSTEM_SHUTDOWN = "#system-shutdown";

export const CLUSTER_STEPS: Readonly<Record<string, Step>> = {
  standby: {
    ...setsOnNode("standby", "on"),
    weight: 4,
    calls: ["StandbyNode"],
    sequels: [["unstandby $1"], ["cleanup PRIMITIVE", "unstandby $1"]],
  },
  unstandby: { ...setsOnNode("standby", null), isHarmless: true },
  "maintain-node": {
    ...setsOnNode("maintenance", "true"),
    weight: 3,
    isHarmless: true,
    sequels: [["unmaintain-node $1"], ["cleanup PRIMITIVE", "unmaintain-node $1"]],
  },
  "unmaintain-node": { ...setsOnNode("maintenance", null), weight: 0, isHarmless: true },
  "set-rack": setsOnNode("rack", "a"),
  "set-attribute": {
    weight: 1,
    takes: ["node", ["1", "2"]],
    isHarmless: true,
    calls: ["SetAttribute"],
    perform: (at, node, value) => at.request({ kind: "attribute", node, name: "load", value }),
  },
  "maintenance-mode": {
    weight: 2,
    takes: [["true"]],
    scope,
    isHarmless: true,
    calls: ["SetMaintenance"],
    sequels: [["maintenance-mode false"], ["cleanup PRIMITIVE", "maintenance-mode false"]],
    perform: (at, value) =>
      at.change({ kind: "property", settings: new Map([["maintenance-mode", value]]) }),
  },
  "maintain-for-stop": {
    ...RESOURCE_STEPS["maintain"]!,
    scope,
    sequels: [["node-stop NODE", "cleanup $1", "unmaintain $1", "node-start NODE"]],
  },
  "unmanage-for-standby": {
    ...RESOURCE_STEPS["unmanage"]!,
    scope,
    sequels: [
      ["standby NODE", "manage $1", "unstandby NODE"],
      ["system-shutdown NODE", "node-start NODE", "manage $1"],
    ],
  },
  "node-stop": {
    weight: 3,
    takes: ["node"],
    scope,
    sequels: [["node-start $1"], ["start-by-hand PRIMITIVE $1", "node-start $1"]],
    perform: (at, node) => setForBoot(at, node, "shutdown"),
  },
  /** The leave with which the operating system's shutdown begins. No user can hold it up. */
  "system-shutdown": {
    weight: 1,
    takes: ["node"],
    scope,
    sequels: [["node-start $1"]],
    perform(at, node) {
      for (const name of [SYSTEM_SHUTDOWN, "shutdown"]) setForBoot(at, node, name);
    },
  },
  "node-start": {
    weight: 0,
    takes: ["node"],
    perform(at, node) {
      at.request({ kind: "attribute", node, name: "shutdown", value: null });
      if (isShuttingDown(at.replica, node))
        at.request({ kind: "attribute", node, name: SYSTEM_SHUTDOWN, value: null });
    },
  },
  "cluster-stop": {
    weight: 2,
    takes: [],
    scope,
    calls: ["PutDocument"],
    sequels: [["cluster-start"], ["start-by-hand PRIMITIVE NODE", "cluster-start"]],
    perform: (at) => writeClusterStop(at, "stop"),
  },
  "cluster-start": { weight: 0, takes: [], perform: (at) => writeClusterStop(at, "") },
  "start-by-hand": {
    weight: 0,
    takes: ["primitive", "node"],
    perform({ world, hands }, id, name) {
      const node = world.nodes.get(name)!;
      const hasLeft = world.names.every((other) => {
        const record = world.nodes.get(other)!.engine?.replica.nodes.get(name);
        return record?.condition === "left" && record.bootId === node.bootId;
      });
      if (hasLeft) hands.startOutside(node, id);
    },
  },
  rolling: {
    weight: 2,
    takes: [["reboot", "drill"]],
    scope,
    calls: ["StartRun"],
    sequels: [[], ["control-run pause", "control-run resume"]],
    perform(at, kind) {
      const options = { ...DEFAULT_RUN_OPTIONS, settleMs: 200, timeoutMs: 20_000 };
      const run = { runKind: kind as RollingRun["kind"], options, nodes: at.world.names };
      at.request({ kind: "rolling", change: { kind: "start", ...run } });
    },
  },
  "control-run": {
    weight: 0,
    takes: [],
    calls: ["ControlRun"],
    perform(at, control) {
      const { run } = at.replica;
      if (run === null || !isOpenRun(run)) return;
      const change = { kind: "control", run: run.id, control: control as RunControl } as const;
      at.request({ kind: "rolling", change });
    },
  },
  "clear-quarantine": {
    weight: 1,
    takes: ["node"],
    isHarmless: true,
    calls: ["ClearQuarantine"],
    perform(at, node) {
      // The command vouches for the cabling, so the cluster cannot survive a false one
      if (at.world.power.hasWrongOutlets) return;
      at.request({ kind: "drill", change: { kind: "clear", nodes: [node] } });
    },
  },
  fence: {
    weight: 1,
    takes: ["node"],
    scope,
    calls: ["FenceNode"],
    perform(at, node) {
      if (whyNotFenced(at.replica, node) !== null) return;
      at.request(fenceRequest({ action: "reboot", by: "root" }, { atMs: 0, requestId: "", node }));
    },
  },
  "upgrade-finish": {
    weight: 0,
    takes: [],
    isHarmless: true,
    calls: ["FinishUpgrade"],
    perform: (at) => at.request({ kind: "featureLevel", level: FEATURE_LEVEL }),
  },
};

export function isShuttingDown({ cib }: Pick<Replica, "cib">, node: string): boolean {
  return transientAttribute(cib, node, SYSTEM_SHUTDOWN) === "1";
}

function setForBoot(at: Terminal, node: string, name: string): void {
  const { bootId } = at.world.nodes.get(node)!;
  at.request({ kind: "attribute", node, name, value: "1", bootId });
}

function setsOnNode(name: string, value: string | null): Step {
  const perform: Step["perform"] = (at, node) => at.change(nodeIntent(node, name, value));
  return { weight: 1, takes: ["node"], scope, perform };
}

function writeClusterStop(at: Terminal, text: string): void {
  const expected = at.replica.documents.get(CLUSTER_STOP_DOCUMENT)?.version ?? 0;
  at.request({ kind: "document", name: CLUSTER_STOP_DOCUMENT, expected, text });
}
