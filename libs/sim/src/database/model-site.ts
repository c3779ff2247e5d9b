/**
 * Runs the real plan and steps of `quorate database create` on model machines. An application
 * commits to an adopted server whenever that runs. The site fails with a `Violation` as soon as
 * existing data is lost, or the cluster gets a database that could lose a commit.
 */
import type { NodeName } from "@quorate/core";
import {
  type Call,
  type Database,
  type Host,
  type Job,
  type SourceSurvey,
  debianServer,
  markerOfCopy,
  parseRecord,
  performCall,
  planCreate,
  runStep,
} from "@quorate/database";
import type { Work } from "@quorate/replica";
import { Violation } from "../checks/violation.ts";
import { DEFAULT_CLUSTER, DEFAULT_SERVER, ModelMachine } from "./model-machine.ts";

export type Origin = "new" | "adopted";
type CreateJob = Extract<Job, { verb: "create" }>;
type Facts = Readonly<Record<string, string>>;

export interface ModelStep {
  readonly node: NodeName;
  readonly action: string;
  readonly facts: Facts;
  /** Called before each call. If it returns true, the step ends there, as by a power cut. */
  readonly isCut?: (call: string) => boolean;
  /** Called before each call, which fails if this throws. */
  readonly disturb?: (call: Call) => void;
}

export type ModelOutcome =
  | { readonly outcome: "ok"; readonly text: string; readonly facts: Facts }
  | { readonly outcome: "failed" | "cut"; readonly text: string };

const COMMITS_BEFORE = 100;
/** The source keeps the WAL of this many commits. */
const WAL_KEPT = 5_000;
const NEW_SYSTEM = "7000";

export class ModelSite {
  readonly machines: ReadonlyMap<NodeName, ModelMachine>;
  readonly work: Work;
  readonly job: CreateJob;
  readonly shared: Map<string, string> = new Map();
  /** True once the resources exist. */
  isHandedOver = false;
  #record = "";
  #acknowledged = 0;
  #nowMs = 0;
  readonly #systems: ReadonlyMap<NodeName, string>;

