/** Carries out the administrator's commands on one node, as its gRPC handlers do. */
import { type CibOperation, type XmlElement, configurationOf } from "@quorate/cib";
import {
  ATTEMPTS_MAX,
  type Facts,
  type Intent,
  Refusal,
  StatementsRefused,
  edit,
  plan,
} from "@quorate/operations";
import { type RequestCommand, admitCibOperation } from "@quorate/policy-engine";
import type { Replica } from "@quorate/replica";
import { readState } from "@quorate/scheduler";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";
import { descendants } from "./judge/elements.ts";
import type { SiteAgents } from "./site-agents.ts";
import type { Request, Terminal } from "./step.ts";

/** Gets the code of the error, or null after a success. */
type OnAnswer = (code: string | null) => void;

export class NodeTerminal implements Terminal {
  readonly world: World;
  readonly agents: SiteAgents;
  readonly replica: Replica;
  readonly #node: SimNode;

  /** The node's policy-engine must be running. */
  constructor(world: World, agents: SiteAgents, node: SimNode) {
    this.world = world;
    this.agents = agents;
    this.replica = node.engine!.replica;
    this.#node = node;
  }

  parentOf(id: string): XmlElement | undefined {
    return descendants(configurationOf(this.replica.cib.root)).find(({ children }) =>
      children.some(({ attributes }) => attributes["id"] === id),
    );
  }

  change(...intents: readonly Intent[]): void {
    this.#attempt(intents, 1);
  }

  request(request: Request, onAnswer: OnAnswer = () => {}): void {
    const requestId = `site-${this.world.nextNumber()}`;
    const command = { ...request, atMs: this.#node.time().wallMs, requestId, by: "root" };
    this.#node.request(requestId, command as RequestCommand, ({ error }) => {
      if (error !== null) this.world.note(`refused: ${error.message}`);
      onAnswer(error?.code ?? null);
    });
  }

  get #facts(): Facts {
    const { wallMs: nowMs } = this.#node.time();
    return { nowMs, state: () => readState(this.replica.cib, nowMs) };
  }

  #attempt(intents: readonly Intent[], attempt: number): void {
    try {
      const { changes } = plan(edit(this.replica.cib.root, intents, this.#facts), () => null);
      this.#store(changes, (code) => {
        if (code === "QUORATE_CIB_STALE" && attempt < ATTEMPTS_MAX)
          this.#attempt(intents, attempt + 1);
      });
    } catch (error) {
      if (!(error instanceof Refusal || error instanceof StatementsRefused)) throw error;
      this.world.note(`refused: ${error.message}`);
    }
  }

  #store([first, ...rest]: readonly CibOperation[], onAnswer: OnAnswer): void {
    if (first === undefined) return onAnswer(null);
    const admitted = admitCibOperation(this.replica, first);
    if (!admitted.ok) {
      this.world.note(`refused: ${admitted.error.join("; ")}`);
      return onAnswer("QUORATE_CIB_INVALID");
    }
    this.request({ kind: "cib", operation: admitted.value.operation }, (code) =>
      code === null ? this.#store(rest, onAnswer) : onAnswer(code),
    );
  }
}
