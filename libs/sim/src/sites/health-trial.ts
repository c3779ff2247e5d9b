/** The end of a calm run: does the cluster's health report tell the truth about the site? */
import { verdictOf } from "@quorate/health";
import { conditionsOn } from "../checks/conditions.ts";
import { Violation } from "../checks/violation.ts";
import type { World } from "../world.ts";
import { type Message, falseAlarm, isAllWanted, whyUnreported } from "./judge/judge-health.ts";
import type { SiteWorkload } from "./site-workload.ts";

/** An outage must be reported once no agent has worked for this long. */
const ALARM_MS = 15_000;
/** The time that a clone which has just started gets for its first promotion, at most. */
const PROMOTION_MS = 300_000;
const POLL_MS = 1_000;

/** @throws Violation if anything above `info` was sent since `sinceMs`, or is about to be */
export function demandSilence(world: World, sinceMs: number): void {
  world.run(world.queue.nowMs + ALARM_MS);
  const alarm = falseAlarm(messagesSince(world, sinceMs));
  if (alarm !== null) throw new Violation(`health: harmless commands caused ${alarm}`);
}

/**
 * Judges a service that the script has left down. If all serve, one site in three loses one now.
 * @throws Violation
 */
export function demandAlarm(world: World, workload: SiteWorkload): void {
  const { judge, allowance } = workload;
  const isDown = judge.missingServices.length > 0;
  if (isDown ? !isAllWanted(judge.rules) : !causeOutage(world, workload)) return;
  const mayBeStarting =
    isDown && [...judge.rules.primitives.values()].some(({ most }) => most.promoted > 0);
  const limitMs = ALARM_MS + (mayBeStarting ? PROMOTION_MS : 0);
  const endMs = world.queue.nowMs + allowance.timeMs + limitMs;
  let objection: string | null = null;
  for (let quietMs = 0; quietMs <= limitMs && world.queue.nowMs < endMs; quietMs += POLL_MS) {
    world.run(world.queue.nowMs + POLL_MS);
    if (!judge.isQuiet || judge.hasHungMonitor) quietMs = 0;
    const [missing] = judge.missingServices;
    const nodes = [...world.nodes.values()].filter((node) => node.reachableEngine !== null);
    const verdicts = new Map(nodes.map((node) => [node.name, verdictOf(conditionsOn(node))]));
    const why = whyUnreported({ messages: messagesSince(world, 0), verdicts });
    if (missing !== undefined && why === null) return;
    objection = missing === undefined ? null : `${missing}, but ${why}`;
  }
  if (objection !== null) throw new Violation(`health: ${objection}`);
}

/** Adds a ban that is no administrator's request: a ping rule, or that of DRBD's handler. */
function causeOutage(world: World, { judge }: SiteWorkload): boolean {
  const { prng } = world;
  const primitives = [...judge.rules.primitives.values()];
  if (primitives.length === 0 || prng.below(3) > 0) return false;
  const { path, most } = primitives[prng.below(primitives.length)]!;
  const [id, role, test] =
    most.promoted > 0
      ? ["drbd-fence-by-handler-r0", "Promoted", `"#uname" operation="ne" value="gone"`]
      : ["connected", "Started", `"gateway" operation="not_defined"`];
  const rule = `<rule id="outage" role="${role}" score="-INFINITY"><expression id="outage-test" attribute=${test}/></rule>`;
  const xml = `<rsc_location id="${id}" rsc="${path[0]}">${rule}</rsc_location>`;
  const node = world.nodes.get(world.names[0]!)!;
  const operation = { kind: "create", section: "constraints", parentId: null, xml } as const;
  world.note(`${id} bans ${path[0]} everywhere`);
  const about = { atMs: node.time().wallMs, requestId: id, by: "root" };
  node.request(id, { kind: "cib", operation, ...about }, ({ error }) => {
    if (error !== null) world.fail(new Violation(`health: the ban was refused: ${error.message}`));
  });
  return true;
}

function messagesSince({ recipients }: World, sinceMs: number): readonly Message[] {
  return recipients.received.flatMap(({ sink, atMs, event }) =>
    sink === "everything" && atMs >= sinceMs ? event : [],
  );
}
