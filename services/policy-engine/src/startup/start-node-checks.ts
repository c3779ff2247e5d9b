/** Connects the node check to this machine's programs, to its timer and to the log. */
import { SHARED_ITEMS_LEVEL, reasonOf } from "@quorate/core";
import { checkNode } from "@quorate/machine";
import {
  type BackgroundTasks,
  type Engine,
  NODE_CHECK_ATTRIBUTE,
  RecoveryWait,
} from "@quorate/policy-engine";
import { createProcessStarter, every, programVersion, witnessesOf } from "@quorate/runtime";
import { NODE_CHECK_TICK_MS, type NodeChecks, createNodeChecks } from "../node/node-checks.ts";
import type { StartOptions } from "./start-options.ts";

export function startNodeChecks(
  { config, live, clock, log, shutdown }: StartOptions,
  engine: Pick<Engine, "replica" | "isInTransition">,
  attributes: () => BackgroundTasks["attributes"],
): NodeChecks {
  const { node, paths } = config;
  const watchdogDevice = config.watchdog.device;
  const version = programVersion();
  const isMember = (): boolean => engine.replica.nodes.get(node)?.condition === "member";
  const checks = createNodeChecks({
    node,
    clock,
    intervalMs: config.policyEngine.nodeCheckMinutes * 60_000,
    cib: () => engine.replica.cib,
    isWitness: () => witnessesOf(live.present).includes(node),
    peers: () =>
      [...engine.replica.nodes]
        .flatMap(([name, { condition }]) => (condition === "member" ? [name] : []))
        .filter((name) => name !== node && !witnessesOf(live.present).includes(name)),
    async check(work) {
      const starter = createProcessStarter(log);
      try {
        const resolvesSecrets = engine.replica.featureLevel >= SHARED_ITEMS_LEVEL;
        const machine = { node, version, paths, watchdogDevice, resolvesSecrets };
        return await checkNode({ ...work, ...machine, run: starter.run });
      } finally {
        starter.close();
      }
    },
    onResult(value) {
      if (isMember()) attributes().set({ node, name: NODE_CHECK_ATTRIBUTE, value, dampenMs: 0 });
    },
  });
  const recovery = new RecoveryWait();
  let isBusy = false;
  const cancel = every(NODE_CHECK_TICK_MS, () => {
    if (recovery.mustWait(engine, clock.nowMs()) || isBusy || !isMember()) return;
    isBusy = true;
    void checks
      .tick()
      .catch((error: unknown) => log.warn({ why: reasonOf(error) }, "the node check failed"))
      .finally(() => (isBusy = false));
  });
  shutdown.on("node checks", cancel);
  return checks;
}
