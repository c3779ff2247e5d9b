/**
 * Policy-engine: the Raft log, the CIB, the outbox, and on the leader's node the DC. Wires `Engine`
 * to disk, bus, gRPC and the scheduler's thread. Read next: policy-loop.ts of
 * @quorate/policy-engine.
 */
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import {
  type DiskStall,
  type EngineInput,
  type EngineStored,
  type LifeEnds,
  type PersistEffect,
  PolicyLoop,
  RosterKeeper,
  diskStalls,
} from "@quorate/policy-engine";
import { type Written, busSubjects, reasonOf } from "@quorate/core";
import {
  type Bus,
  type Logger,
  type Notify,
  type QuorateConfig,
  type RpcServer,
  type RpcService,
  type ServiceLock,
  type ServiceOptions,
  configFileOf,
  connectServiceBus,
  createReadiness,
  every,
  lockService,
  openKeyRing,
  openStore,
  probeBusServer,
  readConfigTrouble,
  rpcListen,
  serveLines,
  serveRpc,
  serviceAddress,
  storePlace,
  systemTimers,
  witnessesOf,
  writeRoster,
  runProcess,
} from "@quorate/runtime";
import { detectPlatform } from "@quorate/machine";
import {
  CibServiceService,
  EventServiceService,
  PolicyServiceService,
  decodeExecutorReport,
} from "@quorate/wire";
import type { CallerOf } from "./doors/access-guard.ts";
import { answerAttributeCall } from "./calls/attribute-calls.ts";
import { createAttributeDesk } from "./calls/attribute-desk.ts";
import { type BusKeeper, createBusKeeper } from "./bus/bus-keeper.ts";
import { createBusServer } from "./bus/bus-server.ts";
import { createCibService } from "./calls/cib-service.ts";
import { controlAddresses, openControlDoors } from "./doors/control-doors.ts";
import { openDecisionStore } from "./store/decision-store.ts";
import { createDetours } from "./bus/detours.ts";
import { createDiskWatch } from "./store/disk-watch.ts";
import { createDocumentService } from "./calls/document-service.ts";
import { createEngine } from "./create-engine.ts";
import { createEventService } from "./calls/event-service.ts";
import { createNotifyService } from "./calls/notify-service.ts";
import { createOperateService } from "./calls/operate-service.ts";
import { type KeyExchange, createKeyExchange } from "./bus/key-exchange.ts";
import { createJoinService } from "./calls/join-service.ts";
import { createKeyService } from "./calls/key-service.ts";
import { readInitialCib } from "./store/initial-cib.ts";
import { configNotes } from "./node/config-notes.ts";
import { createPauseNotes } from "./node/pause-notes.ts";
import { LiveConfig, listedNodes } from "./node/live-config.ts";
import { type Life, createLives } from "./lives.ts";
import { createLogStore } from "./store/log-store.ts";
import { createLoginService } from "./calls/login-service.ts";
import type { NodeMetrics, NodeMetricsOptions } from "./metrics/node-metrics.ts";
import { createNearMissReporter } from "./node/near-miss-reporter.ts";
import { createNeighbours } from "./node/neighbours.ts";
import { createNetworkKeeper } from "./bus/network-keeper.ts";
import { askGateway, createNodePort } from "./bus/node-port.ts";
import { ownFindings } from "./node/own-findings.ts";
import { readPeerPacket } from "./bus/peer-packet.ts";
import { createPermanentAttributes } from "./calls/permanent-attributes.ts";
import { createPolicyService } from "./calls/policy-service.ts";
import { type Preflight, createPreflight } from "./node/preflight.ts";
import { createPreflightService } from "./calls/preflight-service.ts";
import { type ProblemKeeper, createProblemKeeper } from "./node/problem-keeper.ts";
import { createProofKeeper } from "./leader/proof-keeper.ts";
import { createAgentSecrets } from "./node/agent-secrets.ts";
import { rebootMachine } from "./node/reboot-machine.ts";
import { createRecoveryService } from "./calls/recovery-service.ts";
import { type RehearseCallParts, proveAll } from "./calls/rehearse-call.ts";
import { resign } from "./leader/resign.ts";
import { createRequests } from "./calls/requests.ts";
import { createSchedulerDesk } from "./scheduler/scheduler-desk.ts";
import { CLUSTER, tellStanding } from "./status/standing.ts";
import { type BusState, closedAddressText } from "./status/status-warnings.ts";
import { createStatusReader } from "./status/status-reader.ts";
import { createStandIn } from "./node/stand-in.ts";
import { createWatchdogService } from "./calls/watchdog-service.ts";

