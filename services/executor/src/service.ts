/**
 * The executor service. Connects the pure core in `@quorate/executor` to the disk, the bus, gRPC
 * and agent processes. See also run-executor-loop.ts and agents/agent-run.ts.
 */
import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { busSubjects } from "@quorate/core";
import { type ExecutorLoop, type Operation, createExecutorCore } from "@quorate/executor";
import { isPacemakerRunning } from "@quorate/machine";
import {
  type Bus,
  type Logger,
  type ProcessStarter,
  type QuorateConfig,
  type ServiceOptions,
  connectServiceBus,
  createProcessStarter,
  createReadiness,
  findShippedFiles,
  lockService,
  openStore,
  readBootId,
  serveRpc,
  serviceAddress,
  systemTimers,
} from "@quorate/runtime";
import { readNamedSecret, secretDirectories } from "@quorate/runtime/input";
import {
  ExecutorServiceService,
  decodeExecutorRequest,
  encodeExecutorReply,
  encodeExecutorReport,
} from "@quorate/wire";
import { shareClients } from "./clients/share-floating-ip-tcp-clients.ts";
import { type AgentHelpers, NO_HELPERS, createAgentHelpers } from "./tools/send-arp-fallback.ts";
import { type AgentRunner, notInstalled } from "./agents/agent-run.ts";
import { createAgentTools } from "./tools/agent-tools.ts";
import { nodeAddressVariable } from "./tools/node-address-variable.ts";
import { awaitAgents, knownAgents } from "./agents/wait-for-missing-agent.ts";
import { type ExecutorHost, hostExecutor, storedRecords } from "./run-executor-loop.ts";
import { createDiskProbe } from "./disk-probe.ts";
import { createExecutorService } from "./executor-service.ts";
import { createFenceDeviceRunner } from "./agents/fence-device-agent.ts";
import { BOOTED_MARK, createInitRunners } from "./agents/init-agent.ts";
import { followMembership } from "./membership-link.ts";
import { createOcfRunner } from "./agents/ocf-agent.ts";
import { openOperationRecorder } from "./agents/record-operations.ts";
import { retryTimedOutMonitors } from "./agents/retry-timed-out-monitor.ts";
import { withStopActivity } from "./agents/stop-activity.ts";
import { serveToolCalls } from "./tools/tool-calls.ts";
import { UnitOverrides, knownUnits } from "./agents/unit-overrides.ts";
import { yieldToPacemaker } from "./agents/yield-to-pacemaker.ts";
import { createWatches } from "./watches/watches.ts";

export interface Executor {
  start(): Promise<void>;
  /** Switches to new NATS servers without affecting running operations. */
  useNetwork(config: QuorateConfig): Promise<void>;
  /** Stops accepting requests and stops repeating monitors. */
  stopIntake(): Promise<void>;
  /**
   * Waits up to half the shutdown deadline for running agents, so that their results are stored.
   */
  settle(): Promise<void>;
  /** Closes everything that is still open. Resources keep running. */
  close(): Promise<void>;
}

type Closer = () => Promise<void> | void;

interface Started {
  readonly host: ExecutorHost;
  readonly bus: Bus;
}

const CLOSE_DEADLINE_MS = 1_000;
/** Disk space reserved so that the executor can still write its records when the disk is full. */
const RESERVE_BYTES = 4 * 1_048_576;

export function createExecutor(options: ServiceOptions): Executor {
  const intake: Closer[] = [];
  const closers: Closer[] = [];
  let started: Started | null = null;
  const stopIntake = async (): Promise<void> => {
    for (const stop of intake.splice(0)) await stop();
  };
  return {
    start: async () => {
      started = await startExecutor({ ...options, intake, closers });
    },
    useNetwork: async ({ nats }) => started?.bus.useServers(nats.servers),
    stopIntake,
    settle: async () => started?.host.settle(options.config.executor.shutdownDeadlineMs / 2),
    close: async () => {
      await stopIntake();
      await started?.host.stop();
      for (const close of closers.splice(0).toReversed()) await close();
    },
  };
}

