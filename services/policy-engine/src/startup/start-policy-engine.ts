/** Starts the parts of a policy engine in order. shutdown.ts has the order in which they stop. */
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import type { EngineInput, PolicyLoop } from "@quorate/policy-engine";
import { Ticker, busSubjects } from "@quorate/core";
import { type Bus, createReadiness, every } from "@quorate/runtime";
import { dcWorkToProto } from "@quorate/wire";
import { createAnalyst } from "../analysis/analyst.ts";
import { createReadinessCheck } from "../analysis/check-readiness.ts";
import { openDecisionStore } from "../store/decision-store.ts";
import { CopyFilter } from "../bus/copy-filter.ts";
import { createFallbackRoutes } from "../bus/fallback-routes.ts";
import { createKeyExchange } from "../bus/key-exchange.ts";
import { createNodeQueries } from "../bus/node-queries.ts";
import { fileStates, localFile } from "../files/file-answers.ts";
import { listedNodes } from "../node/live-config.ts";
import { askGateway } from "../bus/peer-requests.ts";
import { type Preflight, createPreflight } from "../node/preflight.ts";
import { type FenceTestParts, checkAndRecord } from "../calls/fence-test-call.ts";
import { resign } from "../leader/resign.ts";
import { createRequests } from "../calls/submit-to-log.ts";
import { createInspection } from "../rolling/database-inspection.ts";
import { helperSite, tasksOfThisMachine } from "../rolling/rolling-ports.ts";
import { createSchedulerClient } from "../scheduler/scheduler-client.ts";
import { ownSecrets } from "../secrets/node-secrets.ts";
import { findSecretLacks } from "../secrets/secret-readiness.ts";
import { startNodeChecks } from "./start-node-checks.ts";
import { createClusterCopyCheck, createCopyReader } from "./start-replication-checks.ts";
import { CLUSTER, updateReadiness } from "../status/readiness-status.ts";
import type { StartOptions } from "./start-options.ts";
import { connectBus } from "./connect-bus.ts";
import { createLoop } from "./connect-policy-loop.ts";
import { openStorage } from "./open-storage.ts";
import { serveApi } from "./serve-api.ts";
import { startSharedFiles } from "./start-shared-files.ts";
import { startTasks } from "./start-tasks.ts";
import { listen } from "./subscriptions.ts";

/**
 * The interval between JIT warm-up runs of the scheduler. A warm-up run is skipped if the Raft log
 * has grown in the meantime, to leave the CPU to real work.
 */
const WARM_UP_MS = 250;

/** The time limit for one scheduler run. A run for the largest clusters takes about a second. */
const SCHEDULE_TIMEOUT_MS = 60_000;

