/**
 * Configuration text of a nats-server: one per node, routes in a full mesh, JetStream on, one user
 * per service (decision D2).
 */
import { ANY_NAME, SUBJECT_WILDCARD, busSubjects, eventStreamName } from "@quorate/core";

/** PEM files: authority, certificate and its key. */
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
   * "node" may do what all services together may; "observer" is for outsiders, who read events;
   * "jetstream" tells JetStream which servers are gone for good, and exists with `observersApart`
   * only.
   */
  readonly role: NatsRole;
  /**
   * Answers arrive below `_INBOX.<inbox>`. With it a service may always answer the policy-engines;
   * by default it may answer whoever asked, which a server forgets when it reads its configuration
   * again.
   */
  readonly inbox?: string;
}

export interface NatsServerOptions {
  /** Unique name of this server. */
  readonly name: string;
  /** The Quorate cluster; it names the NATS cluster and the subjects. */
  readonly cluster: string;
  /** "host:port" for clients. */
  readonly listen: string;
  /** "host:port" for routes; null runs a single server. */
  readonly clusterListen: string | null;
  /** "host:port" that others are told, where `clusterListen` is no address of this node's own. */
  readonly clusterAdvertise?: string;
  /** "host:port" of every server's clusterListen; our own may be among them. */
  readonly routes: readonly string[];
  readonly storeDir: string;
  /** Without users everybody may do everything (loopback only). */
  readonly users?: readonly NatsUser[];
  /**
   * Observers get an account of their own. Else whoever may ask JetStream anything can have the
   * answer sent to any subject: NATS checks no permission for that. All servers of a mesh must
   * agree.
   */
  readonly observersApart?: boolean;
  /** Shared by the servers of the mesh. */
  readonly routeUser?: { readonly user: string; readonly password: string };
  readonly tls?: NatsTls;
  /** With `tls`: clients need a certificate too, as other servers always do. Default true. */
  readonly clientCertificates?: boolean;
  /** Default true. */
  readonly jetStream?: boolean;
}

interface Permissions {
  readonly publish: readonly string[];
  readonly subscribe: readonly string[];
  /** May answer requests. */
  readonly answers: boolean;
}

/** The only service that sends requests to others. */
const ASKING: NatsRole = "policy-engine";
/** What the notifier asks of JetStream. */
const KEEPING = ["INFO", "CREATE", "UPDATE", "DELETE", "MSG.GET"];
/** Reads events that are past, one by one. */
const READING = ["INFO", "MSG.GET"];
/** Which servers JetStream counts for its majority, and that one of them is gone for good. */
const SERVERS_API = ["$SYS.REQ.SERVER.PING.JSZ", "$JS.API.SERVER.REMOVE"];
/**
 * As clients give it to JetStream's own libraries. $JS.API would also be that of the observers'
 * account.
 */
const OBSERVERS_API = "EVENTS.API";

/** Calls of JetStream for the stream of this cluster's events. */
function streamApi(cluster: string, calls: readonly string[], prefix = "$JS.API"): string[] {
  return calls.map((call) => `${prefix}.STREAM.${call}.${eventStreamName(cluster)}`);
}

/** For a handshake, which a busy machine may take seconds for. */
const TLS_SECONDS = 5;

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
    notifier: { publish: [events, ...streamApi(cluster, KEEPING)], subscribe: [], answers: false },
    observer: { publish: [], subscribe: [events], answers: false },
    jetstream: { publish: SERVERS_API, subscribe: [], answers: false },
  };
}

/** The text of the file. Holds passwords: write it with mode 0600. */
export function natsServerConfig(options: NatsServerOptions): string {
  const lines = [
    `server_name: ${quote(options.name)}`,
    `listen: ${quote(options.listen)}`,
    // Notices a dead route in seconds when it is idle. Servers before 2.9.16 hold the ping off
    // while they send on the route.
    `ping_interval: "1s"`,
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
  const routes = options.routes
    .filter((route) => route !== options.clusterListen)
    .map((route) => `    ${quote(`nats-route://${login}${route}`)}`);
  return [
    `cluster {`,
    `  name: ${quote(options.cluster)}`,
    `  listen: ${quote(options.clusterListen)}`,
    ...(advertise === undefined ? [] : [`  advertise: ${quote(advertise)}`]),
    ...(routeUser === undefined
      ? []
      : [
          `  authorization { user: ${quote(routeUser.user)}, password: ${quote(routeUser.password)}, timeout: 2 }`,
        ]),
    ...tlsBlock(options.tls).map((line) => `  ${line}`),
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
  const calls = streamApi(cluster, READING);
  const ownCalls = streamApi(cluster, READING, OBSERVERS_API);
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

/** `calls`: the only subjects on which an observer may publish. */
function userEntry(cluster: string, user: NatsUser, calls: readonly string[] = []): string {
  const { publish, subscribe, answers } = permissionsOf(user.role, cluster);
  const inbox = `_INBOX.${user.inbox ?? user.name}.>`;
  const list = (subjects: readonly string[]): string => [...subjects, inbox].map(quote).join(", ");
  const isFree = answers && user.inbox === undefined;
  const asked = answers && !isFree ? [`_INBOX.${ASKING}.>`] : [];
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
