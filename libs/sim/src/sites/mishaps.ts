/** The failures that a script can contain. Unlike random faults, they can be shrunk one by one. */
import { FAILURE_REQUEST } from "@quorate/core";
import { type Daemon, RESPAWN_MS } from "../node-services.ts";
import { ALL, type Spoiling } from "./agent-faults.ts";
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
  "probe",
  "probe",
  "notify",
  "reload-agent",
  ALL,
];
/** Every OCF code, that of a missing command, and more of the most telling ones. */
const OUTCOMES = "0 1 1 1 2 2 3 4 5 5 6 7 8 9 127 190 191 hang hang".split(" ");
const VETOES = ["-1", "-INFINITY", "none"];
/** Commands that make the cluster call the agent. */
const PROVOCATIONS = [
  ["cleanup $1"],
  ["set-parameter $1 path 3"],
  ["set-parameter $1 verbosity 3"],
  ["move $1 NODE", "cleanup $1", "clear $1"],
];
const LOOP = { downMs: 100, periodMs: 1_600 };
const SILENT_MS = 20_000;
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
    takes: ["primitive", TASKS, OUTCOMES],
    isMishap: true,
    sequels: [[], ...PROVOCATIONS],
    perform: ({ agents }, primitive, task, how) =>
      agents.faults.add({ primitive, task, node: ALL, how: spoilingOf(how), lasts: false }),
  },
  /** Every such call on the node fails, until a repair or the end of the script. */
  break: {
    weight: 6,
    takes: ["primitive", TASKS, OUTCOMES, "node"],
    isMishap: true,
    sequels: [...PROVOCATIONS, ["cleanup $1", "repair"], ["break $1 $2 $3 all", "cleanup $1"]],
    perform: ({ agents }, primitive, task, how, node) =>
      agents.faults.add({ primitive, task, node, how: spoilingOf(how), lasts: true }),
  },
  /** The probes on the node say that the resource cannot run there, even if it does. */
  uninstall: {
    weight: 4,
    takes: ["primitive", ["2", "5", "6"], "node"],
    scope: "machine",
    isMishap: true,
    sequels: [
      ["cleanup $1", "power-cut NODE"],
      ["cleanup $1", "crash $1 $3", "confirm-stopped $1 $3"],
      ["maintain $1", "node-stop $3", "node-start $3", "unmaintain $1"],
    ],
    perform: ({ agents }, primitive, rc, node) =>
      agents.faults.add({ primitive, task: "probe", node, how: Number(rc), lasts: true }),
  },
  /** Starts and stops are rejected where the resource does not run. Probes still work. */
  "remove-file": {
    weight: 0,
    takes: [],
    perform({ world, agents }, id, where, rc) {
      for (const [name, { active }] of world.nodes)
        if ([ALL, name].includes(where) && !active.has(id))
          agents.faults.removeFile(id, name, Number(rc));
    },
  },
  /** Every call fails that lacks this parameter, as after the removal of an old directory. */
  "break-others": {
    weight: 0,
    takes: [],
    perform: ({ agents }, primitive, unless, how) =>
      agents.faults.add({
        primitive,
        task: ALL,
        node: ALL,
        how: spoilingOf(how),
        lasts: true,
        unless,
      }),
  },
  /** The cluster's daemons fall silent for long enough to be fenced, while the resources run on. */
  "fall-silent": {
    weight: 0,
    takes: [],
    perform({ world, agents }, name) {
      agents.onSilence(name);
      const pause = { lastsMs: SILENT_MS, stopsClock: false, readsFirst: true, buffered: 0 };
      world.nodes.get(name)!.pause(pause);
    },
  },
  /** The agent refuses a promotion, with a negative score or none. */
  veto: {
    weight: 5,
    takes: ["primitive", "node", VETOES],
    isMishap: true,
    sequels: [[], ["crash $1 NODE"], ["veto $1 all $3", "cleanup $1", "repair"]],
    perform: ({ agents }, id, node, score) =>
      agents.faults.veto(id, node, score === "none" ? null : score),
  },
  repair: { weight: 0, takes: [], perform: ({ agents }) => agents.faults.repair() },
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
    perform({ world }, daemon, name) {
      const { services } = world.nodes.get(name)!;
      services.kill(daemon as Daemon);
      world.queue.after(RESPAWN_MS, () => services.start(daemon as Daemon));
    },
  },
  /** The executor keeps crashing for this long, also after a reboot. */
  "crash-loop": {
    weight: 2,
    takes: ["node", ["8000", "40000"]],
    scope: "machine",
    isMishap: true,
    sequels: [[], ["crash PRIMITIVE $1"], ["unmanage PRIMITIVE"], ["crash-loop NODE 80000"]],
    perform({ world, agents }, name, lastsMs) {
      const crash = (): void => {
        const { services } = world.nodes.get(name)!;
        agents.onCrashLoop(name);
        services.kill("executor");
        world.queue.after(LOOP.downMs, () => services.start("executor"));
      };
      for (let atMs = 0; atMs < Number(lastsMs); atMs += LOOP.periodMs)
        world.queue.after(atMs, crash);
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

export function spoilingOf(word: string): Spoiling {
  if (word === "hang" || word === "late" || word === "disk" || word === "refusal") return word;
  return word === "error" ? 1 : Number(word);
}
