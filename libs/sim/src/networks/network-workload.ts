/** Connects the agents, clients, script and judges of a network site to a simulated cluster. */
import { type NodeName, assert } from "@quorate/core";
import type { Operation } from "@quorate/executor";
import { lastFailureOf, resourceHistory } from "@quorate/replica";
import type { Graph } from "@quorate/transition";
import { Violation } from "../checks/violation.ts";
import type { AgentWork } from "../daemons/agents.ts";
import type { Machine } from "../machine.ts";
import { leftoverFailures } from "../sites/leftovers.ts";
import type { Workload } from "../workload.ts";
import type { World } from "../world.ts";
import { ArpClients } from "./clients.ts";
import { AddressJudge } from "./judge/address-judge.ts";
import { History } from "./judge/history.ts";
import { PlacementJudge } from "./judge/placement-judge.ts";
import { unfairFencing } from "./judge/race-judge.ts";
import { NetworkAgents } from "./network-agents.ts";
import {
  type FloatingAddress,
  type NetworkSite,
  type Service,
  addressesOf,
  partsOf,
} from "./network-site.ts";
import { NETWORK_STEPS, leaderOf } from "./network-steps.ts";

/** The record of one service, as its client has observed it since the script began. */
export interface ServiceRecord {
  /** The nodes that have served it, in order. */
  readonly hosts: NodeName[];
  longestGapMs: number;
  stops: number;
}

const SAMPLE_MS = 100;

export class NetworkWorkload implements Workload {
  readonly allowance: Workload["allowance"] = { timeMs: 0, transitions: 0 };
  readonly records: Map<string, ServiceRecord> = new Map();
  readonly switchedOff: NodeName[] = [];
  /** When the last effect of the script's steps so far ends. */
  endsAtMs = 0;
  readonly #world: World;
  readonly #site: NetworkSite;
  readonly #history: History;
  readonly #clients: ArpClients;
  readonly #agents: NetworkAgents;
  readonly #placements: ReadonlyMap<Service, PlacementJudge>;
  readonly #addresses: ReadonlyMap<FloatingAddress, AddressJudge>;
  readonly #requests = new Set<object>();
  readonly #servedAtMs = new Map<Service, number>();

