/** Draws a site of hypervisors, whose migrations fail, are interrupted, and are overtaken. */
import { Dice } from "./dice.ts";
import { type Site, type SitePrimitive, type SiteResource, nodeNames } from "./site.ts";

const GUEST_PERCENT = 8;
const WORK_MS = [50, 300, 1_000, 3_000, 8_000];
const STARTED_MS = 15_000;
const STORAGE: SiteResource = {
  id: "storage",
  kind: "clone",
  meta: { interleave: "true" },
  members: [{ id: "images", agent: "Disk" }],
};

export function isGuestSeed(seed: number): boolean {
  return new Dice(seed ^ 0x6_0e57).percent(GUEST_PERCENT);
}

export function drawGuestSite(seed: number, wanted?: number): Site {
  const dice = new Dice(seed ^ 0x60e5_517e);
  const nodes = wanted ?? dice.oneOf([2, 3, 3, 3, 4]);
  const guests = Array.from({ length: dice.oneOf([1, 2, 3]) }, (_, at): SitePrimitive => ({
    id: `vm${at}`,
    agent: "Guest",
    workMs: dice.oneOf(WORK_MS),
    checkMs: dice.oneOf([50, 50, 1_000]),
    meta: { "allow-migrate": "true" },
  }));
  const hasStorage = dice.percent(40);
  const constraints = (hasStorage ? guests : []).flatMap(({ id }) => [
    `<rsc_order id='order-${id}' first='storage' then='${id}'/>`,
    `<rsc_colocation id='with-${id}' rsc='${id}' with-rsc='storage' score='INFINITY'/>`,
  ]);
  if (guests.length > 1 && dice.percent(40))
    constraints.push("<rsc_colocation id='apart' rsc='vm1' with-rsc='vm0' score='-1000'/>");
  return {
    kind: "scripted",
    nodes,
    sparesGuests: true,
    properties: dice.someOf(20, { "migration-limit": ["1"] }),
    resources: hasStorage ? [STORAGE, ...guests] : guests,
    constraints,
    script: drawScript(dice, guests, nodeNames(nodes)),
  };
}

/** At most one node is in standby and one loses its power, and each guest always has a host. */
function drawScript(
  dice: Dice,
  guests: readonly SitePrimitive[],
  nodes: readonly string[],
): readonly string[] {
  const script: string[] = [];
  let atMs = STARTED_MS;
  const resting = dice.oneOf(["home:vm0", "home:vm0", "spare:vm0"]);
  const mayCut = dice.percent(40);
  const mayRest = !mayCut || nodes.length > 2;
  const episodes = dice.oneOf([1, 2, 3]);
  for (let episode = 1; episode <= episodes; episode++) {
    const { id, workMs = 0 } = dice.oneOf(guests);
    const end = (): string => dice.oneOf([`home:${id}`, `spare:${id}`, dice.oneOf(nodes)]);
    const wishes = (): readonly string[] => [
      `move ${id} spare:${id}`,
      `move ${id} ${end()}`,
      ...(mayRest ? [`standby ${resting}`] : []),
    ];
    const failures = [
      `spoil ${id} migrate_to ${dice.oneOf(["1", "hang", "late"])}`,
      `break ${id} migrate_to 1 all`,
    ];
    const disturbance = (): string =>
      dice.oneOf([
        ...wishes(),
        `move ${id} home:${id}`,
        `clear ${id}`,
        `unstandby ${resting}`,
        `cleanup ${id}`,
        `crash ${dice.oneOf(guests).id} ${end()}`,
        "change-dc",
        `restart policy-engine ${end()}`,
      ]);
    const lines = [
      ...(dice.percent(50) ? [dice.oneOf(failures)] : []),
      dice.oneOf(wishes()),
      ...Array.from({ length: dice.below(3) }, disturbance),
    ];
    if (episode === episodes && mayCut) lines.push(`power-cut ${end()}`);
    else if (episode === episodes && dice.percent(30)) lines.push(`restart executor ${end()}`);
    for (const line of lines) script.push(`${(atMs += 20 + dice.below(workMs))} ${line}`);
    atMs += dice.oneOf([2_000, 12_000, 12_000, 70_000]);
  }
  return [...script, `${atMs} repair`];
}
