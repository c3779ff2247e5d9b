/**
 * Generates nats-server.conf: one server per node, routes in a full mesh, JetStream on, and one
 * user per service (decision "Bus").
 */
import { ANY_NAME, SUBJECT_WILDCARD, busSubjects, eventStreamName } from "@quorate/core";
import { topLevelKeys } from "./nats-custom-settings.ts";

/** Paths of the PEM files for the CA, the certificate and its private key. */
export interface NatsTls {
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
}

export type NatsRole =
  | "membership"
  | "policy-engine"
  | "executor"
  | "fencing-gateway"
  | "notifier"
  | "node"
  | "observer"
  | "jetstream";

export interface NatsUser {
  readonly name: string;
  readonly password: string;
  /**
   * The role that decides the user's permissions. "node" has the permissions of all services
   * combined. "observer" is for external clients that read events. "jetstream" removes departed
   * servers from JetStream, and exists only if `observersApart` is set.
   */
  readonly role: NatsRole;
  /**
   * The user receives replies under `_INBOX.<inbox>`. A service that has `inbox` set is always
   * permitted to reply to the policy-engines. Without `inbox`, nats-server permits one reply per
   * request, and forgets the pending permissions when it reloads its configuration.
   */
  readonly inbox?: string;
}

export interface NatsServerOptions {
  /** Unique name of this server. */
  readonly name: string;
  /** The Quorate cluster's name, also used for the NATS cluster and in subjects. */
  readonly cluster: string;
  /** "host:port" for clients. */
  readonly listen: string;
  /** The "host:port" on which other servers connect, or null for a standalone server. */
  readonly clusterListen: string | null;
  /**
   * The "host:port" advertised to other servers, needed if `clusterListen` is a wildcard address.
   */
  readonly clusterAdvertise?: string;
  /**
   * The `clusterListen` address of every server, including this one. A server with an empty store
   * takes the number of routes as the size of JetStream's Raft group. With one route too few, half
   * of the servers could elect a second leader, which knows no streams.
   */
  readonly routes: readonly string[];
  readonly storeDir: string;
  /**
   * The users that may connect. If omitted, clients are not authenticated, which is safe only on
   * loopback.
   */
  readonly users?: readonly NatsUser[];
  /**
   * Puts observers in a separate NATS account. Otherwise an observer could have JetStream send a
   * reply to any subject, because NATS does not check permissions on reply subjects. Must be the
   * same on all servers of a mesh.
   */
  readonly observersApart?: boolean;
  /** Credentials for routes, shared by all servers of the mesh. */
  readonly routeUser?: { readonly user: string; readonly password: string };
  readonly tls?: NatsTls;
  /**
   * Whether clients must present a certificate when `tls` is set. Defaults to true. Other servers
   * must always present a certificate.
   */
  readonly clientCertificates?: boolean;
  /** Whether to enable JetStream. Defaults to true. */
  readonly jetStream?: boolean;
}

interface Permissions {
  readonly publish: readonly string[];
  readonly subscribe: readonly string[];
  /** True if the role may reply to requests. */
  readonly answers: boolean;
}

/** The only service that sends requests to others. */
const REQUESTING_ROLE: NatsRole = "policy-engine";
/** The JetStream stream operations that the notifier uses. */
const NOTIFIER_STREAM_CALLS = ["INFO", "CREATE", "UPDATE", "DELETE", "MSG.GET"];
/** The JetStream stream operations that observers use to fetch past events one by one. */
const OBSERVER_STREAM_CALLS = ["INFO", "MSG.GET"];
/** Subjects for listing JetStream's servers and for removing a server permanently. */
const SERVERS_API = [
  "$SYS.REQ.SERVER.PING.JSZ",
  "$JS.API.SERVER.REMOVE",
  "$JS.API.META.LEADER.STEPDOWN",
];
/**
 * The JetStream API prefix that observers pass to their client library. The default prefix,
 * `$JS.API`, would address the observers' own NATS account, which does not hold the event stream.
 */
const OBSERVERS_API = "EVENTS.API";

/** Returns the JetStream API subjects for the given operations on the cluster's event stream. */
function streamApi(cluster: string, calls: readonly string[], prefix = "$JS.API"): string[] {
  return calls.map((call) => `${prefix}.STREAM.${call}.${eventStreamName(cluster)}`);
}

/** TLS handshake timeout. A handshake can take seconds on a busy machine. */
const TLS_SECONDS = 5;