  constructor(world: World, site: NetworkSite) {
    this.#world = world;
    this.#site = site;
    const history = new History(world);
    const clients = new ArpClients(world);
    const report = (text: string): void => this.#report(text);
    this.#history = history;
    this.#clients = clients;
    this.#placements = new Map(
      site.services.map((service) => [service, new PlacementJudge(service, history, report)]),
    );
    const judgeOf = (service: Service): PlacementJudge => this.#placements.get(service)!;
    this.#addresses = new Map(
      addressesOf(site).map((address) => {
        const isHolder = (node: NodeName): boolean =>
          judgeOf(address.service).holds(node, address.id);
        return [address, new AddressJudge({ address, history, clients, isHolder, report })];
      }),
    );
    this.#agents = new NetworkAgents(world, site, clients, {
      onBegin: (call) => {
        const record = this.records.get(call.service.name);
        if (record !== undefined && ["stop", "demote"].includes(call.task)) record.stops += 1;
        if (call.task !== "monitor") history.sample();
        judgeOf(call.service).onBegin(call);
      },
      onEnd: (call) => judgeOf(call.service).onEnd(call),
      onMonitored: (call, isRunning) => judgeOf(call.service).onMonitored(call, isRunning),
      onDamage: (service, node, part) => judgeOf(service).onDamage(node, part),
    });
    world.workload = this;
    this.#sample();
  }

  /** Schedules the script. From now on, the cluster's start excuses no delay. */
  play(): void {
    const { queue } = this.#world;
    this.#history.upheavalAtMs = Number.NEGATIVE_INFINITY;
    for (const service of this.#site.services) {
      this.records.set(service.name, { hosts: [], longestGapMs: 0, stops: 0 });
      this.#servedAtMs.set(service, queue.nowMs);
      this.#record(service);
    }
    for (const line of this.#site.script) {
      const [time, ...words] = line.split(" ");
      this.endsAtMs = Math.max(this.endsAtMs, queue.nowMs + Number(time));
      queue.after(Number(time), () => this.#perform(words));
    }
  }

  /** Returns the first trace that a network fault has left in the cluster's status, or null. */
  get leftover(): string | null {
    const parts = new Set(this.#site.services.flatMap(partsOf));
    const { replica } = leaderOf(this.#world)!.engine!;
    // The restart of an executor fails the operation that it interrupts, whatever the networks do
    const isOfRestart = ([, id, name]: readonly string[]): boolean => {
      const history = resourceHistory(replica.cib, name!, id!);
      const reason = history && lastFailureOf(history)?.attributes["exit-reason"];
      return reason?.startsWith("the executor exited") === true;
    };
    const failures = leftoverFailures(replica, parts).map((line) => line.split(" "));
    const [, part, node] = failures.find((words) => !isOfRestart(words)) ?? [];
    if (part === undefined) return null;
    return `the networks are back, but a failure of ${part} on ${node} still needs a cleanup`;
  }

  beginAgent(node: Machine, operation: Operation): AgentWork | null {
    return this.#agents.begin(node, operation);
  }

  onAnnouncement(node: NodeName, ip: string): void {
    this.#history.sample();
    for (const [address, judge] of this.#addresses) {
      if (address.ip !== ip) continue;
      judge.onAnnouncement(node);
      this.#clients.announce(node, address);
    }
  }

  onSwitchOff(node: NodeName): void {
    this.switchedOff.push(node);
    const { services, segments } = this.#site;
    const used = segments.filter(({ name }) => services.some((one) => one.networks.includes(name)));
    const violation = unfairFencing(this.#history, node, used);
    if (violation !== null) this.#report(violation);
  }

  onPowerLoss(node: NodeName): void {
    for (const segment of this.#world.network.segments) segment.onPowerLoss(node);
    for (const judge of this.#placements.values()) judge.onPowerLoss(node);
  }

  whyUnsettled(): string {
    if (this.#requests.size > 0) return "a request of the administrator is open";
    const unserved = this.#site.services.find((service) => this.#serverOf(service) === null);
    return unserved === undefined ? "" : `the client of ${unserved.name} is not served`;
  }

  onScheduled(graph: Graph): Graph {
    return graph;
  }

  onOrder(): void {}
  onLook(): void {}
  onHang(): void {}
  onInterrupted(): void {}
  afterEngineStep(): void {}

  #perform(line: readonly string[]): void {
    const world = this.#world;
    const [name = "", ...words] = line.map((word) => this.#resolve(word));
    const step = NETWORK_STEPS[name];
    assert(step !== undefined, `${name} is a step`);
    world.note(`# ${[name, ...words].join(" ")}`);
    const lastsMs = step({ world, site: this.#site, requests: this.#requests }, ...words);
    this.endsAtMs = Math.max(this.endsAtMs, world.queue.nowMs + lastsMs);
    this.#observe();
  }

  /** Replaces `host:SERVICE` by the node that last served it, and `spare:SERVICE` by the next. */
  #resolve(word: string): string {
    const [, kind, service] = /^(host|spare):(.+)/.exec(word) ?? [];
    if (service === undefined) return word;
    const { names } = this.#world;
    const host = this.records.get(service)!.hosts.at(-1) ?? names[0]!;
    return kind === "host" ? host : names[(names.indexOf(host) + 1) % names.length]!;
  }

  #sample(): void {
    const { queue } = this.#world;
    queue.after(SAMPLE_MS, () => this.#sample());
    this.#observe();
    for (const [service, judge] of this.#placements) {
      judge.judgeWait();
      this.#record(service);
    }
    for (const judge of this.#addresses.values()) judge.judgeCache();
  }

  #observe(): void {
    this.#history.sample();
    if (this.#requests.size === 0) return;
    this.#history.upheavalAtMs = this.#history.nowMs;
    for (const judge of this.#placements.values()) judge.onRequest();
  }

  #record(service: Service): void {
    const record = this.records.get(service.name);
    if (record === undefined) return;
    const { nowMs } = this.#world.queue;
    record.longestGapMs = Math.max(record.longestGapMs, nowMs - this.#servedAtMs.get(service)!);
    const server = this.#serverOf(service);
    if (server === null) return;
    this.#servedAtMs.set(service, nowMs);
    if (record.hosts.at(-1) !== server) record.hosts.push(server);
  }

  /** The node that answers the client on every address of the service, or null. */
  #serverOf(service: Service): NodeName | null {
    const { host } = this.#placements.get(service)!;
    const answers = (address: FloatingAddress): boolean =>
      address.service !== service ||
      (this.#clients.targetOf(address) === host && this.#clients.canReach(host!, address));
    return host !== null && this.#addresses.keys().every(answers) ? host : null;
  }

  #report(text: string): void {
    this.#world.fail(new Violation(`networks: ${text}`));
  }
}
