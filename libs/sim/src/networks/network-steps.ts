/** The lines of a network site's script. Every fault and request ends by itself. */
import type { NodeName } from "@quorate/core";
import { type Intent, edit, nodeIntent, plan } from "@quorate/operations";
import { readState } from "@quorate/scheduler";
import { type Daemon, RESPAWN_MS } from "../node-services.ts";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";
import type { PortFault } from "../world/segments.ts";
import { segmentOf } from "./clients.ts";
import { type NetworkSite, topId } from "./network-site.ts";

export interface Stage {
  readonly world: World;
  readonly site: NetworkSite;
  /** The administrator's requests, from the first attempt until they are undone. */
  readonly requests: Set<object>;
}

/** Returns the time until the step's effect ends. */
type NetworkStep = (stage: Stage, ...words: string[]) => number;

/** A port that returns this much later than the others is no longer part of a total outage. */
const PORTS_APART_MS = 5_000;
const RETRY_MS = 2_000;

export const NETWORK_STEPS: Readonly<Record<string, NetworkStep>> = {
  /** `pull NETWORK NODE MS` */
  pull: breaksPort("no-carrier"),
  /** `block NETWORK NODE MS`: the port keeps its carrier. */
  block: breaksPort("dead"),
  /** `flap NETWORK NODE no-carrier|dead DOWN_MS UP_MS COUNT` */
  flap({ world }, network, node, fault, ...numbers) {
    const [downMs = 0, upMs = 0, count = 0] = numbers.map(Number);
    for (let round = 0; round < count; round++)
      world.queue.after(round * (downMs + upMs), () => {
        world.note(`the port of ${node} on ${network} flaps`);
        segmentOf(world, network).breakPort(node, fault as PortFault, downMs);
      });
    return count * (downMs + upMs);
  },
  /** `cut-uplink NETWORK MS NODE...`: these nodes reach only each other. */
  "cut-uplink"({ world }, network, lastsMs, ...nodes) {
    for (const node of nodes) segmentOf(world, network).breakPort(node, "island", Number(lastsMs));
    return Number(lastsMs);
  },
  /** `reboot-switch NETWORK MS no-carrier|dead LATE_MS...`: late ports have that fault. */
  "reboot-switch"({ world }, network, downMs, fault, ...late) {
    const segment = segmentOf(world, network);
    const ports = new Map(world.names.map((node, at) => [node, Number(late[at] ?? 0)]));
    for (const [node, lateMs] of ports) {
      segment.breakPort(node, "no-carrier", Number(downMs));
      segment.breakPort(node, fault as PortFault, Number(downMs) + lateMs);
    }
    const latestMs = Math.max(...ports.values());
    const isOnlyLink = segment.plan.isLink === true && world.network.linkNames.length === 1;
    // Lets the checkers of invariant 10 see the total outage
    if (isOnlyLink && latestMs <= PORTS_APART_MS && world.network.outageMs === 0)
      world.network.beginOutage(Number(downMs), ports);
    return Number(downMs) + latestMs;
  },
  /** `kill-router NETWORK MS` */
  "kill-router"({ world }, network, lastsMs) {
    segmentOf(world, network).breakRouter(Number(lastsMs));
    return Number(lastsMs);
  },
  /** `lag NODE MS`: the node's replicas are not current. */
  lag({ world }, node, lastsMs) {
    world.copies.faults.set(node, "resync");
    world.queue.after(Number(lastsMs), () => void world.copies.faults.delete(node));
    return Number(lastsMs);
  },
  /** `power-cut NODE MS` */
  "power-cut"({ world }, name, lastsMs) {
    const node = world.nodes.get(name)!;
    node.powerOff();
    world.queue.after(Number(lastsMs), () => node.powerOn());
    return Number(lastsMs);
  },
  /** `restart DAEMON NODE` */
  restart({ world }, daemon, name) {
    const { services } = world.nodes.get(name)!;
    services.kill(daemon as Daemon);
    world.queue.after(RESPAWN_MS, () => services.start(daemon as Daemon));
    return RESPAWN_MS;
  },
  "change-dc"({ world }) {
    leaderOf(world)?.onInput({ kind: "resign" });
    return 0;
  },
  /** `standby NODE MS` */
  standby: (stage, node, lastsMs) =>
    requestFor(stage, Number(lastsMs), [
      nodeIntent(node, "standby", "on"),
      nodeIntent(node, "standby", null),
    ]),
  /** `move SERVICE NODE MS`, and then `clear`. */
  move(stage, name, node: NodeName, lastsMs) {
    const resource = topId(stage.site.services.find((one) => one.name === name)!);
    return requestFor(stage, Number(lastsMs), [
      { kind: "move", resource, node, endMs: null },
      { kind: "clear", resource },
    ]);
  },
};

function breaksPort(fault: PortFault): NetworkStep {
  return ({ world }, network, node, lastsMs) => {
    segmentOf(world, network).breakPort(node, fault, Number(lastsMs));
    return Number(lastsMs);
  };
}

function requestFor(
  { world, requests }: Stage,
  lastsMs: number,
  [request, undoing]: readonly [Intent, Intent],
): number {
  requests.add(request);
  insist(world, request, () =>
    world.queue.after(lastsMs, () => insist(world, undoing, () => requests.delete(request))),
  );
  return lastsMs;
}

/** Repeats a command until the cluster has answered it, or it has nothing left to change. */
function insist(world: World, intent: Intent, onDone: () => void): void {
  let isDone = false;
  const finish = (): void => {
    if (!isDone) onDone();
    isDone = true;
  };
  const attempt = (): void => {
    if (isDone) return;
    world.queue.after(RETRY_MS, attempt);
    const node = leaderOf(world);
    if (node === undefined) return;
    const { cib } = node.engine!.replica;
    const { wallMs: atMs } = node.time();
    const facts = { nowMs: atMs, state: () => readState(cib, atMs) };
    const { changes } = plan(edit(cib.root, [intent], facts), () => null);
    if (changes.length === 0) return finish();
    world.allowForCommand();
    for (const operation of changes) {
      const requestId = `networks-${world.nextNumber()}`;
      node.request(
        requestId,
        { kind: "cib", operation, atMs, requestId, by: "root" },
        (outcome) => {
          if (outcome.error === null) finish();
        },
      );
    }
  };
  attempt();
}

export function leaderOf({ nodes }: World): SimNode | undefined {
  const termOf = (node: SimNode): number => node.engine!.raftStatus.term;
  const leaders = [...nodes.values()].filter(({ engine }) => engine?.raftStatus.role === "leader");
  return leaders.toSorted((a, b) => termOf(b) - termOf(a))[0];
}
