/** Asks @quorate/access about every call that comes by another way than the node's main socket. */
import { type CallSubject, type Caller, refusalOf } from "@quorate/access";
import type { Engine } from "@quorate/policy-engine";
import { QuorateError } from "@quorate/core";
import type { GuardedCall, Logger } from "@quorate/runtime";

export interface AccessGuard {
  /**
   * `from`: where the caller is, for the log and the events. @throws QuorateError QUORATE_FORBIDDEN
   */
  check(call: GuardedCall, caller: Caller, from: string): void;
  /** Who makes a call that was checked. `call`: what its handler is given. */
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
        // Anybody could fill the log otherwise
        const level = caller.kind === "stranger" ? "debug" : "warn";
        log[level]({ path, from, who: nameOf(caller) }, "a call was refused");
        throw new QuorateError("QUORATE_FORBIDDEN", refused);
      }
      callers.set(call.key, caller);
      // Whoever is known is not believed when he says that he is somebody else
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