export interface PolicyEngine {
  start(): Promise<void>;
  /** Takes other addresses, nodes and servers. */
  useNetwork(config: QuorateConfig): Promise<void>;
  /** No new calls and no new steps; what is under way is finished. */
  stopIntake(): Promise<void>;
  close(): Promise<void>;
}

/** For votes and entries on a full disk. */
const RESERVE_BYTES = 8 * 1_048_576;

const CLOSE_DEADLINE_MS = 2_000;
/** Not while something happens in the cluster: whoever starts or recovers needs the processor. */
const REHEARSE_MS = 250;
/** How often it is looked what this node waits for. */
const STANDING_MS = 250;
/** How often it is looked whether a fence device is to be asked. */
const PROOF_TICK_MS = 1_000;
/** How often it is looked whether something is wrong. */
const PROBLEM_TICK_MS = 1_000;
/** Of one decision. The largest clusters take a second. */
const SCHEDULE_TIMEOUT_MS = 60_000;

/**
 * The lock first: two processes that vote from one store would make two leaders. It is held from
 * life to life.
 */
export function createPolicyEngine(options: PolicyEngineOptions): PolicyEngine {
  const { config, log, locked } = options;
  const live = new LiveConfig(config);
  let lock: ServiceLock | null = null;
  const lives = createLives({
    log,
    clock: options.clock,
    crash: (error) => crash(log, error),
    begin: (ends) => createLife({ ...options, config: live.present, live, ...ends }),
  });
  return {
    useNetwork: async (changed) => live.use(changed),
    start: async () => {
      if (locked !== true) lock = await lockService({ service: "policy-engine", config, log });
      await lives.start();
    },
    stopIntake: () => lives.stopIntake(),
    close: async () => {
      await lives.close();
      lock?.release();
    },
  };
}

export interface PolicyEngineOptions extends ServiceOptions {
  /** Ends this node when it cannot stop what it runs without quorum. If absent, only logged. */
  readonly reboot?: () => Promise<void>;
  /** Tells the service manager; see `createReadiness`. */
  readonly notify?: Notify;
}

interface LifeOptions extends PolicyEngineOptions, LifeEnds {
  readonly live: LiveConfig;
}

function createLife(options: LifeOptions): Life {
  const closers: (() => Promise<void> | void)[] = [];
  const intake: (() => Promise<void> | void)[] = [];
  return {
    start: async () => startPolicyEngine({ ...options, closers, intake }),
    stopIntake: async () => {
      for (const stop of intake.splice(0)) await stop();
    },
    /** All of it, whatever becomes of a part: the next life opens the same store. */
    close: async () => {
      const ends = closers.splice(0).toReversed();
      let failure: unknown = null;
      for (const end of ends) {
        try {
          await end();
        } catch (error) {
          failure ??= error;
        }
      }
      if (failure !== null) throw failure;
    },
  };
}

interface Start extends LifeOptions {
  readonly closers: (() => Promise<void> | void)[];
  readonly intake: (() => Promise<void> | void)[];
}

