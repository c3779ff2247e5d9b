/**
 * Draws a site from a seed. The configuration may be incomplete, and may be sloppy as public guides
 * are: a fixed plug without a host list, or a list of all nodes on every device. It never maps a
 * node to another machine's plug, and never names a single node that a device does not reach.
 */
import { type NodeName, Prng } from "@quorate/core";
import { AGENT_MODELS, type AgentModel, PDU } from "./agent-models.ts";
import {
  type Device,
  type HostCheck,
  type Hosts,
  type Level,
  type Outlet,
  type Site,
  type Unit,
  hasNamesake,
  soleOutlet,
} from "./site.ts";

/** One name is a prefix of another. */
const NODES: readonly NodeName[] = ["node1", "node2", "node10", "node3"];
const OUTSIDER = "mail";
const NO_HOSTS: Hosts = { fixedPlug: null, hostList: [], hostMap: new Map(), hostCheck: null };
const HOST_CHECKS: readonly HostCheck[] = ["static-list", "dynamic-list", "status", "none"];

export function drawSite(seed: number): Site {
  return new SiteDraw(seed).site();
}

class SiteDraw {
  readonly #prng: Prng;
  readonly #nodes: readonly NodeName[];
  #deviceCount = 0;

  constructor(seed: number) {
    this.#prng = new Prng(seed ^ 0xde_5e75);
    this.#nodes = NODES.slice(0, 2 + this.#prng.below(3));
  }