/**
 * One route for each peer. By default nats-server 2.10 opens four, and pings each. Peers with that
 * default accept a single route, whereas any other pool size must be equal on both sides.
 *
 * Version 2.9 has one route anyway. It rejects an unknown key unless the key is used as a variable.
 * With such a use, the file stays valid whichever server is installed later.
 */
const SINGLE_ROUTE = [
  `pool_size: -1`,
  `connect_retries: $pool_size # lets nats-server 2.9 ignore pool_size; replaced below`,
];

/**
 * Detects a dead route within seconds, even if it is idle. Versions before 2.10.10 must ignore the
 * key, as they do `pool_size`; bin/quorate-bus-server then applies it to all connections. Clients
 * and routes share `ping_max`, because 2.10 ignores a route's own during the handshake.
 */
const ROUTE_PINGS = [
  `  ping_interval: "1s"`,
  `  name: $ping_interval # lets nats-server 2.9 ignore ping_interval; replaced below`,
].join("\n");

/** Appends an administrator's settings. Their `ping_interval` applies to routes too. */
export function withExtraSettings(config: string, extra: string): string {
  const setsPings = topLevelKeys(extra).includes("ping_interval");
  return `${setsPings ? config.replace(`${ROUTE_PINGS}\n`, "") : config}${extra}`;
}

type OneRole = Exclude<NatsRole, "node">;

function permissions(cluster: string): Readonly<Record<OneRole, Permissions>> {
  const { beat, ...to } = busSubjects(cluster);
  const raft = to.raft(SUBJECT_WILDCARD);
  const executor = to.executor(SUBJECT_WILDCARD);
  const policy = to.policy(SUBJECT_WILDCARD);
  const fencing = to.fencing(SUBJECT_WILDCARD);
  const events = to.events(SUBJECT_WILDCARD);
  return {
    membership: { publish: [beat], subscribe: [beat], answers: false },
    "policy-engine": {
      publish: [raft, beat, executor, fencing],
      subscribe: [raft, policy],
      answers: true,
    },
    executor: { publish: [policy, to.clients(ANY_NAME)], subscribe: [executor], answers: true },
    "fencing-gateway": { publish: [], subscribe: [fencing], answers: true },
    notifier: {
      publish: [events, ...streamApi(cluster, NOTIFIER_STREAM_CALLS)],
      subscribe: [],
      answers: false,
    },
    observer: { publish: [], subscribe: [events], answers: false },
    jetstream: { publish: SERVERS_API, subscribe: [], answers: false },
  };
}

/** Returns the text of nats-server.conf. It contains passwords, so write it with mode 0600. */
export function natsServerConfig(options: NatsServerOptions): string {
  const lines = [
    `server_name: ${quote(options.name)}`,
    `listen: ${quote(options.listen)}`,
    // A subscriber may be busy for two minutes. Routes have `ROUTE_PINGS`
    `ping_interval: "60s"`,
    `ping_max: 2`,
    `write_deadline: "2s"`,
    `max_payload: 1MB`,
    `max_pending: 64MB`,
    ...tlsBlock(options.tls, options.clientCertificates),
    ...clusterBlock(options),
    ...(options.observersApart === true ? accountsBlock(options) : usersBlock(options)),
  ];
  if (options.jetStream !== false)
    lines.push(
      `jetstream {`,
      `  store_dir: ${quote(options.storeDir)}`,
      `  max_memory_store: 64MB`,
      `  max_file_store: 1GB`,
      // Heartbeats queue behind the data for a replica that catches up: by default 64 MB.
      ...(options.clusterListen === null ? [] : [`  max_outstanding_catchup: 1MB`]),
      `}`,
    );
  return `${lines.join("\n")}\n`;
}

