/** Shows a site's calls and their causes to the judge of retries. Changes and draws nothing. */
import type { XmlElement } from "@quorate/cib";
import { type Operation, type RunOutcome, isLook, isProbe } from "@quorate/executor";
import { Violation } from "../checks/violation.ts";
import type { AgentWork } from "../daemons/agents.ts";
import type { World } from "../world.ts";
import { RC } from "./judge/call.ts";
import { type Requests, readRequests } from "./judge/requests.ts";
import { readFailurePolicies } from "./judge/retries/failure-policies.ts";
import { type Outcome, type RetryCounts, RetryJudge } from "./judge/retries/retry-judge.ts";
import type { Attempt, Scene } from "./judge/retries/scene.ts";
import type { SiteJudge } from "./judge/site-judge.ts";
import type { Service } from "./judge/wanted-services.ts";
import { type SiteAgents, isPatrol } from "./site-agents.ts";
import { ASKS_FOR_DISK } from "./site-disks.ts";

const NOT_CONFIGURED = 6;
/** The codes with which a promotion bans its node. After any other, it is simply repeated. */
const BANNING_CODES: ReadonlySet<number> = new Set([2, 3, 4, 5]);

export class RetryWatch {
  readonly #world: World;
  readonly #site: SiteJudge;
  readonly #agents: SiteAgents;
  readonly #judge: RetryJudge;
  #read: Pick<Scene, "requests" | "policies"> | null = null;
  #calmSinceMs = 0;
  #viewId = 0;
  /** The copies whose promotion has failed, until their demotion or stop. */
  readonly #halfPromoted = new Set<string>();

  constructor(world: World, site: SiteJudge, agents: SiteAgents) {
    this.#world = world;
    this.#site = site;
    this.#agents = agents;
    this.#judge = new RetryJudge((text) => world.fail(new Violation(`retries: ${text}`)));
  }

  get counts(): RetryCounts {
    return this.#judge.counts;
  }

  /** Call after the judge of the site has read the configuration. */
  onConfiguration(configuration: XmlElement): void {
    const { rules } = this.#site;
    const requests: Requests = readRequests(configuration, rules);
    this.#read = { requests, policies: readFailurePolicies(configuration, rules) };
    this.#calmSinceMs = this.#nowMs;
  }

  /** Call after each step of the DC, which acts on a new view before the next sample. */
  onView(id: number): void {
    if (id !== this.#viewId) this.#calmSinceMs = this.#nowMs;
    this.#viewId = id;
  }

  /** Call every second, with the time of the last change or fault of the cluster. */
  observe(upheavalAtMs: number): void {
    this.#calmSinceMs = Math.max(this.#calmSinceMs, upheavalAtMs);
    if (this.#site.copies.some(({ busyWith }) => busyWith !== null))
      this.#judge.onWork(this.#nowMs);
    this.#judge.observe(this.#scene);
  }

  /** `begin` does the agent's work, which may change the copy at once. */
  begin(node: string, operation: Operation, begin: () => AgentWork): AgentWork {
    const { resource: id, task, intervalMs } = operation;
    const attempt = { id, node, task };
    if (isPatrol(operation) || task === "notify") return begin();
    if (isLook(operation) || isProbe(operation)) {
      this.#judge.onAsked(attempt, this.#nowMs);
      this.#judge.onWork(this.#nowMs);
      return begin();
    }
    if (intervalMs === 0) this.#judge.onBegin(attempt, this.#scene);
    const work = begin();
    const end = (): RunOutcome => {
      const outcome = work.end();
      if (intervalMs === 0) this.#judge.onWork(this.#nowMs);
      if (outcome.rc !== ASKS_FOR_DISK) this.#onEnd(attempt, outcomeOf(operation, outcome));
      return outcome;
    };
    return { ...work, end };
  }

  onResultLost(node: string, { resource: id, task, intervalMs }: Operation): void {
    if (intervalMs > 0 || task === "monitor" || task === "notify") return;
    this.#onEnd({ id, node, task }, task === "promote" ? "passing" : "ordinary");
  }

  onCleanedUp(id: string, node: string | null): void {
    const primitives = [...this.#site.rules.primitives.values()];
    const ids = primitives.flatMap((one) => (one.path.includes(id) ? one.id : []));
    this.#judge.onCleanedUp(ids, node, this.#nowMs);
    this.#calmSinceMs = this.#nowMs;
  }

  onSwitchOff(node: string): void {
    this.#judge.onSwitchOff(node);
  }

  onPowerLoss(node: string): void {
    this.#judge.onPowerLoss(node);
    this.#calmSinceMs = this.#nowMs;
  }

  #onEnd(attempt: Attempt, outcome: Outcome): void {
    const { id, node, task } = attempt;
    if (task === "promote" && outcome !== "ok") this.#halfPromoted.add(`${id} ${node}`);
    else if (task !== "monitor") this.#halfPromoted.delete(`${id} ${node}`);
    this.#judge.onEnd(attempt, outcome, this.#nowMs);
  }

  get #nowMs(): number {
    return this.#world.queue.nowMs;
  }

  get #scene(): Scene {
    const { names, nodes } = this.#world;
    const powered = names.filter((name) => nodes.get(name)!.powered);
    return {
      ...this.#read!,
      nowMs: this.#nowMs,
      calmSinceMs: this.#calmSinceMs,
      nodes: powered,
      hasStray: this.#site.unknownCopies.some(({ node, resource }) =>
        nodes.get(node)!.active.has(resource),
      ),
      hostsOf: (service) => powered.filter((name) => this.#works(service, name)),
      wouldFail: (id, node) => this.#agents.faults.preventsStart({ resource: id, node }),
    };
  }

  #works({ id, role }: Service, name: string): boolean {
    const node = this.#world.nodes.get(name)!;
    const copy = this.#site.copies.find((one) => one.resource === id && one.node === name);
    const isGaining = copy?.busyWith?.task === (role === "started" ? "start" : "promote");
    const [process] = this.#agents.processes.of(node, id);
    if (process === undefined || process.isBroken || isGaining) return false;
    if (this.#halfPromoted.has(`${id} ${name}`)) return false;
    return role === "started" || node.agents.promoted.has(id);
  }
}

function outcomeOf({ task, targetRc }: Operation, { status, rc, cause }: RunOutcome): Outcome {
  if (status === "done" && rc === (task === "monitor" ? targetRc : RC.ok)) return "ok";
  if (rc === NOT_CONFIGURED || cause === "refusal") return "refusal";
  if (task === "promote" && !BANNING_CODES.has(rc)) return "passing";
  return status === "timeout" ? "timeout" : (cause ?? "ordinary");
}