  site(): Site {
    const nodes = this.#nodes;
    const agents = Array.from({ length: 1 + this.#prng.below(3) }, () => this.#pick(AGENT_MODELS));
    const single = agents.flatMap((agent) => this.#devicesOf(agent));
    const pair = this.#oneIn(8) ? [this.#redundantPdu(), this.#redundantPdu()] : [];
    const hasPattern = this.#oneIn(8);
    const shared = [...single.map((device) => [device]), ...(pair.length > 0 ? [pair] : [])];
    const hasLevels = hasPattern || pair.length > 0 || this.#oneIn(3);
    const topology = (hasLevels ? nodes : [])
      .map((node) => [node, hasPattern ? shared : this.#levels(node, single, pair)] as const)
      .filter(([, levels]) => levels.length > 0);
    return {
      nodes,
      devices: this.#shuffled([...single, ...pair]),
      topology: new Map(topology),
      hasPattern,
      action: this.#oneIn(3) ? "off" : "reboot",
      crashed: nodes.filter(() => this.#oneIn(3)),
    };
  }

  #devicesOf(agent: AgentModel): readonly Device[] {
    const machines = [...this.#some(this.#nodes), ...(this.#oneIn(2) ? [OUTSIDER] : [])];
    if (agent.isBmc === true) return machines.map((machine) => this.#bmc(agent, machine));
    if (agent.does === "test" || agent.does === "crash-watch") return this.#observers(agent);
    const unit = this.#unit(agent, this.#outlets(machines));
    const isPerNode = agent.class !== "plug-in" && this.#oneIn(2);
    if (!isPerNode) return [this.#device(unit, this.#sharedHosts(unit))];
    return unit.outlets.map((outlet) => this.#device(unit, this.#fixedHosts(unit, outlet)));
  }

  #outlets(machines: readonly string[]): readonly Outlet[] {
    const labelOf = this.#pick([
      (machine: string): string => machine,
      (machine: string): string => machine,
      (machine: string): string => machine.toUpperCase(),
      (machine: string): string => `vm-${machine}`,
      (): string => "",
    ]);
    const own = machines.map((machine) => ({ machine, label: labelOf(machine) }));
    const copies = own
      .filter(() => this.#oneIn(6))
      .map(({ machine, label }) => ({ machine: `copy of ${machine}`, label }));
    return this.#shuffled([...own, ...copies]).map((one, at) => ({ ...one, number: `${at + 1}` }));
  }

  /**
   * The hosts of a device that serves several nodes. A name that several outlets have is used only
   * where the cluster reads the device's list: nothing else can show that it is ambiguous.
   */
  #sharedHosts(unit: Unit): Hosts {
    const own = unit.outlets.filter(({ machine }) => this.#nodes.includes(machine));
    const hostCheck = this.#hostCheck();
    const hostMap = new Map(this.#some(own).map(({ machine, number }) => [machine, number]));
    const hostList = this.#some(own).map(({ machine }) => machine);
    const hosts = { ...this.#pick([{}, {}, { hostMap }, { hostList }]), hostCheck };
    if (!this.#nodes.some((node) => hasNamesake(unit, node))) return { ...NO_HOSTS, ...hosts };
    if (unit.agent.lacksList === true || this.#oneIn(3)) return { ...NO_HOSTS, hostMap };
    return this.#oneIn(2) ? NO_HOSTS : { ...NO_HOSTS, hostList, hostCheck: "dynamic-list" };
  }

  #fixedHosts(unit: Unit, { number, label, machine }: Outlet): Hosts {
    const isUnique = unit.outlets.filter((other) => other.label === label).length === 1;
    const mayUseName = label !== "" && isUnique && unit.agent.needsNumber !== true;
    const fixedPlug = mayUseName && this.#oneIn(2) ? label : number;
    const hostMap = new Map([[machine, fixedPlug]]);
    const own = [{}, {}, { hostList: [machine] }, { hostMap }, { hostList: this.#nodes }];
    const hosts = this.#nodes.includes(machine) ? this.#pick(own) : {};
    // A copy that is listed under a node's name, and has a device of its own, passes for that node
    const isCopy = machine.startsWith("copy of");
    const hostCheck = isCopy ? "static-list" : this.#hostCheck();
    return { ...NO_HOSTS, fixedPlug, ...hosts, hostCheck };
  }

  #bmc(agent: AgentModel, machine: string): Device {
    const unit = this.#unit(agent, [{ number: "1", label: "", machine }]);
    // If the agent could also be that of a switch, claiming all nodes is a false statement
    const isKnown = agent.looksLikeSwitch !== true;
    const lists = [[], [machine], [machine], isKnown ? this.#nodes : [machine]];
    const hostList = machine === OUTSIDER ? [] : this.#pick(lists);
    const drawn = this.#hostCheck();
    const hostCheck = drawn === "none" && !isKnown ? null : drawn;
    return this.#device(unit, { ...NO_HOSTS, hostList, hostCheck });
  }

  #observers(agent: AgentModel): readonly Device[] {
    const outlets = this.#nodes.map((machine) => ({ number: machine, label: "", machine }));
    const unit = this.#unit(agent, outlets);
    if (agent.does === "crash-watch" && this.#oneIn(3))
      return this.#nodes.map((fixedPlug) => this.#device(unit, { ...NO_HOSTS, fixedPlug }));
    const hostList = this.#oneIn(2) ? [] : this.#some(this.#nodes);
    return [this.#device(unit, { ...NO_HOSTS, hostList, hostCheck: this.#hostCheck() })];
  }

  #redundantPdu(): Device {
    const unit = { ...this.#unit(PDU, this.#outlets(this.#nodes)), isRedundant: true };
    return this.#device(unit, this.#sharedHosts(unit));
  }

  #unit(agent: AgentModel, outlets: readonly Outlet[]): Unit {
    const dead = this.#oneIn(6) ? this.#pick(["refuses", "silent"] as const) : null;
    const isFlaky = agent.hasCycle === true && this.#oneIn(4);
    return { agent, outlets, fault: isFlaky ? "fails-after-reset" : dead, isRedundant: false };
  }

  #device(unit: Unit, hosts: Hosts): Device {
    const { agent } = unit;
    this.#deviceCount += 1;
    const names = ["port", "plug", agent.selector ?? "port"];
    const options = [
      { method: "cycle" },
      { pcmk_reboot_action: "off" },
      agent.lacksStatus === true ? {} : { pcmk_off_action: "reboot" },
      agent.hasCycle === true ? { quorate_cycle: "true" } : {},
    ];
    const providesUnfencing = agent.does === "isolation" && this.#oneIn(3);
    return {
      ...hosts,
      id: `d${this.#deviceCount}`,
      unit,
      plugParameter: agent.does === "crash-watch" ? "nodename" : this.#pick(names),
      parameters: { ...agent.parameters, ...(this.#oneIn(2) ? this.#pick(options) : {}) },
      bannedFrom: this.#oneIn(3) ? this.#nodes.filter(() => this.#oneIn(2)) : [],
      providesUnfencing,
      hasUnfenced: providesUnfencing || !this.#oneIn(4),
    };
  }

  /** A level that names a node has no device that always reaches another machine. */
  #levels(node: NodeName, devices: readonly Device[], pair: Level): readonly Level[] {
    const own = devices.filter((device) => (soleOutlet(device)?.machine ?? node) === node);
    const levels: Device[][] = [];
    for (const device of this.#shuffled(this.#some(own))) {
      if (levels.length > 0 && this.#oneIn(2)) levels.at(-1)!.push(device);
      else levels.push([device]);
    }
    return this.#shuffled(pair.length > 0 ? [...levels, pair] : levels);
  }

  #hostCheck(): HostCheck | null {
    return this.#oneIn(3) ? this.#pick(HOST_CHECKS) : null;
  }

  #oneIn(count: number): boolean {
    return this.#prng.below(count) === 0;
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[this.#prng.below(choices.length)]!;
  }

  /** Returns most of the items, and at least one if there are any. */
  #some<T>(items: readonly T[]): readonly T[] {
    const kept = items.filter(() => !this.#oneIn(5));
    return kept.length > 0 ? kept : items;
  }

  #shuffled<T>(items: readonly T[]): readonly T[] {
    const left = [...items];
    return items.map(() => left.splice(this.#prng.below(left.length), 1)[0]!);
  }
}
