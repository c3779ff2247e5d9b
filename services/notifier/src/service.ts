/**
 * The notifier service. Connects the core in `@quorate/notifier` to the policy-engine's outbox and
 * to the sinks. One node delivers to each sink, and every node sends its direct alarms.
 */
import { mkdir } from "node:fs/promises";
import { isDeepStrictEqual } from "node:util";
import { type AlarmStatus, HANDOVER_LEVEL, SINKS_DOCUMENT } from "@quorate/core";
import {
  DELIVERY_DEFAULTS,
  type EventSink,
  type Share,
  createDeliveryCore,
} from "@quorate/notifier";
import {
  type Logger,
  type QuorateConfig,
  type ReadinessState,
  type RpcServer,
  type ServiceOptions,
  connectServiceBus,
  createReadiness,
  lockService,
  publishLiveEvent,
  rpcHandler,
  serveRpc,
  serviceAddress,
} from "@quorate/runtime";
import {
  type NotifierServiceServer,
  NotifierServiceService,
  type NotifierStatusResponseProto,
} from "@quorate/wire";
import { ActiveRole } from "./cluster/run-only-on-dc.ts";
import { watchActive } from "./cluster/active-notifier-watch.ts";
import { agentEnvironment } from "./programs/agent-environment.ts";
import { createClusterClient } from "./cluster/cluster-client.ts";
import { DirectAlarms } from "./direct-alarms.ts";
import { DeliveryHost } from "./run-delivery-loop.ts";
import { reconcileJetStream } from "./bus/reconcile-jetstream.ts";
import { JETSTREAM_SINK, createJetStreamSink, eventMessage } from "./bus/jetstream-sink.ts";
import { withLiveEvents } from "./bus/live-events.ts";
import { createOutboxClient } from "./cluster/outbox-client.ts";
import { ProgramRunner } from "./programs/program-runner.ts";
import { RecipientRegistry } from "./recipients/recipient-registry.ts";
import type { Recipient } from "./recipients/recipient.ts";
import { SharedRecipients } from "./recipients/shared-recipients.ts";
import { recipientsOf } from "./recipients/sink-kinds.ts";
import { sinkStatuses } from "./recipients/sink-status.ts";

export interface Notifier {
  start(): Promise<void>;
  /** Applies a changed list of NATS servers and nodes. */
  useNetwork(config: QuorateConfig): Promise<void>;
  /** Stops reading and delivering events. */
  stopIntake(): Promise<void>;
  /**
   * Waits a limited time for deliveries in progress, so that the next active notifier sends as few
   * duplicates as possible.
   */
  settle(): Promise<void>;
  close(): Promise<void>;
  /** Shuts down so that a new notifier can start in the same process. Does not notify systemd. */
  retire(): Promise<void>;
  ready(): ReadinessState;
}

type Closer = () => Promise<void> | void;
type UseNetwork = (config: QuorateConfig) => void;

interface Started {
  readonly deliveries: DeliveryHost;
  readonly useNetwork: UseNetwork;
}

const SETTLE_MS = 5_000;
const CLOSE_DEADLINE_MS = 2_000;

export function createNotifier(options: ServiceOptions): Notifier {
  const readiness = createReadiness(["rpc"]);
  const intake: Closer[] = [];
  const closers: Closer[] = [];
  let deliveries: DeliveryHost | null = null;
  let useNetwork: UseNetwork | null = null;
  const endIntake = async (isReplaced: boolean): Promise<void> => {
    for (const stop of intake) await stop();
    deliveries?.drain({ isReplaced });
  };
  const close = async (): Promise<void> => {
    deliveries?.stop();
    for (const closer of closers.toReversed()) await closer();
  };
  return {
    async start() {
      ({ deliveries, useNetwork } = await startNotifier({ ...options, intake, closers }));
      readiness.set("rpc", true, "");
    },
    useNetwork: async (config) => useNetwork?.(config),
    async stopIntake() {
      readiness.stopping();
      await endIntake(false);
    },
    settle: async () => deliveries?.settle(SETTLE_MS),
    close,
    async retire() {
      await endIntake(true);
      await deliveries?.settle(SETTLE_MS);
      await close();
    },
    ready: () => readiness.ready(),
  };
}

/**
 * Starts the notifier. The service lock is taken first, because two notifiers on one node would
 * deliver every event twice.
 */
