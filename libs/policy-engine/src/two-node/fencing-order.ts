/**
 * Asks the scheduler whether it would fence the peer if the peer were lost, so that one of two
 * nodes fences exactly when a DC would: not in maintenance mode, for example.
 */
import { type Cib, attribute, makeCib } from "@quorate/cib";
import type { NodeName, Time, WallMs } from "@quorate/core";
import type { Replica } from "@quorate/replica";
import type { DecisionInBrief } from "../io/effects.ts";
import { assumingLost, inputWithoutQuorum } from "../snapshot/scheduler-input.ts";
import type { TwoNodeContext } from "./context.ts";

/** The pause before a scheduler run that failed is repeated. */
const RETRY_MS = 5_000;

interface Question {
  /** A decision holds for one configuration, so that changes of the status cannot starve it. */
  readonly epoch: string;
  readonly token: number;
  answer: { readonly isOrdered: boolean; readonly recheckAtMs: WallMs | null } | null;
}

export class FencingOrder {
  readonly #context: TwoNodeContext;
  #question: Question | null = null;
  #isDeclined = false;

  constructor(context: TwoNodeContext) {
    this.#context = context;
  }

  /** True if the scheduler's last decision had no fencing of the peer. */
  get isDeclined(): boolean {
    return this.#isDeclined;
  }

  /** True if the scheduler orders the fencing. `cib` is the CIB at the end of the log. */
  isOrderedFor(cib: Cib): boolean {
    return this.#question?.epoch === epochOf(cib) && this.#question.answer?.isOrdered === true;
  }

  /** Runs the scheduler, unless it is running or its decision for this CIB still holds. */
  request(peer: NodeName, logEnd: Replica, { wallMs }: Time): void {
    const { config, out, nextSchedulerToken } = this.#context;
    const known = this.#question;
    const epoch = epochOf(logEnd.cib);
    if (known?.answer === null) return;
    if (known?.epoch === epoch && wallMs < (known.answer.recheckAtMs ?? Infinity)) return;
    const token = nextSchedulerToken();
    this.#question = { epoch, token, answer: null };
    const { root } = assumingLost(inputWithoutQuorum(logEnd), peer, "it does not respond");
    const attributes = { ...root.attributes, "have-quorum": "1", "dc-uuid": config.node };
    out.effect({ kind: "schedule", token, cib: makeCib({ ...root, attributes }), wallMs });
  }

  /** `decision` is null if the scheduler failed. */
  onDecision(token: number, peer: NodeName, decision: DecisionInBrief | null, time: Time): void {
    if (this.#question?.token !== token) return;
    const { actions = [], recheckAtMs = time.wallMs + RETRY_MS } = decision?.graph ?? {};
    const isOrdered = actions.some(
      ({ kind, task, node }) => kind === "fence" && task !== "on" && node === peer,
    );
    this.#question.answer = { isOrdered, recheckAtMs };
    this.#isDeclined = !isOrdered;
  }

  forget(): void {
    this.#question = null;
    this.#isDeclined = false;
  }
}

function epochOf({ root }: Cib): string {
  return `${attribute(root, "admin_epoch")}.${attribute(root, "epoch")}`;
}
