/**
 * An administrator runs `quorate recover` on a node that is merely cut off, while the others keep
 * working. Invariants 2 and 3 must hold for both clusters until the others are confirmed off.
 */
import type { Prng } from "@quorate/core";
import { Violation } from "../checks/violation.ts";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";
import { groupsOn } from "./two-node-script.ts";

const POLL_MS = 500;
/** Covers a reset, a boot, and the time for which a node listens before it allows a recovery. */
const RECOVER_MS_MAX = 60_000;
/** Covers the longest lease, the race delay of two nodes, and a fencing with a quick watchdog. */
const FENCING_MS = 35_000;
const START_MS_MAX = 30_000;

/** Cuts off a random node, and recovers it at a random moment of its fencing or afterwards. */
export function injectRecovery(world: World, prng: Prng): void {
  const node = world.nodes.get(world.names[prng.below(world.names.length)]!)!;
  world.note(`${node.name} is cut off`);
  world.network.part(new Set([node.name]), world.names);
  if (world.sbd !== null && prng.below(2) === 0) {
    // Such nodes read no message, and live on their leases
    const deaf = prng.below(2) === 0 ? [node.name] : world.names.filter((one) => one !== node.name);
    for (const name of deaf) world.sbd.setFault(name, world.sbd.paths, "errors");
  }
  runFor(world, prng.below(2) * prng.below(FENCING_MS + world.extraWaitMs));
  recoverBesideOthers(world, node);
}

/** Recovers a node that is cut off, and expects it to run everything in the end. */
export function recoverBesideOthers(world: World, node: SimNode): void {
  if (recover(world, node)) confirmOthersLate(world, node);
}

/** Waits out every fencing by elapsed time, and then confirms that the other nodes are off. */
export function confirmOthersLate(world: World, node: SimNode): void {
  runFor(world, FENCING_MS + world.extraWaitMs);
  const others = [...world.nodes.values()].filter((other) => other !== node);
  world.note("the administrator powers off the other nodes, and confirms it");
  for (const other of others) {
    other.unplugged = true;
    other.powerOff();
  }
  world.sbd?.heal();
  for (const endMs = world.queue.nowMs + START_MS_MAX; groupsOn(node) < world.groups;) {
    if (world.queue.nowMs > endMs)
      throw new Violation(`invariant 7: ${node.name} runs too little after its recovery`);
    node.powerOn();
    for (const other of others) confirmOff(world, node, other);
    runFor(world, POLL_MS);
  }
}

/** Follows the command's advice. Returns false if the node has won the race of two nodes. */
export function recover(world: World, node: SimNode): boolean {
  const answers: (string | null)[] = [];
  for (const endMs = world.queue.nowMs + RECOVER_MS_MAX; ; runFor(world, POLL_MS)) {
    const refusal = answers.pop();
    if (refusal === null) return true;
    if (node.engine?.twoNodes?.phase === "sole-voter") return false;
    if (world.queue.nowMs > endMs)
      throw new Violation(`invariant 7: ${node.name} cannot recover: ${refusal}`);
    if (refusal?.includes("reboot") === true) {
      world.note(`${node.name} is rebooted: ${refusal}`);
      node.powerOff();
    }
    node.powerOn();
    node.reachableEngine?.recover((answer) => answers.push(answer));
  }
}

function confirmOff(world: World, node: SimNode, { name: target }: SimNode): void {
  if (node.engine?.replica.nodes.get(target)?.condition === "fenced") return;
  const requestId = `confirm-${world.nextNumber()}`;
  const about = { requestId, atMs: node.time().wallMs, by: "root" };
  node.request(requestId, { kind: "fenceConfirmed", target, ...about }, () => {});
}

function runFor(world: World, lastsMs: number): void {
  world.run(world.queue.nowMs + lastsMs);
}
