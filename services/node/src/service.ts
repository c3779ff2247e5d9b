/**
 * Runs all five services of a node in one process, using the same modules as the separate daemons.
 * A witness runs only membership and the policy-engine.
 */
import {
  type Clock,
  createSignalMemory,
  type Notify,
  type QuorateConfig,
  type ReloadPlan,
  RestartableService,
  type ServiceLock,
  type ServiceLogger,
  changesNetwork,
  createLogger,
  lockServices,
  witnessesOf,
} from "@quorate/runtime";
import { createFencingGateway } from "@quorate/service-fencing-gateway";
import { startMembershipWorker } from "@quorate/service-membership";
import { createPolicyEngine } from "@quorate/service-policy-engine";
import { ServiceThread } from "./service-thread.ts";

export interface HostedNode {
  start(): Promise<void>;
  /** Applies a configuration reload. */
  take(plan: ReloadPlan): Promise<void>;
  readonly stop: ReadonlyArray<readonly [name: string, step: () => Promise<void>]>;
}

export interface NodeOptions {
  readonly config: QuorateConfig;
  readonly clock: Clock;
  /** Reboots this machine, for self-fencing by the policy-engine. */
  readonly reboot?: () => Promise<void>;
  /** Sends status updates to the service manager. */
  readonly notify?: Notify;
}

const SERVICES = [
  "membership",
  "executor",
  "fencing-gateway",
  "policy-engine",
  "notifier",
] as const;

/**
 * Creates all services of a node. Membership has its own thread so that nothing delays heartbeats.
 * The executor and the notifier share another, so that they do not delay Raft.
 *
 * All service locks are taken first, so that a duplicate process exits before sending anything.
 * Services then start in this order: membership, executor and fencing-gateway, policy-engine,
 * notifier. They stop in reverse order.
 */
export function createNode({ config, clock, ...rest }: NodeOptions): HostedNode {
  const logs = new Map<string, ServiceLogger>();
  const logOf = (service: string): ServiceLogger => {
    const log =
      logs.get(service) ?? createLogger({ service, node: config.node, level: config.log.level });
    logs.set(service, log);
    return log;
  };
  const signs = createSignalMemory();
  const membership = new RestartableService({
    config,
    make: (changed) => startMembershipWorker({ config: changed, log: logOf("membership"), signs }),
    start: (service) => service.start(),
    end: (service) => service.close(),
    useNetwork: (service, changed) => service.useNetwork(changed),
  });
  const thread = new ServiceThread(signs);
  const notifier = new RestartableService({
    config,
    make: (changed) => thread.create("notifier", changed),
    start: (service) => service.run("start"),
    end: (service) => service.run("retire"),
    useNetwork: (service, changed) => service.useNetwork(changed),
  });
  const executor = thread.create("executor", config);
  const fencingGateway = createFencingGateway({
    config,
    log: logOf("fencing-gateway"),
    clock,
    locked: true,
  });
  const policyEngine = createPolicyEngine({
    config,
    log: logOf("policy-engine"),
    clock,
    locked: true,
    signs,
    ...rest,
  });
  const isWitness = witnessesOf(config).includes(config.node);
  let locks: ServiceLock | null = null;
  return {
    async start() {
      locks = await lockServices({ services: SERVICES, config, log: logOf("node") });
      await membership.current.start();
      if (!isWitness) await Promise.all([executor.run("start"), fencingGateway.start()]);
      await policyEngine.start();
      if (!isWitness) await notifier.current.run("start");
    },
    async take(plan) {
      const { level } = plan.config.log;
      for (const log of logs.values()) log.setLevel(level);
      for (const service of [membership.current, notifier.current, executor])
        service.setLogLevel(level);
      await membership.take(plan, "membership");
      if (changesNetwork(plan)) {
        const others = isWitness ? [policyEngine] : [policyEngine, executor, fencingGateway];
        await Promise.all(others.map((service) => service.useNetwork(plan.config)));
      }
      if (!isWitness) await notifier.take(plan, "notifier");
    },
    stop: [
      ["notifier intake", () => notifier.current.run("stopIntake")],
      ["policy-engine intake", () => policyEngine.stopIntake()], // no new decisions
      ["executor intake", () => executor.run("stopIntake")],
      // Let the services finish their work in progress, such as recording the outcome of a
      // power-off. They do so in parallel, because in sequence they could use up the whole shutdown
      // deadline.
      [
        "settle",
        async () => {
          await Promise.all([
            fencingGateway.settle(),
            executor.run("settle"),
            notifier.current.run("settle"),
          ]);
        },
      ],
      [
        "close",
        async () => {
          await Promise.all([
            notifier.current.run("close"),
            executor.run("close"),
            fencingGateway.close(),
            policyEngine.close(),
          ]);
        },
      ],
      ["thread", () => thread.terminate()],
      ["membership", () => membership.current.close()],
      ["locks", async () => locks?.release()],
    ],
  };
}