async function startNotifier({
  config,
  log,
  clock,
  locked,
  intake,
  closers,
}: ServiceOptions & { intake: Closer[]; closers: Closer[] }): Promise<Started> {
  const lock = locked === true ? null : await lockService({ service: "notifier", config, log });
  closers.push(() => lock?.release());
  const bus = await connectServiceBus({ service: "notifier", config, log });
  closers.push(() => bus.close());
  const outbox = createOutboxClient(config.paths.run);
  closers.push(() => outbox.close());
  let present = config;
  const { cluster } = config;
  const { timeoutMs, retryMs } = config.notifier;
  const programs = {
    node: config.node,
    runs: new ProgramRunner(log),
    environment: agentEnvironment(config),
  };
  closers.push(() => programs.runs.close());
  const context = { cluster, timeoutMs, log, programs, wallMs: () => clock.wallMs() };
  const bySink = await Promise.all(
    config.notifier.sinks.map((sink) => recipientsOf(sink, context)),
  );
  const archive = createJetStreamSink({ bus, cluster, servers: () => present.nodes.length });
  const onNats = withLiveEvents(archive, {
    outbox,
    publish: (event) => publishLiveEvent(bus, ...eventMessage(event, cluster)),
    isActive: (): boolean => core.delivers(JETSTREAM_SINK),
    clock,
  });
  const configured = [...bySink.flat(), everyEvent(onNats)];
  closers.push(async () => {
    for (const { sink } of configured) await sink.close?.();
  });
  const routes = configured.map(({ route }) => route);
  const core = createDeliveryCore({ routes, limits: { ...DELIVERY_DEFAULTS, retryMs } });
  const clusterClient = createClusterClient(config.paths.run);
  closers.push(() => clusterClient.close());
  const { node } = config;
  const deliveries = new DeliveryHost({
    core,
    recipients: configured,
    outbox,
    node,
    log,
    clock,
    recheckActive: () => watch.check(),
  });
  const shared = new SharedRecipients(context);
  closers.push(() => shared.close());
  const registry = new RecipientRegistry({
    configured,
    shared,
    readSinks: () => clusterClient.document(SINKS_DOCUMENT),
    programs,
    deliveries,
    outbox,
    log,
  });
  closers.push(() => registry.close());
  const active = new ActiveRole({
    registry,
    deliveries,
    outbox,
    cluster: clusterClient,
    node,
    clock,
    log,
  });
  let activation = Promise.resolve();
  const onChange = async (share: Share | null): Promise<void> =>
    share === null ? active.end() : (activation = active.begin(share));
  let roles: Pick<AlarmStatus, "substitute" | "deliverers"> = { substitute: null, deliverers: {} };
  const direct = new DirectAlarms({
    node,
    sinks: config.notifier.sinks.map(({ name }) => name),
    cluster: clusterClient,
    registry,
    clock,
    log,
    reach: () => core.reach(clock.nowMs()),
    onStatus({ substitute, deliverers, featureLevel }) {
      deliveries.post({ kind: "versions", isMixed: featureLevel < HANDOVER_LEVEL });
      if (isDeepStrictEqual(roles, { substitute, deliverers })) return;
      roles = { substitute, deliverers };
      watch.onElection();
    },
  });
  const watch = watchActive({
    outbox,
    node,
    substitute: () => roles.substitute,
    deliverers: () => roles.deliverers,
    log,
    clock,
    onChange,
  });
  intake.push(
    () => direct.stop(),
    () => watch.close(),
    // Let a pending activation finish, or it would open streams after `pause` has closed them
    async () => {
      await Promise.allSettled([activation]);
    },
    () => active.pause(),
  );
  const reconciler = reconcileJetStream({
    bus,
    cluster: () => present,
    isActive: () => core.delivers(JETSTREAM_SINK),
    log,
  });
  intake.push(() => reconciler.close());
  const status = (): NotifierStatusResponseProto => statusOf(core, registry.all(), deliveries);
  const rpc = await serve(config, status, log);
  closers.push(() => rpc.close(CLOSE_DEADLINE_MS));
  const useNetwork: UseNetwork = (changed) => {
    bus.useServers(changed.nats.servers);
    present = changed;
  };
  return { deliveries, useNetwork };
}

/** The built-in JetStream recipient, which archives every event regardless of the configuration. */
function everyEvent(sink: EventSink): Recipient {
  const route = { name: JETSTREAM_SINK, match: ["*"], severityMin: "info", isCopy: true } as const;
  return { kind: "jetstream", route, sink };
}

function statusOf(
  core: ReturnType<typeof createDeliveryCore>,
  recipients: readonly Recipient[],
  deliveries: DeliveryHost,
): NotifierStatusResponseProto {
  const known = new Map(core.status().map((status) => [status.name, status]));
  const states = recipients.map((recipient) => {
    const { name } = recipient.route;
    return {
      recipient,
      status: known.get(name) ?? null,
      deliveredAtMs: deliveries.deliveredAtMs(name),
    };
  });
  return { active: core.active(), sinks: sinkStatuses(states) };
}

async function serve(
  config: QuorateConfig,
  status: () => NotifierStatusResponseProto,
  log: Logger,
): Promise<RpcServer> {
  await mkdir(config.paths.run, { recursive: true });
  const implementation: NotifierServiceServer = { status: rpcHandler(() => status(), log) };
  return serveRpc({
    addresses: [serviceAddress(config.paths.run, "notifier")],
    services: [{ definition: NotifierServiceService, implementation }],
    log,
  });
}
