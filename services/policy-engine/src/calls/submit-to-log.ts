/** Submits client requests to the log, and turns each outcome into a result or an error. */
import { randomUUID } from "node:crypto";
import type { CommandOutcome } from "@quorate/replica";
import type { EngineInput, PolicyLoop, RequestCommand } from "@quorate/policy-engine";
import { QUORATE_ERRORS, QuorateError, type QuorateErrorCode } from "@quorate/core";

type Refusal = NonNullable<CommandOutcome["error"]>;
type Question = EngineInput & { readonly requestId: string };

export interface Requests {
  /**
   * Resolves when the change is committed and applied on this node.
   * @throws QuorateError if the change is rejected, or QUORATE_NO_QUORUM.
   */
  submit(make: (requestId: string) => RequestCommand): Promise<CommandOutcome>;
  /** Like `submit`, for an input that the engine answers directly, such as a read. */
  ask(make: (requestId: string) => Question): Promise<CommandOutcome>;
}

export function createRequests(loop: Pick<PolicyLoop, "ask">): Requests {
  async function ask(make: (requestId: string) => Question): Promise<CommandOutcome> {
    const question = make(randomUUID());
    const outcome = await new Promise<CommandOutcome>((resolve) => loop.ask(question, resolve));
    if (outcome.error === null) return outcome;
    throw refusalError(outcome.error);
  }
  return {
    ask,
    submit: (make) =>
      ask((requestId) => ({ kind: "request", requestId, command: make(requestId) })),
  };
}

export function refusalError({ code, message }: Refusal): QuorateError {
  return new QuorateError(
    code in QUORATE_ERRORS ? (code as QuorateErrorCode) : "QUORATE_UNSAFE",
    message,
  );
}
