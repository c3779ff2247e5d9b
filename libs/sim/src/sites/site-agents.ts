/**
 * The resource agents of a site. A start or promotion takes effect when it begins, and a stop or
 * demotion when it ends, so an interrupted call leaves the dangerous state behind.
 *
 * - `Service` can reload its parameter `verbosity`.
 * - `Disk` cannot stop while a resource that was started on top of it runs.
 * - `Database` writes its promotion score, and notes the primary that a notification names.
 * - `Guest` migrates.
 * - `Ping` keeps a node attribute with its own name while it runs.
 */
import { type BootId, Prng } from "@quorate/core";
import type { Operation, RunOutcome } from "@quorate/executor";
import type { Machine } from "../machine.ts";
import type { AgentWork } from "../daemons/agents.ts";
import type { World } from "../world.ts";
import { type Call, RC, primitiveOf } from "./judge/call.ts";
import type { SiteJudge } from "./judge/site-judge.ts";
import { QUICK_MS, type Site, type SitePrimitive, primitivesOf } from "./site.ts";

type Spoiling = "error" | "hang";

/** The state of a running copy, beyond its role. */
interface Process {
  /** The resources on its node that it keeps busy. */
  uses: readonly string[];
  /** After a failed start, monitors fail until the stop. */
  isBroken: boolean;
}

const RELOAD = { action: "reload-agent", restartParameters: ["path"] };

export class SiteAgents {
  readonly #world: World;
  readonly #judge: SiteJudge;
  readonly #primitives: ReadonlyMap<string, SitePrimitive>;
  /** By boot and resource. An entry counts only while the resource is active. */
  readonly #processes = new Map<BootId, Map<string, Process>>();
  /** By `primitive task`. */
  readonly #spoiled = new Map<string, Spoiling>();

  constructor(world: World, judge: SiteJudge, { resources }: Site) {
    this.#world = world;
    this.#judge = judge;
    this.#primitives = new Map(primitivesOf(resources).map((one) => [one.id, one]));
  }

  spoil(primitive: string, task: string, how: Spoiling): void {
    this.#spoiled.set(`${primitive} ${task}`, how);
  }

  repair(): void {
    this.#spoiled.clear();
  }

  /** An operation whose result is lost with the executor counts as failed, which may be fatal. */
  onExecutorExit(node: string): void {
    this.#judge.onFenceRequest(node);
  }

  /** Waits until the judge has seen the configuration: a deletion may overtake a cleanup. */
  onCleanedUp(id: string): void {
    this.#world.queue.after(0, () => this.#judge.onCleanedUp(id));
  }

