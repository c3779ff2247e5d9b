/**
 * The cases in which Pacemaker's own scheduler breaks a mandatory order. Ours must decide alike, so
 * the judge accepts them. Each was confirmed with `crm_simulate` 2.1.5, on the input of the same
 * name in ../../../testdata/pacemaker.
 */
import type { Copy } from "./copies.ts";
import type { Primitive, Tie } from "./rules.ts";

/** A primary is stopped or demoted under a dependent that still has its role. */
export interface EarlyStop {
  readonly tie: Tie;
  /** True if the two must share a node. */
  readonly isLocal: boolean;
  readonly primary: Primitive;
  readonly dependent: Primitive;
  readonly stopped: Copy;
  readonly user: Copy;
  readonly isUserManaged: boolean;
}

export const EARLY_STOPS: Readonly<Record<string, (stop: EarlyStop) => boolean>> = {
  "unmanaged-dependent": ({ isUserManaged }) => !isUserManaged,
  // If the primary restarts or moves, the dependent is promoted again without a demotion
  "promoted-dependent": ({ tie, primary }) =>
    tie.dependentRole === "promoted" && !primary.isHeldDown,
  // The promoted instance moves to a spare node
  "promoted-instance-moves": ({ tie, isLocal, primary }) =>
    !isLocal && tie.primaryRole === "promoted" && primary.most.started < Infinity,
};
