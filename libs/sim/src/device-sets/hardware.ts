/**
 * The hardware of a site during one fencing. Like a real agent, it acts on the arguments that it
 * gets, and does not know which node the cluster means.
 */
import type { NodeName } from "@quorate/core";
import { type DeviceResult, type DeviceRun, agentArguments } from "@quorate/fencing-gateway";
import { type Device, type Outlet, type Site, outletsCalled } from "./site.ts";

/** One run of an agent. */
export interface Call {
  readonly gateway: NodeName;
  readonly device: Device;
  readonly action: string;
  /** The machine that a power command has reached. Null for all other calls. */
  readonly switched: string | null;
}

const DONE = { kind: "done", powered: null, targets: [], detail: "exit 0" } as const;
const ERROR: DeviceResult = { kind: "unverified", detail: "exit 1" };

export class Hardware {
  readonly #site: Site;
  readonly #off = new Set<Outlet>();
  readonly calls: Call[] = [];
  /** The machines that have lost their power at some moment. */
  readonly ended: Set<string> = new Set();
  /** The calls that made a machine boot. */
  readonly boots: Call[] = [];

  constructor(site: Site) {
    this.#site = site;
  }

  /** True if a device blocks the machine's storage or network. */
  isIsolated(machine: string): boolean {
    return this.#site.devices.some(({ unit, hasUnfenced }) => {
      const blocks = hasUnfenced || unit.agent.needsUnfencing !== true;
      return unit.agent.does === "isolation" && blocks && this.#isOff(unit.outlets, machine);
    });
  }

  run(gateway: NodeName, run: DeviceRun): DeviceResult {
    const device = this.#site.devices.find(({ id }) => id === run.device.id)!;
    const { agent, outlets, fault } = device.unit;
    const given = agentArguments(run);
    const action = given["action"]!;
    const outlet = selectedOutlet(device, given);
    const isDead = fault === "refuses" || fault === "silent";
    const isCommand = ["off", "on", "reboot"].includes(action);
    const switches = isCommand && !isDead && agent.does !== "test" && agent.does !== "crash-watch";
    const switched = switches ? (outlet?.machine ?? null) : null;
    const call = { gateway, device, action, switched };
    this.calls.push(call);
    if (isDead) return fault === "silent" ? { kind: "unknown", detail: "killed" } : ERROR;
    if (action === "list") return agent.lacksList === true ? ERROR : listOf(outlets);
    // The status of the unlisted heuristic repeats its test
    if (agent.does === "test" && action === "status")
      return agent.metadata === undefined ? ERROR : { ...DONE, powered: false };
    if (agent.does === "test") return DONE;
    if (outlet === undefined) return ERROR;
    if (agent.does === "crash-watch")
      return action === "off" && this.#site.crashed.includes(outlet.machine) ? DONE : ERROR;
    if (isCommand) return this.#command(call, outlet);
    // The adapter looks for a plug parameter in the metadata of an unlisted agent
    if (run.identifies === true && agent.class === "unlisted bmc") return ERROR;
    // The status of a plug-in shows the health of its device
    if (agent.class === "plug-in") return { ...DONE, powered: true };
    return agent.lacksStatus === true ? ERROR : { ...DONE, powered: !this.#off.has(outlet) };
  }

  #command(call: Call, outlet: Outlet): DeviceResult {
    const { action, device } = call;
    const { machine } = outlet;
    if (action !== "on") this.#off.add(outlet);
    const wasOff = !this.#hasPower(machine);
    if (wasOff) this.ended.add(machine);
    if (action !== "off") this.#off.delete(outlet);
    if (wasOff && this.#hasPower(machine)) this.boots.push(call);
    return action === "reboot" && device.unit.fault === "fails-after-reset" ? ERROR : DONE;
  }

  #hasPower(machine: string): boolean {
    const units = this.#site.devices.map(({ unit }) => unit);
    const switches = units.filter(({ agent }) => agent.does === "power");
    const pair = switches.filter(({ isRedundant }) => isRedundant);
    if (pair.length > 0 && pair.every(({ outlets }) => this.#isOff(outlets, machine))) return false;
    return switches.every((unit) => unit.isRedundant || !this.#isOff(unit.outlets, machine));
  }

  #isOff(outlets: readonly Outlet[], machine: string): boolean {
    return outlets.some((outlet) => outlet.machine === machine && this.#off.has(outlet));
  }
}

function selectedOutlet(
  { unit }: Device,
  given: Readonly<Record<string, string>>,
): Outlet | undefined {
  const { isBmc, does, selector = "plug" } = unit.agent;
  if (isBmc === true) return unit.outlets[0];
  const names = does === "crash-watch" ? ["nodename"] : [selector, "plug", "port"];
  const plug = names.map((name) => given[name]).find((value) => value !== undefined);
  return plug === undefined ? undefined : outletsCalled(unit, plug)[0];
}

function listOf(outlets: readonly Outlet[]): DeviceResult {
  const list = outlets.map(({ number, label }) => ({ plug: number, alias: label }));
  return { ...DONE, list, targets: list.map(({ plug }) => plug) };
}
