/**
 * Checks each call to control.sock or the control port against the access rules of @quorate/access.
 */
import { type CallSubject, type Caller, refusalOf } from "@quorate/access";
import type { Engine } from "@quorate/policy-engine";
import { QuorateError } from "@quorate/core";
import type { GuardedCall, Logger } from "@quorate/runtime";

export interface AccessGuard {
  /**
   * Checks that the caller may make the call. `from` is the caller's host, for the log and for
   * events.
   * @throws QuorateError QUORATE_FORBIDDEN
   */
  check(call: GuardedCall, caller: Caller, from: string): void;
  /**
   * Returns who made a call that passed `check`, given the call object that the handler received.
   */
  readonly callerOf: CallerOf;
}

export type CallerOf = (call: object) => Caller;

export function createAccessGuard(options: {
  readonly engine: Pick<Engine, "replica">;
  readonly log: Logger;
}): AccessGuard {
  const { engine, log } = options;
  const callers = new WeakMap<object, Caller>();
  return {
    check(call, caller, from) {
      const { path, request } = call;
      const refused = refusalOf(
        { path, subject: request as CallSubject },
        caller,
        engine.replica.cib,
      );
      if (refused !== null) {
        // Use debug level for unauthenticated clients, which could otherwise flood the log
        const level = caller.kind === "stranger" ? "debug" : "warn";
        log[level]({ path, from, who: nameOf(caller) }, "call refused");
        throw new QuorateError("QUORATE_FORBIDDEN", refused);
      }
      callers.set(call.key, caller);
      // Overwrite the author, so that an authenticated user cannot claim to be someone else
      if (
        caller.kind === "user" &&
        typeof request === "object" &&
        request !== null &&
        "by" in request
      ) {
        Object.assign(request, { by: `${caller.user.name}@${from}` });
      }
    },
    callerOf: (call) => callers.get(call) ?? { kind: "stranger" },
  };
}

function nameOf(caller: Caller): string {
  return caller.kind === "user" ? caller.user.name : caller.kind;
}