async function startPolicyEngine({
  config,
  live,
  log,
  clock,
  reboot,
  notify,
  signs,
  onFailure,
  onRenewal,
  closers,
  intake,
}: Start): Promise<void> {
  const readiness = createReadiness(["rpc"], {
    others: ["bus", CLUSTER],
    ...(notify === undefined ? {} : { notify }),
  });
  const directory = join(config.paths.data, "policy-engine");
  const store = openStore(directory, {
    reserveBytes: RESERVE_BYTES,
    lockDirectory: join(config.paths.run, "policy-engine.store"),
  });
  closers.push(() => store.close());
  const logStore = createLogStore(store, () => storePlace(directory));
  closers.push(() => logStore.close());
  // Before anything is stored; only a store without history needs it
  const initialCib = logStore.hasHistory()
    ? null
    : await readInitialCib(config.policyEngine.initialCib);
  const stored = await logStore.load();
  const engine = createEngine({ config, initialCib, stored, clock });
  const { electorate } = engine;
  const timers = systemTimers(clock);
  const roster = new RosterKeeper(
    {
      timers,
      log,
      writeRoster: (names, written) =>
        void writeRoster(config.paths, names).then(() => written(null), written),
    },
    { names: electorate.roster, learners: electorate.learners },
  );
  closers.push(() => roster.close());
  const ring = await openKeyRing({ paths: config.paths, log });
  closers.push(() => ring.close());
  const ownServer = (): string => live.present.nats.servers[0] ?? "";
  let busKeeper: BusKeeper | null = null;
  if (config.secure) {
    const { paths } = config;
    const keeper = createBusKeeper({
      config,
      configFile: configFileOf(process.env),
      ring,
      server: createBusServer({ paths, log }),
      probe:
        config.nats.user === ""
          ? (revoked) => probeBusServer({ server: ownServer(), paths, revoked })
          : null,
      clock,
      log,
    });
    closers.push(() => keeper.close());
    await keeper.look();
    busKeeper = keeper;
  }
  const bus = await connectServiceBus({ service: "policy-engine", config, log });
  closers.push(() => bus.close());
  let usesOwn = true;
  bus.onStatus(({ connected, server, isOwn }) => {
    readiness.set("bus", connected, server === null ? "no nats-server answers" : "");
    usesOwn = isOwn;
  });

  const post = (input: EngineInput): void => loop.post(input);
  const decisions = await openDecisionStore({ folder: join(config.paths.data, "decisions"), log });
  closers.push(() => decisions.close());
  const scheduler = createSchedulerDesk({
    post,
    log,
    keep: (record) => decisions.keep(record),
    onFindings: (findings) => problems.onDecision(findings),
    timeoutMs: SCHEDULE_TIMEOUT_MS,
  });
  closers.push(() => scheduler.close());
  const hear = (way: Bus): void =>
    listen({
      config,
      bus: way,
      post,
      answerKeys: (payload) => keys.answer(payload),
      answerPreflight: (payload) => preflight.answer(payload),
      log,
    });
  const detours = createDetours({ config, log, clock, bus, listen: hear });
  closers.push(() => detours.close());
  live.follow((present) => {
    bus.useServers(present.nats.servers);
    detours.useNetwork(present);
    engine.list(listedNodes(present));
  });
  const keys = createKeyExchange({
    config,
    engine,
    ring,
    busKeeper,
    detours,
    subjects: busSubjects(config.cluster),
    log,
  });
  const neighbours = createNeighbours({
    config,
    log,
    standIn: createStandIn({ config, bus, seal: ring, clock, log, signs: signs ?? null }),
    signs: signs ?? null,
    onReport: (report) => detours.onReport(report),
    post,
    diskWaitMs: () => loop.diskWaitMs,
  });
  closers.push(() => neighbours.close());
  const save = (effect: PersistEffect, written: Written): void =>
    logStore.log.save(effect, written);
  const metrics = await loadMetrics({ config, engine, save, clock, log });
  const onStanding = (): void => tellStanding(engine, config.node, readiness);
  const subjects = busSubjects(config.cluster);
  const nodePort = { bus, detours, subjects, log };
  const loop: PolicyLoop = new PolicyLoop(
    {
      engine,
      tickMs: config.policyEngine.tickMs,
      restoredIndex: lastIndexOf(stored),
      ...(metrics === null ? {} : { stepper: metrics.measured.stepper }),
    },
    {
      timers,
      soon: (begin) => void setImmediate(begin),
      log,
      store: {
        save: metrics?.measured.save ?? save,
        keep: (snapshot, onKept) =>
          void logStore.keep(snapshot).then(
            (isStored) => onKept(null, isStored),
            (error: unknown) => onKept(error, false),
          ),
      },
      roster,
      nodes: createNodePort(nodePort),
      seed: (members) => neighbours.seed(members),
      executeLocal: (operation) => neighbours.executeLocal(operation),
      schedule: ({ token, cib, wallMs, about = null }) => scheduler.ask(token, cib, wallMs, about),
      reboot: (why) => void rebootMachine({ reboot, why, log }),
      onStatus: onStanding,
      beginAgain: onRenewal,
      onCrash: onFailure,
    },
  );
  const { outbox } = loop;
  const requests = createRequests(loop);
  intake.push(() => new Promise<void>((resolve) => loop.stop(resolve)));

  hear(bus);
  loop.start();
  const network = createNetworkKeeper({ config, engine, requests, clock, log });
  closers.push(() => network.close());
  const stopStanding = every(STANDING_MS, onStanding);
  let seen = 0;
  const stopRehearsals = every(REHEARSE_MS, () => {
    const { applied, cib } = engine.replica;
    const isCalm = applied === seen && engine.raftStatus.leader !== null;
    seen = applied;
    if (isCalm) scheduler.rehearse(cib, clock.wallMs());
  });
  intake.unshift(stopStanding, stopRehearsals);
  const disk = createDiskWatch({ path: config.paths.data, node: config.node, log });
  closers.push(() => disk.close());
  const parts = { config, engine, requests, outbox, decisions, clock, log };
  const askFencing: RehearseCallParts["askGateway"] = (gateway, request) =>
    askGateway(nodePort, gateway, request);
  const preflight: Preflight = createPreflight({
    ...parts,
    live,
    detours,
    subjects,
    askFenceDevices: () => proveAll({ engine, askGateway: askFencing, newId: randomUUID }, null),
  });
  const desk = createAttributeDesk(parts);
  closers.push(() => desk.close());
  const { node } = config;
  const busNow = (): BusState => ({
    connected: bus.connected(),
    usesOwn,
    ownServer: ownServer(),
  });
  const stalls = (): readonly DiskStall[] => diskStalls(loop.latestReport, loop.diskWaitMs);
  const problems: ProblemKeeper = createProblemKeeper({
    ...parts,
    node,
    desk,
    own: () =>
      ownFindings({
        node,
        engine,
        disk,
        stalls,
        bus: busNow,
        busProblems: () => busKeeper?.problems() ?? [],
        configTrouble: () => readConfigTrouble(config.paths),
      }),
  });
  intake.unshift(every(PROBLEM_TICK_MS, () => void problems.tick()));
  const pauseNotes = createPauseNotes(node, detectPlatform(runProcess));
  const reportNearMisses = createNearMissReporter({ ...parts, node });
  intake.unshift(every(PROBLEM_TICK_MS, () => void reportNearMisses()));
  const status = createStatusReader({
    config,
    engine,
    clock,
    bus: busNow,
    disk,
    stalls: { path: config.paths.data, now: stalls },
    diskWaitMs: () => loop.diskWaitMs,
    problems: () => problems.problems(),
    witnesses: () => witnessesOf(live.present),
    notes: () => [
      ...configNotes(live.present, engine.replica.documents.get("network")?.text ?? null),
      ...pauseNotes(engine.replica.cib),
    ],
  });
  const agentSecrets = createAgentSecrets(config, runProcess);
  const proofs = createProofKeeper({
    ...parts,
    node,
    intervalMs: config.fencing.rehearsalMinutes * 60_000,
    askGateway: askFencing,
    newId: randomUUID,
  });
  intake.unshift(every(PROOF_TICK_MS, () => void proofs.tick()));
  const servicesFor = (callerOf?: CallerOf): RpcService[] => {
    const who = callerOf === undefined ? {} : { callerOf };
    const changing = { engine, requests, disk, clock, agentSecrets, log, ...who };
    const policyService = createPolicyService({ ...parts, ...who, status, askGateway: askFencing });
    const events = createEventService({ engine, requests, outbox, log });
    return [
      { definition: PolicyServiceService, implementation: policyService },
      { definition: CibServiceService, implementation: createCibService(changing) },
      createOperateService(changing),
      { definition: EventServiceService, implementation: events },
    ];
  };
  const services = servicesFor();
  const recovery = createRecoveryService({ engine, requests, bus, clock, log });
  const watchdog = createWatchdogService({ node, loop, clock, log });
  const permanent = createPermanentAttributes(parts);
  const attributes = { node, nodes: () => new Set(engine.replica.nodes.keys()), desk, permanent };
  const lines = await serveLines({
    path: join(config.paths.run, "attributes.sock"),
    answer: (line) => answerAttributeCall(line, attributes),
    log,
  });
  intake.unshift(() => lines.close());
  const { open, refused, control } = rpcListen(config);
  if (refused !== null) log.error({ address: refused }, closedAddressText(refused));
  const serve = async (address: string, offered: readonly unknown[]): Promise<void> => {
    const rpc: RpcServer = await serveRpc({
      addresses: [address],
      services: offered as Parameters<typeof serveRpc>[0]["services"],
      log,
      ...(config.rpc.tls === undefined ? {} : { tls: config.rpc.tls }),
    });
    intake.unshift(() => rpc.close(CLOSE_DEADLINE_MS));
  };
  const documents = createDocumentService(parts);
  const alerts = createNotifyService(parts);
  const machines = createPreflightService({ preflight, log });
  const addresses = (): readonly string[] => controlAddresses({ config, engine });
  const login = { cluster: config.cluster, engine, requests, ring, addresses, clock, log };
  const doors = await openControlDoors({
    config,
    engine,
    control,
    services: (callerOf) => [...servicesFor(callerOf), documents, alerts, machines],
    strangers: [createJoinService({ config, engine, requests, ring, preflight, clock, log })],
    login,
    clock,
    log,
  });
  intake.unshift(() => doors.close(CLOSE_DEADLINE_MS));
  await serve(serviceAddress(config.paths.run, "policy-engine"), [
    ...services,
    recovery,
    watchdog,
    createKeyService({ keys, log }),
    documents,
    alerts,
    createLoginService(login, {}),
    machines,
  ]);
  if (open !== null) await serve(open, [...services, machines]);
  const metricsDoor = await metrics?.open(status);
  if (metricsDoor !== undefined) intake.unshift(() => metricsDoor.close());
  intake.unshift(() => resign({ engine, post }));
  readiness.set("rpc", true, "");
  neighbours.start();
}

