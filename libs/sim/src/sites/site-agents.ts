/**
 * The resource agents of a site. A start or promotion takes effect when it begins, and a stop or
 * demotion when it ends, so an interrupted call leaves the dangerous state behind.
 *
 * A call reaches only the copy at the place that its `path` names (processes.ts). An agent rejects
 * a mistyped value in every action, or with `validatesOnlyInStart` in that one. A probe cannot
 * tell resources with the same `unit` apart.
 *
 * - `Service` can reload its parameter `verbosity`.
 * - `Disk` cannot stop while a resource that was started on top of it runs.
 * - `Database` writes its promotion score, and notes the primary that a notification names. Like
 *   a replicated device, it cannot be demoted or stopped under a user of its promotion.
 * - `Guest` migrates.
 * - `Ping` keeps a node attribute with its own name while it runs.
 *
 * Any call can exit with any code, but no cluster can defend itself against an agent that lies about
 * the state. So a drawn 7 kills the resource, a monitor's 0 demotes it, and other codes of success
 * give way to the true one.
 */
import { Prng } from "@quorate/core";
import { type Operation, type RunOutcome, isLook, reportsReload } from "@quorate/executor";
import type { Machine } from "../machine.ts";
import type { AgentWork } from "../daemons/agents.ts";
import type { World } from "../world.ts";
import { AgentFaults, type Spoiling } from "./agent-faults.ts";
import {
  type Call,
  RC,
  TYPO,
  isOtherName,
  isProbe,
  meaningOf,
  originalName,
  primitiveOf,
} from "./judge/call.ts";
import type { Role } from "./judge/rules.ts";
import type { SiteJudge } from "./judge/site-judge.ts";
import { type Process, Processes } from "./processes.ts";
import { QUICK_MS, type Site, type SitePrimitive, primitivesOf } from "./site.ts";

/** The role that an agent cannot end while it has a user, by `type task`. */
const BUSY_ROLES: Readonly<Record<string, Role>> = {
  "Disk stop": "started",
  "Database demote": "promoted",
  "Database stop": "promoted",
};
/** The suffix of a mistyped value that probes and monitors do not check. */
export const NOT_IN_PROBES = "-unprobed";
const VALIDATION_MS = 5;
const RELOAD = { action: "reload-agent", restartParameters: ["path", "size"] };

export class SiteAgents {
  readonly faults: AgentFaults = new AgentFaults();
  readonly processes: Processes = new Processes();
  /** Called when the cluster has answered a cleanup. A null `node` stands for all nodes. */
  onCleanup: (id: string, node: string | null) => void = () => {};
  readonly #world: World;
  readonly #judge: SiteJudge;
  readonly #primitives: ReadonlyMap<string, SitePrimitive>;

