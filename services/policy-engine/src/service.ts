/**
 * Policy-engine: the Raft log, the CIB, the outbox, and on the leader's node the DC. Wires `Engine` to disk, bus, gRPC
 * and the scheduler's thread. Read next: engine-loop.ts, then @quorate/controller.
 */
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import type { EngineEffect, EngineInput, EngineStored } from "@quorate/controller";
import { busSubjects, reasonOf } from "@quorate/core";
import type { Snapshot } from "@quorate/raft";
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
  lockService,
  openKeyRing,
  openStore,
  readConfigTrouble,
  rpcListen,
  serveLines,
  serveRpc,
  serviceAddress,
  storePlace,
  witnessesOf,
} from "@quorate/runtime";
import {
  CibServiceService,
  EventServiceService,
  PolicyServiceService,
  decodeExecutorReport,
} from "@quorate/wire";
import type { CallerOf } from "./access-guard.ts";
import { answerAttributeCall } from "./attribute-calls.ts";
import { createAttributeDesk } from "./attribute-desk.ts";
import { createBusKeeper } from "./bus-keeper.ts";
import { createBusServer } from "./bus-server.ts";
import { createCibService } from "./cib-service.ts";
import { controlAddresses, openControlDoors } from "./control-doors.ts";
import { openDecisionStore } from "./decision-store.ts";
import { createDetours } from "./detours.ts";
import { createDiskWatch } from "./disk-watch.ts";
import { createDocumentService } from "./document-service.ts";
import { createEngine } from "./create-engine.ts";
import { EngineLoop, type EngineLoopOptions } from "./engine-loop.ts";
import { createEventService } from "./event-service.ts";
import { createNotifyService } from "./notify-service.ts";
import { createOperateService } from "./operate-service.ts";
import { type KeyExchange, createKeyExchange } from "./key-exchange.ts";
import { createJoinService } from "./join-service.ts";
import { createKeyService } from "./key-service.ts";
import { readInitialCib } from "./initial-cib.ts";
import { configNotes } from "./config-notes.ts";
import { LiveConfig, listedNodes } from "./live-config.ts";
import { type Life, createLives } from "./lives.ts";
import { createLogStore } from "./log-store.ts";
import { createLoginService } from "./login-service.ts";
import type { NodeMetrics, NodeMetricsOptions } from "./metrics/node-metrics.ts";
import { createNeighbours } from "./neighbours.ts";
import { createNetworkKeeper } from "./network-keeper.ts";
import { createOutbox } from "./outbox.ts";
import { ownFindings } from "./own-findings.ts";
import { readPeerPacket } from "./peer-packet.ts";
import { askGateway, createPerformer } from "./performer.ts";
import { createPermanentAttributes } from "./permanent-attributes.ts";
import { createPolicyService } from "./policy-service.ts";
import { type Preflight, createPreflight } from "./preflight.ts";
import { createPreflightService } from "./preflight-service.ts";
import { type ProblemKeeper, createProblemKeeper } from "./problem-keeper.ts";
import { createProofKeeper } from "./proof-keeper.ts";
import { createRecoveryService } from "./recovery-service.ts";
import { type RehearseCallParts, proveAll } from "./rehearse-call.ts";
import { resign } from "./resign.ts";
import { createRequests } from "./requests.ts";
import { createRosterKeeper } from "./roster-keeper.ts";
import { createSchedulerDesk } from "./scheduler-desk.ts";
import { CLUSTER, tellStanding } from "./standing.ts";
import { type BusState, closedAddressText } from "./status-warnings.ts";
import { createStatusReader } from "./status-reader.ts";
import { createStandIn } from "./stand-in.ts";
import { createWatchdogService } from "./watchdog-service.ts";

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

