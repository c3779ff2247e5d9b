/**
 * Lets a caller overrule the state of single copies, and demand or forbid their actions. The
 * planner adds its knowledge in this way. Pacemaker has no such input, and the default is none.
 */
import type { NodeName, ResourceId } from "@quorate/core";

export interface Amendment {
  /**
   * After a `stop` or `demote`, the copy regains its role if it can. With `pin` it stays as it is.
   * With `ban` it may not run on the node, and with `ban-promotion` no instance of its clone is
   * promoted there. `prefer` outweighs stickiness and the usual scores, but not INFINITY.
   * `stick` gives a stopped resource its stickiness on the node, unless it is disabled.
   * With `beside-part`, a colocation with an unmanaged group follows the member on that node.
   *
   * `assumeStopped` and `assumeActive` overrule the copy's history, including its parameters.
   * A copy that is assumed to be stopped can still get a `stop`, which affects no other resource.
   * A `recheck` is a `probe` that also precedes a restart for new parameters, and the fencing for a
   * failed monitor. `fence` has the copy's node fenced. With `overlook`, neither the copy's failed
   * start or promotion nor its fail count bans it from the node.
   */
  readonly kind:
    | ("stop" | "demote" | "pin" | "ban" | "ban-promotion" | "prefer" | "stick" | "beside-part")
    | ("assumeStopped" | "assumeActive" | "probe" | "recheck" | "fence" | "overlook");
  /** The id that the copy's actions have. A ban or preference may name any configured resource. */
  readonly resource: ResourceId;
  readonly node: NodeName;
  readonly reason: string;
}