  constructor(world: World, judge: SiteJudge, { resources }: Site) {
    this.#world = world;
    this.#judge = judge;
    this.#primitives = new Map(
      primitivesOf(resources).map((primitive) => [primitive.id, primitive]),
    );
  }

  onCrashLoop(node: string): void {
    this.#judge.onCrashLoop(node);
  }

  onSilence(node: string): void {
    this.#judge.onFenceRequest(node);
  }

  /** Waits until the judge has seen the configuration: a deletion may overtake a cleanup. */
  onCleanedUp(id: string, node: string | null): void {
    this.onCleanup(id, node);
    this.#world.queue.after(0, () => this.#judge.onCleanedUp(id));
  }

  onSeenStopped(node: string, id: string): void {
    this.#judge.onSeenStopped(node, id);
  }

  /**
   * Untying two resources ends the use once the stops that it causes are over. Deleting or
   * unmanaging one does not end it.
   */
  onTiesChanged(): void {
    for (const process of this.processes.all) {
      const needed = this.#judge.foundationsOf(process.resource).flatMap((tie) => tie.primaries);
      process.uses = process.uses.filter(({ primaries }) => needed.includes(primaries[0]!));
    }
  }

  begin(node: Machine, operation: Operation, orderedAtMs: number | null): AgentWork {
    const { resource, task, intervalMs, meta, timeoutMs } = operation;
    const target = this.#world.nodes.get(meta["migrate_target"] ?? "");
    const targetBootId = target?.bootId;
    const rejection = this.#rejectionOf(node, operation);
    const call: Call = {
      node: node.name,
      resource,
      task,
      intervalMs,
      place: placeOf(operation),
      parameters: parametersOf(operation),
      isRejected: rejection !== null,
      orderedAtMs,
      target: target?.name ?? null,
      ...(isLook(operation) && { purpose: isPatrol(operation) ? "patrol" : "look" }),
    };
    const text = `${call.purpose ?? task} of ${resource} on ${node.name} ${call.parameters}`.trim();
    if (intervalMs === 0 && call.purpose === undefined) this.#world.note(`  > ${text}`);
    this.#judge.onBegin(call);
    const onKill = (): void => this.#judge.onKill(call);
    if (rejection !== null) {
      const reject = (): RunOutcome => {
        this.#world.note(`  < ${text}: ${rejection}`);
        this.#judge.onEnd(call, rejection);
        return { status: "done", rc: rejection, exitReason: "a parameter has an invalid value" };
      };
      return { durationMs: VALIDATION_MS, end: reject, onKill };
    }
    const spoiling = this.faults.take(call) ?? this.#world.agentFault(operation);
    const own = (): Process | undefined => this.processes.at(node, resource, call.place);
    if (task === "start") this.processes.launch(node, resource, call.place);
    if (task === "promote" && own() !== undefined) node.agents.promoted.add(resource);
    if (task === "start" || task === "promote") this.#beginUse(node, resource);
    const end = (): RunOutcome => {
      const isTargetGone =
        task === "migrate_to" && (!target!.powered || target!.bootId !== targetBootId);
      const isBusy = this.#isBusy(node, operation);
      const rc = isTargetGone || isBusy ? RC.error : this.#exitCode(node, operation, spoiling);
      const fails = meaningOf(call, rc) === RC.error;
      const process = own();
      if (fails && task === "start" && process !== undefined) process.isBroken = true;
      if (!fails && task === "start" && process !== undefined) this.#limitLife(node, process);
      if (!fails) this.#writeAttributes(node, operation);
      const isRoutine = call.purpose === undefined ? intervalMs > 0 : call.purpose === "patrol";
      if (!isRoutine || rc !== operation.targetRc) this.#world.note(`  < ${text}: ${rc}`);
      const cause = spoiling === "hang" ? "timeout" : null;
      this.#judge.onEnd(call, rc, isBusy ? "busy" : cause);
      const outcome: RunOutcome = {
        status: spoiling === "hang" ? "timeout" : "done",
        rc: spoiling === "late" ? RC.error : rc,
        exitReason: isBusy ? "the device is busy" : "",
        ...((spoiling === "disk" || spoiling === "refusal") && { cause: spoiling }),
      };
      const canReload = operation.agent.type === "Service" && process !== undefined;
      return canReload && reportsReload(operation, outcome)
        ? { ...outcome, reload: RELOAD }
        : outcome;
    };
    return { durationMs: spoiling === "hang" ? timeoutMs : this.#durationMs(call), end, onKill };
  }

  #limitLife(node: Machine, process: Process): void {
    const { resource, place } = process;
    const livesMs = this.faults.lifeMsOf({ resource, node: node.name });
    if (livesMs === null) return;
    this.#world.queue.after(livesMs, () => {
      if (this.processes.at(node, resource, place) === process)
        this.processes.end(node, resource, place);
    });
  }

  #exitCode(node: Machine, operation: Operation, spoiling: Spoiling | null): number {
    if (spoiling === null || spoiling === "late") return this.#work(node, operation);
    if (typeof spoiling === "string") return RC.error;
    const { resource, task } = operation;
    const meaning = meaningOf(operation, spoiling);
    if (meaning === RC.error || task === "notify") return spoiling;
    if (meaning === RC.notRunning) {
      this.processes.end(node, resource, placeOf(operation));
      return spoiling;
    }
    const isThere = this.processes.at(node, resource, placeOf(operation)) !== undefined;
    if (task === "monitor" && spoiling === RC.ok && isThere) node.agents.promoted.delete(resource);
    const rc = this.#work(node, operation);
    return rc === meaning ? spoiling : rc;
  }

  /** Depends on nothing but the call, so that the other calls keep their times in a shrunk site. */
  #durationMs({ node, resource, task }: Call): number {
    const { workMs = QUICK_MS, checkMs = QUICK_MS } =
      this.#primitives.get(originalName(primitiveOf(resource))) ?? {};
    const limitMs = task === "monitor" || task === "notify" ? checkMs : workMs;
    const text = `${node} ${resource} ${task}`;
    let seed = limitMs;
    for (let at = 0; at < text.length; at++) seed = Math.imul(seed, 31) + text.charCodeAt(at);
    return 1 + new Prng(seed >>> 0).below(limitMs);
  }

  /** Returns the exit code of a call that fails before it touches the resource, or null. */
  #rejectionOf(node: Machine, { resource, task, parameters }: Operation): number | null {
    const typo = Object.values(parameters).find((value) => value.startsWith(TYPO));
    const { validatesOnlyInStart = false, provider } =
      this.#primitives.get(originalName(primitiveOf(resource))) ?? {};
    const isChecked = validatesOnlyInStart
      ? task === "start"
      : task !== "monitor" || typo?.endsWith(NOT_IN_PROBES) !== true;
    if (typo !== undefined && isChecked) return Number.parseInt(typo.slice(TYPO.length), 10);
    if (node.active.has(resource)) return null;
    if (provider !== undefined && this.faults.needsProviders && !node.active.has(provider))
      return RC.error;
    const needsFile = task === "start" || task === "stop";
    return needsFile ? this.faults.missingFile({ resource, node: node.name }) : null;
  }

  #isTwinActive({ active }: Machine, { resource, parameters: { unit } }: Operation): boolean {
    const unitOf = (id: string): string | undefined =>
      this.#primitives.get(id)?.parameters?.["unit"];
    return (
      unit !== undefined &&
      unitOf(resource) === unit &&
      [...active].some((id) => id !== resource && unitOf(id) === unit)
    );
  }

  #beginUse(node: Machine, resource: string): void {
    const ties = this.#judge.foundationsOf(resource).filter((tie) => tie.untiedAtMs === undefined);
    this.processes.beginUse(node, resource, ties);
  }

  #isBusy(node: Machine, operation: Operation): boolean {
    const { agent, resource, task } = operation;
    const role = BUSY_ROLES[`${agent.type} ${task}`];
    const isThere = this.processes.at(node, resource, placeOf(operation)) !== undefined;
    return role !== undefined && isThere && this.processes.isUsed(node, resource, role);
  }

  #work(node: Machine, operation: Operation): number {
    const { resource, task, meta } = operation;
    const { agents } = node;
    const { processes } = this;
    const place = placeOf(operation);
    const oldName = [...agents.active].find(
      (id) => isOtherName(id, resource) && processes.at(node, id, place) !== undefined,
    );
    if (task === "stop")
      for (const id of [resource, oldName ?? resource]) processes.end(node, id, place);
    if (task === "stop" || task === "notify") return RC.ok;
    if (task === "monitor" && oldName !== undefined)
      return agents.promoted.has(oldName) ? RC.promoted : RC.ok;
    const process = processes.at(node, resource, place);
    if (process === undefined && isProbe(operation) && this.#isTwinActive(node, operation))
      return RC.ok;
    if (process === undefined) return task === "monitor" ? RC.notRunning : RC.error;
    if (process.isBroken) return RC.error;
    if (task === "demote") agents.promoted.delete(resource);
    if (task === "migrate_to") {
      const target = this.#world.nodes.get(meta["migrate_target"]!)!;
      if (target.active.has(resource)) return RC.error;
      processes.end(node, resource, place);
      processes.launch(target, resource, place);
      this.#beginUse(target, resource);
    }
    return task === "monitor" && agents.promoted.has(resource) ? RC.promoted : RC.ok;
  }

  #writeAttributes(node: Machine, { agent, resource, task, meta }: Operation): void {
    const isActive = node.active.has(resource);
    if (!isActive && task !== "stop") return;
    const write = (name: string, value: string | null): void => {
      const setting = { node: node.name, name, value: isActive ? value : null, dampenMs: 0 };
      node.reachableEngine?.tasks?.attributes.set(setting);
    };
    if (agent.type === "Ping") write(originalName(resource), "1");
    if (agent.type !== "Database") return;
    const score = node.agents.promoted.has(resource) ? "10" : "5";
    write(`master-${resource}`, this.faults.scoreOf({ resource, node: node.name }, score));
    if (meta["notify_type"] === "post" && meta["notify_operation"] === "promote")
      write(`${resource}-follows`, meta["notify_promote_uname"] ?? "");
  }
}

export function isPatrol({ transitionKey }: Operation): boolean {
  return transitionKey.endsWith(":patrol");
}

function parametersOf({ parameters }: Operation): string {
  const names = Object.keys(parameters).toSorted();
  return names.map((name) => `${name}=${parameters[name]}`).join(" ");
}

function placeOf({ parameters }: Operation): string {
  return parameters["path"] ?? "";
}