  /** The first node is the source. */
  constructor(nodes: readonly NodeName[], origin: Origin, id: string = "model") {
    this.#systems = new Map(nodes.map((node, at) => [node, String(at + 1)]));
    this.machines = new Map(
      [...this.#systems].map(([node, system], at) => {
        const commits = origin === "adopted" && at === 0 ? COMMITS_BEFORE : 0;
        return [node, new ModelMachine(node, { system, commits })];
      }),
    );
    this.work = planOf([...this.machines.values()], { origin, id });
    this.job = JSON.parse(this.work.job) as CreateJob;
  }

  get source(): ModelMachine {
    return this.machines.get(this.job.source)!;
  }

  perform({ node, action, facts, isCut = () => false, disturb }: ModelStep): ModelOutcome {
    const machine = this.machines.get(node)!;
    const ports = this.#portsOf(machine);
    const task = runStep(action, { job: this.job, node, facts });
    try {
      let next = task.next();
      while (next.done !== true) {
        const call = next.value;
        this.commit(1);
        if (isCut(call.name)) {
          const [{ directory } = {}] = call.args as { directory?: string }[];
          if (directory !== undefined) machine.files.write(`${directory}/unfinished`, "");
          return { outcome: "cut", text: call.name };
        }
        const answer = attempt(() => {
          disturb?.(call);
          return performCall<Host>(ports, call);
        });
        this.#checkData(machine);
        next = "error" in answer ? task.throw(answer.error) : task.next(answer.value);
      }
      return { outcome: "ok", text: next.value.text ?? "", facts: next.value.facts ?? {} };
    } catch (error) {
      if (error instanceof Violation) throw error;
      return { outcome: "failed", text: (error as Error).message };
    }
  }

  /** The application commits, if the adopted server runs. */
  commit(count: number): void {
    const { source, job } = this;
    const { dataDirectory } = job.server;
    if (job.origin.kind !== "adopted" || !source.running.has(dataDirectory)) return;
    this.#acknowledged = source.data(dataDirectory)!.position + count;
    source.setData(dataDirectory, { position: this.#acknowledged });
  }

  #checkData(machine: ModelMachine): void {
    if (!machine.systems.includes(this.#systems.get(machine.name)!))
      throw new Violation(`the data that ${machine.name} had before the run is gone`);
    const { dataDirectory } = this.job.server;
    if (machine === this.source) return;
    const isCopy = machine.data(dataDirectory)?.system === this.source.data(dataDirectory)?.system;
    if (isCopy && machine.running.has(dataDirectory) && !machine.isStandby(dataDirectory))
      throw new Violation(`the copy on ${machine.name} runs as a second primary`);
  }

  #checkHandOver(): void {
    const { server, source } = this.job;
    const { primary, floor, system } = parseRecord(this.#record);
    if (primary !== source || !(Number(floor) >= this.#acknowledged))
      throw new Violation(`the record "${this.#record}" lacks commit ${this.#acknowledged}`);
    for (const machine of this.machines.values()) {
      const read = (name: string): string =>
        machine.files.read(`${server.configDirectory}/${name}`) ?? "";
      const faults = {
        "runs a server": machine.running.size > 0,
        "has no copy": machine.data(server.dataDirectory)?.system !== system,
        "starts its server at boot": read("start.conf") !== "disabled\n",
        "lets commits wait for no standby":
          this.job.isSynchronous && !read("conf.d/quorate.conf").includes("ANY "),
        "cannot log in": read("replication.pgpass") === "",
      };
      const fault = Object.entries(faults).find(([, isThere]) => isThere)?.[0];
      if (fault !== undefined) throw new Violation(`at the hand-over, ${machine.name} ${fault}`);
    }
  }

  #portsOf(machine: ModelMachine): Host {
    const { job, source } = this;
    const { dataDirectory, configDirectory } = job.server;
    const unused = (): never => {
      throw new Violation("`database create` has made a call that the model lacks");
    };
    const running = (one: ModelMachine): NonNullable<ReturnType<ModelMachine["data"]>> => {
      if (!one.running.has(dataDirectory)) throw new Error(`no server runs on ${one.name}`);
      return one.data(dataDirectory)!;
    };
    const login = (): ReturnType<typeof running> => {
      if (!running(source).hasReplicationRole) throw new Error("the login is refused");
      return running(source);
    };
    const setRole = (hasReplicationRole: boolean): void =>
      machine.setData(dataDirectory, { ...running(machine), hasReplicationRole });
    return {
      ...machine.files,
      readControl(directory) {
        const data = machine.data(directory);
        const format = { checkpointTimeline: 1, logsHints: true, segmentBytes: 1n };
        return data && { ...data, ...format, checkpoint: BigInt(data.position) };
      },
      createCluster({ directory }) {
        if (machine.files.read(`${configDirectory}/pg_hba.conf`) !== null)
          throw new Error("cluster configuration already exists");
        machine.writeConfiguration(configDirectory, directory);
        machine.setData(directory, { system: NEW_SYSTEM, position: 0, isShutDown: true });
      },
      baseBackup({ directory }) {
        if (machine.files.list(directory)?.length !== 0) throw new Error("it is not empty");
        machine.setData(directory, login());
        const stamp = source.files.read(`${dataDirectory}/quorate.run`);
        if (stamp !== null) machine.files.write(`${directory}/quorate.run`, stamp);
        return 1_000;
      },
      configured(name) {
        const directory = `${configDirectory}/conf.d`;
        const files = machine.files.list(directory)!.toSorted();
        const text = files.map((file) => machine.files.read(`${directory}/${file}`)).join("");
        return [...text.matchAll(new RegExp(`^${name} = '(.*)'$`, "gm"))].at(-1)?.[1] ?? "";
      },
      isRunning: () => machine.running.has(dataDirectory),
      start() {
        if (machine.running.size > 0) throw new Error("the port is in use");
        machine.start(dataDirectory);
      },
      stop: () => machine.stop(dataDirectory),
      reload: () => void running(machine),
      checkpoint: () => void running(machine),
      readState() {
        const isInRecovery = machine.isStandby(dataDirectory);
        const end = source.running.has(dataDirectory) ? running(source).position : Infinity;
        const isStreaming = isInRecovery && end - running(machine).position <= WAL_KEPT;
        if (isStreaming) machine.setData(dataDirectory, { position: end });
        return { isInRecovery, isStreaming, position: BigInt(running(machine).position) };
      },
      positionAt: () => BigInt(login().position),
      commitAt: () => {},
      grantReplication: () => setRole(true),
      dropReplication: () => setRole(false),
      createApplication: () => void running(machine),
      storePassword: (path) => machine.files.write(path, "password"),
      findCluster: (name) => machine.cluster(name),
      controlCluster(name, action) {
        const cluster = machine.cluster(name)!;
        if (action === "start" && cluster.startMode === "disabled")
          throw new Error("it is disabled");
        machine[action](cluster.dataDirectory);
      },
      readDefinition: () => ({
        database: this.isHandedOver
          ? ({ name: job.name, server: job.server } as unknown as Database)
          : null,
        record: parseRecord(this.#record),
      }),
      readCopies: () =>
        job.nodes.map((node) => {
          const role = node === job.source ? "primary" : "standby";
          return { node, role, isPromotable: true, startFailure: null };
        }),
      findFaults: () => [],
      change: (changes, mode) => {
        for (const { kind, settings } of mode === "store" ? changes : []) {
          if (kind === "property") this.#record = Object.values(settings as Facts)[0]!;
          if (kind === "create") this.#checkHandOver();
          this.isHandedOver ||= kind === "create";
        }
      },
      share: (files) => {
        for (const { path, text = machine.files.read(path)! } of files) {
          this.shared.set(path, text);
          for (const { files: own } of this.machines.values())
            if (own.read(markerOfCopy(job.server)) !== null) own.write(path, text);
        }
      },
      forgetShared: () => this.shared.clear(),
      nowMs: () => this.#nowMs,
      sleep: (ms) => void (this.#nowMs += ms),
      progress: () => {},
      recopy: unused,
      forgetRecoveryTargets: unused,
      cleanUp: unused,
      readShared: unused,
      fetchShared: unused,
    };
  }
}

function attempt(call: () => unknown): { value: unknown } | { error: unknown } {
  try {
    return { value: call() };
  } catch (error) {
    if (error instanceof Violation) throw error;
    return { error };
  }
}

function planOf(
  machines: readonly ModelMachine[],
  { origin, id }: { origin: Origin; id: string },
): Work {
  const [source] = machines as [ModelMachine];
  const server = origin === "new" ? debianServer("15/shop", 5432) : DEFAULT_SERVER;
  const settings = {
    hba_file: `${server.configDirectory}/pg_hba.conf`,
    listen_addresses: "*",
    max_wal_senders: "20",
    unix_socket_directories: server.socketDirectory,
  };
  const survey: SourceSurvey = {
    system: source.data(DEFAULT_SERVER.dataDirectory)!.system,
    isInRecovery: false,
    bytes: 1_000,
    hasUnloggedRows: false,
    settings: Object.fromEntries(
      Object.entries(settings).map(([name, value]) => [name, { value, file: "" }]),
    ),
    locales: [],
    namedFiles: [],
    foreignFiles: [],
  };
  const plan = planCreate({
    id,
    name: "shop",
    server,
    address: "192.0.2.100",
    prefix: 24,
    readAddress: null,
    isSynchronous: machines.length > 2,
    rewinds: true,
    source: source.name,
    origin:
      origin === "new"
        ? { kind: "new", locale: "C", verifier: "" }
        : { kind: "adopted", cluster: source.cluster(DEFAULT_CLUSTER)!, survey, complaint: null },
    nodes: machines.map((machine, at) => ({
      node: machine.name,
      machine: {
        architecture: "x86_64",
        installations: [{ version: "15", libraries: [], collation: "glibc 2.36" }],
        clusters: [machine.cluster(DEFAULT_CLUSTER)!],
        locales: [],
        listeningPorts: [server.port],
        networks: [{ address: `192.0.2.${at + 1}`, prefix: 24 }],
        answering: [],
      },
      place: {
        data: machine.files.list(server.dataDirectory),
        system: null,
        config: machine.files.list(server.configDirectory),
        includesConfD: true,
        hasUnfinishedCopy: false,
        layoutFault: null,
        freeBytes: 2 ** 30,
        disk: "/",
        recordedDisk: null,
        missingFiles: [],
      },
    })),
  });
  if (plan.kind === "refused") throw new Violation(plan.reasons.join("; "));
  return plan.work;
}