/** The library is loaded only where somebody wants metrics. */
async function loadMetrics(
  parts: Omit<NodeMetricsOptions, "address">,
): Promise<NodeMetrics | null> {
  const { listen: address } = parts.config.metrics;
  if (address === null) return null;
  const { createNodeMetrics } = await import("./metrics/node-metrics.ts");
  return createNodeMetrics({ ...parts, address });
}

function lastIndexOf({ entries, snapshot }: EngineStored): number {
  return entries.at(-1)?.index ?? snapshot?.index ?? 0;
}

/**
 * What arrives on the bus. A payload that does not decode is dropped and said: it is never half
 * obeyed.
 */
function listen({
  config,
  bus,
  post,
  answerKeys,
  answerPreflight,
  log,
}: {
  config: QuorateConfig;
  bus: Bus;
  post: (input: EngineInput) => void;
  answerKeys: KeyExchange["answer"];
  answerPreflight: Preflight["answer"];
  log: Logger;
}): void {
  const subjects = busSubjects(config.cluster);
  bus.subscribe(subjects.raft(config.node), (payload) =>
    post({ kind: "packet", packet: readPeerPacket(payload) }),
  );
  bus.subscribe(subjects.policy(config.node), (payload) =>
    post({ kind: "executorReport", report: decodeExecutorReport(payload) }),
  );
  bus.subscribe(subjects.keys(config.node), (payload, { reply }) => {
    const refuse = (error: unknown): void =>
      log.warn({ why: reasonOf(error) }, "a question about keys is not answered");
    answerKeys(payload).then((answer) => reply?.(answer), refuse);
  });
  bus.subscribe(subjects.preflight(config.node), (payload, { reply }) => {
    const refuse = (error: unknown): void =>
      log.warn({ why: reasonOf(error) }, "a question about this machine is not answered");
    answerPreflight(payload).then((answer) => reply?.(answer), refuse);
  });
  log.debug({ node: config.node }, "listening");
}

/** A crash stays a crash: peers must see it. */
function crash(log: Logger, error: unknown): never {
  log.fatal({ error }, "policy-engine cannot go on");
  process.exit(1);
}
