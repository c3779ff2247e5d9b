/**
 * Connects a policy-engine's background tasks and proxy heartbeats (sent while the membership
 * service cannot send its own) to the simulation.
 */
import { DEFAULT_PORTS, type SessionId, type Timers, networkText } from "@quorate/core";
import {
  BackgroundTasks,
  type NetworkFilePorts,
  type SecretCopyPorts,
  type PolicyLoop,
  ProxyHeartbeats,
  alarmPorts,
  createReplicationCheck,
  surveyCluster,
  unanswered,
  nodeFindings,
} from "@quorate/policy-engine";
import type { Machine } from "../machine.ts";
import type { Environment } from "../environment.ts";
import { linkName, ownAddress } from "../world/segments.ts";
import { BEAT_MS, DEAD_MS } from "./membership.ts";
import { NetworkWatch } from "./network-watch.ts";
import type { Process } from "./process.ts";
import { filePorts } from "./shared-files.ts";
import { afterSync } from "./disk-write-queue.ts";

export interface EngineProcess {
  readonly node: Machine;
  readonly world: Environment;
  readonly process: Process;
  readonly session: SessionId;
  readonly timers: Timers;
}

/**
 * The least number of machines to list in the network configuration. The administrator never grows
 * a cluster to this size.
 */
const LISTED_MIN = 16;
const HEARTBEAT_PORT = 7_420;
/** The copies need several syncs, which may queue behind those of a booting machine. */
const SECRET_WRITE_MS_MAX = 3_000;

export function startBackgroundTasks(parts: EngineProcess, loop: PolicyLoop): BackgroundTasks {
  const { node, world, process, timers } = parts;
  const newId = (): string => `task-${node.name}-${world.nextNumber()}`;
  const alarms = alarmPorts(loop, timers);
  return new BackgroundTasks(
    {
      node: node.name,
      engine: loop.engine,
      timers,
      log: node.log,
      submit(command, onDone) {
        if (command.kind === "cleanup" && world.mutated("address-failures-kept")) return;
        loop.submit({ ...command, requestId: newId() }, onDone);
      },
    },
    {
      findOwnProblems: () =>
        nodeFindings({
          engine: loop.engine,
          node: node.name,
          machine: world.machineFacts.get(node.name) ?? {},
          stalls: alarms.stalls(),
        }),
      housekeeping: loop.housekeeping,
      alarms,
      probeDisk: (written) => {
        const { disk } = node;
        const complete = (): void =>
          written(disk.faults.has("read-only") ? disk.writeFailure : null);
        disk.whenResponsive(() => process.do(complete));
      },
      deviceChecks: {
        intervalMs: world.timing.deviceCheckIntervalMs,
        newId,
        askGateway: (gateway, request, onReply) =>
          world.sendFenceRequest(node.name, gateway, request, {
            onReply: (reply) => process.receive(() => onReply(reply)),
            onSilence: (why) => process.do(() => onReply(unanswered(gateway, request, why))),
          }),
      },
      patrol: {
        look: (request, onReply) =>
          process.after(0.2, () =>
            node.onExecutorRequest(request, (reply) => process.receive(() => onReply(reply))),
          ),
      },
      networkFile: networkFile(parts),
      files: filePorts(parts, loop),
      secrets: secretFiles(parts),
      ...(world.network.segments.length > 0 && { networks: new NetworkWatch(parts) }),
      checkReplication: createReplicationCheck({
        engine: loop.engine,
        timers,
        ask: (peer, _request, onAnswer) =>
          world.copies.ask(node.name, peer, (answer) => process.do(() => onAnswer(answer))),
      }),
      rolling: {
        helper: world.helpers.portsOf(node, (act) => process.do(act)),
        survey: (cib, onDone) => timers.after(5, () => onDone(surveyCluster(cib, timers.wallMs()))),
        // Simulated nodes lack no agent or device, and every resource may run on every node
        findObjections: (_node, onDone) => timers.after(5, () => onDone([])),
        perform: (order, onDone) =>
          world.rolling.perform(node, order, (result) => process.do(() => onDone(result))),
      },
    },
  );
}

function secretFiles(parts: EngineProcess): SecretCopyPorts {
  const { node, world, process } = parts;
  const { disk } = node;
  return {
    read: (onRead) => onRead(null, disk.secretCopies),
    change({ record, files }, written) {
      const complete = (): void => {
        if (disk.refusesLog) return written(new Error("the disk is full"));
        const all = [...new Map([...disk.secretCopies.files, ...files])];
        disk.secretCopies = { record, files: new Map(all.filter(([, text]) => text !== null)) };
        written(null);
      };
      const { prng } = world;
      process.after(prng.below(SECRET_WRITE_MS_MAX), () =>
        afterSync({ process, disk, prng }, complete),
      );
    },
  };
}

function networkFile({
  node: { disk },
  world: { prng, initialNodes, witnesses, network: physical },
  process,
}: EngineProcess): NetworkFilePorts {
  // Nodes probe every listed address, and a site with physical networks never grows
  const length = Math.max(physical.segments.length > 0 ? 0 : LISTED_MIN, initialNodes.length);
  const nodes = Array.from({ length }, (_, index) => ({
    name: `n${index + 1}`,
    address: `10.0.0.${index + 1}`,
    witness: witnesses.includes(`n${index + 1}`),
  }));
  const links = physical.segments
    .filter(({ plan }) => plan.isLink === true)
    .map(({ plan }) => ({
      name: linkName(plan),
      port: HEARTBEAT_PORT + plan.number,
      addresses: Object.fromEntries(nodes.map(({ name }) => [name, ownAddress(plan, name)])),
    }));
  return {
    readInitial: (onRead) => onRead(null, { nodes, links, ports: DEFAULT_PORTS }),
    write: (network, written) =>
      afterSync({ process, disk, prng }, () => {
        if (!disk.refusesLog) disk.networkFile = networkText(network);
        written(disk.refusesLog ? new Error("the disk is full") : null);
      }),
  };
}

export function startProxyHeartbeats(
  { node, world, session, timers }: EngineProcess,
  membership: { readonly pollLiveness: () => number | null; readonly onDownWhileIdle: () => void },
): ProxyHeartbeats {
  const times = { beatIntervalMs: BEAT_MS, deadTimeMs: DEAD_MS };
  return new ProxyHeartbeats(
    { clusterId: "sim", session, natsLink: true, ...times },
    {
      timers,
      log: node.log,
      ...membership,
      send(beat) {
        for (const to of world.names.filter((name) => name !== node.name))
          world.sendBeat(
            node.name,
            { kind: "sendBeat", to, link: beat.link, beat },
            "policy-engine",
          );
      },
    },
  );
}
