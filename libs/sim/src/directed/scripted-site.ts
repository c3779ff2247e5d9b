/**
 * A cluster for tests of administration: any configuration, production timing, a BMC for each node,
 * and agents whose durations and exit codes the test sets. The invariants' checkers do not run.
 */
import type { NodeName, ResourceId } from "@quorate/core";
import type { Operation } from "@quorate/executor";
import type { RequestCommand } from "@quorate/policy-engine";
import { Violation } from "../checks/violation.ts";
import type { SimNode } from "../sim-node.ts";
import { World, type WorldOptions } from "../world.ts";
import { PRODUCTION_TIMING } from "../world/timing.ts";
import { type Values, metaOf, pairs } from "./scripted-cib.ts";

export interface ScriptedSiteOptions {
  /** Default: 3. Two nodes run in two-node mode. */
  readonly nodes?: number;
  readonly resources: string;
  readonly constraints?: string;
  /** A `fencing-topology` element. */
  readonly topology?: string;
  readonly properties?: Values;
  /** The resource defaults. */
  readonly defaults?: Values;
  readonly world?: Partial<WorldOptions>;
}

export interface AgentCall extends Operation {
  readonly atMs: number;
  readonly node: NodeName;
}

type Unstamped<T> = T extends unknown ? Omit<T, "atMs" | "requestId" | "by"> : never;

/** The promotion scores that each task writes, as those of ocf:pacemaker:Stateful do. */
const SCORES: Readonly<Record<string, string | null>> = {
  start: "5",
  promote: "10",
  demote: "5",
  stop: null,
};

export class ScriptedSite {
  readonly world: World;
  readonly nodes: readonly SimNode[];
  /** Every call of an agent, except those of fence devices. */
  readonly calls: AgentCall[] = [];
  takesMs: (call: AgentCall) => number = () => 50;
  /** Returns an exit code that replaces the agent's work, or null. */
  exitCode: (call: AgentCall) => number | null = () => null;

  constructor(options: ScriptedSiteOptions) {
    const names = Array.from({ length: options.nodes ?? 3 }, (_, index) => `n${index + 1}`);
    const devices = names.map((name) => ({
      id: `bmc-${name}`,
      feeds: [name],
      unreachedFrom: new Set<NodeName>(),
    }));
    this.world = new World({
      seed: 1,
      nodes: names.length,
      groups: 0,
      mutation: null,
      edit: () => cibOf(names, options),
      timing: PRODUCTION_TIMING,
      checksInvariants: false,
      plan: { layout: "each", action: "reboot", devices, circuits: [devices.map(({ id }) => id)] },
      monitoredDevices: true,
      backgroundTasks: true,
      idleMode: true,
      ...options.world,
    });
    this.nodes = [...this.world.nodes.values()];
    for (const node of this.nodes) {
      this.#replaceAgents(node);
      node.powerOn();
    }
  }

  get now(): number {
    return this.world.queue.nowMs;
  }

  get dc(): SimNode | undefined {
    return this.nodes.find(({ engine }) => engine?.raftStatus.role === "leader");
  }

  /** The target of every `off` so far. */
  get offs(): NodeName[] {
    const { commands } = this.world.power;
    return commands.filter(({ action }) => action === "off").map(({ target }) => target);
  }

  node(name: NodeName): SimNode {
    return this.world.nodes.get(name)!;
  }

  /** Returns the nodes on which the resource really runs, or is promoted. */
  on(resource: ResourceId, state: "active" | "promoted" = "active"): NodeName[] {
    return this.nodes.filter(({ agents }) => agents[state].has(resource)).map(({ name }) => name);
  }

  /** Returns the state-changing calls since this time, such as `stop db@n1`. */
  changes(sinceMs: number): string[] {
    return this.calls
      .filter(({ atMs, task }) => atMs >= sinceMs && task !== "monitor" && task !== "notify")
      .map(({ task, resource, node }) => `${task} ${resource}@${node}`);
  }

  run(lastsMs: number): void {
    this.world.run(this.now + lastsMs);
  }

  /** Runs until `isDone` is true. Returns false if that takes longer than `limitMs`. */
  within(limitMs: number, isDone: () => boolean, stepMs: number = 20): boolean {
    for (const endMs = this.now + limitMs; !isDone(); this.run(stepMs))
      if (this.now > endMs) return false;
    return true;
  }

  need(what: string, isDone: () => boolean, limitMs: number = 120_000, stepMs?: number): void {
    if (!this.within(limitMs, isDone, stepMs)) throw new Violation(`timed out waiting for ${what}`);
  }

