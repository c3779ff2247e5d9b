/** Startup, step 4: starts the background tasks, and builds the status from their results. */
import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import {
  type CheckedCopies,
  type DiskStall,
  type SecretCopyPorts,
  BackgroundTasks,
  PolicyLoop,
  alarmPorts,
  diskStalls,
  nodeFindings,
} from "@quorate/policy-engine";
import {
  readAgentNotes,
  readConfigProblems,
  readUnitProblems,
  systemTimers,
  witnessesOf,
  runProcess,
  rpcListen,
} from "@quorate/runtime";
import { sharedSecretsDirectory } from "@quorate/runtime/input";
import { detectPlatform, inspectPacemaker } from "@quorate/machine";
import { type OwnProperties, configurationOf, findById } from "@quorate/cib";
import { reasonOf } from "@quorate/core";
import { HOST_KEY_FILES } from "@quorate/fencing-gateway";
import type { MachineFacts } from "@quorate/health";
import type { CheckReadiness } from "../analysis/check-readiness.ts";
import { createDiskWatch } from "../store/disk-watch.ts";
import { probeWrite } from "../store/probe-write.ts";
import { crashReportPorts } from "../netconsole/crash-report-ports.ts";
import { createNetworkWatch } from "../networks/network-watch.ts";
import type { FallbackRoutes } from "../bus/fallback-routes.ts";
import { isOnLink } from "../node/link-test.ts";
import { configNotes } from "../node/config-notices-for-status.ts";
import { ownProperties } from "../node/own-properties.ts";
import { createPauseNotes } from "../node/pause-tolerance-advice.ts";
import { watchPacemaker } from "../node/pacemaker-watch.ts";
import type { FenceTestParts } from "../calls/fence-test-call.ts";
import { changeCopies, readCopies } from "../secrets/secret-directory.ts";
import { createStatusReader } from "../status/status-reader.ts";
import { rollingNotes } from "../status/rolling-notes.ts";
import { timeZoneNotes } from "../status/time-zone-notes.ts";
import { type RollingParts, rollingPorts } from "../rolling/rolling-ports.ts";
import type { StartOptions } from "./start-options.ts";
import type { SharedFiles } from "./start-shared-files.ts";
import type { BusConnection } from "./connect-bus.ts";
import { readNetwork, writeDurable, writeNetwork } from "@quorate/runtime";
import type { HostKeyPorts, NetworkFilePorts, PatrolPorts } from "@quorate/policy-engine";

export interface TaskParts
  extends RollingParts, Pick<BusConnection, "busConfig" | "busState" | "weakKey" | "jetStream"> {
  readonly loop: PolicyLoop;
  readonly patrol: PatrolPorts;
  readonly files: SharedFiles;
  readonly fallbackRoutes: Pick<FallbackRoutes, "unconnected">;
  readonly checkReadiness: CheckReadiness;
  readonly checkCopies: () => Promise<CheckedCopies>;
  readonly askGateway: FenceTestParts["askGateway"];
}

export interface StartedTasks {
  readonly tasks: BackgroundTasks;
  readonly disk: ReturnType<typeof createDiskWatch>;
  readonly status: ReturnType<typeof createStatusReader>;
  /** Receives the watchdog service's report on the SBD devices that it cannot use. */
  readonly onSbdProblem: (problem: string | null) => void;
}