/** The lock first: two processes that vote from one store would make two leaders. It is held from life to life. */
export function createPolicyEngine(options: PolicyEngineOptions): PolicyEngine {
  const { config, log, locked } = options;
  const live = new LiveConfig(config);
  let lock: ServiceLock | null = null;
  const lives = createLives({
    log,
    crash: (error) => crash(log, error),
    begin: (onFailure, onRenewal) =>
      createLife({ ...options, config: live.present, live, onFailure, onRenewal }),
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
  /** Ends this node when it cannot stop what it runs without quorum. Absent: it is only said. */
  readonly reboot?: () => Promise<void>;
  /** Tells the service manager; see `createReadiness`. */
  readonly notify?: Notify;
}

interface LifeOptions extends PolicyEngineOptions {
  readonly live: LiveConfig;
  readonly onFailure: (error: unknown) => void;
  readonly onRenewal: () => void;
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
  const store = openStore(directory, { reserveBytes: RESERVE_BYTES });
  closers.push(() => store.close());
  const logStore = createLogStore(store, () => storePlace(directory));
  closers.push(() => logStore.close());
  // Before anything is stored; only a store without history needs it
  const initialCib = logStore.hasHistory()
    ? null
    : await readInitialCib(config.policyEngine.initialCib);
  const stored = await logStore.load();
  const engine = createEngine({ config, initialCib, stored, clock });
  const roster = createRosterKeeper({ paths: config.paths, log });
  closers.push(() => roster.close());
  roster.tell({ names: engine.electorate.roster, learners: engine.electorate.learners });
  const ring = await openKeyRing({ paths: config.paths, log });
  closers.push(() => ring.close());
  if (config.secure) {
    const server = createBusServer({ paths: config.paths, log });
    const keeper = createBusKeeper({
      config,
      configFile: configFileOf(process.env),
      ring,
      server,
      clock,
      log,
    });
    closers.push(() => keeper.close());
    await keeper.look();
  }
  const bus = await connectServiceBus({ service: "policy-engine", config, log });
  closers.push(() => bus.close());
  const ownServer = (): string => live.present.nats.servers[0] ?? "";
  let usesOwn = true;
  bus.onStatus(({ connected, server, isOwn }) => {
    readiness.set("bus", connected, server === null ? "no nats-server answers" : "");
    usesOwn = isOwn;
  });

  const outbox = createOutbox(engine.replica);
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
    detours,
    subjects: busSubjects(config.cluster),
    log,
  });
  const neighbours = createNeighbours({
    config,
    log,
    standIn: createStandIn({ config, bus, seal: ring, clock, log }),
    onReport: (report) => detours.onReport(report),
    post,
  });
  closers.push(() => neighbours.close());
  const requests = createRequests(post);
  const keepSnapshot = (snapshot: Snapshot): void => {
    const { index } = snapshot;
    const told = logStore.keep(snapshot).then((isStored) => {
      if (!isStored)
        log.warn({ index }, "no snapshot was stored: the log goes on growing until the next one");
      post({ kind: "snapshotDone", index, isStored });
    });
    told.catch(onFailure);
  };
  const save: EngineLoopOptions["save"] = (effect) => logStore.save(effect);
  const metrics = await loadMetrics({ config, engine, save, clock, log });
  const onStanding = (): void => tellStanding(engine, config.node, readiness);
  const performer = createPerformer({
    config,
    log,
    bus,
    detours,
    subjects: busSubjects(config.cluster),
    scheduler,
    neighbours,
    requests,
    outbox,
    roster,
    onStanding,
    restoredIndex: lastIndexOf(stored),
    post,
    keepSnapshot,
    beginAgain: onRenewal,
    ...(reboot === undefined ? {} : { reboot }),
  });
  const loop: EngineLoop = new EngineLoop({
    ...(metrics?.measured ?? { engine, save }),
    clock,
    perform: (effect: Exclude<EngineEffect, { kind: "persist" }>) => performer.perform(effect),
    onCrash: onFailure,
  });
  intake.push(() => loop.stop());

  hear(bus);
  const network = createNetworkKeeper({ config, engine, requests, clock, log });
  closers.push(() => network.close());
  const ticker = setInterval(() => post({ kind: "tick" }), config.policyEngine.tickMs);
  const standing = setInterval(onStanding, STANDING_MS);
  let seen = 0;
  const rehearsals = setInterval(() => {
    const { applied, cib } = engine.replica;
    const isCalm = applied === seen && engine.raftStatus.leader !== null;
    seen = applied;
    if (isCalm) scheduler.rehearse(cib, clock.wallMs());
  }, REHEARSE_MS);
  intake.unshift(
    () => clearInterval(ticker),
    () => clearInterval(standing),
    () => clearInterval(rehearsals),
  );
  const disk = createDiskWatch({ path: config.paths.data, node: config.node, log });
  closers.push(() => disk.close());
  const parts = { config, engine, requests, outbox, decisions, clock, log };
  const askFencing: RehearseCallParts["askGateway"] = (gateway, request) =>
    askGateway({ detours, subjects: busSubjects(config.cluster), log }, gateway, request);
  const preflight: Preflight = createPreflight({
    ...parts,
    live,
    detours,
    subjects: busSubjects(config.cluster),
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
  const problems: ProblemKeeper = createProblemKeeper({
    ...parts,
    node,
    desk,
    own: () =>
      ownFindings({
        node,
        engine,
        disk,
        bus: busNow,
        configTrouble: () => readConfigTrouble(config.paths),
      }),
  });
  const problemTicks = setInterval(() => void problems.tick(), PROBLEM_TICK_MS);
  intake.unshift(() => clearInterval(problemTicks));
  const status = createStatusReader({
    config,
    engine,
    clock,
    bus: busNow,
    disk,
    problems: () => problems.problems(),
    witnesses: () => witnessesOf(live.present),
    notes: () => configNotes(live.present, engine.replica.documents.get("network")?.text ?? null),
  });
  const policyService = createPolicyService({ ...parts, status, askGateway: askFencing });
  const proofs = createProofKeeper({
    ...parts,
    node,
    intervalMs: config.fencing.rehearsalMinutes * 60_000,
    askGateway: askFencing,
    newId: randomUUID,
  });
  const prover = setInterval(() => void proofs.tick(), PROOF_TICK_MS);
  intake.unshift(() => clearInterval(prover));
  const servicesFor = (callerOf?: CallerOf): RpcService[] => {
    const who = callerOf === undefined ? {} : { callerOf };
    const changing = { engine, requests, disk, clock, log, ...who };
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
  const watchdog = createWatchdogService({ node, engine, requests, post, clock, log });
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

/** What arrives on the bus. A payload that does not decode is dropped and said: it is never half obeyed. */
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