  /** Makes the node the DC. */
  lead(node: SimNode): void {
    const hasTakenOver = (): boolean => {
      if (this.dc !== node) this.dc?.onInput({ kind: "resign" });
      return this.dc === node;
    };
    this.need("the DC", hasTakenOver, 120_000, 2_000);
    this.run(3_000);
  }

  split({ name }: SimNode): void {
    this.world.network.part(new Set([name]), this.world.names);
  }

  send(command: Unstamped<RequestCommand>, via: SimNode = this.dc ?? this.nodes[0]!): void {
    const requestId = `request-${this.world.nextNumber()}`;
    const stamp = { atMs: via.time().wallMs, requestId, by: "root" };
    via.request(requestId, { ...stamp, ...command }, ({ error }) => {
      if (error !== null) this.world.note(`refused: ${error.message}`);
    });
  }

  attribute(node: NodeName, name: string, value: string | null, via?: SimNode): void {
    this.send({ kind: "attribute", node, name, value }, via);
  }

  cleanup(resource: ResourceId, node: NodeName | null = null): void {
    this.send({ kind: "cleanup", resource, node });
  }

  modify(section: "resources" | "constraints" | "crm_config" | "nodes", xml: string): void {
    const operation = { kind: "modify", section, xml, parentId: null, allowCreate: true } as const;
    this.send({ kind: "cib", operation });
  }

  meta(id: ResourceId, values: Values): void {
    this.modify("resources", metaOf(id, values));
  }

  /** "stop" stops the cluster, and "" starts it. */
  clusterStop(text: "stop" | ""): void {
    const expected = this.dc?.engine?.replica.documents.get("cluster-stop")?.version ?? 0;
    this.send({ kind: "document", name: "cluster-stop", text, expected });
  }

  #replaceAgents(node: SimNode): void {
    const killed = new Set<string>();
    node.agents.kill = (_resource, key) => void killed.add(key);
    node.agents.run = ({ key, operation }, _fault, done) => {
      const call = { ...operation, atMs: this.now, node: node.name };
      const { bootId } = node;
      const isDevice = call.resource.startsWith("bmc-");
      if (!isDevice) this.calls.push(call);
      node.clock.afterWork(isDevice ? 10 : this.takesMs(call), () => {
        if (killed.has(key) || !node.powered || node.bootId !== bootId) return;
        const rc = this.exitCode(call) ?? this.#work(node, call);
        if (call.intervalMs === 0)
          this.world.note(`${call.task} ${call.resource}@${node.name}: rc ${rc}`);
        done(rc);
      });
    };
  }

  #work(node: SimNode, { resource, task, meta }: AgentCall): number {
    const { active, promoted } = node.agents;
    const needsProcess = !["start", "stop", "notify"].includes(task);
    if (needsProcess && !active.has(resource)) return task.startsWith("migrate") ? 1 : 7;
    if (task === "start") active.add(resource);
    if (task === "stop") node.agents.lose(resource);
    if (task === "promote") promoted.add(resource);
    if (task === "demote") promoted.delete(resource);
    if (task === "migrate_to") {
      const target = this.node(meta["migrate_target"]!);
      if (!target.powered) return 1;
      node.agents.lose(resource);
      target.agents.active.add(resource);
    }
    const score = SCORES[task];
    if (score !== undefined && meta["promoted_max"] !== undefined)
      this.attribute(node.name, `master-${resource}`, score, node);
    return task === "monitor" && promoted.has(resource) ? 8 : 0;
  }
}

function cibOf(names: readonly NodeName[], options: ScriptedSiteOptions): string {
  const bmcs = names.map((name) => {
    const parameters = pairs("instance_attributes", `bmc-${name}-p`, {
      pcmk_host_list: name,
      quorate_effect: "ends-boot",
      quorate_confirmation: "status",
    });
    const agent = 'class="stonith" type="fence_simulated"';
    return `<primitive id="bmc-${name}" ${agent}>${parameters}</primitive>`;
  });
  const properties = pairs("cluster_property_set", "opt", {
    "pause-tolerance": "10s",
    ...(names.length === 2 ? { "two-node": true } : {}),
    ...options.properties,
  });
  const defaults = metaOf("defaults", { "resource-stickiness": 100, ...options.defaults });
  return `<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9">
    <configuration>
      <crm_config>${properties}</crm_config>
      <nodes/>
      <resources>${options.resources}${bmcs.join("")}</resources>
      <constraints>${options.constraints ?? ""}</constraints>
      ${options.topology ?? ""}<rsc_defaults>${defaults}</rsc_defaults>
    </configuration>
    <status/>
  </cib>`;
}
