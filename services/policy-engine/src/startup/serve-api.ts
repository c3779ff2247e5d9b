/** Startup, step 5: opens the gRPC listeners and the socket for attribute changes. */
import { finding } from "@quorate/health";
import { join } from "node:path";
import { type CheckedCopies, PolicyLoop } from "@quorate/policy-engine";
import {
  type RpcServer,
  type RpcService,
  rpcListen,
  serveLines,
  serveRpc,
  serviceAddress,
  runProcess,
  nodeAddressesOf,
  witnessesOf,
  standardServices,
} from "@quorate/runtime";
import {
  CibServiceService,
  EventServiceService,
  PolicyServiceService,
  loadDescriptors,
} from "@quorate/wire";
import type { CallerOf } from "../listeners/access-guard.ts";
import { createAlarmService } from "../calls/alarm-service.ts";
import { answerAttributeCall } from "../calls/attribute-calls.ts";
import { createCibService } from "../calls/cib-service.ts";
import { controlAddresses, openControlListeners } from "../listeners/control-listeners.ts";
import { openDecisionStore } from "../store/decision-store.ts";
import { createDocumentService } from "../calls/replicated-document-service.ts";
import { createEventService } from "../calls/event-service.ts";
import { createNotifyService } from "../calls/notify-service.ts";
import { createOperateService } from "../calls/resource-and-node-commands.ts";
import type { KeyExchange } from "../bus/key-exchange.ts";
import { createJoinService } from "../calls/join-service.ts";
import { createKeyService } from "../calls/key-service.ts";
import { createLoginService } from "../calls/login-service.ts";
import { createPermanentAttributes } from "../calls/permanent-attributes.ts";
import { createGuestCalls } from "../calls/guest-calls.ts";
import { createStorageCalls } from "../calls/storage-calls.ts";
import { createPolicyService } from "../calls/policy-service.ts";
import type { Preflight } from "../node/preflight.ts";
import { hasQuorum } from "../calls/stream-liveness.ts";
import { createPreflightService } from "../calls/preflight-service.ts";
import { createAgentSecrets } from "../node/agent-secrets.ts";
import { createRecoveryService } from "../calls/recovery-service.ts";
import type { FenceTestParts } from "../calls/fence-test-call.ts";
import { createWatchdogService } from "../calls/watchdog-service.ts";
import { createFileService } from "../files/file-service.ts";
import { createHistoryService } from "../history/history-service.ts";
import { createInspectService } from "../inspect/inspect-service.ts";
import type { NodeQueries } from "../bus/node-queries.ts";
import { type Analyst, createReviewer } from "../analysis/analyst.ts";
import type { CheckReadiness } from "../analysis/check-readiness.ts";
import { createUserService } from "../calls/user-service.ts";
import { createActionService } from "../actions/action-service.ts";
import { askDcWork } from "../inspect/dc-work.ts";
import { createDrillService } from "../rolling/drill-service.ts";
import { createRollingService } from "../rolling/rolling-service.ts";
import { createSecretService } from "../secrets/secret-service.ts";
import { createLoginStore } from "../sessions/login-store.ts";
import { createSessionService } from "../sessions/session-service.ts";
import type { StartOptions } from "./start-options.ts";
import type { SharedFiles } from "./start-shared-files.ts";
import type { BusConnection } from "./connect-bus.ts";
import type { StartedTasks } from "./start-tasks.ts";
import type { Requests } from "../calls/submit-to-log.ts";

const CLOSE_DEADLINE_MS = 2_000;

export interface ApiParts
  extends StartedTasks, Pick<BusConnection, "bus" | "ring" | "weakKey" | "askServers"> {
  readonly loop: PolicyLoop;
  readonly requests: Requests;
  readonly decisions: Awaited<ReturnType<typeof openDecisionStore>>;
  readonly preflight: Preflight;
  readonly keys: KeyExchange;
  readonly files: SharedFiles;
  readonly queries: NodeQueries;
  readonly analyst: Analyst;
  readonly checkReadiness: CheckReadiness;
  readonly checkCopies: () => Promise<CheckedCopies>;
  readonly askGateway: FenceTestParts["askGateway"];
}