function clusterBlock(options: NatsServerOptions): string[] {
  if (options.clusterListen === null) return [];
  const { routeUser, clusterAdvertise: advertise } = options;
  const login =
    routeUser === undefined
      ? ""
      : `${encodeURIComponent(routeUser.user)}:${encodeURIComponent(routeUser.password)}@`;
  const routes = options.routes.map((route) => `    ${quote(`nats-route://${login}${route}`)}`);
  return [
    `cluster {`,
    ROUTE_PINGS,
    `  name: ${quote(options.cluster)}`,
    `  listen: ${quote(options.clusterListen)}`,
    ...(advertise === undefined ? [] : [`  advertise: ${quote(advertise)}`]),
    ...(routeUser === undefined
      ? []
      : [
          `  authorization { user: ${quote(routeUser.user)}, password: ${quote(routeUser.password)}, timeout: 2 }`,
        ]),
    ...tlsBlock(options.tls).map((line) => `  ${line}`),
    ...SINGLE_ROUTE.map((line) => `  ${line}`),
    `  connect_retries: 1000000`,
    `  routes: [`,
    ...routes,
    `  ]`,
    `}`,
  ];
}

function tlsBlock(tls: NatsTls | undefined, verify = true): string[] {
  if (tls === undefined) return [];
  const { caFile, certFile, keyFile } = tls;
  const files = `ca_file: ${quote(caFile)}, cert_file: ${quote(certFile)}, key_file: ${quote(keyFile)}`;
  return [`tls { ${files}, verify: ${verify}, timeout: ${TLS_SECONDS} }`];
}

function usersBlock(options: NatsServerOptions): string[] {
  if (options.users === undefined) return [];
  return [
    `authorization {`,
    `  timeout: 2`,
    `  users: [`,
    ...options.users.map((user) => `    ${userEntry(options.cluster, user)}`),
    `  ]`,
    `}`,
  ];
}

function accountsBlock({ cluster, users = [] }: NatsServerOptions): string[] {
  const events = busSubjects(cluster).events(SUBJECT_WILDCARD);
  const calls = streamApi(cluster, OBSERVER_STREAM_CALLS);
  const ownCalls = streamApi(cluster, OBSERVER_STREAM_CALLS, OBSERVERS_API);
  const having = (role: NatsRole): readonly NatsUser[] =>
    users.filter((user) => user.role === role);
  const apart = [...having("observer"), ...having("jetstream")];
  const exported = (kind: string, subject: string): string =>
    `      { ${kind}: ${quote(subject)}, accounts: [OBSERVERS] }`;
  const imported = (kind: string, subject: string, own = subject): string =>
    `      { ${kind}: { account: CLUSTER, subject: ${quote(subject)} }, to: ${quote(own)} }`;
  const entries = (some: readonly NatsUser[]): string[] =>
    some.map((user) => `      ${userEntry(cluster, user, ownCalls)}`);
  return [
    `accounts {`,
    `  CLUSTER {`,
    `    jetstream: enabled`,
    `    exports: [`,
    exported("stream", events),
    ...calls.map((call) => exported("service", call)),
    `    ]`,
    `    users: [`,
    ...entries(users.filter((user) => !apart.includes(user))),
    `    ]`,
    `  }`,
    `  OBSERVERS {`,
    `    imports: [`,
    imported("stream", events),
    ...calls.map((call, at) => imported("service", call, ownCalls[at])),
    `    ]`,
    `    users: [`,
    ...entries(having("observer")),
    `    ]`,
    `  }`,
    `  $SYS {`,
    `    users: [`,
    ...entries(having("jetstream")),
    `    ]`,
    `  }`,
    `}`,
  ];
}

/** Formats one user's entry. `calls` lists the only subjects that an observer may publish to. */
function userEntry(cluster: string, user: NatsUser, calls: readonly string[] = []): string {
  const { publish, subscribe, answers } = permissionsOf(user.role, cluster);
  const inbox = `_INBOX.${user.inbox ?? user.name}.>`;
  const list = (subjects: readonly string[]): string => [...subjects, inbox].map(quote).join(", ");
  const isFree = answers && user.inbox === undefined;
  const asked = answers && !isFree ? [`_INBOX.${REQUESTING_ROLE}.>`] : [];
  const asks = calls.length === 0 ? `deny: ">"` : `allow: [${calls.map(quote).join(", ")}]`;
  const allowPublish = user.role === "observer" ? asks : `allow: [${list([...publish, ...asked])}]`;
  const responses = isFree ? `, allow_responses: { max: 1, expires: "5m" }` : "";
  const allowed = `publish: { ${allowPublish} }, subscribe: { allow: [${list(subscribe)}] }`;
  const login = `user: ${quote(user.name)}, password: ${quote(user.password)}`;
  return `{ ${login}, permissions: { ${allowed}${responses} } }`;
}

function permissionsOf(role: NatsRole, cluster: string): Permissions {
  const { observer, jetstream, ...services } = permissions(cluster);
  if (role === "observer") return observer;
  if (role === "jetstream") return jetstream;
  if (role !== "node") return services[role];
  const all = Object.values(services);
  return {
    publish: [...new Set(all.flatMap(({ publish }) => publish))],
    subscribe: [...new Set(all.flatMap(({ subscribe }) => subscribe))],
    answers: true,
  };
}

function quote(text: string): string {
  return JSON.stringify(text);
}
