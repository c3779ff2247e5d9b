/** An administrator confirms that a node is off while the cluster still tries to fence it. */
import { Violation } from "../checks/violation.ts";
import { groupsOn } from "../faults/two-node-script.ts";
import type { WorldOptions } from "../world.ts";
import { Stage } from "./stage.ts";

/**
 * What keeps the gateway's attempt going. `delay`: it has not sent its command yet. `retries`: the
 * device has failed, and the attempt repeats the command.
 */
export type SlowAttempt = "delay" | "retries";

/** A confirmation is refused within 3 s of the node's last packet. */
const QUIET_MS = 3_500;
const FAILOVER_MS = 20_000;
/** Longer than the delay, and than one try of a device that does not answer. */
const WATCHED_MS = 25_000;

export function confirmDuringAttempt(attempt: SlowAttempt, options: Partial<WorldOptions>): void {
  const edit = (cib: string): string => withLongAttempts(cib, attempt);
  const stage = new Stage({ ...options, edit });
  const { power, network } = stage.world;
  const [victim, survivor] = [stage.node("n1"), stage.node("n2")];
  const others = stage.nodes.filter((node) => node !== victim);
  const isAttempting = (): boolean =>
    others.some(({ disk }) => disk.fencing.ledger.some(({ reply }) => reply === null));

  // The device answers queries, as a yielding node requires, but switches nothing
  if (attempt === "retries") power.fail("pdu", "idle");
  victim.powerOff();
  stage.await("no gateway fences n1", FAILOVER_MS, isAttempting);
  stage.run(QUIET_MS);
  if (!isAttempting()) throw new Violation("the attempt has ended before the confirmation");
  stage.send(survivor, (about) => ({ kind: "fenceConfirmed", target: "n1", by: "root", ...about }));
  stage.await("g0 has not moved", 2_000, () => others.some((node) => groupsOn(node) > 0));

  power.healAll();
  // The admission of the new boot would withdraw the fencing too
  const names = stage.nodes.map(({ name }) => name);
  if (options.twoNodes !== true) network.part(new Set([victim.name]), names);
  victim.powerOn();
  const sent = power.commands.length;
  stage.forbid("a command reaches the repaired n1", WATCHED_MS, () => power.commands.length > sent);
  network.heal();
  stage.await("n1 does not run g0 again", FAILOVER_MS, () => groupsOn(victim) > 0);
}

function withLongAttempts(cib: string, attempt: SlowAttempt): string {
  const hosts = '<nvpair id="pdu-hosts"';
  const delay = '<nvpair id="pdu-delay" name="pcmk_delay_base" value="n1:15s"/>';
  return cib
    .replace('name="stonith-timeout" value="5s"', 'name="stonith-timeout" value="60s"')
    .replace(hosts, attempt === "delay" ? `${delay}${hosts}` : hosts);
}