export async function startPolicyEngine(options: StartOptions): Promise<void> {
  const { config, live, clock, log, notify, shutdown } = options;
  const readiness = createReadiness(["rpc"], {
    others: ["bus", CLUSTER],
    ...(notify === undefined ? {} : { notify }),
  });
  const storage = await openStorage(options);
  const connection = await connectBus(options, readiness);
  const { engine } = storage;
  const { bus, connector, ring, busConfig } = connection;
  const subjects = busSubjects(config.cluster);

  const post = (input: EngineInput): void => loop.post(input);
  const decisions = await openDecisionStore({ folder: join(config.paths.data, "decisions"), log });
  shutdown.on("decision store", () => decisions.close());
  const scheduler = createSchedulerClient({
    post,
    log,
    keep: (record) => decisions.keep(record),
    onOutlook: (outlook) => started.tasks.problems.onDecision(outlook),
    timeoutMs: SCHEDULE_TIMEOUT_MS,
  });
  shutdown.on("scheduler", () => scheduler.close());
  const copies = new CopyFilter();
  const hear = (way: Bus): (() => void) =>
    listen({
      config,
      bus: way,
      copies,
      post,
      answerKeys: (payload) => keys.answer(payload),
      answerPreflight: (payload) => preflight.answer(payload),
      answerQuery: (payload) => queries.answer(payload),
      log,
    });
  const fallbackRoutes = createFallbackRoutes({ config, log, clock, bus, connector, listen: hear });
  shutdown.on("fallback routes", () => fallbackRoutes.close());
  const unsubscribe = live.follow((present) => {
    bus.useServers(present.nats.servers);
    fallbackRoutes.useNetwork(present);
    engine.setListedNodes(listedNodes(present));
  });
  shutdown.on("configuration changes", unsubscribe);
  const keys = createKeyExchange({
    config,
    engine,
    ring,
    busConfig,
    fallbackRoutes,
    subjects,
    log,
  });

  const nodePort = { bus, fallbackRoutes, subjects, log };
  const onStatus = (): void => updateReadiness(engine, config.node, readiness);
  const { loop, localServices, metrics } = await createLoop(options, {
    ...storage,
    ...connection,
    nodePort,
    scheduler,
    onReport: (report) => fallbackRoutes.onReport(report),
    onStatus,
  });
  const requests = createRequests(loop);
  const files = startSharedFiles(options, engine, requests);
  const nodeChecks = startNodeChecks(options, engine, () => started.tasks.attributes);
  const machineTasks = tasksOfThisMachine(options);
  const helper = helperSite(options);
  const inspectDatabase = createInspection(helper);
  const readCopies = createCopyReader(options, engine);
  const ofFiles = (): Parameters<typeof fileStates>[0] => ({
    node: config.node,
    engine,
    requests,
    files: files.local,
    sync: started.tasks.files,
  });
  const queries = createNodeQueries({
    node: config.node,
    answerLocally: async ({ $case, value }) => {
      if ($case === "operations")
        return { $case, value: await localServices.listOperations(value) };
      if ($case === "fileStates") return { $case, value: await fileStates(ofFiles(), value.paths) };
      if ($case === "localFile") return { $case, value: await localFile(ofFiles(), value) };
      if ($case === "fileCheck")
        return { $case, value: (await files.local.whyUnwritable({ ...value, content: "" })) ?? "" };
      if ($case === "dcWork") return { $case, value: dcWorkToProto(engine.dcWork) };
      if ($case === "replication") return { $case, value: JSON.stringify(await readCopies(value)) };
      if ($case === "database") return { $case, value: await inspectDatabase(value) };
      if ($case === "secrets") {
        const parts = { data: config.paths.data, engine, copies: started.tasks.secrets };
        return { $case, value: JSON.stringify(await ownSecrets(value, parts)) };
      }
      return { $case, value: await machineTasks.whyUnfit(value) };
    },
    fallbackRoutes,
    subjects,
    log,
  });
  hear(bus);
  loop.start();
  const timers = [loop.housekeeping.add(onStatus), warmUpWhenIdle(loop, scheduler, clock)];
  shutdown.on("timers", () => timers.forEach((cancel) => cancel()));

  const ask: FenceTestParts["askGateway"] = (gateway, request) =>
    askGateway(nodePort, gateway, request);
  const preflight: Preflight = createPreflight({
    config,
    engine,
    live,
    fallbackRoutes,
    subjects,
    clock,
    log,
    natsVersion: () => connection.busState().version,
    askFenceDevices: () =>
      checkAndRecord({ engine, askGateway: ask, newId: randomUUID, requests, clock, log }, null),
    nodeChecks,
  });
  const analyst = createAnalyst(clock);
  shutdown.on("analysis", () => analyst.close());
  const checkCopies = createClusterCopyCheck(options, engine, queries);
  const checkReadiness = createReadinessCheck({
    config,
    live,
    engine,
    preflight,
    analyst,
    checkCopies,
    findSecretLacks: () => findSecretLacks({ node: config.node, engine, queries }),
  });
  const shared = {
    ...connection,
    loop,
    files,
    askGateway: ask,
    fallbackRoutes,
    queries,
    analyst,
    checkReadiness,
    checkCopies,
  };
  const started = startTasks(options, {
    ...shared,
    machineTasks,
    helper,
    patrol: localServices.patrol,
  });
  await serveApi(options, { ...shared, ...started, requests, decisions, preflight, keys });
  const metricsListener = await metrics?.open(
    started.status,
    () => started.tasks.readiness.readiness,
  );
  shutdown.on("metrics listener", () => metricsListener?.close());
  shutdown.on("leadership", () => resign({ engine, post }));
  readiness.set("rpc", true, "");
  localServices.start();
}

/**
 * Warms up each new scheduler thread while the node is idle. The timer also runs in idle mode, so
 * that the thread is soon ready for a failover. Returns a function that stops the warm-up.
 */
function warmUpWhenIdle(
  { engine, housekeeping }: PolicyLoop,
  scheduler: ReturnType<typeof createSchedulerClient>,
  clock: StartOptions["clock"],
): () => void {
  let lastApplied = 0;
  const ticker = new Ticker({ every }, () => {
    const { applied, cib } = engine.replica;
    const isIdle = applied === lastApplied && engine.raftStatus.leader !== null;
    lastApplied = applied;
    if (isIdle) scheduler.warmUp(cib, clock.wallMs());
  });
  const remove = housekeeping.add(() => {
    if (scheduler.isWarm()) ticker.stop();
    else if (!ticker.isRunning) ticker.start(WARM_UP_MS);
  });
  return () => {
    remove();
    ticker.stop();
  };
}
