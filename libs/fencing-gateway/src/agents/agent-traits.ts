/** The facts about a fence agent that the cluster's safety depends on. See agent-table.ts. */

/**
 * What a successful `off` does to the target.
 * - `ends-boot`: the machine is powered off or reset.
 * - `isolates`: the machine loses its storage or network, and keeps running.
 * - `observes-crash`: nothing is switched; the agent sees that the machine's kernel has crashed.
 * - `tests-condition`: nothing is switched or observed; the agent tests a precondition.
 */
export type FenceEffect = "ends-boot" | "isolates" | "observes-crash" | "tests-condition";

/**
 * How the success of `off` is known.
 * - `status`: the action `status` reports the target as off afterwards.
 * - `exit-code`: the agent has no such `status`, so its exit code is all there is.
 */
export type Confirmation = "status" | "exit-code";

/**
 * Which machine a request reaches.
 * - `plug`: the machine that the plug parameter selects.
 * - `one-machine`: always the same machine, such as the host of a BMC, whichever node is named.
 * - `node-name`: the machine that the parameter `nodename` names; the agent takes no plug. Agents
 *   that reach no machine at all, such as heuristics, serve any node in the same way.
 */
export type Addressing = "plug" | "one-machine" | "node-name";

export interface AgentTraits {
  readonly effect: FenceEffect;
  readonly confirmation: Confirmation;
  readonly addressing: Addressing;
  /**
   * Parameters that select the machine and override the plug. A configured value is a fixed plug,
   * unless `pcmk_host_argument` names the parameter and leaves it to be filled in.
   */
  readonly machineParameters: readonly string[];
  /**
   * True if `status` may give an answer for any plug, so that it cannot show which nodes the
   * device reaches. Only a host list, a host map or `list` can.
   */
  readonly mayIgnorePlug: boolean;
  /** False if the agent can only reset a machine, with `reboot`. */
  readonly hasOff: boolean;
  /** True if `list` works, and prints plugs that the other actions accept. */
  readonly hasList: boolean;
  /** True if a joining node needs `on` to get its access back: `automatic="1"` in the metadata. */
  readonly needsUnfencing: boolean;
  /** True if a node must run `on` for itself: `on_target="1"` in the metadata. */
  readonly unfencesOnTarget: boolean;
  /**
   * True if `reboot` with `method=cycle` resets in one step. Some agents have that parameter, but
   * their cycle does not work.
   */
  readonly hasCycle: boolean;
  /**
   * True if several plugs (`2,3`) need one call each. Most such agents would handle only one plug,
   * yet report on all.
   */
  readonly takesOnePlug: boolean;
  /**
   * Set if `status` reports "off" for an outlet or virtual machine that does not exist. Such a
   * status counts only if `list` has the plug.
   */
  readonly reportsMissingAsOff: "outlet" | "virtual-machine" | null;
  /**
   * When else `status` reports "off" for a machine that is running or can resume. No other action
   * of the agent detects these cases. The text completes "AGENT also reports off ...".
   */
  readonly falseOff: string | null;
  /**
   * True if the agent leaves its time limits to the caller when asked to, by `disable_timeout` or
   * by `PCMK_service` in its environment. False if it cannot, or then stops working.
   */
  readonly canDisableTimeouts: boolean;
  /** A risk that the administrator should know of. The device can still be used. */
  readonly warning: string | null;
  /** Why the agent cannot be used safely, and what to use instead. Null if it can be used. */
  readonly refusal: string | null;
  /** The parameters that change these traits. See agent-variants.ts. */
  readonly variants: readonly AgentVariant[];
}

export interface AgentVariant {
  /** The parameter's name, with underscores. Agents also accept it with hyphens. */
  readonly parameter: string;
  /** Matches the values with which the variant applies. */
  readonly value: RegExp;
  readonly traits: Partial<Omit<AgentTraits, "variants">>;
}