export function startTasks(options: StartOptions, parts: TaskParts): StartedTasks {
  const { config, live, clock, log, shutdown } = options;
  const { loop, busConfig, busState, jetStream, askGateway: ask } = parts;
  const { node } = config;
  const { engine } = loop;
  const disk = createDiskWatch({ path: config.paths.data, node, log });
  shutdown.on("disk monitor", () => disk.close());
  const stalls = (): readonly DiskStall[] => diskStalls(loop.latestReport, loop.diskWaitMs);
  let sbdProblem: string | null = null;
  const onSbdProblem = (problem: string | null): void => void (sbdProblem = problem);
  const pacemaker = watchPacemaker({ inspect: () => inspectPacemaker(), clock, log });
  const { refused: closedAddress } = rpcListen(config);
  const machine = (): MachineFacts => ({
    disk: disk.facts(),
    sbdProblem,
    // A resource that was deleted while unmanaged leaves its note behind
    agentNotes: readAgentNotes(config.paths.run).filter(
      ({ resource }) => findById(configurationOf(engine.replica.cib.root), resource) !== null,
    ),
    bus: busState(),
    busProblems: busConfig?.problems() ?? [],
    weakKey: parts.weakKey(),
    ...jetStream(),
    configErrors: readConfigProblems(config.paths),
    unitProblems: readUnitProblems(config.paths.run),
    pacemaker: pacemaker(),
    closedAddress,
  });
  const networks = createNetworkWatch({ timers: systemTimers(clock), log });
  shutdown.on("network watch", () => networks.close());
  const platform = detectPlatform(runProcess);
  let own: OwnProperties | null = null;
  void platform.then((detected) => (own = ownProperties(config.cluster, detected)));
  const tasks = new BackgroundTasks(
    {
      node,
      engine,
      timers: systemTimers(clock),
      log,
      submit: (command, onDone) => loop.submit({ ...command, requestId: randomUUID() }, onDone),
    },
    {
      findOwnProblems: () => nodeFindings({ engine, node, machine: machine(), stalls: stalls() }),
      housekeeping: loop.housekeeping,
      alarms: alarmPorts(loop, clock),
      probeDisk: (written) =>
        void probeWrite(config.paths.data, clock.wallMs()).then(() => written(null), written),
      deviceChecks: {
        intervalMs: config.fencing.rehearsalMinutes * 60_000,
        newId: randomUUID,
        askGateway: (gateway, request, onReply) => void ask(gateway, request).then(onReply),
      },
      patrol: parts.patrol,
      files: parts.files.ports,
      links: {
        isOnLink: (peer, link) => isOnLink(live.present, peer, link),
        unconnected: () => parts.fallbackRoutes.unconnected(),
      },
      networkFile: networkFile(options),
      networks,
      ownProperties: () => own,
      hostKeys: hostKeyFiles(options),
      secrets: secretFiles(options),
      checkReplication: (onDone) =>
        void parts.checkCopies().then(({ copies, inspected }) => onDone(copies, inspected)),
      rolling: rollingPorts(options, parts, engine),
      findSharedNodes: (cib, onDone) =>
        void parts.analyst.run("sharedNodes", cib, null).then(onDone, (error: unknown) => {
          log.warn({ why: reasonOf(error) }, "cannot look for servers that share a node");
          onDone(null);
        }),
      crashReports: crashReportPorts(live, runProcess),
      evaluateReadiness: (onDone) =>
        void parts.checkReadiness({ thorough: false }).then(onDone, (error: unknown) => {
          log.warn({ why: reasonOf(error) }, "cannot evaluate the failover readiness");
          onDone(null);
        }),
    },
  );
  shutdown.on("background tasks", () => tasks.stop());
  const pauseNotes = createPauseNotes(node, platform);
  const status = createStatusReader({
    config,
    engine,
    clock,
    machine,
    stalls: tasks.stalls,
    diskWaitMs: () => loop.diskWaitMs,
    problems: () => tasks.problems.problems,
    witnesses: () => witnessesOf(live.present),
    notes: () => [
      ...configNotes(live.present, engine.replica.documents.get("network")?.text ?? null),
      ...pauseNotes(engine.replica.cib),
      ...rollingNotes(engine.replica),
      ...timeZoneNotes(engine.replica),
    ],
  });
  return { tasks, disk, status, onSbdProblem };
}

function hostKeyFiles({ config, shutdown }: StartOptions): HostKeyPorts {
  const { data } = config.paths;
  let writing: Promise<void> = Promise.resolve();
  shutdown.on("host key file", () => writing);
  return {
    readSeen: (onRead) =>
      void readFile(join(data, HOST_KEY_FILES.seen), "utf8").then(
        (text) => onRead(null, text),
        (error: NodeJS.ErrnoException) => onRead(error.code === "ENOENT" ? null : error, ""),
      ),
    writeCopy(text, written) {
      const file = join(data, HOST_KEY_FILES.cluster);
      writing = writeDurable(file, text).then(() => written(null), written);
    },
  };
}

function secretFiles({ config, shutdown }: StartOptions): SecretCopyPorts {
  const directory = sharedSecretsDirectory(config.paths.data);
  let writing: Promise<void> = Promise.resolve();
  shutdown.on("secret files", () => writing);
  return {
    read: (onRead) =>
      void readCopies(directory).then(
        (stored) => onRead(null, stored),
        (error: unknown) => onRead(error, { record: "", files: new Map() }),
      ),
    change(change, written) {
      writing = changeCopies(directory, change).then(() => written(null), written);
    },
  };
}

function networkFile({ config, shutdown }: StartOptions): NetworkFilePorts {
  let writing: Promise<void> = Promise.resolve();
  shutdown.on("network file", () => writing);
  return {
    readInitial: (onRead) =>
      void readNetwork(config.paths).then(
        ({ network }) => onRead(null, network ?? config.initialNetwork ?? null),
        (error: unknown) => onRead(error, null),
      ),
    write(network, written) {
      writing = writeNetwork(config.paths, network).then(() => written(null), written);
    },
  };
}
