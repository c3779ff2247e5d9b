/** The end of a calm run: does the cluster's health report tell the truth about the site? */
import { Violation } from "../checks/violation.ts";
import type { World } from "../world.ts";
import { type Message, falseAlarm, reportsMissingPing } from "./judge/judge-health.ts";
import { SAMPLE_MS } from "./outage-watch.ts";
import type { SiteWorkload } from "./site-workload.ts";

/** An alarm is sent within this time, unless an agent works. */
const ALARM_MS = 15_000;
/** The time that a clone which has just started gets for its first promotion, at most. */
const PROMOTION_MS = 300_000;

/** @throws Violation if anything above `info` was sent since `sinceMs`, or is about to be */
export function demandSilence(world: World, { judge }: SiteWorkload, sinceMs: number): void {
  world.run(world.queue.nowMs + ALARM_MS);
  const alarm = falseAlarm(
    messagesSince(world, sinceMs).filter((one) => !reportsMissingPing(one, judge.copies)),
  );
  if (alarm !== null) throw new Violation(`health: harmless commands caused ${alarm}`);
}

/**
 * Runs until each outage that the script has left has its alarm. If there is none, one site in
 * three loses a service now. @throws Violation
 */
export function demandAlarm(world: World, workload: SiteWorkload): void {
  const { judge, outages, allowance } = workload;
  if (!outages.hasOutage && !causeOutage(world, workload)) return;
  const endMs = world.queue.nowMs + allowance.timeMs + ALARM_MS + PROMOTION_MS;
  // The judge's last sample may be older than the last stop
  for (let samples = 0; samples < 2 && world.queue.nowMs < endMs;) {
    world.run(world.queue.nowMs + SAMPLE_MS);
    samples = judge.isQuiet && outages.isAllReported ? samples + 1 : 0;
  }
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
