/** Carries out the administrator's commands on one node, as its gRPC handlers do. */
import {
  type CibOperation,
  type XmlElement,
  configurationOf,
  replaceOperation,
  revertedDocument,
} from "@quorate/cib";
import {
  ATTEMPTS_MAX,
  type Deletion,
  type Facts,
  type Intent,
  type Observation,
  type Plan,
  Refusal,
  StatementsRefused,
  applyErrors,
  deletionOf,
  deletionStep,
  edit,
  keepLiveState,
  removalObstacles,
  isConditional,
  plan,
  refuseBlockedStops,
  removesAll,
  renameObstacle,
  replacementBy,
  stopsFirst,
  survivorsOf,
  temporaryStop,
  undoIntents,
} from "@quorate/operations";
import { type RequestCommand, admitCibOperation, isLoggedAsPatch } from "@quorate/policy-engine";
import {
  type Replica,
  activeOn,
  createCibPatch,
  revisionIndex,
  revisionsOf,
} from "@quorate/replica";
import { readState } from "@quorate/scheduler";
import { Violation } from "../checks/violation.ts";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";
import { rewoundState } from "./judge/agent-state.ts";
import { descendants, idOf } from "./judge/elements.ts";
import type { SiteAgents } from "./site-agents.ts";
import type { Request, Terminal } from "./step.ts";

/** Gets the code of the error, or null after a success. */
type OnAnswer = (code: string | null) => void;

interface PendingDeletion {
  readonly intents: readonly Intent[];
  readonly deletion: Deletion;
  /** The settings that have disabled the resources, or null until then. */
  readonly disabled: Plan["pairs"] | null;
}

/** Marks the changes that come from a saved configuration. */
const FILE_AUTHOR = "file";
const POLL_MS = 250;
const COMMAND_MS_MAX = 60_000;

/** The dependencies that all terminals of a site share. */
export interface Surroundings extends Pick<
  Terminal,
  "world" | "hands" | "exchange" | "disks" | "configurations"
> {
  readonly agents: SiteAgents;
}

export class NodeTerminal implements Terminal {
  readonly world: World;
  readonly agents: SiteAgents;
  readonly hands: Terminal["hands"];
  readonly exchange: Terminal["exchange"];
  readonly disks: Terminal["disks"];
  readonly replica: Replica;
  readonly configurations: readonly XmlElement[];
  readonly #node: SimNode;
  /** When the command gives up, or is killed. */
  #endsAtMs: number;
  #author = "root";

  /** The node's policy-engine must be running. */
  constructor(
    { world, agents, hands, exchange, disks, configurations }: Surroundings,
    node: SimNode,
  ) {
    this.world = world;
    this.agents = agents;
    this.hands = hands;
    this.exchange = exchange;
    this.disks = disks;
    this.replica = node.engine!.replica;
    this.configurations = configurations;
    this.#node = node;
    this.#endsAtMs = world.queue.nowMs + COMMAND_MS_MAX;
  }

  get wallMs(): number {
    return this.#node.time().wallMs;
  }

  parentOf(id: string): XmlElement | undefined {
    return descendants(configurationOf(this.replica.cib.root)).find(({ children }) =>
      children.some(({ attributes }) => attributes["id"] === id),
    );
  }

  change(...intents: readonly Intent[]): void {
    const obstacle = renameObstacle(intents, this.#observe());
    if (obstacle === null) this.#attempt(intents, 1);
    else this.world.note(`refused: ${obstacle}`);
  }

  replace(configuration: XmlElement): void {
    const { cib } = this.replica;
    this.#author = FILE_AUTHOR;
    const { root } = keepLiveState(cib.root, revertedDocument(cib, configuration));
    this.#store([replaceOperation(root)], () => {});
  }

  apply(configuration: XmlElement): void {
    const word = { text: "xml", place: null };
    const statements = configuration.children
      .filter(({ name, children }) => name !== "crm_config" && children.length > 0)
      .flatMap((section) => (/defaults|topology/.test(section.name) ? section : section.children))
      .map((element) => ({ kind: "define", element, word }) as const);
    const [error] = applyErrors(statements, this.replica.cib.root);
    if (error !== undefined) return this.world.note(`refused: ${error.message}`);
    const intent = { kind: "define", statements, mode: "apply" } as const;
    const after = this.#plan([intent])?.root;
    if (after === undefined) return;
    const [obstacle] = removalObstacles({ before: this.replica.cib.root, after }, this.#facts);
    if (obstacle !== undefined) return this.world.note(`refused: ${obstacle}`);
    this.#author = FILE_AUTHOR;
    this.change(intent);
  }

  restart(id: string, attempt: number = 1): void {
    const resource = this.parentOf(id)?.children.find((one) => idOf(one) === id);
    const planned = this.#plan([temporaryStop([id])]);
    if (resource === undefined || planned === null) return;
    const enableOnceStopped = (): void => {
      if (this.#hasEnded) return;
      if (primitivesIn(resource).some((one) => activeOn(this.replica, one).length > 0))
        this.world.queue.after(POLL_MS, enableOnceStopped);
      else this.change(...undoIntents(planned.pairs));
    };
    this.#store(planned.changes, (code) => {
      if (code === null) enableOnceStopped();
      else if (code === "QUORATE_CIB_STALE" && attempt < ATTEMPTS_MAX)
        this.restart(id, attempt + 1);
    });
  }

  interruptAfter(delayMs: number): void {
    this.#endsAtMs = this.world.queue.nowMs + delayMs;
  }

  request(request: Request, onAnswer: OnAnswer = () => {}): void {
    const requestId = `site-${this.world.nextNumber()}`;
    const command = { ...request, atMs: this.#node.time().wallMs, requestId, by: this.#author };
    this.#node.request(requestId, command as RequestCommand, ({ error }) => {
      if (error !== null) this.world.note(`refused: ${error.message}`);
      else if (this.#author === FILE_AUTHOR) this.#judgeLoad();
      onAnswer(error?.code ?? null);
    });
  }

  #judgeLoad(): void {
    for (const { revision, before, after } of revisionsOf(this.replica)) {
      const harm = revision.by === FILE_AUTHOR ? rewoundState(before, after) : null;
      if (harm !== null) this.world.fail(new Violation(`site: ${harm}`));
    }
  }