/**
 * Starts the executor. The service lock is taken first, so that a second executor exits before it
 * can mistake the first executor's agents for leftovers and kill them.
 */
async function startExecutor({
  config,
  log,
  clock,
  locked,
  signs,
  intake,
  closers,
}: ServiceOptions & { intake: Closer[]; closers: Closer[] }): Promise<Started> {
  const lock = locked === true ? null : await lockService({ service: "executor", config, log });
  closers.push(() => lock?.release());
  const readiness = createReadiness(["rpc"], { others: ["bus", "membership"] });
  mkdirSync(agentState(config), { recursive: true });
  const directory = join(config.paths.data, "executor");
  const store = openStore(directory, {
    reserveBytes: RESERVE_BYTES,
    lockDirectory: join(config.paths.run, "executor.store"),
  });
  closers.push(() => store.close());
  const bus = await connectServiceBus({ service: "executor", config, log });
  closers.push(() => bus.close());
  const noteBus = (connected: boolean): void =>
    readiness.set("bus", connected, "no nats-server is reachable");
  bus.onStatus(({ connected }) => noteBus(connected));
  noteBus(bus.connected());

  const file = join(config.paths.data, "failed-operations.json");
  const recorder = await openOperationRecorder({ node: config.node, file, clock, log });
  const session = randomBytes(8).toString("hex");
  const core = createExecutorCore({
    node: config.node,
    bootId: await readBootId(config.paths.bootId),
    session,
    config: config.executor,
    stored: storedRecords(store),
  });
  const mayBegin = (operation: Operation): boolean => core.mayBegin(operation, clock.nowMs());
  const overrides = new UnitOverrides({
    systemctl: "systemctl",
    folder: BOOTED_MARK,
    run: config.paths.run,
    log,
  });
  const isSystemd = existsSync(BOOTED_MARK);
  if (isSystemd) void overrides.adopt(knownUnits(store));
  closers.push(() => overrides.releaseDue());
  const starter = createProcessStarter(log, AGENT_UMASK);
  closers.push(() => starter.close());
  const watches = createWatches({ start: starter.run, log });
  closers.push(() => watches.close());
  const context = { config, log, closers, starter, ...(isSystemd ? { overrides } : {}) };
  const retrying = awaitAgents(createRunners(context), {
    log,
    absences: knownAgents(store),
    mayBegin,
  });
  const yielding = yieldToPacemaker(retryTimedOutMonitors(recorder.wrap(retrying), log), {
    isPacemakerRunning,
    hasQuorum: (operation) => mayBegin({ ...operation, task: "start" }),
    nowMs: () => clock.nowMs(),
  });
  const runners = withStopActivity(yielding, store);
  const service = createExecutorService({
    log,
    request: (request, answer) => host.loop.request(request, "local", answer),
    operations: (query) => recorder.list(query),
    watches,
  });
  const subjects = busSubjects(config.cluster);
  const probeDisk = createDiskProbe({
    directory,
    timers: systemTimers(clock),
    onDoubt: () => host.loop.doubtDisk(),
  });
  const secretPlaces = secretDirectories(config.paths.data);
  const host: ExecutorHost = hostExecutor({
    core,
    store,
    clock,
    log,
    run: runners,
    watches,
    secrets: { read: (name, onRead) => void readNamedSecret(name, secretPlaces).then(onRead) },
    result: (result) => {
      service.publish(result);
      if (result.operation.intervalMs > 0) void probeDisk();
    },
    repeatEnd: () => service.publishRepeatEnd(),
    report: (to, report) => bus.publish(subjects.policy(to), encodeExecutorReport(report)),
    progress: (diskWaitMs) => membership.progress(diskWaitMs),
  });

  const clients = shareClients({
    folder: join(agentState(config), "clients"),
    node: config.node,
    bus,
    subjects,
    log,
  });
  intake.push(() => clients.close());
  bus.onStatus(({ connected }) => {
    if (!connected) clients.markStale();
  });
  const membership = followMembership({
    run: config.paths.run,
    log,
    signs,
    onQuorum: (connected, isIdleMode) => {
      host.loop.quorum(connected, isIdleMode);
      if (!connected) clients.markStale();
    },
    onState: (open) => readiness.set("membership", open, "the membership service is not reachable"),
  });
  intake.push(() => membership.close());
  host.loop.start();
  intake.unshift(() => host.loop.stopTicks());
  const subscription = listen(bus, subjects.executor(config.node), {
    loop: host.loop,
    onClaim: () => clients.requestLists(),
    log,
  });
  intake.push(() => subscription.unsubscribe());
  const rpc = await serveRpc({
    addresses: [serviceAddress(config.paths.run, "executor")],
    services: [{ definition: ExecutorServiceService, implementation: service.implementation }],
    log,
  });
  intake.push(() => {
    service.end();
    return rpc.close(CLOSE_DEADLINE_MS);
  });
  const toolCalls = await serveToolCalls({ run: config.paths.run, log });
  intake.push(() => toolCalls?.close());
  readiness.set("rpc", true, "");
  log.info({ session }, "executor started");
  return { host, bus };
}

