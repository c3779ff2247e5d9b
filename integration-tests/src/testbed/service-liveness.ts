/** Hangs and kills the services of node2, and checks what node1 learns from its heartbeats. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { busSubjects } from "@quorate/core";
import type { MembershipReport, PeerReport } from "@quorate/membership";
import {
  type Bus,
  SEAL_BYTES,
  createLocalRpcClient,
  followStream,
  serviceAddress,
} from "@quorate/runtime";
import {
  MembershipServiceClient,
  type WatchResponseProto,
  decodeHeartbeat,
  membershipReportFromProto,
} from "@quorate/wire";
import { connectAsService } from "./connect-as-service.ts";
import { restartService } from "./rolling-upgrade.ts";
import { STEP_TIMEOUT_MS, type TestCluster, measured } from "./test-cluster.ts";

export const SIGNALLING = ["membership", "policy-engine", "executor"] as const;
type Service = (typeof SIGNALLING)[number];

/** Cluster properties for a busy machine, which may restart a service slowly. */
export const TOLERANT = { "pause-tolerance": "30s" };

/** Three times the interval between a service's signals. */
const SILENT_MS = 1_500;

export class ServiceLiveness {
  /** The run directory of node2. */
  readonly run: string;
  readonly close: () => Promise<void>;
  readonly #cluster: TestCluster;
  #reports: { readonly report: MembershipReport; readonly atMs: number }[] = [];
  /** When the first proxy heartbeat since the fault arrived. */
  #proxiedAtMs: number | null = null;

  static async observe(cluster: TestCluster): Promise<ServiceLiveness> {
    return new ServiceLiveness(cluster, await connectAsService(cluster, "membership"));
  }

  constructor(cluster: TestCluster, bus: Bus) {
    bus.subscribe(busSubjects(cluster.layout.cluster).beat, (packet) => {
      const { from, state } = decodeHeartbeat(packet.subarray(SEAL_BYTES));
      if (from === "node2" && state === "daemon-down") this.#proxiedAtMs ??= performance.now();
    });
    const runOf = (node: string): string => join(cluster.machine(node).place.dir, "run");
    const address = serviceAddress(runOf("node1"), "membership");
    const client = createLocalRpcClient(MembershipServiceClient, address);
    const stream = followStream<WatchResponseProto>({
      open: () => client.watch({ signIntervalMs: 0, part: 0 }),
      onMessage: ({ report }) =>
        this.#reports.push({ report: membershipReportFromProto(report), atMs: performance.now() }),
      onState: () => {},
      retryMs: 100,
    });
    this.#cluster = cluster;
    this.run = runOf("node2");
    this.close = () => {
      stream.close();
      client.close();
      return bus.close();
    };
  }

  /** Waits for three reports of idle mode in a row, which any missing signal would prevent. */
  async rests(): Promise<void> {
    this.#reports = [];
    const isResting = async (): Promise<boolean> =>
      this.#reports.slice(-3).filter(({ report }) => report.isIdle === true).length === 3;
    await this.#cluster.until("idle mode", isResting, STEP_TIMEOUT_MS);
  }

  /** Returns the services whose files change. */
  async writers(): Promise<readonly Service[]> {
    const read = (service: Service): string => readFileSync(this.fileOf(service), "hex");
    const before = SIGNALLING.map(read);
    await sleep(SILENT_MS);
    return SIGNALLING.filter((service, at) => read(service) !== before[at]);
  }

  fileOf(service: Service): string {
    return join(this.run, `${service}.alive`);
  }

  /** Stops the service in idle mode, until node1 sees that it hangs. */
  async hang(service: Service): Promise<void> {
    const machine = this.#cluster.machine("node2");
    await this.rests();
    machine.signalProgram(service, "SIGSTOP");
    try {
      await this.#see("hung", service);
    } finally {
      machine.signalProgram(service, "SIGCONT");
    }
  }

  /** Kills the service in idle mode, and restarts it when node1 sees that it is down. */
  async kill(service: Service): Promise<void> {
    await this.rests();
    await Promise.all([
      this.#see("killed", service),
      this.#cluster.machine("node2").killProgram(service),
    ]);
    await restartService(this.#cluster, "node2", service);
  }

  /** Returns the messages of all events about a lost or fenced node. */
  losses(): readonly string[] {
    const events = this.#cluster.events.find({});
    const isLoss = (type: string): boolean => ["node.lost", "fencing.started"].includes(type);
    return events.filter(({ type }) => isLoss(type)).map(({ message }) => message);
  }

  async #see(fault: "hung" | "killed", service: Service): Promise<void> {
    const startedMs = performance.now();
    this.#reports = [];
    this.#proxiedAtMs = null;
    const shows = ({ peers }: MembershipReport): boolean => {
      const silentMs = ageMs(
        peers.find(({ node }) => node === "node2")!,
        service,
      );
      return fault === "killed" ? silentMs === null : (silentMs ?? 0) >= SILENT_MS;
    };
    const what = `a peer sees a ${fault} ${service}`;
    const atMs = await this.#cluster.until(what, async () => {
      if (service === "membership") return this.#proxiedAtMs;
      return this.#reports.find(({ report }) => shows(report))?.atMs ?? null;
    });
    measured(`until ${what}`, atMs - startedMs);
  }
}

function ageMs({ progress }: PeerReport, service: Service): number | null | undefined {
  return service === "executor" ? progress?.executorAgeMs : progress?.policyEngineAgeMs;
}
