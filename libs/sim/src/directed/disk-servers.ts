/** A site of file servers, for directed tests. Its judge fails a run that mounts a wrong disk. */
import { heldUuids } from "@quorate/replica";
import { conditionsOn } from "../checks/conditions.ts";
import { calmWorld } from "../sites/calm-run.ts";
import { SiteWorkload } from "../sites/site-workload.ts";
import type { Site } from "../sites/site.ts";
import type { World } from "../world.ts";

export interface DiskServers extends Pick<SiteWorkload, "judge"> {
  readonly world: World;
  /** The agents' calls other than probes and monitors, and their requests for disks and refusals. */
  readonly calls: string[];
  /** Types the lines of a script, and lets the time pass. */
  readonly run: (ms: number, ...lines: string[]) => void;
  readonly on: (id: string) => readonly string[];
  readonly uuids: (id: string) => readonly string[];
  readonly conditions: () => ReturnType<typeof conditionsOn>;
  readonly eventTypes: () => ReadonlySet<string>;
}

/** `a` has lun0 on n1, and `b` has lun1 on n2. */
export function servers(
  { constraints = [], ...options }: Partial<Site> = {},
  devices: readonly string[] = ["lun0", "lun1"],
): DiskServers {
  const ids = ["a", "b", "c", "d"].slice(0, devices.length);
  const site: Site = {
    kind: "scripted",
    nodes: 3,
    resources: ids.map((id, at) => ({
      id,
      agent: "Filesystem",
      workMs: 500,
      parameters: { device: devices[at]! },
    })),
    constraints: [
      ...ids.map(
        (id, at) =>
          `<rsc_location id="${id}-home" rsc="${id}" node="n${(at % 3) + 1}" score="50"/>`,
      ),
      ...constraints,
    ],
    script: [],
    ...options,
  };
  const world = calmWorld(site, 1, null);
  const workload = new SiteWorkload(world, site);
  const nodes = [...world.nodes.values()];
  const calls: string[] = [];
  const note = world.note.bind(world);
  world.note = (text) => {
    const call = /^ {2}(?:> ((?:start|stop) of \S+ on \S+)|(\S+ on \S+ (?:asks|refuses)))/.exec(
      text,
    );
    if (call !== null) calls.push(call[1] ?? call[2]!);
    note(text);
  };
  const run = (ms: number, ...lines: string[]): void => {
    for (const line of lines) workload.type(line);
    world.run(world.queue.nowMs + ms);
  };
  for (const node of nodes) node.powerOn();
  run(10_000);
  calls.length = 0;
  const first = (): (typeof nodes)[number] => nodes.find(({ powered }) => powered)!;
  return {
    world,
    judge: workload.judge,
    calls,
    run,
    on: (id) => nodes.filter(({ active }) => active.has(id)).map(({ name }) => name),
    uuids: (id) => heldUuids(first().engine!.replica, id),
    conditions: () => conditionsOn(first()).filter(({ severity }) => severity !== "info"),
    eventTypes: () => new Set(world.recipients.received.map(({ event }) => event.type)),
  };
}