  get #hasEnded(): boolean {
    return this.world.queue.nowMs > this.#endsAtMs || this.#node.engine?.replica !== this.replica;
  }

  get #facts(): Facts {
    const { wallMs: nowMs } = this.#node.time();
    return { nowMs, state: () => readState(this.replica.cib, nowMs) };
  }

  #observe(): Observation {
    const { cib, view } = this.replica;
    const work = this.world.nodes.get(view.dc ?? "")?.reachableEngine?.engine?.dcWork ?? null;
    return { cib, facts: this.#facts, work };
  }

  /** Returns null if the change is refused. */
  #plan(intents: readonly Intent[]): Plan | null {
    return this.#unlessRefused(() => {
      const planned = plan(edit(this.replica.cib.root, intents, this.#facts), () => null);
      const isVersioned = intents.some(isConditional) && planned.changes.length > 0;
      return isVersioned ? { ...planned, changes: [replacementBy(planned.root)] } : planned;
    });
  }

  #unlessRefused<T>(decide: () => T): T | null {
    try {
      return decide();
    } catch (error) {
      if (!(error instanceof Refusal || error instanceof StatementsRefused)) throw error;
      this.world.note(`refused: ${error.message}`);
      return null;
    }
  }

  #attempt(intents: readonly Intent[], attempt: number): void {
    const planned = this.#plan(intents);
    if (planned === null) return;
    const decided = this.#unlessRefused(() => ({
      deletion: intents.some(stopsFirst) ? this.#stepwiseDeletion(planned.root) : null,
    }));
    if (decided === null) return;
    const { deletion } = decided;
    if (deletion !== null) {
      const added = survivorsOf(this.replica.cib.root, planned.root, this.#facts).intents;
      return this.#delete({ intents: [...intents, ...added], deletion, disabled: null });
    }
    this.#store(planned.changes, (code) => {
      if (code === "QUORATE_CIB_STALE" && attempt < ATTEMPTS_MAX)
        this.#attempt(intents, attempt + 1);
    });
  }

  /** Returns null if the change is one write. */
  #stepwiseDeletion(after: XmlElement): Deletion | null {
    const { cib } = this.replica;
    const deletion = deletionOf(cib.root, after, this.#facts);
    if (deletion === null || !removesAll(deletion, after)) return deletion;
    refuseBlockedStops(deletion, { before: cib.root, after }, this.#facts);
    return null;
  }

  #delete(pending: PendingDeletion): void {
    const { intents, deletion, disabled } = pending;
    const { queue } = this.world;
    if (this.#hasEnded) return;
    const poll = (next = pending): void => queue.after(POLL_MS, () => this.#delete(next));
    const step = deletionStep(deletion, { ...this.#observe(), hasDisabled: disabled !== null });
    if (step.kind === "wait") return poll();
    if (step.kind === "refuse") return this.world.note(`refused: ${step.why}`);
    const planned = this.#plan(
      step.kind === "disable"
        ? step.intents
        : [...undoIntents(disabled ?? [], { leavesParent: true }), ...intents],
    );
    if (planned === null) return;
    this.world.note(`  the deletion's next step: ${step.kind}`);
    this.#store(planned.changes, (code) => {
      if (code === "QUORATE_CIB_STALE") poll();
      else if (code === null && step.kind === "disable")
        poll({ ...pending, disabled: planned.pairs });
    });
  }

  #store([first, ...rest]: readonly CibOperation[], onAnswer: OnAnswer): void {
    if (first === undefined) return onAnswer(null);
    const admitted = admitCibOperation(this.replica, first);
    if (!admitted.ok) {
      this.world.note(`refused: ${admitted.error.join("; ")}`);
      return onAnswer("QUORATE_CIB_INVALID");
    }
    const { operation, result } = admitted.value;
    const next: OnAnswer = (code) => (code === null ? this.#store(rest, onAnswer) : onAnswer(code));
    if (result === null || !isLoggedAsPatch(this.replica, operation))
      return this.request({ kind: "cib", operation }, next);
    const text = JSON.stringify(createCibPatch(this.replica.cib, result.root, operation));
    const patch = { patchId: "site", base: revisionIndex(this.replica), changes: "" };
    this.request({ kind: "cibPatch", ...patch, part: 0, isLast: true, text }, next);
  }
}

function primitivesIn(element: XmlElement): readonly string[] {
  return descendants(element)
    .filter(({ name }) => name === "primitive")
    .map(idOf);
}
