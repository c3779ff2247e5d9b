/** Draws a layout, and the loss that strikes it, from a seed. */
import { Dice } from "../sites/dice.ts";
import { SBD_DEVICE_ID } from "../world/sbd-disks.ts";
import { type Device, type Layout, type Located, type Service, namesOf } from "./layout.ts";

const ROOMS = ["room-a", "room-b", "room-c"];
/** Holds no worker. */
const ANNEX = "annex";
const PROPERTIES = {
  "concurrent-fencing": ["true", "false"],
  "stonith-action": ["off"],
  "priority-fencing-delay": ["4s"],
  "pause-tolerance": ["3s"],
};

export function drawLayout(seed: number): Layout {
  const dice = new Dice(seed ^ 0x1a_70);
  const count = dice.oneOf([2, 2, 3, 3, 4, 4, 4, 5]);
  const rooms = ROOMS.slice(0, count % 2 === 1 && dice.percent(75) ? 3 : 2);
  const workers = Array.from({ length: count }, (_, at) =>
    locate(dice, `n${at + 1}`, rooms[at % rooms.length]!),
  );
  const hasWitness = count % 2 === 0 && dice.percent(count === 2 ? 45 : 85);
  const witness = hasWitness ? locate(dice, `n${count + 1}`, thirdPlace(dice)) : null;
  const isPair = count === 2 && !hasWitness;
  const supplies = dice.oneOf([0, 0, 1, 1, 2]);
  const devices = drawDevices(dice, workers, supplies);
  const hasSbd = devices.some(({ kind }) => kind === "sbd");
  const hasWatchdog = hasSbd || devices.length === 0 || dice.percent(45);
  const watchdog = dice.percent(85) ? "hardware" : "softdog";
  const services = drawServices(dice, workers);
  const capacity = dice.percent(30) ? Math.ceil(services.length / count) + dice.below(2) : null;
  return {
    seed,
    workers,
    witness,
    devices,
    hasLevels: supplies === 2 || dice.percent(70),
    watchdog: hasWatchdog ? watchdog : null,
    properties: {
      ...dice.someOf(35, PROPERTIES),
      ...(isPair && dice.percent(90) ? { "two-node": "true" } : {}),
      ...(hasWatchdog ? { "stonith-watchdog-timeout": "-1" } : {}),
      ...(capacity === null ? {} : { "placement-strategy": "utilization" }),
    },
    capacity,
    services,
    lose: drawLoss(dice, witness === null ? workers : [...workers, witness], devices),
  };
}

function locate(dice: Dice, name: string, room: string): Located {
  return { name, room, isLabelled: dice.percent(96) };
}

function thirdPlace(dice: Dice): string {
  return dice.percent(75) ? ANNEX : dice.oneOf(ROOMS);
}

function drawDevices(dice: Dice, workers: readonly Located[], supplies: number): Device[] {
  const names = namesOf(workers);
  const device = (kind: Device["kind"], place: Located, targets: readonly string[]): Device => {
    const bannedFrom = dice.percent(12) ? names.filter(() => dice.percent(50)) : [];
    return { ...place, kind, targets, bannedFrom };
  };
  const board = dice.oneOf(["bmc", "bmc", "bmc", "powerman", null] as const);
  const boards = workers.flatMap(({ name, room }) =>
    board === null ? [] : device(board, { name: `bmc-${name}`, room, isLabelled: false }, [name]),
  );
  const pdus = [...new Set(workers.map(({ room }) => room))].flatMap((room) => {
    const fed = namesOf(workers.filter((one) => one.room === room));
    const place = dice.percent(55) ? room : thirdPlace(dice);
    return Array.from({ length: supplies }, (_, at) =>
      device("pdu", locate(dice, `pdu${at + 1}-${room}`, place), fed),
    );
  });
  const sbd = device("sbd", locate(dice, SBD_DEVICE_ID, thirdPlace(dice)), names);
  return [...boards, ...pdus, ...(dice.percent(25) ? [sbd] : [])];
}

function drawServices(dice: Dice, workers: readonly Located[]): Service[] {
  return Array.from({ length: workers.length + dice.below(3) - 1 }, (_, at) => {
    const { name: home, room } = workers[at % workers.length]!;
    const elsewhere = namesOf(workers.filter((one) => one.room !== room));
    return {
      name: `service${at + 1}`,
      home,
      bannedFrom: dice.percent(4) ? elsewhere : [],
      storage: dice.percent(10) ? dice.oneOf([room, ANNEX]) : null,
    };
  });
}

function drawLoss(dice: Dice, machines: readonly Located[], devices: readonly Device[]): string[] {
  const rooms = machines.filter(({ isLabelled }) => isLabelled).map(({ room }) => room);
  if (rooms.length > 0 && dice.percent(60)) return [dice.oneOf(rooms)];
  const anything = dice.oneOf([...machines, ...devices]).name;
  const node = dice.oneOf(machines).name;
  const pdus = namesOf(devices.filter(({ kind }) => kind === "pdu"));
  return dice.oneOf([[node], [node, anything], [pdus.length > 0 ? dice.oneOf(pdus) : node]]);
}
