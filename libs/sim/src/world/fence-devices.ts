/**
 * The fence devices of the simulated cluster, which fail and report wrong results as real devices
 * do.
 */
import type { BootId, NodeName, Prng } from "@quorate/core";
import type { DeviceResult, DeviceRun } from "@quorate/fencing-gateway";
import type { DevicePlan, Layout } from "./fence-device-wiring.ts";
import type { EventQueue } from "./event-queue.ts";
import { Logins } from "./fence-device-logins.ts";
import { type CableSwap, type OutletFlaw, Outlets, type PowerSwitch } from "./outlets.ts";
import type { SlowBmc } from "./slow-bmc.ts";
import { StorageAccess } from "./storage-access.ts";

/**
 * - `login`: refuses every request immediately.
 * - `unreachable`: times out, and does nothing.
 * - `hangs`: not even its adapter returns.
 * - `drops`: the connection breaks; the command may or may not have been executed.
 * - `idle`: reports success, but does nothing.
 * - `late`: times out, and switches the outlet seconds later.
 * - `garbage`: gives unreadable answers.
 * - `stale`: reports a status that is some seconds old.
 * - `crossed`: switches and reads the outlet of another machine.
 * - `slow`: takes seconds.
 */
export const DEVICE_FAULTS = [
  "login",
  "unreachable",
  "hangs",
  "drops",
  "idle",
  "late",
  "garbage",
  "stale",
  "crossed",
  "slow",
] as const;
export type DeviceFault = (typeof DEVICE_FAULTS)[number];

/**
 * Faults of status queries that are not part of a fencing.
 * - `slow-status`: the answer takes seconds, and is that much out of date.
 * - `false-off`, `false-on`: the answer is the same whatever the outlet's state.
 */
export const STATUS_FAULTS = ["slow-status", "false-off", "false-on"] as const;
export type StatusFault = (typeof STATUS_FAULTS)[number];

/** The device faults that make the start and monitor operations of the device's resource fail. */
const FAILS_MONITOR: ReadonlySet<DeviceFault | undefined> = new Set([
  "login",
  "unreachable",
  "hangs",
  "garbage",
] as const);

/** Fence device settings for a run, which would otherwise be chosen at random. */
export interface FencingOptions {
  readonly layout?: Layout;
  /** The only fault that devices may have. */
  readonly fault?: DeviceFault;
}

/** A power command, from its arrival at a device until the answer. */
export interface SwitchCommand {
  readonly device: string;
  readonly target: NodeName;
  readonly action: "off" | "on";
  readonly gateway: NodeName;
  readonly atMs: number;
  /** When the device answered, or null if it has not answered yet. */
  endedAtMs: number | null;
}

type Answer = (result: DeviceResult) => void;

const COMMANDS_MAX = 1_000;
const STALE_MS = { least: 1_000, most: 8_000 };
const LATE_MS_MAX = 8_000;
const SLOW_STATUS_MS_MAX = 6_000;

export class FenceDevices {
  readonly #queue: EventQueue;
  readonly #prng: Prng;
  readonly #machines: PowerSwitch;
  readonly #outlets: Outlets;
  /** Null unless the device isolates. */
  readonly storage: StorageAccess | null;
  readonly #faults = new Map<string, DeviceFault>();
  /** The devices that never answer again. */
  readonly #dead = new Set<string>();
  readonly #spoiled = new Set<NodeName>();
  readonly #staleMs = new Map<string, number>();
  /**
   * The fence devices that falsely reported a running machine as off, keyed by the machine's boot
   * id.
   */
  readonly #liars = new Map<BootId, Set<string>>();
  readonly plan: DevicePlan;
  /** The only fault that devices may have, or null for any. */
  onlyFault: DeviceFault | null = null;
  /** Nodes whose outlets never answer. */
  readonly hung: Set<NodeName> = new Set();
  /** The extra time that a device needs for a request, which takes effect only at its end. */
  slowness: (request: { action: string; target: NodeName | null; isOn: boolean }) => number = () =>
    0;
  /** True while the network between a gateway and a device is cut. */
  isCutOff: (gateway: NodeName, device: string) => boolean = () => false;
  /** The most recent commands, for tests. */
  readonly commands: SwitchCommand[] = [];
  /** Called when a device receives a command. */
  onCommand: (command: SwitchCommand) => void = () => {};
  /** The current status fault of each device. */
  readonly statusFaults: Map<string, StatusFault> = new Map();
  /** Null if the devices allow concurrent logins. */
  #logins: Logins | null = null;
  #hasEverFailed = false;
  #slowBmc: SlowBmc | null = null;
  /** The calls that wait for the network to return, or null if it works. */
  #stalled: (() => void)[] | null = null;
  readonly #shownOffAtMs = new Map<NodeName, number>();
  readonly #inService: () => readonly NodeName[];
  readonly #isFencing: (gateway: NodeName, target: NodeName) => boolean;

