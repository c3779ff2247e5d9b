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
 * - `node-name`: the machine that the parameter `nodename` names; the agent takes no plug.
 */
export type Addressing = "plug" | "one-machine" | "node-name";

export interface AgentTraits {
  readonly effect: FenceEffect;
  readonly confirmation: Confirmation;
  readonly addressing: Addressing;
  /** True if `list` prints the plugs of the device. */
  readonly hasList: boolean;
  /**
   * True if a node has no access until it has run `on` for itself: `automatic="1"` in the metadata.
   */
  readonly needsUnfencing: boolean;
  /** True if the agent has the parameter `method`, whose value `cycle` resets in one step. */
  readonly hasCycle: boolean;
  /** True if the agent handles only the first of several plugs (`2,3`), yet reports on all. */
  readonly takesOnePlug: boolean;
  /**
   * Set if `status` reports "off" for an outlet or virtual machine that does not exist. Such a
   * status counts only if `list` has the plug.
   */
  readonly reportsMissingAsOff: "outlet" | "virtual-machine" | null;
  /** Why the agent cannot be used safely, and what to use instead. Null if it can be used. */
  readonly refusal: string | null;
}
