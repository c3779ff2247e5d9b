/** The periodic tasks that run beside the policy loop and write to the log as its clients. */
import type { Finding } from "@quorate/health";
import type { Housekeeping } from "../io/housekeeping.ts";
import type { NetworkPorts } from "../io/network-ports.ts";
import { AccessWatch } from "./access-watch.ts";
import { AgentReader } from "./agent-reader.ts";
import { type AlarmPorts, AlarmWatch } from "./alarm-watch.ts";
import { AttachmentWatch } from "./attachment-watch.ts";
import { AttributeWriter } from "./attribute-writer.ts";
import { type CrashReportPorts, CrashReportSender } from "./crash-report-sender.ts";
import { DatabaseSteps, type HelperPorts } from "./database-steps.ts";
import { DeliveryHandover } from "./delivery-handover.ts";
import { type DeviceCheckPorts, DeviceChecker } from "./device-checker.ts";
import { ExecutorRestartWatch } from "./executor-restart-watch.ts";
import { type FilePorts, FileSync } from "./file-sync.ts";
import { GuestRecordSweep } from "./guest-record-sweep.ts";
import { type HostKeyPorts, HostKeySync } from "./host-key-sync.ts";
import { type LinkPorts, LinkWatch } from "./link-watch.ts";
import { MoveLeaseWatch } from "./move-lease-watch.ts";
import { NearMissReporter } from "./near-miss-reporter.ts";
import { type NetworkFilePorts, NetworkSync } from "./sync-cluster-address-file.ts";
import { Patrol, type PatrolPorts } from "./patrol.ts";
import { ProblemReporter } from "./problem-reporter.ts";
import { PropertyWriter, type ReadOwnProperties } from "./property-writer.ts";
import { type EvaluateReadiness, ReadinessWatch } from "./readiness-watch.ts";
import { RecipientCoverage } from "./recipient-coverage.ts";
import { ReplicationWatch } from "./replication-watch.ts";
import type { CheckReplication } from "./replication-check.ts";
import { type PerformTask, NodeTasks } from "./node-tasks.ts";
import { RollingDriver, type RollingPorts } from "./rolling-driver.ts";
import { SecretCopies, type SecretCopyPorts } from "./secret-copies.ts";
import { type FindSharedNodes, SharedNodeWatch } from "./shared-node-watch.ts";
import type { TaskContext } from "./task-context.ts";
import { type ProbeDisk, WriteProbe } from "./write-probe.ts";

export interface BackgroundPorts {
  readonly housekeeping: Housekeeping;
  /** Returns this node's current findings, such as a full disk. */
  readonly findOwnProblems: () => Iterable<Finding>;
  readonly alarms: AlarmPorts;
  readonly probeDisk: ProbeDisk;
  readonly deviceChecks: DeviceCheckPorts;
  readonly patrol: PatrolPorts;
  readonly files: FilePorts;
  readonly networkFile: NetworkFilePorts;
  readonly secrets: SecretCopyPorts;
  /** If absent, only heartbeats test the links. */
  readonly links?: LinkPorts;
  /** If absent, this node's attachment to the networks of its clients is unknown. */
  readonly networks?: NetworkPorts;
  /** If absent, this node shares no SSH host keys. */
  readonly hostKeys?: HostKeyPorts;
  /** If absent, this node sends no crash reports. */
  readonly crashReports?: CrashReportPorts;
  /** If absent, the readiness is never evaluated. */
  readonly evaluateReadiness?: EvaluateReadiness;
  /** If absent, servers that share a node are never reported. */
  readonly findSharedNodes?: FindSharedNodes;
  /** If absent, unset properties stay unset. */
  readonly ownProperties?: ReadOwnProperties;
  readonly checkReplication: CheckReplication;
  readonly rolling: RollingPorts & { readonly perform: PerformTask; readonly helper: HelperPorts };
}

const TICK_MS = 1_000;