  constructor(options: {
    queue: EventQueue;
    prng: Prng;
    plan: DevicePlan;
    machines: PowerSwitch;
    inService: () => readonly NodeName[];
    isFencing: (gateway: NodeName, target: NodeName) => boolean;
  }) {
    const { queue, plan, machines } = options;
    this.#queue = queue;
    this.#prng = options.prng;
    this.#machines = machines;
    this.#inService = options.inService;
    this.#isFencing = options.isFencing;
    this.plan = plan;
    this.#outlets = new Outlets({ plan, machines, now: () => queue.nowMs });
    const { isolation } = plan;
    this.storage = isolation === undefined ? null : new StorageAccess(isolation, machines);
  }

  /** The things that the devices switch. */
  get #switched(): Pick<Outlets, "isOn" | "set"> {
    return this.storage ?? this.#outlets;
  }

  /** True if an isolating device keeps the machine from its storage. */
  isBlocked(node: NodeName): boolean {
    return this.storage?.isBlocked(node) === true;
  }

  get isFaulty(): boolean {
    return this.#faults.size > 0 || this.#dead.size > 0 || this.#outlets.hasFlaws;
  }

  /** True if any device has had a fault or given a wrong or delayed power status in this run. */
  get hasEverFailed(): boolean {
    return this.#hasEverFailed;
  }

  /** Makes each device refuse a request while the device is serving another request. */
  allowOneLogin(): void {
    this.#logins = new Logins();
  }

  /** Releases the login of a device command that the gateway has aborted. */
  logOut(run: DeviceRun): void {
    this.#logins?.close(run);
  }

  failsMonitor(device: string): boolean {
    return FAILS_MONITOR.has(this.#faults.get(device));
  }

  /**
   * Returns when a device last reported this node as off, whether or not the report was correct.
   */
  shownOffAtMs(node: NodeName): number {
    return this.#shownOffAtMs.get(node) ?? Number.NEGATIVE_INFINITY;
  }

  /**
   * Cuts the machine's power at its outlets, so that all its fence devices report the machine as
   * off.
   */
  unplug(node: NodeName): void {
    this.#outlets.unplug(node);
  }

  isUnplugged(node: NodeName): boolean {
    if (this.storage !== null) return false;
    return this.plan.devices.every(
      ({ id, feeds }) => !feeds.includes(node) || this.isOff(id, node),
    );
  }

  /** `staleMs` is the age of a `stale` status. By default it is random. */
  fail(device: string, fault: DeviceFault, staleMs?: number): void {
    this.#hasEverFailed = true;
    this.#faults.set(device, fault);
    // A lag that resumed after a current answer would show an older state than that answer
    if (!FAILS_MONITOR.has(fault)) this.#slowBmc = null;
    const { least, most } = STALE_MS;
    if (fault === "stale")
      this.#staleMs.set(device, staleMs ?? least + this.#prng.below(most - least));
  }

  /** Gives all devices this habit until `healAll`, or until a fault changes their answers. */
  slowDown(bmc: SlowBmc): void {
    this.#hasEverFailed = true;
    this.#slowBmc = bmc;
  }

  /** Makes every device that feeds the machine unreachable, for good. */
  destroyDevicesOf(node: NodeName): void {
    this.#hasEverFailed = true;
    for (const { id, feeds } of this.plan.devices) if (feeds.includes(node)) this.#dead.add(id);
  }

  /** Makes the device unreachable until it is replaced. */
  destroy(device: string): void {
    this.#hasEverFailed = true;
    this.#dead.add(device);
  }

  replace(device: string): void {
    this.#dead.delete(device);
  }

  replaceDeadDevices(): void {
    this.#dead.clear();
  }

  isDead(device: string): boolean {
    return this.#dead.has(device);
  }

  heal(device: string): void {
    this.#faults.delete(device);
  }

  /**
   * Makes all devices unreachable until `healAll`. Unlike with `unreachable`, a call that has not
   * timed out by then is retransmitted, and succeeds.
   */
  stall(): void {
    this.#hasEverFailed = true;
    this.#stalled ??= [];
  }

  /** The machines whose outlets can be switched and read, but do not power them. */
  get miswired(): Set<NodeName> {
    return this.#outlets.miswired;
  }

  /** Unlike the fault `crossed`, a swap excuses no violation of an invariant. Null undoes it. */
  swapCables(swap: CableSwap | null): void {
    for (const node of swap?.nodes ?? []) this.#spoiled.add(node);
    this.#outlets.swap = swap;
  }

  /** Gives an outlet a flaw until `healAll`. It excuses no violation of an invariant. */
  spoil(device: string, node: NodeName, flaw: OutletFlaw): void {
    this.#hasEverFailed = true;
    this.#spoiled.add(node);
    this.#outlets.spoil(device, node, flaw);
  }

  /** True if an outlet of the machine has been wrong, or given a false "off" that was no lag. */
  wasSpoiled(node: NodeName): boolean {
    return this.#spoiled.has(node) || this.miswired.has(node);
  }

  /** True until `healAll` has corrected the outlets that `spoil` made wrong. */
  get hasWrongOutlets(): boolean {
    return this.#outlets.hasFlaws;
  }

  /** Switches one outlet on or off at the device. */
  switchByHand(device: string, node: NodeName, isOn = true): void {
    this.#outlets.set(device, node, isOn);
  }

  healAll(): void {
    this.#outlets.repair();
    for (const resume of this.#stalled ?? []) this.#queue.after(0, resume);
    this.#stalled = null;
    this.#faults.clear();
    this.#slowBmc = null;
    this.statusFaults.clear();
  }

  /** Switches on all of the machine's outlets by hand. */
  plugIn(node: NodeName): void {
    this.#outlets.plugIn(node);
    this.storage?.plugIn(node);
  }

  /**
   * True if one of the given devices (default: any device) reported the machine as off while the
   * boot `bootId` was still running, in a way that the gateway could not detect.
   */
  liedAbout(bootId: BootId | null, devices: readonly string[] | null = null): boolean {
    const liars = bootId === null ? undefined : this.#liars.get(bootId);
    return liars !== undefined && (devices === null || devices.some((id) => liars.has(id)));
  }

  /** True if the machine's outlet on this device is off. */
  isOff(device: string, node: NodeName): boolean {
    return !this.#switched.isOn(device, node);
  }

  /**
   * True if the gateway can reach the device. If the plan would leave fewer than two machines in
   * service that reach the device, every gateway can reach the device.
   */
  isReachedFrom(gateway: NodeName, device: string): boolean {
    if (this.isCutOff(gateway, device)) return false;
    const far = this.plan.devices.find(({ id }) => id === device)?.unreachedFrom;
    if (far?.has(gateway) !== true) return true;
    return this.#inService().filter((node) => !far.has(node)).length < 2;
  }

  run(gateway: NodeName, run: DeviceRun, reply: Answer): void {
    const { action, target, device } = run;
    const { storage } = this;
    if (action === "metadata" && storage !== null)
      return this.#queue.after(5, () => reply(storage.metadata()));
    // A key outlasts a reboot, so this `on` has nothing left to do, even if the device ignores it
    if (action === "on" && storage?.isOn(device.id, target!) === true)
      this.#machines.unfence(target!);
    const isReached = this.isReachedFrom(gateway, device.id);
    if (isReached && this.#logins?.open(run, this.#queue.nowMs) === false) {
      const refusal = { kind: "failed", detail: "another user is logged in" } as const;
      return this.#queue.after(5, () => reply(refusal));
    }
    const answer: Answer = (result) => {
      this.logOut(run);
      const isOff = action === "status" && result.kind === "done" && result.powered === false;
      if (isOff && target !== null && storage === null)
        this.#shownOffAtMs.set(target, this.#queue.nowMs);
      reply(result);
    };
    const isQuery = action === "status" && target !== null && !this.#isFencing(gateway, target);
    // A false "on" would hide an unused outlet from the cluster
    const mayDistort = isQuery && !this.#outlets.isUnused(device.id, target);
    const fault = mayDistort ? this.statusFaults.get(device.id) : undefined;
    this.#serve(gateway, run, fault === undefined ? answer : this.#distorted(run, fault, answer));
  }

  #distorted({ target, timeoutMs }: DeviceRun, fault: StatusFault, answer: Answer): Answer {
    this.#hasEverFailed = true;
    if (fault === "false-off") this.#spoiled.add(target!);
    if (fault === "false-on") this.#slowBmc = null;
    return (result) => {
      if (result.kind !== "done") return answer(result);
      if (fault !== "slow-status") return answer(done(fault === "false-on"));
      const delayMs = 500 + this.#prng.below(SLOW_STATUS_MS_MAX);
      const late = delayMs < timeoutMs ? result : unknown("no answer");
      this.#queue.after(Math.min(delayMs, timeoutMs), () => answer(late));
    };
  }

  #serve(gateway: NodeName, run: DeviceRun, reply: Answer): void {
    if (this.#stalled !== null) return this.#stall(this.#stalled, { gateway, run }, reply);
    const answer = this.#noted(gateway, run, reply);
    const isHung = run.target !== null && this.hung.has(run.target);
    const isReached = this.isReachedFrom(gateway, run.device.id) && !this.isDead(run.device.id);
    const fault = isHung || !isReached ? "unreachable" : this.#faults.get(run.device.id);
    const after = (delayMs: number, act: () => void): void => this.#queue.after(delayMs, act);
    const soonMs = fault === "slow" ? 500 + this.#prng.below(2_500) : 5 + this.#prng.below(20);
    const silent = (): void => after(run.timeoutMs, () => answer(unknown("no answer")));
    const isDone = (): boolean => this.#prng.below(2) === 0;
    const { action, target, device } = run;
    const isOn = target !== null && !this.isOff(device.id, target);
    switch (fault) {
      case undefined: {
        const extraMs = this.slowness({ action, target, isOn });
        if (action === "status" && extraMs > run.timeoutMs) return silent();
        return after(soonMs + extraMs, () => this.#work(run, answer));
      }
      case "slow":
      case "stale":
      case "crossed":
        return after(soonMs, () => answer(done(this.#act(run))));
      case "login":
        return after(soonMs, () => answer(this.#refusal()));
      case "unreachable":
        return silent();
      case "hangs":
        return;
      case "drops":
        if (isDone()) after(soonMs, () => this.#act(run));
        if (isDone()) return silent();
        return after(soonMs, () => answer(unknown("the connection was closed")));
      case "idle":
        return after(soonMs, () => answer(done(run.action === "status" ? this.#act(run) : null)));
      case "late":
        if (run.action === "status") return after(soonMs, () => answer(done(this.#act(run))));
        after(run.timeoutMs + this.#prng.below(LATE_MS_MAX), () => this.#act(run));
        return silent();
      case "garbage":
        if (isDone()) after(soonMs, () => this.#act(run));
        return after(soonMs, () => answer(isDone() ? done(null) : unknown("%$&#")));
    }
  }

  #work(run: DeviceRun, answer: Answer): void {
    const act = (): DeviceResult => done(this.#act(run));
    if (this.#slowBmc === null) return answer(act());
    const { nowMs } = this.#queue;
    const result = this.#slowBmc.serve(run, { outlets: this.#outlets, nowMs, act });
    if (result !== null) return answer(result);
    this.#queue.after(run.timeoutMs, () => answer(unknown("no answer")));
  }

  #stall(
    calls: (() => void)[],
    { gateway, run }: { readonly gateway: NodeName; readonly run: DeviceRun },
    reply: Answer,
  ): void {
    let isOver = false;
    const once = (act: () => void) => (): void => {
      if (!isOver) act();
      isOver = true;
    };
    calls.push(once(() => this.#serve(gateway, run, reply)));
    this.#queue.after(
      run.timeoutMs,
      once(() => reply(unknown("no answer"))),
    );
  }

  #noted(gateway: NodeName, { device, target, action }: DeviceRun, reply: Answer): Answer {
    if (target === null || (action !== "off" && action !== "on")) return reply;
    const atMs = this.#queue.nowMs;
    const command: SwitchCommand = {
      device: device.id,
      target,
      action,
      gateway,
      atMs,
      endedAtMs: null,
    };
    this.commands.push(command);
    if (this.commands.length > COMMANDS_MAX) this.commands.shift();
    this.onCommand(command);
    return (result) => {
      command.endedAtMs = this.#queue.nowMs;
      reply(result);
    };
  }

  #refusal(): DeviceResult {
    const detail = "wrong user or password";
    return this.#prng.below(2) === 0 ? { kind: "failed", detail } : { kind: "unverified", detail };
  }

  /** Performs the action, and returns the power status that the device then reports. */
  #act({ device, target, action }: DeviceRun): boolean | null {
    if (target === null) return null;
    const isCrossed = this.#faults.get(device.id) === "crossed" && !this.#outlets.hasFlaws;
    const meant = isCrossed ? neighbourOf(target) : target;
    if (isCrossed) this.#spoiled.add(target).add(meant);
    const id = isCrossed ? this.#feederOf(meant, device.id) : device.id;
    if (action === "on") this.#machines.unfence(meant);
    // With crossed cables, this command switches on another machine's supply that was already
    // verified as off, so the earlier "off" report becomes false
    if (isCrossed && action === "on" && !this.#outlets.isOn(id, meant)) this.#noteLie(meant, id);
    if (action === "off" || action === "on") this.#switched.set(id, meant, action === "on");
    const isStale = this.#faults.get(device.id) === "stale";
    const isOn = this.#switched.isOn(id, meant, isStale ? this.#staleMs.get(device.id) : 0);
    if (isCrossed && !isOn && this.#outlets.isOn(device.id, target))
      this.#noteLie(target, device.id);
    return isOn;
  }

  #noteLie(node: NodeName, device: string): void {
    const bootId = this.#machines.life(node);
    if (bootId !== null)
      this.#liars.set(bootId, (this.#liars.get(bootId) ?? new Set()).add(device));
  }

  /** Returns the device that powers `node` in the same circuit as the device `like`. */
  #feederOf(node: NodeName, like: string): string {
    const { circuits, devices } = this.plan;
    const circuit = circuits.find((ids) => ids.includes(like)) ?? [];
    const feeds = (id: string): boolean =>
      devices.some((device) => device.id === id && device.feeds.includes(node));
    return feeds(like) ? like : (circuit.find(feeds) ?? like);
  }
}

/**
 * Returns the node whose power cable is swapped with this node's in the `crossed` fault. The pairs
 * are n1 and n2, n3 and n4, and so on.
 */
function neighbourOf(node: NodeName): NodeName {
  const number = Number(node.slice(1));
  return `n${number % 2 === 1 ? number + 1 : number - 1}`;
}

function done(powered: boolean | null): DeviceResult {
  return { kind: "done", powered, targets: [], detail: "" };
}

function unknown(detail: string): DeviceResult {
  return { kind: "unknown", detail };
}
