/** The releases and restarts that the upgrade tests share. */
import { join } from "node:path";
import { installation } from "@quorate/fixtures/installation";
import type { ProgramName, Release } from "./machine.ts";
import { STEP_TIMEOUT_MS, type TestCluster } from "./test-cluster.ts";

/** The directory of the built old release, or "" if there is none. */
export const OLD: string = process.env["QUORATE_OLD_RELEASE"] ?? "";
/** One at a time, so that the policy-engine can send heartbeats while membership is down. */
export const RESTART_ORDER: readonly ProgramName[] = [
  "policy-engine",
  "membership",
  "executor",
  "fencing-gateway",
  "notifier",
];
/** A busy machine may start a process slowly. services.test.ts tests the default timeouts. */
const LONG_TIMEOUTS = {
  QUORATE_MEMBERSHIP_DEAD_TIME_MS: "15000",
  QUORATE_MEMBERSHIP_COMMAND_DEAD_TIME_MS: "30000",
};

export const NEW_RELEASE: Release = {
  program: (name) => installation.program(name),
  env: LONG_TIMEOUTS,
};

export function oldRelease(env: Release["env"] = {}): Release {
  return {
    program: (name) => join(OLD, "services", name, "dist", "main.js"),
    env: { ...LONG_TIMEOUTS, ...env },
  };
}

/** Restarts a service, or starts it if it is stopped, and waits until its node has rejoined. */
export async function restartService(
  cluster: TestCluster,
  node: string,
  program: ProgramName,
): Promise<void> {
  const machine = cluster.machine(node);
  if (machine.isRunning(program)) await machine.stopProgram(program);
  machine.startProgram(program);
  await cluster.until(
    `${node} to rejoin after restarting its ${program}`,
    () => isHealthyMember(cluster, node),
    STEP_TIMEOUT_MS,
  );
}

/** True if the node has quorum, sees all votes, and is reachable on all links. */
async function isHealthyMember(cluster: TestCluster, node: string): Promise<boolean> {
  const other = [...cluster.machines.keys()].find((name) => name !== node);
  const own = await cluster.status(node);
  const seen = (await cluster.status(other)).nodes.find(({ name }) => name === node);
  const isReachable = seen !== undefined && seen.online && seen.links.every(({ up }) => up);
  return isReachable && own.haveQuorum && own.votes.present === cluster.machines.size;
}
