/** The failures that a script can contain. Unlike random faults, they can be shrunk one by one. */
import { FAILURE_REQUEST } from "@quorate/core";
import { type Daemon, RESPAWN_MS } from "../node-services.ts";
import type { Step } from "./step.ts";

const TASKS = [
  "start",
  "start",
  "stop",
  "monitor",
  "promote",
  "demote",
  "migrate_to",
  "migrate_from",
];
const OFF_MS = 3_000;

export const MISHAPS: Readonly<Record<string, Step>> = {
  crash: {
    weight: 8,
    takes: ["primitive", "node"],
    isMishap: true,
    sequels: [[], ["cleanup $1"]],
    perform: ({ world }, id, node) => world.nodes.get(node)!.kill(id),
  },
  /** The next such call of the agent fails, on any node. */
  spoil: {
    weight: 8,
    takes: ["primitive", TASKS, ["error", "error", "error", "hang"]],
    isMishap: true,
    sequels: [[], ["set-parameter $1 path 3"], ["move $1 NODE", "cleanup $1", "clear $1"]],
    perform: ({ agents }, id, task, how) => agents.spoil(id, task, how === "hang" ? how : "error"),
  },
  /** Acts like `crm_resource --fail`. */
  "declare-failed": {
    weight: 1,
    takes: ["primitive", "node"],
    isMishap: true,
    perform: (at, value, node) =>
      at.request({ kind: "attribute", node, name: FAILURE_REQUEST, value }),
  },
  "power-cut": {
    weight: 2,
    takes: ["node"],
    scope: "machine",
    isMishap: true,
    perform({ world }, name) {
      const node = world.nodes.get(name)!;
      node.powerOff();
      world.queue.after(OFF_MS, () => node.powerOn());
    },
  },
  restart: {
    weight: 0,
    takes: [["policy-engine", "executor"], "node"],
    scope: "machine",
    perform({ world, agents }, daemon, name) {
      const { services } = world.nodes.get(name)!;
      if (daemon === "executor") agents.onExecutorExit(name);
      services.kill(daemon as Daemon);
      world.queue.after(RESPAWN_MS, () => services.start(daemon as Daemon));
    },
  },
  "change-dc": {
    weight: 2,
    takes: [],
    scope: "machine",
    isHarmless: true,
    perform({ world }) {
      const nodes = [...world.nodes.values()];
      nodes.find(({ engine }) => engine?.raftStatus.role === "leader")?.onInput({ kind: "resign" });
    },
  },
};