/**
 * Handles requests from the bus. The bus logs and drops payloads that do not decode. If the loop is
 * overloaded, the request gets no reply and the DC resends it.
 */
function listen(
  bus: Bus,
  subject: string,
  { loop, onClaim, log }: { loop: ExecutorLoop; onClaim: () => void; log: Logger },
): { unsubscribe(): void } {
  return bus.subscribe(subject, (payload, { reply }) => {
    const request = decodeExecutorRequest(payload);
    log.debug({ kind: request.kind }, "request");
    // A request from a DC to take control of this executor proves that the bus works. On a joining
    // node, that request arrives before any resource is started.
    if (request.kind === "claim") onClaim();
    loop.request(request, "bus", (answer) => {
      try {
        reply?.(encodeExecutorReply(answer));
      } catch (error) {
        log.error(
          { error, kind: request.kind },
          "could not send the reply; shorten the resources' parameters",
        );
      }
    });
  });
}

interface RunnerContext {
  readonly config: QuorateConfig;
  readonly log: Logger;
  readonly closers: Closer[];
  readonly starter: ProcessStarter;
  readonly overrides?: UnitOverrides;
}

/** As under Pacemaker, other users cannot read the files that an agent or its daemon creates. */
const AGENT_UMASK = 0o026;

function createRunners({ config, log, closers, starter, ...init }: RunnerContext): AgentRunner {
  const { node, paths } = config;
  const host = { node, ocfRoot: paths.ocfRoot, stateDirectory: agentState(config) };
  const shipped = findShippedFiles(paths.ocfAgents);
  const tools = shipped === null ? null : createAgentTools({ shipped, run: paths.run, log });
  const ocf = createOcfRunner({
    directories: paths.ocfAgents,
    host,
    helpers: agentHelpers(config, shipped, log),
    shipped,
    environment: paths.agentEnvironment,
    ...(tools && { tools: () => ({ ...tools(), ...nodeAddressVariable(config) }) }),
    start: starter.run,
  });
  const initRunners = createInitRunners(init);
  const devices = createFenceDeviceRunner({ run: paths.run, node });
  closers.push(() => devices.close());
  const byClass: Readonly<Record<string, AgentRunner>> = {
    ocf,
    ...initRunners,
    stonith: devices.runner,
  };
  return (request) => {
    const { agent } = request.operation;
    return (byClass[agent.class] ?? (() => notInstalled(`class ${agent.class}`, request)))(request);
  };
}

function agentHelpers({ paths }: QuorateConfig, shipped: string | null, log: Logger): AgentHelpers {
  if (shipped !== null) {
    return createAgentHelpers({
      directory: join(paths.run, "helpers"),
      ocfRoot: paths.ocfRoot,
      shipped,
      log,
    });
  }
  log.warn(
    {},
    "deploy/ocf was not found: moved addresses are announced only if the distribution's send_arp works",
  );
  return NO_HELPERS;
}

/**
 * Returns the directory in which agents keep their state. A reboot clears it with the rest of the
 * run directory. Each node has its own directory, because in tests several nodes share one file
 * system.
 */
function agentState(config: QuorateConfig): string {
  return join(config.paths.run, "agents");
}