export async function serveApi(options: StartOptions, given: ApiParts): Promise<void> {
  const { config, clock, log, shutdown } = options;
  const { loop, requests, decisions, preflight, keys, queries, askGateway: ask } = given;
  const { tasks, disk, status, bus, ring, weakKey, analyst, checkReadiness, checkCopies } = given;
  const { node } = config;
  const { engine, subscriptions } = loop;
  const parts = { config, engine, requests, subscriptions, decisions, weakKey, clock, log };
  const agentSecrets = createAgentSecrets(config, runProcess);
  const reviewer = createReviewer(clock);
  shutdown.on("validation", () => reviewer.close());
  const dcWork = (): ReturnType<typeof askDcWork> => askDcWork({ engine, queries });
  const witnesses = (): readonly string[] => witnessesOf(options.live.present);
  const nodeAddresses = (): ReturnType<typeof nodeAddressesOf> => {
    const { nodes, membership } = options.live.present;
    return nodeAddressesOf({ nodes, links: membership.links });
  };
  const ofNodes = { dcWork, witnesses, nodeAddresses, findDevices: preflight.findDevices };
  const servicesFor = (callerOf?: CallerOf): RpcService[] => {
    const who = callerOf === undefined ? {} : { callerOf };
    const changing = { config, engine, requests, disk, clock, agentSecrets, reviewer, log, ...who };
    const policyService = createPolicyService({
      ...parts,
      ...who,
      agentSecrets,
      status,
      askGateway: ask,
    });
    const events = createEventService({ engine, requests, subscriptions, log, ...who });
    return [
      { definition: PolicyServiceService, implementation: policyService },
      { definition: CibServiceService, implementation: createCibService(changing) },
      createOperateService({ ...changing, ...ofNodes }),
      createActionService({ ...changing, analyst, checkCopies, ...ofNodes }),
      createHistoryService(changing),
      createDrillService({ ...changing, analyst }),
      createRollingService({ ...changing, queries, analyst, checkReadiness }),
      createInspectService({ ...changing, queries, status, analyst, checkReadiness, checkCopies }),
      { definition: EventServiceService, implementation: events },
    ];
  };
  const services = servicesFor();
  const recovery = createRecoveryService({ engine, requests, bus, clock, log });
  const watchdog = createWatchdogService({
    node,
    loop,
    clock,
    log,
    onSbdProblem: given.onSbdProblem,
  });
  const permanent = createPermanentAttributes(parts);
  const attributes = {
    node,
    nodes: () => new Set(engine.replica.nodes.keys()),
    transient: tasks.attributes,
    permanent,
    storage: createStorageCalls(parts),
    guests: createGuestCalls({ node, engine, requests, clock }),
  };
  const lines = await serveLines({
    path: join(config.paths.run, "attributes.sock"),
    answer: (line) => answerAttributeCall(line, attributes),
    log,
  });
  shutdown.on("attribute listener", () => lines.close());
  const { open, refused, control } = rpcListen(config);
  if (refused !== null)
    log.error({ address: refused }, finding("control-address", { address: refused }).text);
  const withStandard = standardServices({
    isServing: () => hasQuorum(engine),
    poll: (task) => void loop.housekeeping.add(task),
    loadDescriptors,
  });
  const serve = (address: string, offered: readonly unknown[]): Promise<RpcServer> =>
    serveRpc({
      addresses: [address],
      services: withStandard(offered as readonly RpcService[]),
      log,
      ...(config.rpc.tls === undefined ? {} : { tls: config.rpc.tls }),
    });
  const documents = createDocumentService(parts);
  const files = createFileService({ ...parts, queries, witnesses, files: given.files.local });
  const secrets = createSecretService({ ...parts, queries });
  const users = { ...parts, disk, agentSecrets, reviewer };
  const alerts = createNotifyService({ ...parts, missing: () => tasks.recipients.missing });
  const machines = createPreflightService({ engine, requests, preflight, checkReadiness, log });
  const addresses = (): readonly string[] => controlAddresses({ config, engine });
  const login = { cluster: config.cluster, engine, requests, ring, addresses, clock, log };
  const logins = createLoginStore({ engine, requests, ring, clock });
  const listeners = await openControlListeners({
    config,
    engine,
    housekeeping: loop.housekeeping,
    control,
    services: (callerOf) =>
      withStandard([
        ...servicesFor(callerOf),
        createUserService({ ...users, callerOf }),
        secrets,
        createSessionService({ ...parts, logins, callerOf }),
        createDocumentService({ ...parts, callerOf }),
        files,
        alerts,
        machines,
      ]),
    publicServices: [
      createJoinService({ ...parts, ring, preflight, askServers: given.askServers }),
    ],
    login,
    logins,
    clock,
    log,
  });
  shutdown.on("control listeners", () => listeners.close(CLOSE_DEADLINE_MS));
  const local = await serve(serviceAddress(config.paths.run, "policy-engine"), [
    ...services,
    createUserService(users),
    secrets,
    createSessionService({ ...parts, logins }),
    recovery,
    watchdog,
    createAlarmService(tasks, log),
    createKeyService({ keys, log }),
    documents,
    files,
    alerts,
    createLoginService(login, {}),
    machines,
  ]);
  shutdown.on("local listener", () => local.close(CLOSE_DEADLINE_MS));
  if (open === null) return;
  const unprotected = await serve(open, [...services, machines]);
  shutdown.on("open listener", () => unprotected.close(CLOSE_DEADLINE_MS));
}