  startByHand(node: Machine, id: string): void {
    if (this.#judge.rules.primitives.get(id)?.isUnique !== false || node.active.has(id)) return;
    this.#world.note(`  ${id} is started by hand on ${node.name}`);
    this.#launch(node, id, []);
    this.#judge.onStartByHand(node.name, id);
  }

  /**
   * An administrator who unties two resources, or takes one out of the cluster's hands, answers for
   * the dependency. Deleting them does not end it.
   */
  onConfiguration(): void {
    const { primitives, nodesInMaintenance } = this.#judge.rules;
    for (const [id, process] of [...this.#processes.values()].flatMap((all) => [...all])) {
      const needed = this.#judge.foundationsOf(id);
      process.uses = process.uses.filter((used) => {
        const both = [primitives.get(primitiveOf(id)), primitives.get(used)];
        if (nodesInMaintenance.size > 0) return false;
        if (both.some((one) => one?.isManaged === false)) return false;
        return both.includes(undefined) || needed.includes(used);
      });
    }
  }

  begin(node: Machine, operation: Operation, orderedAtMs: number | null): AgentWork {
    const { resource, task, intervalMs, meta, timeoutMs } = operation;
    const target = this.#world.nodes.get(meta["migrate_target"] ?? "");
    const targetBootId = target?.bootId;
    const call: Call = {
      node: node.name,
      resource,
      task,
      intervalMs,
      orderedAtMs,
      target: target?.name ?? null,
    };
    const text = `${task} of ${resource} on ${node.name}`;
    if (intervalMs === 0) this.#world.note(`  > ${text}`);
    this.#judge.onBegin(call);
    const spoiling = this.#takeSpoiling(operation);
    if (task === "start") this.#launch(node, resource, this.#judge.foundationsOf(resource));
    if (task === "promote" && node.active.has(resource)) node.agents.promoted.add(resource);
    const onKill = (): void => this.#judge.onEnd(call, RC.error);
    const end = (): RunOutcome => {
      const isTargetGone =
        task === "migrate_to" && (!target!.powered || target!.bootId !== targetBootId);
      const users = task === "stop" ? this.#usersOf(node, operation) : [];
      const isBusy = users.length > 0;
      const fails = spoiling !== null || isTargetGone || isBusy;
      const rc = fails ? RC.error : this.#work(node, operation);
      if (fails && task === "start") this.#processesOn(node).get(resource)!.isBroken = true;
      if (!fails) this.#writeAttributes(node, operation);
      if (intervalMs === 0 || rc !== operation.targetRc) this.#world.note(`  < ${text}: ${rc}`);
      this.#judge.onEnd(call, rc, users);
      const canReload = operation.agent.type === "Service" && rc === RC.ok && intervalMs === 0;
      return {
        status: spoiling === "hang" ? "timeout" : "done",
        rc,
        exitReason: isBusy ? "the disk is busy" : "",
        ...(canReload && node.active.has(resource) ? { reload: RELOAD } : {}),
      };
    };
    return { durationMs: spoiling === "hang" ? timeoutMs : this.#durationMs(call), end, onKill };
  }

  #takeSpoiling(operation: Operation): Spoiling | null {
    const key = `${primitiveOf(operation.resource)} ${operation.task}`;
    const spoiling = this.#spoiled.get(key);
    this.#spoiled.delete(key);

    return spoiling ?? (this.#world.agentFault(operation) === null ? null : "error");
  }

  /** Depends on nothing but the call, so that the other calls keep their times in a shrunk site. */
  #durationMs({ node, resource, task }: Call): number {
    const { workMs = QUICK_MS, checkMs = QUICK_MS } =
      this.#primitives.get(primitiveOf(resource)) ?? {};
    const limitMs = task === "monitor" || task === "notify" ? checkMs : workMs;
    const text = `${node} ${resource} ${task}`;
    let seed = limitMs;
    for (let at = 0; at < text.length; at++) seed = Math.imul(seed, 31) + text.charCodeAt(at);
    return 1 + new Prng(seed >>> 0).below(limitMs);
  }

  #processesOn({ bootId }: Machine): Map<string, Process> {
    if (!this.#processes.has(bootId)) this.#processes.set(bootId, new Map());
    return this.#processes.get(bootId)!;
  }

  #launch(node: Machine, resource: string, needs: readonly string[]): void {
    const uses = needs.filter((id) => node.active.has(id));
    this.#processesOn(node).set(resource, { uses, isBroken: false });
    node.agents.active.add(resource);
  }

  #usersOf(node: Machine, { agent, resource }: Operation): readonly string[] {
    if (agent.type !== "Disk" || !node.active.has(resource)) return [];
    const processes = [...this.#processesOn(node)];
    return processes.flatMap(([id, { uses }]) =>
      node.active.has(id) && uses.includes(resource) ? id : [],
    );
  }

  #work(node: Machine, { resource, task, meta }: Operation): number {
    const { agents } = node;
    if (task === "stop") agents.lose(resource);
    if (task === "stop" || task === "notify") return RC.ok;
    if (!agents.active.has(resource)) return task === "monitor" ? RC.notRunning : RC.error;
    if (this.#processesOn(node).get(resource)!.isBroken) return RC.error;
    if (task === "demote") agents.promoted.delete(resource);
    if (task === "migrate_to") {
      agents.lose(resource);
      this.#launch(this.#world.nodes.get(meta["migrate_target"]!)!, resource, []);
    }
    return task === "monitor" && agents.promoted.has(resource) ? RC.promoted : RC.ok;
  }

  #writeAttributes(node: Machine, { agent, resource, task, meta }: Operation): void {
    const isActive = node.active.has(resource);
    if (!isActive && task !== "stop") return;
    const write = (name: string, value: string): void => {
      const setting = { node: node.name, name, value: isActive ? value : null, dampenMs: 0 };
      node.reachableEngine?.tasks?.attributes.set(setting);
    };
    if (agent.type === "Ping") write(resource, "1");
    if (agent.type !== "Database") return;
    write(`master-${resource}`, node.agents.promoted.has(resource) ? "10" : "5");
    if (meta["notify_type"] === "post" && meta["notify_operation"] === "promote")
      write(`${resource}-follows`, meta["notify_promote_uname"] ?? "");
  }
}