export class BackgroundTasks {
  readonly alarms: AlarmWatch;
  readonly attachment: AttachmentWatch;
  readonly attributes: AttributeWriter;
  readonly files: FileSync;
  readonly handover: DeliveryHandover;
  readonly problems: ProblemReporter;
  readonly readiness: ReadinessWatch;
  readonly recipients: RecipientCoverage;
  readonly secrets: SecretCopies;
  /** The stalled disks, for the status. Never record them: see write-probe.ts. */
  readonly stalls: AlarmPorts["stalls"];
  readonly #patrol: Patrol;
  readonly #cancelTimers: readonly (() => void)[];

  constructor(context: TaskContext, ports: BackgroundPorts) {
    const { timers } = context;
    const writeProbe = new WriteProbe(context, ports.probeDisk);
    this.stalls = () => writeProbe.addTo(ports.alarms.stalls());
    this.attributes = new AttributeWriter(context);
    this.attachment = new AttachmentWatch(context, this.attributes, {
      ...(ports.networks ?? { watch: () => {}, announce: () => {} }),
      checkReplication: ports.checkReplication,
    });
    context.engine.setCarrierSource?.(this.attachment);
    this.files = new FileSync(context, this.attributes, ports.files);
    this.handover = new DeliveryHandover(context, this.attributes);
    this.alarms = new AlarmWatch(context, {
      ...ports.alarms,
      stalls: this.stalls,
      deliverers: () => this.handover.deliverers,
    });
    this.readiness = new ReadinessWatch(context, ports.evaluateReadiness ?? (() => {}));
    this.recipients = new RecipientCoverage(context, this.attributes);
    this.secrets = new SecretCopies(context, this.attributes, ports.secrets);
    const executor = new ExecutorRestartWatch(context);
    const crashReports =
      ports.crashReports === undefined
        ? []
        : [new CrashReportSender(context, this.attributes, ports.crashReports)];
    this.#patrol = new Patrol(context, ports.patrol);
    const watches = [this.alarms, this.recipients, executor, this.#patrol, ...crashReports];
    const rolling = new RollingDriver(context, ports.rolling, ports.checkReplication);
    const nodeTasks = new NodeTasks(context, ports.rolling.perform);
    const runs = [rolling, nodeTasks, new DatabaseSteps(context, ports.rolling.helper)];
    const sharing = new SharedNodeWatch(context, ports.findSharedNodes ?? (() => {}));
    this.problems = new ProblemReporter(context, this.attributes, {
      own: () => [
        ...ports.findOwnProblems(),
        ...this.secrets.findings,
        ...this.handover.findings,
        ...this.files.findings,
        ...watches.flatMap(({ findings }) => findings),
      ],
      unready: () => this.readiness.findings,
      coversAllNodes: () => this.readiness.coversAllNodes,
      shared: () => sharing.findings,
      storeless: ports.alarms.storeless,
      progress: ports.alarms.progress,
    });
    const tasks = [
      ...watches,
      this.readiness,
      sharing,
      writeProbe,
      new ReplicationWatch(context, this.attributes, ports.checkReplication),
      this.problems,
      new LinkWatch(context, this.attributes, ports.links),
      new MoveLeaseWatch(context),
      new PropertyWriter(context, ports.ownProperties ?? (() => null)),
      new GuestRecordSweep(context),
      new NearMissReporter(context),
      new DeviceChecker(context, ports.deviceChecks),
      new AccessWatch(context, ports.deviceChecks),
      new AgentReader(context, this.attributes, ports.deviceChecks),
    ];
    const network = new NetworkSync(context, ports.networkFile);
    const hostKeys = ports.hostKeys === undefined ? [] : [new HostKeySync(context, ports.hostKeys)];
    this.#cancelTimers = [
      ports.housekeeping.add(() => this.files.tick()),
      timers.every(TICK_MS, () => {
        for (const task of tasks) task.tick();
      }),
      ports.housekeeping.add(() => this.secrets.tick()),
      ports.housekeeping.add(() => {
        for (const task of [network, ...hostKeys, ...runs, this.attachment]) task.tick();
      }),
    ];
  }

  stop(): void {
    for (const cancel of this.#cancelTimers) cancel();
    this.#patrol.stop();
    this.attachment.stop();
    this.attributes.stop();
  }
}
