/** Connects the background tasks of rolling runs to this machine and to the analysis thread. */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { type NodeName, reasonOf } from "@quorate/core";
import { acceptanceOf, blocksWork } from "@quorate/health";
import {
  type BackgroundPorts,
  type Engine,
  type HelperPorts,
  type Readiness,
  namesText,
  obstaclesToSpare,
} from "@quorate/policy-engine";
import {
  findShippedFiles,
  findShippedProgram,
  secretsOfNode,
  serviceAddress,
  systemdPower,
} from "@quorate/runtime";
import type { Analyst } from "../analysis/analyst.ts";
import type { CheckReadiness } from "../analysis/check-readiness.ts";
import type { StartOptions } from "../startup/start-options.ts";
import { type HelperSite, createHelperPorts } from "./database-helper.ts";
import { HOOK_PATH, type MachineTasks, createMachineTasks } from "./machine-tasks.ts";

const HOOK_DIRECTORY = "/etc/quorate/hooks";
const REBOOT_FLAG = "/run/reboot-required";

export function tasksOfThisMachine({ config, shutdown }: StartOptions): MachineTasks {
  const shipped = findShippedFiles([]);
  const ending = new AbortController();
  shutdown.on("wait for hooks", () => ending.abort());
  return createMachineTasks({
    node: config.node,
    places: {
      directories: [HOOK_DIRECTORY, ...(shipped === null ? [] : [join(dirname(shipped), "hooks")])],
      owner: process.getuid?.() ?? 0,
    },
    paths: { run: config.paths.run, log: join(config.paths.data, "hook.log") },
    rebootFlag: REBOOT_FLAG,
    isSystemdUnit: isSystemdUnit(),
    machine: systemdPower(config),
    secrets: () => secretsOfNode(config),
    signal: ending.signal,
  });
}

export function helperSite({ config, shutdown }: StartOptions): HelperSite {
  const ending = new AbortController();
  shutdown.on("wait for database helpers", () => ending.abort());
  return {
    node: config.node,
    program: findShippedProgram("quorate-database"),
    // The launcher needs a Node.js, which not every installation brings with it
    env: { PATH: `${HOOK_PATH}:${dirname(process.execPath)}` },
    socket: serviceAddress(config.paths.run, "policy-engine"),
    secrets: () => secretsOfNode(config),
    signal: ending.signal,
  };
}

function helperPorts({ config }: StartOptions, site: HelperSite): HelperPorts {
  const { run, data } = config.paths;
  const paths = { run: join(run, "database-step"), log: join(data, "database-step.log") };
  return createHelperPorts({ ...site, paths, hasOwnScope: isSystemdUnit() });
}

function isSystemdUnit(): boolean {
  return process.getuid?.() === 0 && existsSync("/run/systemd/system");
}

export interface RollingParts {
  readonly helper: HelperSite;
  readonly analyst: Analyst;
  readonly checkReadiness: CheckReadiness;
  readonly machineTasks: MachineTasks;
}

export function rollingPorts(
  options: StartOptions,
  { analyst, checkReadiness, machineTasks, helper }: RollingParts,
  engine: Pick<Engine, "replica">,
): BackgroundPorts["rolling"] {
  const { log, shutdown } = options;
  let isStopped = false;
  shutdown.on("rolling ports", () => void (isStopped = true));
  function deliver<T>(work: Promise<T>, onDone: (result: T | null) => void): void {
    const failed = (error: unknown): null => {
      if (!isStopped) log.warn({ why: reasonOf(error) }, "a check of the rolling run failed");
      return null;
    };
    void work.catch(failed).then((result) => isStopped || onDone(result));
  }
  return {
    helper: helperPorts(options, helper),
    survey: (cib, onDone) => deliver(analyst.run("survey", cib, null), onDone),
    findObjections(node, onDone) {
      const readiness = checkReadiness({ thorough: true });
      deliver(
        readiness.then((one) => [
          ...setupObjections(one, engine.replica),
          ...objectionsTo(one, node),
        ]),
        onDone,
      );
    },
    perform(order, onDone) {
      if (order.action !== "health") log.info({ ...order }, "task of the rolling run");
      void machineTasks.perform(order).then((result) => isStopped || onDone(result));
    },
  };
}

export function objectionsTo(readiness: Readiness, node: NodeName): readonly string[] {
  return obstaclesToSpare(readiness, node).map(({ resources, cause, remedy }) => {
    const effect = resources.length === 0 ? "" : `${namesText(resources)} would be down: `;
    return `${effect}${cause}. ${remedy}`;
  });
}

/** Returns the faults of the setup with which draining a node would get it fenced. */
export function setupObjections(
  { setupFindings = [], atMs }: Readiness,
  replica: Engine["replica"],
): readonly string[] {
  return setupFindings
    .filter((one) => blocksWork(one) && acceptanceOf(one, replica, atMs) === undefined)
    .map(({ text }) => text);
}
